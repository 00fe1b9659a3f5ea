// Whom a certificate belongs to. What else may stand in it, such as host names or URIs of other schemes, is ignored.
#ifndef BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_
#define BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_

#include <openssl/x509.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "core/api/proven.h"
#include "net_real/tls/validity.h"

namespace bramah::net_real {

struct TlsIdentity {
  // The cells in which it counts: one for a replica, any number for a principal. None: no cell lets its owner in.
  std::vector<std::string> cells;
  uint32_t replica = 0;   // its number; 0: a principal or a proxy
  std::string principal;
  std::string serial;     // as SerialOf has it
  std::chrono::system_clock::time_point end;  // the last second of the whole chain; if unreadable, the beginning of time
  std::chrono::system_clock::time_point begin;  // the first second of the certificate that expires at `end`

  // These are known only of a chain.
  std::string authority;  // the SHA-256 of the trusted CA at its top
  std::chrono::system_clock::time_point issuers_end = std::chrono::system_clock::time_point::max();  // the earliest of its CAs
  std::string expiring_issuer;  // the printable name of the CA that expires no later than the certificate; empty: none does
  std::string proxy;            // its name, if it is one

  Validity validity() const { return {.begin = begin, .end = end}; }
  bool IsIn(const std::string& cell) const;
  // Whether it is valid for every replica of its cell.
  bool is_any_replica() const { return replica == kAnyReplica.value(); }
  // Whether clients connect to it.
  bool serves() const { return replica != 0 || !proxy.empty(); }
};

// Of any certificate that OpenSSL could read.
TlsIdentity IdentityOf(const X509* certificate);
// Of a chain that OpenSSL has built, from a certificate up to its CA. REQUIRES: it is not empty.
TlsIdentity IdentityOfChain(const STACK_OF(X509)* chain);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_
