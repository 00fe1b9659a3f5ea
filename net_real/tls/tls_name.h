// The name in a certificate: one URI that says in which cell its owner is what. Pure.
#ifndef BRAMAH_NET_REAL_TLS_TLS_NAME_H_
#define BRAMAH_NET_REAL_TLS_TLS_NAME_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bramah::net_real {

struct TlsName {
  std::string cell;
  uint32_t replica = 0;   // its number; 0: a principal or a proxy
  std::string principal;  // 1 to 255 bytes of UTF-8 without blanks, which separate names in an ACL, and control characters
  std::string proxy = {};  // instead of both: the name of a proxy, spelt like a principal
  friend bool operator==(const TlsName&, const TlsName&) = default;
};

// bramah://demo/replica/2, bramah://demo/principal/ann or bramah://demo/proxy/p1. Bytes other than letters, digits and -._~ are
// written as %XX, so that nobody takes one of them for the end of the cell's name.
std::string UriOf(const TlsName& name);

// Nothing unless UriOf would write `uri`, byte for byte, for a name that may be: there is one spelling of each name, so whoever
// compares URIs compares names.
std::optional<TlsName> ParseTlsName(std::string_view uri);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_NAME_H_
