#include "bramah/internal/client/session_token.h"

#include <string_view>

#include "absl/strings/str_cat.h"

namespace bramah {
namespace {

constexpr std::string_view kTokenStart = "bramah session ";
constexpr size_t kDigits = 16;  // of each number

std::string DigitsOf(uint64_t number) { return absl::StrCat(absl::Hex(number, absl::kZeroPad16)); }

// Exactly so many lower-case hex digits.
std::optional<uint64_t> NumberOf(const std::string& digits) {
  if (digits.size() != kDigits) return std::nullopt;
  uint64_t value = 0;
  for (const char c : digits) {
    const bool decimal = c >= '0' && c <= '9';
    if (!decimal && (c < 'a' || c > 'f')) return std::nullopt;
    value = value << 4 | static_cast<uint64_t>(decimal ? c - '0' : c - 'a' + 10);
  }
  return value;
}

}  // namespace

std::string FormatToken(const SessionToken& token) {
  const std::string nonce = DigitsOf(token.nonce_high) + DigitsOf(token.nonce_low);
  return absl::StrCat(std::string(kTokenStart), DigitsOf(token.session), " ", nonce, "\n");
}

std::optional<SessionToken> ParseToken(const std::string& text) {
  const size_t start = kTokenStart.size();
  if (text.size() != start + kDigits + 1 + 2 * kDigits + 1) return std::nullopt;
  const auto session = NumberOf(text.substr(start, kDigits));
  const auto high = NumberOf(text.substr(start + kDigits + 1, kDigits));
  const auto low = NumberOf(text.substr(start + 2 * kDigits + 1, kDigits));
  if (!session.has_value() || !high.has_value() || !low.has_value() || *session == 0) return std::nullopt;
  const SessionToken token{*session, *high, *low};
  return FormatToken(token) == text ? std::optional(token) : std::nullopt;
}

std::optional<SessionToken> ParsePassedToken(const std::string& text) {
  if (text.size() != 3 * kDigits + 2) {
    const std::string line = text.substr(0, text.find("\nfile "));
    return ParseToken(line.substr(0, line.find_last_not_of("\r\n") + 1) + "\n");
  }
  std::string line = absl::StrCat(std::string(kTokenStart), text, "\n");
  line[kTokenStart.size() + kDigits] = ' ';
  return ParseToken(line.erase(kTokenStart.size() + 2 * kDigits + 1, 1));
}

}  // namespace bramah
