// Whom a certificate belongs to. What else may stand in it, such as a common name or host names, counts for nothing.
#ifndef BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_
#define BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_

#include <openssl/x509.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace bramah::net_real {

struct TlsIdentity {
  // The cells in which it counts: one for a replica, any number for a principal. None: no cell lets its owner in.
  std::vector<std::string> cells;
  uint32_t replica = 0;   // its number; 0: a principal
  std::string principal;
  std::string serial;     // as SerialOf has it
  std::chrono::system_clock::time_point end;  // its last second; where that cannot be read, the beginning of time

  bool IsIn(const std::string& cell) const;
};

// Of any certificate that OpenSSL could read.
TlsIdentity IdentityOf(const X509* certificate);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_IDENTITY_H_
