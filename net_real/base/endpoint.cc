#include "net_real/base/endpoint.h"

#include <charconv>

#include "core/api/host.h"
#include "net_real/base/words.h"

namespace bramah::net_real {

std::optional<HostPort> ParseEndpoint(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  const std::string_view port = text.substr(colon + 1);
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  } else if (host.find_first_of(":[] \t\n/") != std::string_view::npos) {
    return std::nullopt;
  }
  HostPort result;
  const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), result.port);
  if (host.empty() || error != std::errc() || end != port.data() + port.size()) return std::nullopt;
  result.host = std::string(host);
  return result;
}

std::string FormatEndpoint(const HostPort& endpoint) {
  const bool v6 = endpoint.host.find(':') != std::string::npos;
  return (v6 ? "[" + endpoint.host + "]" : endpoint.host) + ":" + std::to_string(endpoint.port);
}

EndpointList ParseEndpointList(std::string_view text) {
  const std::vector<std::string> words = SplitWords(text);
  for (const std::string& word : words) {
    if (!ParseEndpoint(word).has_value()) return {{}, word};
  }
  return {words, ""};
}

bool IsLoopback(const HostPort& endpoint) { return KindOfHost(endpoint.host) == HostKind::kLoopback; }

}  // namespace bramah::net_real
