#include "bramah/internal/command_line/text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

namespace bramah::cli {
namespace {

struct Unit {
  std::string_view name;
  Duration length;
};
// Largest first; "ms" before "m" and "s" when reading.
constexpr std::array<Unit, 6> kUnits = {
    {{"h", 3600 * kSecond}, {"m", 60 * kSecond}, {"s", kSecond}, {"ms", kMillisecond}, {"us", kMicrosecond}, {"ns", 1}}};

std::string_view TakeWhile(std::string_view& text, bool (*test)(char)) {
  size_t size = 0;
  while (size < text.size() && test(text[size])) ++size;
  const std::string_view taken = text.substr(0, size);
  text.remove_prefix(size);
  return taken;
}

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsLetter(char c) { return c >= 'a' && c <= 'z'; }

struct Character {
  uint32_t value = 0;
  size_t length = 0;  // in bytes; 0: no UTF-8
};

// REQUIRES: !text.empty().
Character FirstCharacter(std::string_view text) {
  const uint8_t lead = static_cast<uint8_t>(text[0]);
  const size_t length = lead < 0x80                   ? 1
                        : lead >= 0xc2 && lead < 0xe0 ? 2
                        : lead >= 0xe0 && lead < 0xf0 ? 3
                        : lead >= 0xf0 && lead < 0xf5 ? 4
                                                      : 0;
  if (length == 0 || length > text.size()) return {};
  uint32_t value = length == 1 ? lead : lead & (0x7f >> length);
  for (size_t i = 1; i < length; ++i) {
    const uint8_t next = static_cast<uint8_t>(text[i]);
    if ((next & 0xc0) != 0x80) return {};
    value = value << 6 | (next & 0x3f);
  }
  constexpr std::array<uint32_t, 5> kSmallest = {0, 0, 0x80, 0x800, 0x10000};
  if (value < kSmallest[length] || value > 0x10ffff || (value >= 0xd800 && value < 0xe000)) return {};
  return {value, length};
}

bool IsControl(uint32_t value) { return value < 0x20 || (value >= 0x7f && value < 0xa0); }

// Control characters, separators of lines and paragraphs, and what the bidirectional algorithm obeys (UAX #9, 2.1 to 2.6).
bool ActsOnTerminals(uint32_t value) {
  return IsControl(value) || value == 0x61c || value == 0x200e || value == 0x200f || (value >= 0x2028 && value <= 0x202e) ||
         (value >= 0x2066 && value <= 0x2069);
}

// The value of a well-formed duration, whatever its range; kNever if it is above kDurationMax.
std::optional<Duration> ReadDuration(std::string_view text) {
  Duration total = 0;
  if (text.empty()) return std::nullopt;
  while (!text.empty()) {
    const std::string_view digits = TakeWhile(text, IsDigit);
    const std::string_view name = TakeWhile(text, IsLetter);
    Duration unit = 0;
    for (const Unit& known : kUnits) {
      if (known.name == name) unit = known.length;
    }
    if (unit == 0 || digits.empty()) return std::nullopt;
    int64_t count = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), count);
    const bool too_long = total == kNever || error != std::errc() || count > (kDurationMax - total) / unit;
    total = too_long ? kNever : total + count * unit;
  }
  return total;
}

}  // namespace

std::optional<Duration> ParseDuration(std::string_view text) {
  return ProblemOfDuration(text).empty() ? ReadDuration(text) : std::nullopt;
}

std::string ProblemOfDuration(std::string_view text, Duration longest) {
  const std::optional<Duration> value = ReadDuration(text);
  const std::string quoted = "'" + std::string(text) + "'";
  if (!value.has_value()) return quoted + " is no duration such as 500ms, 5s or 1m";
  if (*value == 0) return quoted + " is not above zero";
  return *value > longest ? quoted + " is more than the " + FormatDuration(longest) + " allowed" : "";
}

std::string FormatDuration(Duration duration) {
  if (duration == 0) return "0s";
  std::string text = duration < 0 ? "-" : "";
  Duration rest = duration < 0 ? -duration : duration;
  for (const Unit& unit : kUnits) {
    const Duration count = rest / unit.length;
    if (count > 0) text += std::to_string(count) + std::string(unit.name);
    rest %= unit.length;
  }
  return text;
}

std::string ProblemOfInteger(const std::string& text, bool may_be_negative) {
  int64_t value = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, value);
  if (error == std::errc::result_out_of_range) return "'" + text + "' does not fit into 64 bits";
  if (error != std::errc() || end != last) return "'" + text + "' is no decimal integer";
  if (value < 0 && !may_be_negative) return "'" + text + "' is less than 0";
  const size_t digits = text[0] == '-' ? 1 : 0;
  if (text[digits] == '0' && text.size() > digits + 1) return "'" + text + "' begins with a zero, which others take for octal";
  return "";
}

std::optional<uint64_t> ParseNumber(std::string_view text) {
  const bool hex = text.starts_with("0x") || text.starts_with("0X");
  if (hex) text.remove_prefix(2);
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, hex ? 16 : 10);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::pair<uint64_t, uint64_t>> ParseSeedRange(std::string_view text) {
  const size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const std::optional<uint64_t> first = ParseNumber(text.substr(0, dots));
  const std::optional<uint64_t> last = ParseNumber(text.substr(dots + 2));
  if (!first.has_value() || !last.has_value() || *first >= *last) return std::nullopt;
  return std::make_pair(*first, *last);
}

std::vector<std::string> SplitList(std::string_view text, char separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find(separator), text.size());
    if (end > 0) parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

std::string Hex16(uint64_t value) {
  char text[17];
  std::snprintf(text, sizeof(text), "%016llx", static_cast<unsigned long long>(value));
  return text;
}

bool IsUtf8(std::string_view bytes) {
  while (!bytes.empty()) {
    const size_t length = FirstCharacter(bytes).length;
    if (length == 0) return false;
    bytes.remove_prefix(length);
  }
  return true;
}

bool HasControls(std::string_view text) {
  while (!text.empty()) {
    const Character first = FirstCharacter(text);
    if (first.length > 0 && IsControl(first.value)) return true;
    text.remove_prefix(std::max<size_t>(first.length, 1));
  }
  return false;
}

std::string Base64(std::string_view bytes) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (size_t i = 0; i < bytes.size(); i += 3) {
    const size_t left = bytes.size() - i;
    uint32_t group = 0;
    for (size_t k = 0; k < 3; ++k) group = group << 8 | (k < left ? static_cast<uint8_t>(bytes[i + k]) : 0);
    for (size_t k = 0; k < 4; ++k) text += k <= left ? kDigits[group >> (18 - 6 * k) & 63] : '=';
  }
  return text;
}

std::string Escaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Character first = FirstCharacter(text);
    const size_t length = std::max<size_t>(first.length, 1);
    char code[12];
    std::snprintf(code, sizeof(code), first.value < 0x80 || first.length == 0 ? "\\x%02x" : "\\u%04x",
                  first.length == 0 ? static_cast<unsigned char>(text[0]) : static_cast<unsigned>(first.value));
    if (text[0] == '\n' || text[0] == '\t') {
      out += text[0] == '\n' ? "\\n" : "\\t";
    } else if (first.length == 0 || ActsOnTerminals(first.value)) {
      out += code;
    } else {
      out += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return out;
}

std::string OneLine(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const Character first = FirstCharacter(text);
    const size_t length = std::max<size_t>(first.length, 1);
    if (first.length == 0) {
      line += '?';
    } else if (ActsOnTerminals(first.value)) {
      line += ' ';
    } else {
      line += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  while (!line.empty() && line.back() == ' ') line.pop_back();
  return line;
}

}  // namespace bramah::cli
