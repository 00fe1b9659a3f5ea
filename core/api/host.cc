#include "core/api/host.h"

#include <string>

#include "absl/strings/ascii.h"

namespace bramah {

HostKind KindOfHost(std::string_view host) {
  std::string text = absl::AsciiStrToLower(std::string(host));
  std::erase_if(text, [](char c) { return c == '[' || c == ']'; });
  if (text.starts_with("::ffff:")) text.erase(0, sizeof "::ffff:" - 1);
  if (text.ends_with('.')) text.pop_back();
  if (text == "localhost" || text.ends_with(".localhost")) return HostKind::kLoopback;
  if (text.starts_with("127.") && text.find_first_not_of("0123456789.") == text.npos) return HostKind::kLoopback;
  const size_t nonzero = text.find_first_not_of("0.:");
  if (nonzero == text.npos) return text.empty() ? HostKind::kOther : HostKind::kWildcard;
  const bool is_one = nonzero + 1 == text.size() && text.back() == '1' && text.find(':') != text.npos;
  return is_one ? HostKind::kLoopback : HostKind::kOther;
}

}  // namespace bramah
