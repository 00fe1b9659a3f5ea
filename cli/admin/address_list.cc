#include "cli/admin/address_list.h"

#include <chrono>
#include <set>

#include "absl/strings/str_split.h"
#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "bramah/internal/command_line/text.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/input.h"
#include "net_real/transport/lookup.h"

namespace bramah::cli {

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
  const net_real::HostPort wanted = net_real::ParseEndpoint(name).value_or(net_real::HostPort());
  std::set<std::string> found;
  asio::io_context io(1);
  const auto work = asio::make_work_guard(io);
  const net_real::Lookup lookup(io, wanted.host, [&](const std::vector<asio::ip::address>& addresses) {
    for (const asio::ip::address& address : addresses) found.insert(net_real::FormatEndpoint({address.to_string(), wanted.port}));
    io.stop();
  });
  io.run_for(std::chrono::nanoseconds(patience));
  endpoints->assign(found.begin(), found.end());
  if (!found.empty()) return std::nullopt;
  return Failure{net_real::kExitUnavailable, "unknown_host", "DNS has no address for '" + Escaped(wanted.host) + "'",
                 "check the name and the resolver"};
}

}  // namespace bramah::cli
