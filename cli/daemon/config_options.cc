#include "cli/daemon/config_options.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "core/base/edit_distance.h"
#include "net_real/base/input.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr size_t kConfigBytesMax = 64 * 1024;
constexpr size_t kProblemsMax = 20;  // with more, it is probably not a configuration at all

bool IsFlag(const CLI::Option& option) { return option.get_expected_min() == 0; }

std::string DefaultOf(const CLI::Option& option) {
  return IsFlag(option) && option.get_default_str().empty() ? "false" : option.get_default_str();
}

// What the parser says of a value, without the name of the option.
std::string ProblemIn(const CLI::ParseError& error, const CLI::Option& option, const std::string& value) {
  if (error.get_name() == "ConversionError")
    return "'" + value + (IsFlag(option) ? "' is neither true nor false" : "' is out of range");
  const std::string text = error.what();
  const std::string name = option.get_name() + ": ";
  return text.starts_with(name) ? text.substr(name.size()) : text;
}

}  // namespace

struct ConfigOptions::Setting {
  std::string key;
  std::string value;
  std::string origin;  // empty: there is no value
  std::string help;
};

ConfigOptions::ConfigOptions(CLI::App& verb, Context& context, std::vector<std::string> globals)
    : verb_(verb), context_(context), globals_(std::move(globals)), command_(verb.get_name()) {
  for (const CLI::App* app = verb.get_parent(); app != nullptr; app = app->get_parent())
    command_.insert(0, app->get_name() + " ");
  verb.add_option_function<std::string>("--config", [this](const std::string& path) { Read(path); },
                                        "Read options from a file; the command line overrides it. See --print-config")
      ->type_name("FILE")
      ->configurable(false);
  const auto print = [this] {
    prints_ = true;
    NothingIsMissing();
  };
  verb.add_flag_callback("--print-config", print, "Print each option's value and source as a --config file, then exit")
      ->configurable(false);
}

void ConfigOptions::Read(const std::string& path) {
  path_ = path;
  std::string text;
  if (const auto failure = net_real::ReadTextFile(path, kConfigBytesMax, &text)) {
    problems_.emplace(0, Failure{net_real::kExitConfig, "bad_configuration", failure->cause, failure->remedy});
    text.clear();
  }
  for (const ConfigLine& line : ParseConfig(text)) {
    if (line.key == "ticktime" || line.key == "clientport") {
      problems_.emplace(line.number, At(line.number, "this is a key of ZooKeeper's zoo.cfg, which Bramah does not read",
                                        "docs/zookeeper.md lists the equivalent options"));
      break;
    }
    if (problems_.size() == kProblemsMax) {
      problems_.emplace(line.number,
                        At(line.number, "the rest was not checked", "correct the lines above, or name the right file"));
      break;
    }
    Take(line);
  }
  if (!problems_.empty()) NothingIsMissing();  // it may be what could not be read
}

void ConfigOptions::Take(const ConfigLine& line) {
  const auto refuse = [&](const std::string& cause, const std::string& remedy) {
    problems_.emplace(line.number, At(line.number, (line.key.empty() ? "" : line.key + ": ") + cause, remedy));
  };
  CLI::Option* const option = line.key.empty() ? nullptr : Find(line.key);
  if (option == nullptr && verb_.get_option_no_throw("--" + line.key) != nullptr)
    return refuse("unknown key", "pass --" + line.key + " on the command line instead");
  if (option == nullptr && !line.key.empty()) return refuse("unknown key", Nearest(line.key));
  if (!line.problem.empty()) return refuse(line.problem, "write KEY = VALUE, optionally with quotes around the value");
  const auto [first, is_first] = lines_.emplace(option, line.number);
  if (!is_first) return refuse("line " + std::to_string(first->second) + " already sets it", "remove one of them");
  for (const CLI::Option* other : option->get_excludes()) {
    if (const auto rival = taken_.find(other); rival != taken_.end())
      return refuse("it conflicts with " + other->get_single_name() + " in line " + std::to_string(rival->second),
                    "remove one of them");
    if (other->count() > 0) return;
  }
  // The service unit passes --dir, where an operator does not see it.
  if (line.key == "dir" && option->count() > 0 && option->results().back() != line.value) {
    overruled_directory_ =
        At(line.number, "dir = " + line.value + " is ignored, because the command line has --dir " + option->results().back(),
           "remove one of them; for the systemd unit, see \"Another data directory\" in docs/install.md");
  }
  const std::string problem = Give(*option, line);
  if (problem.empty()) return;
  const std::string usual = DefaultOf(*option);
  refuse(problem, usual.empty() ? "see '" + command_ + " --help'"
                                : "write " + line.key + " = " + ConfigValue(usual) + ", for example");
}

// Returns what is wrong with the value. It is looked at though the command line overrules it: the next start may be without that.
std::string ConfigOptions::Give(CLI::Option& option, const ConfigLine& line) {
  const std::vector<std::string> overruling = option.results();
  std::string problem;
  try {
    option.clear();
    option.add_result(IsFlag(option) && !line.value.empty() ? option.get_flag_value(line.key, line.value) : line.value);
    option.run_callback();
    if (overruling.empty()) taken_.emplace(&option, line.number);
  } catch (const CLI::ParseError& error) {
    problem = ProblemIn(error, option, line.value);
    option.clear();
  }
  if (!overruling.empty()) {
    option.clear();
    option.add_result(overruling);
    option.run_callback();
  }
  return problem;
}

void ConfigOptions::NothingIsMissing() {
  for (CLI::Option* option : OwnOptions(verb_)) {
    if (option->get_required()) required_.insert(option);
    option->required(false);
  }
}

std::vector<CLI::Option*> ConfigOptions::Known() const {
  std::vector<CLI::Option*> known = OwnOptions(verb_);
  std::erase_if(known, [](const CLI::Option* option) { return !option->get_configurable(); });
  CLI::App* program = &verb_;
  while (program->get_parent() != nullptr) program = program->get_parent();
  for (const std::string& name : globals_) known.push_back(program->get_option(name));
  return known;
}

CLI::Option* ConfigOptions::Find(const std::string& key) const {
  for (CLI::Option* option : Known()) {
    if (option->check_lname(key)) return option;
  }
  return nullptr;
}

std::string ConfigOptions::Nearest(const std::string& key) const {
  constexpr size_t kSlips = 2;
  for (const CLI::Option* option : Known()) {
    const std::string& name = option->get_single_name();
    if (EditDistance(key, name) <= std::min(kSlips, name.size() / 2)) return "did you mean " + name + "?";
  }
  return "'" + command_ + " --print-config' lists them all";
}

Failure ConfigOptions::At(size_t line, const std::string& cause, const std::string& remedy) const {
  return {net_real::kExitConfig, "bad_configuration", path_ + ":" + std::to_string(line) + ": " + cause, remedy};
}

std::vector<const CLI::Option*> ConfigOptions::NamedIn(const std::string& remedy) const {
  std::vector<const CLI::Option*> named;
  const std::vector<std::string> words = absl::StrSplit(remedy, ' ', absl::SkipEmpty());
  for (const std::string& word : words) {
    const CLI::Option* const option = word.starts_with("--") ? Find(word.substr(2, word.find(',') - 2)) : nullptr;
    if (option != nullptr) named.push_back(option);
  }
  return named;
}

std::pair<size_t, Failure> ConfigOptions::Locate(const Failure& failure) const {
  for (const CLI::Option* option : NamedIn(failure.remedy)) {
    const auto taken = taken_.find(option);
    if (taken == taken_.end()) continue;
    return {taken->second, At(taken->second, option->get_single_name() + ": " + failure.cause, failure.remedy)};
  }
  return {0, failure};
}

std::optional<int> ConfigOptions::Finish(const std::vector<Failure>& unfit) {
  if (path_.empty() && serves()) return std::nullopt;
  for (const Failure& failure : unfit) {
    const std::vector<const CLI::Option*> named = NamedIn(failure.remedy);
    // Where a value was refused, the default stands that nobody asked for.
    const auto refused = [this](const CLI::Option* option) { return lines_.contains(option) && option->count() == 0; };
    if (std::none_of(named.begin(), named.end(), refused)) problems_.insert(Locate(failure));
  }
  if (!problems_.empty()) return Refuse();
  if (!prints_ && overruled_directory_.has_value()) Warn(context_, overruled_directory_->cause, overruled_directory_->remedy);
  return prints_ ? std::optional(Print()) : std::nullopt;
}

// People get a line for each problem. Programs that read JSON expect one object.
int ConfigOptions::Refuse() const {
  Failure all{net_real::kExitConfig, "bad_configuration", "", ""};
  for (const auto& [line, problem] : problems_) {
    if (!context_.json) Report(context_, problem);
    all.cause += (all.cause.empty() ? "" : "; ") + problem.cause;
    if (!all.remedy.contains(problem.remedy)) all.remedy += (all.remedy.empty() ? "" : "; ") + problem.remedy;
  }
  return context_.json ? Report(context_, all) : all.exit_code;
}

// --endpoints overrules the cell of the environment, and a listed local cell overrules BRAMAH_ENDPOINTS.
bool ConfigOptions::IsOverruled(const std::string& key) const {
  if (key == "endpoints") return !context_.local.empty();
  return (key == "local" || key == "proxies") && Find("endpoints")->count() > 0;
}

ConfigOptions::Setting ConfigOptions::Describe(const CLI::Option& option) const {
  Setting setting{option.get_single_name(), DefaultOf(option), "default", option.get_description()};
  const auto taken = taken_.find(&option);
  if (option.count() > 0) {
    setting.value = option.as<std::string>();
    setting.origin = taken == taken_.end() ? "command line" : OneLine(path_) + ":" + std::to_string(taken->second);
  }
  if (setting.key == "tls") setting.help = "Use mutual TLS with this certificate directory; see 'bramah cert --help'";
  if (option.count() == 0 && std::count(globals_.begin(), globals_.end(), option.get_name()) > 0) {
    const std::string variable = "BRAMAH_" + absl::AsciiStrToUpper(setting.key);
    const char* const value = IsOverruled(setting.key) ? nullptr : std::getenv(variable.c_str());
    setting.value = value == nullptr ? "" : value;
    setting.origin = "environment, " + variable;
  }
  if (setting.value.empty() && option.count() == 0) setting.origin = "";
  return setting;
}

int ConfigOptions::Print() const {
  ordered_json json;
  std::string text = "# Configuration for '" + command_ + " --config FILE'.\n";
  for (const CLI::Option* option : Known()) {
    const Setting setting = Describe(*option);
    std::string line = setting.key + " = " + ConfigValue(setting.value);
    if (const auto back = ParseConfig(line); back.size() != 1 || back[0].value != setting.value) {
      return Report(context_, {net_real::kExitConfig, "bad_configuration",
                               "a configuration file cannot represent this --" + setting.key + ": " + setting.value,
                               "choose a value without line breaks or quotes"});
    }
    const bool unset = setting.origin.empty();
    if (unset) line = "#" + setting.key + " = " + option->get_type_name() + (required_.contains(option) ? "  # required" : "");
    text += "\n# " + setting.help + "\n" + line + (unset ? "" : "  # " + setting.origin) + "\n";
    json[setting.key] = unset ? ordered_json() : ordered_json{{"value", setting.value}, {"origin", setting.origin}};
  }
  std::printf("%s", context_.json ? (JsonText(json) + "\n").c_str() : text.c_str());
  return net_real::kExitOk;
}

}  // namespace bramah::cli
