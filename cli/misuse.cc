#include "cli/misuse.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "absl/strings/str_join.h"
#include "core/base/edit_distance.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// Options that take a value as the next argument, before any verb.
bool TakesValue(std::string_view arg) {
  return arg == "-o" || arg == "--output" || arg == "--timeout" || arg == "--endpoints" || arg == "--principal" ||
         arg == "--tls" || arg == "--proxies" || arg == "--cells" || arg == "--local";
}

// The arguments that are neither options nor values of global options, as far as `most`.
std::vector<std::string> Words(const std::vector<std::string>& args, size_t most) {
  std::vector<std::string> words;
  for (size_t i = 0; i < args.size() && words.size() < most; ++i) {
    if (TakesValue(args[i])) {
      ++i;
    } else if (!args[i].starts_with("-")) {
      words.push_back(args[i]);
    }
  }
  return words;
}

const CLI::App* FindVerb(const CLI::App& app, const std::string& name) {
  const std::vector<const CLI::App*> verbs =
      app.get_subcommands([&name](const CLI::App* verb) { return verb->get_name() == name; });
  return verbs.empty() ? nullptr : verbs[0];
}

// Returns the option of `verb` or of its parents that `arg` names, with or without a value; null if there is none.
const CLI::Option* FindOption(const CLI::App* verb, const std::string& arg) {
  for (; verb != nullptr && arg.starts_with('-'); verb = verb->get_parent()) {
    if (const CLI::Option* const option = verb->get_option_no_throw(arg.substr(0, arg.find('=')))) return option;
  }
  return nullptr;
}

// `lock PATH CMD ARGS...`, as others take it: where the command begins; 0 if this is something else, a mistyped option for
// example.
size_t CommandWithoutDashes(const CLI::App& verb, const std::vector<std::string>& args) {
  bool path = false;
  for (size_t i = static_cast<size_t>(std::find(args.begin(), args.end(), verb.get_name()) - args.begin()) + 1; i < args.size();
       ++i) {
    const std::string name = args[i].substr(0, args[i].find('='));
    const CLI::Option* const option = verb.get_option_no_throw(name);
    if (!name.starts_with("-")) {
      if (path) return i;
      path = name.starts_with("/ls/");
      if (!path) return 0;
    } else if (option == nullptr && !TakesValue(name)) {
      return 0;
    } else if (name == args[i] && (option == nullptr || option->get_items_expected_max() > 0)) {
      ++i;  // its value
    }
  }
  return 0;
}

// Subcommands and options without a group are hidden from the help.
template <class T>
bool IsShown(const T* item) {
  return !item->get_group().empty();
}

// Returns each subcommand below `group`, at any depth, that is called `name`, as it is typed after `prefix`: "'bramah sim run'".
std::vector<std::string> FindNamesakes(const CLI::App& group, const std::string& prefix, const std::string& name) {
  std::vector<std::string> found;
  for (const CLI::App* verb : group.get_subcommands(IsShown<CLI::App>)) {
    const std::string whole = prefix + " " + verb->get_name();
    if (verb->get_name() == name) found.push_back("'" + whole + "'");
    for (std::string& below : FindNamesakes(*verb, whole, name)) found.push_back(std::move(below));
  }
  return found;
}

// Returns the remedy for a word that the command `known` does not take. It suggests one of `names` that differs by a slip.
std::string SuggestOrHelp(const std::string& known, const std::string& word, const std::vector<std::string>& names) {
  constexpr size_t kSlipsMax = 2;
  const std::string help = "run '" + known + " --help'";
  const std::string nearest = NearestName(word, names);
  const size_t letters = word.size() - std::min(word.size(), word.find_first_not_of('-'));
  const bool is_near = !nearest.empty() && EditDistance(word, nearest) <= std::min(kSlipsMax, letters / 2);
  return is_near ? "the nearest is '" + nearest + "', or " + help : help;
}

std::vector<std::string> VerbNames(const CLI::App& group) {
  std::vector<std::string> names;
  for (const CLI::App* verb : group.get_subcommands(IsShown<CLI::App>)) names.push_back(verb->get_name());
  return names;
}

// Returns the long options of `verb` and of its parents.
std::vector<std::string> OptionNames(const CLI::App& verb) {
  std::vector<std::string> names;
  for (const CLI::App* at = &verb; at != nullptr; at = at->get_parent()) {
    for (const CLI::Option* option : at->get_options(IsShown<CLI::Option>)) {
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
  }
  return names;
}

// `word` may be the value of an option that belongs behind the verb, or a subcommand whose group is missing.
Failure NoSuchVerb(const CLI::App& group, const std::string& known, const std::vector<std::string>& args,
                   const std::string& word) {
  const auto at = std::find(args.begin(), args.end(), word);
  const std::string before = at == args.begin() ? "" : *std::prev(at);
  if (before.starts_with("--") && before != "--" && before.find('=') == std::string::npos && !FindOption(&group, before)) {
    return UsageFailure("'" + known + "' has no option '" + before + "'",
                        "write a command's options after its name, or run '" + known + " --help'");
  }
  // A group that was named is probably the right one.
  const std::vector<std::string> namesakes = known == "bramah" ? FindNamesakes(group, known, word) : std::vector<std::string>();
  return UsageFailure("'" + known + "' has no command '" + word + "'",
                      namesakes.empty() ? SuggestOrHelp(known, word, VerbNames(group))
                                        : "use " + absl::StrJoin(namesakes, " or "));
}

Failure NoSuchOption(const CLI::App& verb, const std::string& known, const std::string& option) {
  const std::string name = option.substr(0, option.find('='));
  if (verb.get_option_no_throw(name) != nullptr)
    return UsageFailure("'" + option + "' stands before '" + verb.get_name() + "'", "write a command's options after its name");
  const bool means_seeds = name == "--seed" && verb.get_option_no_throw("--seeds") != nullptr;
  return UsageFailure("'" + known + "' has no option '" + option + "'",
                      means_seeds ? "pass a range, as in --seeds 0..100, or run one seed with 'bramah sim replay SEED'"
                                  : SuggestOrHelp(known, name, OptionNames(verb)));
}

// The subcommand that a command line names, as far as it exists.
struct NamedVerb {
  const CLI::App* verb = nullptr;
  std::string typed;               // Such as "bramah sim run".
  std::optional<Failure> failure;  // Set if the next word is no subcommand of `verb`.
};

NamedVerb FollowVerbs(const CLI::App& app, const std::vector<std::string>& args) {
  NamedVerb named{&app, "bramah", std::nullopt};
  for (const std::string& word : Words(args, 2)) {
    if (!HasVerbs(*named.verb)) break;
    const CLI::App* const next = FindVerb(*named.verb, word);
    if (next == nullptr) return {named.verb, named.typed, NoSuchVerb(*named.verb, named.typed, args, word)};
    named = {next, named.typed + " " + word, std::nullopt};
  }
  return named;
}

bool MayNotBeEmpty(const CLI::Option& option) {
  const std::string type = option.get_type_name().substr(0, option.get_type_name().find(':'));
  return type == "FILE" || type == "DIR" || type == "PRINCIPAL";
}

}  // namespace

bool HasVerbs(const CLI::App& app) {
  return !app.get_subcommands([](const CLI::App*) { return true; }).empty();
}

std::string VerbOf(const std::vector<std::string>& args) {
  const std::vector<std::string> words = Words(args, 1);
  return words.empty() ? "" : words[0];
}

std::vector<std::string> WithoutHelpVerb(std::vector<std::string> args) {
  if (VerbOf(args) != "help") return args;
  std::erase(args, "help");
  args.emplace_back("--help");
  return args;
}

LostValues FindLostValues(const CLI::App& app, const std::vector<std::string>& args) {
  LostValues lost;
  const CLI::App* at = &app;
  for (size_t i = 0; i + 1 < args.size() && args[i] != "--" && !lost.failure.has_value(); ++i) {
    if (const CLI::App* const verb = FindVerb(*at, args[i])) at = verb;
    const CLI::Option* const option = FindOption(at, args[i]);
    const std::string name = args[i].substr(0, args[i].find('='));
    if (option == nullptr || option->get_expected_min() == 0 || args[i].size() > name.size() + 1) continue;
    const std::string& value = args[++i];
    if (FindOption(at, value) != nullptr) {
      lost.failure = UsageFailure(name + " has no value, because " + Escaped(value) + " is an option",
                                  "give it one; if that is the value, write " + option->get_name() + "=" + Escaped(value));
    } else if (value.empty() && MayNotBeEmpty(*option)) {
      lost.warnings.push_back({name + " is empty, so it names nothing", "give it a value, or omit it"});
    } else if (name != args[i - 1]) {
      lost.warnings.push_back({name + "= is empty, so the next argument is its value", "give it a value, or omit it"});
    }
  }
  return lost;
}

std::optional<Failure> FindUnknownVerb(const CLI::App& app, const std::vector<std::string>& args) {
  return FollowVerbs(app, args).failure;
}

Failure Misuse(const CLI::App& app, const std::vector<std::string>& args, const std::string& problem) {
  const auto [at, known, unknown_verb] = FollowVerbs(app, args);
  // Word processors and web pages turn "--" into an en dash or an em dash.
  const auto options_end = std::find(args.begin(), args.end(), "--");
  const auto is_pasted = [](const std::string& arg) { return arg.starts_with("\u2013") || arg.starts_with("\u2014"); };
  if (const auto pasted = std::find_if(args.begin(), options_end, is_pasted); pasted != options_end)
    return UsageFailure("'" + *pasted + "' begins with a typographic dash", "type two hyphens instead");
  if (unknown_verb.has_value()) return *unknown_verb;
  const bool runs_commands = at->get_name() == "lock" || at->get_name() == "elect";
  if (const size_t command = runs_commands ? CommandWithoutDashes(*at, args) : 0; command != 0) {
    const auto dashes = std::find(args.begin(), args.begin() + static_cast<ptrdiff_t>(command), "--");
    if (dashes != args.begin() && dashes != args.begin() + static_cast<ptrdiff_t>(command))
      return UsageFailure(*std::prev(dashes) + " has no value", "write one before the '--'");
    const auto is_value = [](const std::string& arg) { return arg == "--value" || arg.starts_with("--value="); };
    if (at->get_name() == "elect" && std::none_of(args.begin(), args.begin() + static_cast<ptrdiff_t>(command), is_value))
      return UsageFailure("--value is missing", "write 'bramah elect PATH --value VALUE [-- CMD ARGS...]'");
    std::vector<std::string> right = args;
    right.insert(right.begin() + static_cast<ptrdiff_t>(command), "--");
    return UsageFailure("'--' is missing before the command", "write: bramah " + QuotedLine(right));
  }
  // The parser takes the value of an unknown option for an argument, and complains of that first.
  const std::vector<std::string> unknown = app.remaining(/*recurse=*/true);
  if (!unknown.empty() && unknown[0].starts_with("--") && unknown[0] != "--") return NoSuchOption(*at, known, unknown[0]);
  const std::string named = "bramah: ";  // recent versions of CLI11 begin so
  return UsageFailure(problem.starts_with(named) ? problem.substr(named.size()) : problem, "run '" + known + " --help'");
}

}  // namespace bramah::cli
