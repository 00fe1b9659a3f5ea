#include "net_real/tls/tls_name.h"

#include <algorithm>
#include <charconv>
#include <cstddef>

#include "core/api/path.h"
#include "core/wire/utf8.h"

namespace bramah::net_real {
namespace {

constexpr std::string_view kScheme = "bramah://";
constexpr std::string_view kReplica = "/replica/";
constexpr std::string_view kPrincipal = "/principal/";
constexpr std::string_view kProxy = "/proxy/";
constexpr size_t kPrincipalBytesMax = 255;

// What RFC 3986 calls unreserved. No locale has a say in it.
bool StandsForItself(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_' ||
         c == '~';
}

std::string Encoded(std::string_view text) {
  constexpr char kDigits[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (StandsForItself(c)) {
      out += c;
    } else {
      out.append({'%', kDigits[byte >> 4], kDigits[byte & 15]});
    }
  }
  return out;
}

// A % without two digits stays: Encoded would never have written it, and that shows when the two are compared.
std::string Decoded(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    unsigned byte = 0;
    const std::string_view digits = text[i] == '%' ? text.substr(i + 1, 2) : std::string_view();
    const char* const end = digits.data() + digits.size();
    if (digits.size() == 2 && std::from_chars(digits.data(), end, byte, 16).ptr == end) {
      out += static_cast<char>(byte);
      i += 2;
    } else {
      out += text[i];
    }
  }
  return out;
}

bool IsPrincipal(std::string_view name) {
  if (name.empty() || name.size() > kPrincipalBytesMax || !IsUtf8(name)) return false;
  if (std::any_of(name.begin(), name.end(), [](unsigned char c) { return c <= ' ' || c == '\x7f'; })) return false;
  for (size_t at = name.find('\xc2'); at != name.npos; at = name.find('\xc2', at + 1)) {
    if (static_cast<unsigned char>(name[at + 1]) < 0xa0) return false;  // U+0080 to U+009F
  }
  return true;
}

}  // namespace

std::string UriOf(const TlsName& name) {
  std::string uri = std::string(kScheme) + Encoded(name.cell);
  if (name.replica != 0) return uri.append(kReplica) + std::to_string(name.replica);
  if (!name.proxy.empty()) return uri.append(kProxy) + Encoded(name.proxy);
  return uri.append(kPrincipal) + Encoded(name.principal);
}

std::optional<TlsName> ParseTlsName(std::string_view uri) {
  if (!uri.starts_with(kScheme)) return std::nullopt;
  const size_t cell_end = std::min(uri.find('/', kScheme.size()), uri.size());
  TlsName name;
  name.cell = Decoded(uri.substr(kScheme.size(), cell_end - kScheme.size()));
  const std::string_view rest = uri.substr(cell_end);
  if (rest.starts_with(kReplica)) {
    std::from_chars(rest.data() + kReplica.size(), rest.data() + rest.size(), name.replica);
  } else if (rest.starts_with(kPrincipal)) {
    name.principal = Decoded(rest.substr(kPrincipal.size()));
  } else if (rest.starts_with(kProxy)) {
    name.proxy = Decoded(rest.substr(kProxy.size()));
  }
  const bool may_be = IsCellName(name.cell) && (name.replica != 0 || IsPrincipal(name.principal) || IsPrincipal(name.proxy));
  return may_be && UriOf(name) == uri ? std::optional(name) : std::nullopt;
}

}  // namespace bramah::net_real
