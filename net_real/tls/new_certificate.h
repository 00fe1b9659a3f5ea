// Makes keys and certificates: for `bramah cert`, and for tests of what reads them.
#ifndef BRAMAH_NET_REAL_TLS_NEW_CERTIFICATE_H_
#define BRAMAH_NET_REAL_TLS_NEW_CERTIFICATE_H_

#include <chrono>
#include <string>
#include <vector>

#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/tls_name.h"
#include "net_real/tls/validity.h"

namespace bramah::net_real {

// ECDSA on the curve P-256. Null if OpenSSL could not, here and below: it has no memory or no random numbers.
KeyPtr NewKey();

// A CA for one cell, signed by itself. Its URI is that of the cell, bramah://demo.
X509Ptr NewAuthority(const std::string& cell, const Validity& validity, EVP_PKEY* key);

// The certificate of `name`, whose key is `key`. Only principals are no servers. `hosts`: DNS names
// and addresses, which only ZooKeeper's clients look at. REQUIRES: IsCertificateHost of each.
X509Ptr NewCertificate(const TlsName& name, const Validity& validity, EVP_PKEY* key, X509* authority, EVP_PKEY* authority_key,
                       const std::vector<std::string>& hosts = {});
bool IsCertificateHost(const std::string& host);

// The cell that a CA was made for; empty if NewAuthority did not make it.
std::string CellOf(const X509* authority);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_NEW_CERTIFICATE_H_
