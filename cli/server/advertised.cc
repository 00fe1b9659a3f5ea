#include "cli/server/advertised.h"

#include <algorithm>

#include "cli/base/wildcard.h"

namespace bramah::cli {

std::optional<net_real::Failure> ResolveWildcards(bool is_new, net_real::ServerOptions& options, std::string& warning) {
  auto& members = options.members;
  const auto is_wildcard = [](const auto& member) { return IsWildcard(member.second); };
  if (std::none_of(members.begin(), members.end(), is_wildcard)) return std::nullopt;
  options.listen = net_real::ListenEndpoint(options);
  if (IsWildcard(members[options.id]) && !IsWildcard(options.listen)) {
    members[options.id] = options.listen;
  } else if (std::all_of(members.begin(), members.end(), is_wildcard)) {
    for (auto& [id, endpoint] : members) endpoint = LoopbackFor(endpoint);
    warning =
        "a wildcard address in --members is recorded as loopback, where other machines cannot reach it; name the machine in "
        "--members and the wildcard in --listen";
  }
  const auto left = std::find_if(members.begin(), members.end(), is_wildcard);
  if (left == members.end() || !is_new) return std::nullopt;
  return net_real::Failure{net_real::kExitConfig, "bad_configuration",
                           "--members has the wildcard address " + left->second +
                               ", at which other machines cannot reach replica " + std::to_string(left->first),
                           "name its machine in --members, and pass the wildcard to --listen"};
}

}  // namespace bramah::cli
