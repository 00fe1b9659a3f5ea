// The names that `sasl` ACLs match.
#ifndef BRAMAH_NET_REAL_SASL_SASL_NAME_H_
#define BRAMAH_NET_REAL_SASL_SASL_NAME_H_

#include <optional>
#include <string>
#include <string_view>

#include "net_real/sasl/sasl_options.h"

namespace bramah::net_real {

// Returns the identity of a Kerberos principal, NAME[/HOST]@REALM, as ZooKeeper forms it under its default rule: only a principal
// of `local_realm` loses its host or realm. Returns nothing for any other form, or for a principal with an escaped character.
std::optional<std::string> IdentityOfPrincipal(std::string_view principal, std::string_view local_realm,
                                               const SaslOptions& options);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_SASL_NAME_H_
