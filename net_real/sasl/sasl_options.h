// The SASL settings of a replica's ZooKeeper port.
#ifndef BRAMAH_NET_REAL_SASL_SASL_OPTIONS_H_
#define BRAMAH_NET_REAL_SASL_SASL_OPTIONS_H_

#include <string>

namespace bramah::net_real {

struct SaslOptions {
  std::string users;          // path of the users file; empty: DIGEST-MD5 is off
  std::string keytab;         // path; empty: Kerberos is off
  bool remove_host = false;   // as ZooKeeper's kerberos.removeHostFromPrincipal
  bool remove_realm = false;  // as ZooKeeper's kerberos.removeRealmFromPrincipal

  bool enabled() const { return !users.empty() || !keytab.empty(); }
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_SASL_OPTIONS_H_
