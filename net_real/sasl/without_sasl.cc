// SaslServer on a system without Cyrus SASL or MIT Kerberos.
#include "net_real/sasl/sasl_server.h"

namespace bramah::net_real {

std::optional<Failure> SaslServer::Open(const SaslOptions&, const std::function<void(const std::string&)>&,
                                        std::shared_ptr<SaslServer>*) {
  return Failure{kExitConfig, "bad_configuration", "this program was built without Cyrus SASL and MIT Kerberos",
                 "install libsasl2-dev and libkrb5-dev and build again, or omit --zookeeper-sasl-users and --zookeeper-keytab"};
}

}  // namespace bramah::net_real
