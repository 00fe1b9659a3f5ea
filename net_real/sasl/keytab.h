// Keytab: the Kerberos keys with which a replica accepts tickets. The library reads the file again for each ticket.
#ifndef BRAMAH_NET_REAL_SASL_KEYTAB_H_
#define BRAMAH_NET_REAL_SASL_KEYTAB_H_

#include <gssapi/gssapi.h>

#include <optional>
#include <string>

#include "net_real/base/failure.h"

namespace bramah::net_real {

class Keytab {
 public:
  Keytab() = default;
  Keytab(const Keytab&) = delete;
  ~Keytab();

  // Fails with exit 78 if the file is unreadable or has no usable key, or if krb5.conf names no default realm. Call it once.
  std::optional<Failure> Open(const std::string& path);

  // Accepts tickets for every principal in the file. Since it names no host, the library resolves none. Owned by this object.
  gss_cred_id_t credential() const { return credential_; }

 private:
  gss_cred_id_t credential_ = GSS_C_NO_CREDENTIAL;
};

// Returns the default_realm that krb5.conf has now; empty if it has none.
std::string DefaultKerberosRealm();

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_KEYTAB_H_
