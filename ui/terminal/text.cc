#include "ui/terminal/text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "core/wire/utf8.h"
#include "net_real/base/words.h"

namespace bramah::inline ui {
namespace {

struct Unit {
  std::string_view name;
  Duration length;
};
// Largest first.
constexpr std::array<Unit, 6> kUnits = {
    {{"h", 3600 * kSecond}, {"m", 60 * kSecond}, {"s", kSecond}, {"ms", kMillisecond}, {"us", kMicrosecond}, {"ns", 1}}};

struct Character {
  uint32_t value = 0;
  size_t length = 0;  // in bytes; 0: no UTF-8
};

// REQUIRES: !text.empty().
Character FirstCharacter(std::string_view text) {
  const size_t length = Utf8Length(text);
  if (length == 0) return {};
  uint32_t value = static_cast<uint8_t>(text[0]) & (length == 1 ? 0x7f : 0x7f >> length);
  for (const char next : text.substr(1, length - 1)) value = value << 6 | (next & 0x3f);
  return {value, length};
}

bool IsControl(uint32_t value) { return value < 0x20 || (value >= 0x7f && value < 0xa0); }

// Control characters, separators of lines and paragraphs, and what the bidirectional algorithm obeys (UAX #9, 2.1 to 2.6).
bool ActsOnTerminals(uint32_t value) {
  return IsControl(value) || value == 0x61c || value == 0x200e || value == 0x200f || (value >= 0x2028 && value <= 0x202e) ||
         (value >= 0x2066 && value <= 0x2069);
}

// The value of a well-formed duration, whatever its range; it saturates at the limits of Duration.
std::optional<Duration> ReadDuration(std::string_view text) {
  std::string plain = Keyword(text);
  absl::StrReplaceAll({{"seconds", "s"}, {"second", "s"}, {"secs", "s"}, {"sec", "s"}, {"minutes", "m"}, {"minute", "m"},
                       {"mins", "m"}, {"min", "m"}, {"hours", "h"}, {"hour", "h"}, {"\u00b5", "u"}, {"\u03bc", "u"}},
                      &plain);
  // Only beside a unit: "1 5s" is not 15s.
  absl::StrReplaceAll({{" h", "h"}, {" m", "m"}, {" s", "s"}, {" u", "u"}, {" n", "n"}}, &plain);
  absl::StrReplaceAll({{"h ", "h"}, {"m ", "m"}, {"s ", "s"}}, &plain);
  absl::Duration value;
  return absl::ParseDuration(plain, &value) ? std::optional(absl::ToInt64Nanoseconds(value)) : std::nullopt;
}

struct WrittenInteger {
  bool negative = false;
  std::optional<uint64_t> magnitude;  // nothing: more than 64 bits
  bool differs_in_octal = false;
};

std::optional<WrittenInteger> ReadInteger(std::string_view text) {
  text = net_real::Trimmed(text);
  WrittenInteger integer;
  integer.negative = text.starts_with('-');
  if (integer.negative || text.starts_with('+')) text.remove_prefix(1);
  const bool hex = text.starts_with("0x") || text.starts_with("0X");
  if (hex) text.remove_prefix(2);
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, hex ? 16 : 10);
  if (error == std::errc::invalid_argument || end != text.data() + text.size()) return std::nullopt;
  if (error == std::errc()) integer.magnitude = value;
  integer.differs_in_octal = !hex && text[0] == '0' && value >= 8 && text.find_first_of("89") == std::string_view::npos;
  return integer;
}

}  // namespace

std::optional<Duration> ParseDuration(std::string_view text) {
  return ProblemOfDuration(text).empty() ? ReadDuration(text) : std::nullopt;
}

std::string ProblemOfDuration(std::string_view text, Duration longest, bool may_be_zero) {
  const std::optional<Duration> value = ReadDuration(text);
  const std::string quoted = "'" + std::string(text) + "'";
  if (!value.has_value()) return quoted + " is not a duration such as 500ms, 5s or 1m";
  if (*value < (may_be_zero ? 0 : 1)) return quoted + (may_be_zero ? " is less than 0" : " is not above zero");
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

std::optional<int64_t> ParseInteger(std::string_view text) {
  const WrittenInteger integer = ReadInteger(text).value_or(WrittenInteger());
  const uint64_t largest = uint64_t{INT64_MAX} + (integer.negative ? 1 : 0);
  if (!integer.magnitude.has_value() || *integer.magnitude > largest) return std::nullopt;
  return static_cast<int64_t>(integer.negative ? 0 - *integer.magnitude : *integer.magnitude);
}

std::optional<uint64_t> ParseNumber(std::string_view text) {
  const WrittenInteger integer = ReadInteger(text).value_or(WrittenInteger());
  return integer.negative ? std::nullopt : integer.magnitude;
}

std::string ProblemOfInteger(const std::string& text, bool may_be_negative) {
  const std::optional<WrittenInteger> integer = ReadInteger(text);
  if (!integer.has_value()) return "'" + text + "' is not a decimal integer";
  const std::optional<int64_t> value = ParseInteger(text);
  if (!value.has_value()) return "'" + text + "' does not fit into 64 bits";
  if (*value < 0 && !may_be_negative) return "'" + text + "' is less than 0";
  return integer->differs_in_octal ? "'" + text + "' has a leading zero and could be read as octal" : "";
}

std::optional<std::pair<uint64_t, uint64_t>> ParseSeedRange(std::string_view text) {
  const size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  const std::optional<uint64_t> first = ParseNumber(text.substr(0, dots));
  const std::optional<uint64_t> last = ParseNumber(text.substr(dots + 2));
  if (!first.has_value() || !last.has_value() || *first >= *last) return std::nullopt;
  return std::make_pair(*first, *last);
}

std::optional<bool> ParseBoolean(std::string_view text) {
  const std::string word = Keyword(text);
  if (word == "on" || word == "enable" || word == "+") return true;
  if (word == "off" || word == "disable" || word == "-") return false;
  if (const std::optional<int64_t> number = ParseInteger(word)) return *number > 0;
  bool value = false;
  return absl::SimpleAtob(word, &value) ? std::optional(value) : std::nullopt;
}

std::string Keyword(std::string_view text) { return absl::AsciiStrToLower(std::string(net_real::Trimmed(text))); }

std::optional<std::pair<uint32_t, std::string>> ParseMemberEntry(std::string_view text) {
  const size_t equals = text.find('=');
  const uint64_t id = ParseNumber(text.substr(0, equals)).value_or(0);
  if (std::count(text.begin(), text.end(), '=') != 1 || id == 0 || id > UINT32_MAX) return std::nullopt;
  return std::pair(static_cast<uint32_t>(id), std::string(net_real::Trimmed(text.substr(equals + 1))));
}

bool HasControls(std::string_view text) {
  while (!text.empty()) {
    const Character first = FirstCharacter(text);
    if (first.length > 0 && IsControl(first.value)) return true;
    text.remove_prefix(std::max<size_t>(first.length, 1));
  }
  return false;
}

std::string Base64(std::string_view bytes) { return absl::Base64Escape({bytes.data(), bytes.size()}); }

std::string Escaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Character first = FirstCharacter(text);
    const size_t length = std::max<size_t>(first.length, 1);
    if (text[0] == '\n' || text[0] == '\t') {
      out += text[0] == '\n' ? "\\n" : "\\t";
    } else if (first.length == 0 || ActsOnTerminals(first.value)) {
      char code[12];
      std::snprintf(code, sizeof(code), first.value < 0x80 || first.length == 0 ? "\\x%02x" : "\\u%04x",
                    first.length == 0 ? static_cast<unsigned char>(text[0]) : static_cast<unsigned>(first.value));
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

std::string MebibytesText(uint64_t bytes) {
  const uint64_t tenths = (bytes * 10 + (1 << 19)) >> 20;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " MiB";
}

}  // namespace bramah::inline ui
