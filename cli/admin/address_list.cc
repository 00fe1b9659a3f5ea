#include "cli/admin/address_list.h"

#include <algorithm>
#include <chrono>
#include <list>
#include <map>
#include <set>

#include "absl/strings/str_split.h"
#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "cli/base/wildcard.h"
#include "cli/client/cell_status.h"
#include "cli/client/cell_survey.h"
#include "core/base/problem.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/input.h"
#include "net_real/transport/lookup.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr size_t kListedAtOnce = 200;  // each needs a descriptor
constexpr size_t kLookupsAtOnce = 16;  // each needs a thread

// By endpoint: its addresses, each with its port. An endpoint whose look-up has not ended within `patience` is missing.
std::map<std::string, std::set<std::string>> ResolveAll(const std::vector<std::string>& endpoints, Duration patience) {
  std::map<std::string, std::set<std::string>> found;
  std::vector<std::pair<std::string, net_real::HostPort>> names;
  for (const std::string& endpoint : endpoints) {
    const net_real::HostPort parsed = net_real::ParseEndpoint(endpoint).value_or(net_real::HostPort());
    std::error_code is_name;
    asio::ip::make_address(parsed.host, is_name);
    is_name ? void(names.emplace_back(endpoint, parsed)) : void(found[endpoint] = {endpoint});
  }
  asio::io_context io(1);
  std::list<net_real::Lookup> lookups;
  const std::function<void()> start_next = [&] {
    if (lookups.size() == names.size()) return;
    const auto* const name = &names[lookups.size()];
    lookups.emplace_back(io, name->second.host, [&, name](const std::vector<asio::ip::address>& addresses) {
      std::set<std::string>& resolved = found[name->first];
      for (const auto& address : addresses) resolved.insert(net_real::FormatEndpoint({address.to_string(), name->second.port}));
      start_next();
    });
  };
  for (size_t i = 0; i < kLookupsAtOnce; ++i) start_next();
  io.run_for(std::chrono::nanoseconds(patience));
  return found;
}

}  // namespace

std::optional<Failure> ReadAddressFile(const std::string& path, std::vector<std::string>* endpoints) {
  constexpr size_t kAddressFileBytesMax = 64 << 10;
  endpoints->clear();
  std::string text;
  if (auto failure = net_real::ReadTextFile(path, kAddressFileBytesMax, &text)) return failure;
  std::set<std::string> found;
  int number = 0;
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(text, '\n'))) {
    ++number;
    const net_real::EndpointList list = net_real::ParseEndpointList(line.substr(0, line.find('#')));
    std::string malformed = list.malformed;
    for (const std::string& endpoint : list.endpoints) {
      if (endpoint.find_first_of("=/") != std::string::npos) malformed = endpoint;
      found.insert(endpoint);
    }
    if (malformed.empty()) continue;
    return Failure{net_real::kExitBadData, "bad_list",
                   path + ":" + std::to_string(number) + ": '" + Escaped(malformed) + "' is not an endpoint",
                   "write one host:port per line"};
  }
  endpoints->assign(found.begin(), found.end());
  return std::nullopt;
}

std::optional<Failure> LookUpAddresses(const std::string& name, Duration patience, std::vector<std::string>* endpoints) {
  auto found = ResolveAll({name}, patience);
  const char* const cause = found.empty() ? "the resolver has not answered for '" : "DNS has no address for '";
  endpoints->assign(found[name].begin(), found[name].end());
  if (!endpoints->empty()) return std::nullopt;
  return Failure{net_real::kExitUnavailable, "unknown_host", cause + Escaped(name.substr(0, name.rfind(':'))) + "'",
                 "check the name and the resolver"};
}

std::vector<net_real::ReplicaStatus> AskListed(const Context& context, const std::vector<std::string>& endpoints,
                                               const std::function<bool()>& abandoned) {
  auto resolved = ResolveAll(endpoints, context.timeout);
  std::vector<net_real::ReplicaStatus> answers(endpoints.size());
  for (size_t next = 0; next < endpoints.size() && !abandoned();) {
    std::vector<std::string> addresses;
    std::vector<size_t> owners;  // by address
    for (; next < endpoints.size() && addresses.size() < kListedAtOnce; ++next) {
      answers[next].unresolved = resolved.contains(endpoints[next]) ? "does not resolve" : "was not resolved in time";
      addresses.insert(addresses.end(), resolved[endpoints[next]].begin(), resolved[endpoints[next]].end());
      owners.resize(addresses.size(), next);
    }
    const auto asked = net_real::AskStatus(addresses, std::min(context.timeout, kStatusPatience), context.tls, context.principal);
    for (size_t i = 0; i < asked.size(); ++i) {
      if (!answers[owners[i]].reachable && (asked[i].reachable || answers[owners[i]].refusal.empty()))
        answers[owners[i]] = asked[i];
    }
  }
  for (size_t i = 0; i < endpoints.size(); ++i) answers[i].endpoint = endpoints[i];
  return answers;
}

std::string WhyNoSpare(const net_real::ReplicaStatus& found, const std::string& cell) {
  const std::string who = Escaped(found.endpoint) + " ";
  if (IsWildcard(found.endpoint)) return who + "is a wildcard address, which other machines cannot connect to";
  if (!found.unresolved.empty()) return who + found.unresolved;
  if (!found.refusal.empty()) return who + "cannot be queried: " + Problem::FromLine(found.refusal).cause;
  if (!found.reachable) return who + "does not answer";
  if (found.cell != cell) return who + "belongs to cell '" + Escaped(found.cell) + "'";
  const bool waits = found.reply.standing() == v1::STANDING_JOINING && found.reply.cell_id() == 0;
  return who + (waits ? "has a member's address, or an id that is not above all former ones" : "is not waiting to join");
}

}  // namespace bramah::cli
