#include "cli/server/config_text.h"

#include <sstream>
#include <string_view>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "bramah/internal/command_line/text.h"

namespace bramah::cli {
namespace {

// The line without comment and outer blanks. The parser would end a value at any '#', in quotes too, and "/data/#1" would be
// another directory.
std::string Uncommented(const std::string& line) {
  char quote = '\0';
  size_t end = 0;
  for (; end < line.size(); ++end) {
    const char c = line[end];
    const char before = end == 0 ? ' ' : line[end - 1];
    if (quote != '\0') {
      if (c == quote) quote = '\0';
    } else if (c == '#' && std::string_view(" \t\"'").find(before) != std::string_view::npos) {
      break;
    } else if ((c == '"' || c == '\'') && std::string_view(" \t=[,").find(before) != std::string_view::npos) {
      quote = c;
    }
  }
  return CLI::detail::trim_copy(line.substr(0, end));
}

std::string ValueIn(const std::string& line) {
  const size_t equals = line.find('=');
  return equals == std::string::npos ? "" : CLI::detail::trim_copy(line.substr(equals + 1));
}

std::string ProblemOfValue(const std::string& value) {
  if (value.empty()) return "there is no value";
  const char last = value[0] == '[' ? ']' : value[0];
  if (last != ']' && last != '"' && last != '\'') return "";
  if (value.size() > 1 && value.back() == last) return "";
  return "'" + value + "' begins with " + value[0] + " and does not end with " + last;
}

ConfigLine ParseLine(const std::string& line, size_t number) {
  CLI::ConfigTOML format;
  // Comments are gone already. Outside of [] the parser splits values too, at blanks and commas, unless lists have signs of their
  // own; this end no line has.
  format.comment('\n')->arrayBounds('[', '\n');
  std::istringstream stream(line);
  const std::vector<CLI::ConfigItem> items = format.from_config(stream);
  if (items.size() != 1 || line.find('=') == std::string::npos || items[0].name.empty())
    return {number, "", "", "'" + line + "' is no KEY = VALUE"};
  std::string value;
  for (const std::string& part : items[0].inputs) value += (value.empty() || part.empty() ? "" : ",") + part;
  return {number, items[0].fullname(), value, ProblemOfValue(ValueIn(line))};
}

}  // namespace

std::vector<ConfigLine> ParseConfig(const std::string& text) {
  std::vector<ConfigLine> found;
  std::istringstream lines(text);
  size_t number = 0;
  for (std::string raw; std::getline(lines, raw);) {
    const size_t first = ++number;
    std::string line = Uncommented(raw);
    const bool goes_on = ValueIn(line).starts_with('[') && (line.ends_with('[') || line.ends_with(','));
    while (goes_on && !line.ends_with(']') && std::getline(lines, raw)) {
      line += Uncommented(raw);
      ++number;
    }
    if (!line.empty() && line[0] != ';') found.push_back(ParseLine(line, first));
  }
  return found;
}

std::string ConfigValue(const std::string& value) {
  if (value == "true" || value == "false" || ProblemOfInteger(value, true).empty()) return value;
  const char quote = value.find_first_of("\"\\") == std::string::npos ? '"' : '\'';
  return quote + value + quote;
}

}  // namespace bramah::cli
