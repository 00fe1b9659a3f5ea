#include "ui/terminal/help_format.h"

#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace bramah::inline ui {
namespace {

// CLI11 exposes an option's checks only as suffixes of its type name: "N:INT in [1 - 15]", "TEXT:{text,json}". Returns the text
// between `open` and `close`, or an empty string.
std::string PartOfTypeName(const CLI::Option& option, std::string_view open, char close) {
  const std::string type = option.get_type_name();
  const size_t at = type.find(open);
  if (at == std::string::npos) return "";
  const size_t begin = at + open.size();
  return type.substr(begin, type.find(close, begin) - begin);
}

std::string ChoicesOfOption(const CLI::Option& option) {
  return absl::StrReplaceAll(PartOfTypeName(option, ":{", '}'), {{",", "|"}});
}

std::string RangeOfOption(const CLI::Option& option) {
  const std::string unbounded = " - " + std::to_string(UINT32_MAX);
  return absl::StrReplaceAll(PartOfTypeName(option, " in [", ']'), {{unbounded, " or more"}, {" - ", " to "}});
}

std::vector<std::string> NotesOnOption(const CLI::Option& option) {
  std::vector<std::string> notes;
  if (option.get_positional()) {
    notes.push_back(ChoicesOfOption(option));  // the usage line shows whether it is required
  } else if (option.get_required()) {
    notes.emplace_back("required");
  }
  notes.push_back(RangeOfOption(option));
  std::set<std::string> excluded;  // CLI11 orders them by address
  for (const CLI::Option* other : option.get_excludes()) excluded.insert(other->get_name());
  if (!excluded.empty()) notes.push_back("not with " + absl::StrJoin(excluded, " or "));
  if (option.get_positional() && !option.get_default_str().empty()) notes.push_back("default: " + option.get_default_str());
  std::erase(notes, "");
  return notes;
}

}  // namespace

std::string HelpFormat::make_option_opts(const CLI::Option* option) const {
  if (option->get_positional() || option->get_expected_min() == 0) return "";
  // Scripts read defaults in this form.
  const std::string preset = option->get_default_str().empty() ? "" : "=" + option->get_default_str();
  if (const std::string choices = ChoicesOfOption(*option); !choices.empty()) return " " + choices + preset;
  const std::string type = option->get_type_name();
  return " " + (RangeOfOption(*option).empty() ? type : type.substr(0, type.rfind(':'))) + preset;
}

std::string HelpFormat::make_option_desc(const CLI::Option* option) const {
  std::string text = option->get_description();
  const std::string notes = absl::StrJoin(NotesOnOption(*option), "; ");
  if (notes.empty()) return text;
  const size_t own_default = text.find("(default: ");
  return own_default == std::string::npos ? text + " (" + notes + ")" : text.insert(own_default + 1, notes + "; ");
}

}  // namespace bramah::inline ui
