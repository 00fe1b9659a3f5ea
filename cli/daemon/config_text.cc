#include "cli/daemon/config_text.h"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "absl/strings/str_replace.h"
#include "net_real/base/words.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr size_t kQuotedBytesMax = 200;  // of a line in a message

std::string TrimmedCopy(std::string_view text) { return std::string(net_real::Trimmed(text)); }

// The line without comment and outer blanks. The parser would end a value at any '#', in quotes too, and "/data/#1" would be
// another directory.
std::string Uncommented(std::string_view line) {
  char quote = '\0';
  size_t end = 0;
  const auto follows_blank_or = [&](std::string_view signs) {
    return end == 0 || signs.contains(line[end - 1]) ||
           net_real::TrimmedRight(line.substr(0, end)).size() < end;
  };
  for (; end < line.size(); ++end) {
    const char c = line[end];
    if (quote != '\0') {
      if (c == quote) quote = '\0';
    } else if (c == '#' && follows_blank_or("\"'")) {
      break;
    } else if ((c == '"' || c == '\'') && follows_blank_or("=[,")) {
      quote = c;
    }
  }
  return TrimmedCopy(line.substr(0, end));
}

// An IPv6 address is put in quotes, or its bracket would begin a list.
std::string ValueIn(const std::string& line) {
  const size_t equals = line.find('=');
  const std::string value = equals == std::string::npos ? "" : TrimmedCopy(line.substr(equals + 1));
  const size_t bracket = value.find_first_of("[]", 1);
  const bool address = value.starts_with('[') && bracket != std::string::npos && value.compare(bracket, 2, "]:") == 0;
  return address ? '"' + value + '"' : value;
}

// As the option is called, also if it was copied with its dashes or written like a variable.
std::string KeyIn(const std::string& line) {
  const std::string key = absl::StrReplaceAll(Keyword(line.substr(0, line.find('='))), {{"_", "-"}});
  return key.starts_with("--") ? key.substr(2) : key;
}

std::string ProblemOfValue(const std::string& value) {
  if (value.empty()) return "the value is missing";
  for (const char* typographic : {"\u2018", "\u201c", "\u201e"}) {
    if (value.starts_with(typographic)) return value + " begins with a typographic quote, which would be part of the value";
  }
  const char last = value[0] == '[' ? ']' : value[0];
  if (last != ']' && last != '"' && last != '\'') return "";
  if (value.size() > 1 && value.back() == last) return "";
  return "'" + value + "' begins with " + value[0] + " and does not end with " + last;
}

ConfigLine ParseLine(const std::string& line, size_t number) {
  // It may be NAME:PASSWORD, from a file of SASL users.
  if (const size_t colon = line.find(':'); colon < line.find('='))
    return {number, "", "", "'" + line.substr(0, std::min(colon + 1, kQuotedBytesMax)) + "...' is not KEY = VALUE"};
  CLI::ConfigTOML format;
  // Comments are gone already. Outside of [] the parser splits values too, at blanks and commas, unless lists have signs of their
  // own; this end no line has.
  format.comment('\n');
  if (!ValueIn(line).starts_with('[')) format.arrayBounds('[', '\n');
  std::istringstream stream(KeyIn(line) + " = " + ValueIn(line));
  const std::vector<CLI::ConfigItem> items = format.from_config(stream);
  if (items.size() != 1 || !line.contains('=') || items[0].name.empty() || KeyIn(line).empty())
    return {number, "", "", "'" + line.substr(0, kQuotedBytesMax) + "' is not KEY = VALUE"};
  const std::string written = ValueIn(line);
  const std::string problem = ProblemOfValue(written);
  // Quotes only enclose. Recent versions of the parser would interpret backslashes and brackets in them.
  if (problem.empty() && (written[0] == '"' || written[0] == '\''))
    return {number, items[0].fullname(), written.substr(1, written.size() - 2), ""};
  std::string value;
  for (const std::string& part : items[0].inputs) value += (value.empty() || part.empty() ? "" : ",") + part;
  return {number, items[0].fullname(), value, problem};
}

}  // namespace

std::vector<ConfigLine> ParseConfig(const std::string& text) {
  std::vector<ConfigLine> found;
  std::istringstream lines(absl::StrReplaceAll(text, {{"\r\n", "\n"}, {"\r", "\n"}}));
  size_t number = 0;
  for (std::string raw; std::getline(lines, raw);) {
    const size_t first = ++number;
    std::string line = Uncommented(raw);
    const bool goes_on = ValueIn(line).starts_with('[') && (line.ends_with('[') || line.ends_with(','));
    while (goes_on && !line.ends_with(']') && std::getline(lines, raw)) {
      const std::string more = Uncommented(raw);
      const bool lacks_comma = !line.ends_with('[') && !line.ends_with(',') && more.find_first_not_of(",]") == 0;
      line += (lacks_comma ? "," : "") + more;
      ++number;
    }
    if (!line.empty() && line[0] != ';') found.push_back(ParseLine(line, first));
  }
  return found;
}

std::string ConfigValue(const std::string& value) {
  if (value == "true" || value == "false" || value == std::to_string(ParseInteger(value).value_or(0))) return value;
  const auto has = [&value](char c) { return value.contains(c); };
  const char quote = has('"') || (has('\\') && !has('\'')) ? '\'' : '"';
  return quote + value + quote;
}

}  // namespace bramah::cli
