#include "net_real/sasl/sasl_name.h"

#include <algorithm>

namespace bramah::net_real {

std::optional<std::string> IdentityOfPrincipal(std::string_view principal, std::string_view local_realm,
                                               const SaslOptions& options) {
  const size_t at = principal.find('@');
  if (at == principal.npos || principal.find('\\') != principal.npos) return std::nullopt;
  const std::string_view name = principal.substr(0, at);
  const std::string_view realm = principal.substr(at + 1);
  const std::string_view first = name.substr(0, name.find('/'));
  if (first.empty() || realm.empty() || realm.find_first_of("/@") != realm.npos || std::ranges::count(name, '/') > 1)
    return std::nullopt;
  if (realm != local_realm) return std::string(principal);
  return std::string(options.remove_host ? first : name).append(options.remove_realm ? "" : principal.substr(at));
}

}  // namespace bramah::net_real
