#include "ui/terminal/option_types.h"

#include <array>
#include <memory>
#include <optional>
#include <string_view>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "net_real/base/words.h"
#include "ui/terminal/help_format.h"
#include "ui/terminal/text.h"

namespace bramah::inline ui {
namespace {

std::string AsBoolean(std::string& text) {
  const std::optional<bool> value = ParseBoolean(text);
  if (!value.has_value()) return "'" + text + "' is neither true nor false";
  text = *value ? "true" : "false";
  return "";
}

// CLI11 would take 010 for 8, -1 for a very large number, and what is too large for the largest.
template <bool kMayBeNegative>
std::string AsInteger(std::string& text) {
  std::string problem = ProblemOfInteger(text, kMayBeNegative);
  if (problem.empty()) text = std::to_string(ParseInteger(text).value_or(0));
  return problem;
}

std::string AsTrimmed(std::string& text) {
  text = std::string(net_real::Trimmed(text));
  return "";
}

std::string AsKeyword(std::string& text) {
  text = Keyword(text);
  return "";
}

std::string AsList(std::string& text) {
  text = absl::StrJoin(net_real::SplitWords(text), ",");
  return "";
}

// White space beside '=' does not end an item.
std::string AsMembers(std::string& text) {
  AsList(text);
  absl::StrReplaceAll({{",=,", "="}, {",=", "="}, {"=,", "="}}, &text);
  return "";
}

std::string AsSessionId(std::string& text) {
  AsKeyword(text);
  if (text.starts_with("0x")) text.erase(0, 2);
  return "";
}

std::string AsSeedRange(std::string& text) {
  if (const auto range = ParseSeedRange(text)) text = std::to_string(range->first) + ".." + std::to_string(range->second);
  return "";
}

std::string AsSeedOrFile(std::string& text) { return ParseNumber(text).has_value() ? AsTrimmed(text) : ""; }

std::string AsReplica(std::string& text) {
  if (Keyword(text) == "master") return AsKeyword(text);
  const std::string problem = AsInteger<false>(text);
  return problem.empty() ? "" : problem + ", nor 'master'";
}

struct OptionType {
  std::string_view name;
  std::string (*canonicalize)(std::string&);
};

constexpr auto kOptionTypes = std::to_array<OptionType>({
    {"N", AsInteger<false>},
    {"PPM", AsInteger<false>},
    {"INTEGER", AsInteger<true>},
    {"DURATION", AsTrimmed},
    {"HOST:PORT", AsTrimmed},
    {"PRINCIPAL", AsTrimmed},
    {"SEQUENCER", AsTrimmed},
    {"VERSION", AsTrimmed},
    {"I/N", AsTrimmed},
    {"NAME=VALUE", AsTrimmed},
    {"NAME=A,B", AsTrimmed},
    {"STEP|TIME", AsKeyword},
    {"PROCESS,...", AsList},
    {"FORM", AsKeyword},
    {"P", AsKeyword},
    {"N,...", AsList},
    {"CHECKER,...", AsList},
    {"EXCUSE,...", AsList},
    {"STEP,...", AsList},
    {"HOST:PORT,...", AsList},
    {"PRINCIPAL,...", AsList},
    {"ID=HOST:PORT", AsMembers},
    {"ID=HOST:PORT,...", AsMembers},
    {"ID", AsSessionId},
    {"A..B", AsSeedRange},
    {"SEED|PLAN", AsSeedOrFile},
    {"N|master", AsReplica},
    {"LOGIN", AsTrimmed},
});

template <class App>
auto WithoutInherited(App& app) {
  auto options = app.get_options();
  if (app.get_parent() == nullptr) return options;
  for (const CLI::Option* inherited : app.get_parent()->get_options()) std::erase(options, inherited);
  return options;
}

}  // namespace

std::string Canonicalize(const CLI::Option& option, std::string& text) {
  if (option.get_expected_min() == 0) return AsBoolean(text);
  // CLI11 appends ":" and a description for each check, which is "{a,b}" for a choice.
  const std::string shown = option.get_type_name() + ":";
  if (shown.contains(":{")) return AsKeyword(text);
  for (const OptionType& type : kOptionTypes) {
    if (shown.starts_with(std::string(type.name) + ":")) return type.canonicalize(text);
  }
  return "";
}

std::vector<CLI::Option*> OwnOptions(CLI::App& app) { return WithoutInherited(app); }
std::vector<const CLI::Option*> OwnOptions(const CLI::App& app) { return WithoutInherited(app); }

void ApplyOptionTypes(CLI::App& app) {
  app.formatter(std::make_shared<HelpFormat>());
  for (CLI::Option* option : OwnOptions(app)) {
    option->transform(CLI::Validator([option](std::string& text) { return Canonicalize(*option, text); }, ""));
#if CLI11_VERSION_MAJOR * 100 + CLI11_VERSION_MINOR >= 206
    // As in earlier versions, values are taken before required options are checked: --config may supply those.
    if (option->get_callback_priority() == CLI::CallbackPriority::Normal)
      option->callback_priority(CLI::CallbackPriority::PreRequirementsCheck);
    app.get_formatter()->enable_footer_formatting(false);  // footers are wrapped already
#endif
  }
  for (CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; })) ApplyOptionTypes(*verb);
}

}  // namespace bramah::inline ui
