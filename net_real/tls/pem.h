// Certificates and keys as text (PEM, RFC 7468). Any text gives an answer. Nobody is ever asked for a password.
#ifndef BRAMAH_NET_REAL_TLS_PEM_H_
#define BRAMAH_NET_REAL_TLS_PEM_H_

#include <string>
#include <string_view>
#include <vector>

#include "net_real/tls/openssl_ptr.h"

namespace bramah::net_real {

struct PemCertificates {
  std::vector<X509Ptr> found;  // in the order of the text
  bool whole = true;           // false: behind them is one that is cut off or damaged
};

// What else is in `text`, such as a key, is passed over.
PemCertificates CertificatesOf(std::string_view text);

// The first private key in `text`. Null if there is none, or if it has a password.
KeyPtr KeyOf(std::string_view text);

std::string PemOf(X509* certificate);
std::string PemOf(EVP_PKEY* key);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_PEM_H_
