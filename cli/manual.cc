#include "cli/manual.h"

#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "ui/terminal/help_format.h"
#include "ui/terminal/option_types.h"

namespace bramah::cli {
namespace {

// What a hidden verb or option belongs to has no name.
std::vector<const CLI::App*> ShownVerbs(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App* verb) { return !verb->get_group().empty(); });
}

std::vector<const CLI::Option*> ShownOptions(const CLI::App& verb, bool positional) {
  std::vector<const CLI::Option*> shown = OwnOptions(verb);
  std::erase_if(shown,
                [=](const CLI::Option* option) { return option->get_group().empty() || option->get_positional() != positional; });
  return shown;
}

// ---------------------------------------------------------------------------------------------------------------------- man

// troff takes some characters for commands, and makes typographer's signs of others, which no shell understands.
std::string Troff(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '\\': out += "\\e"; break;
      case '-': out += "\\-"; break;
      case '.': out += "\\&."; break;
      case '\'': out += "\\(aq"; break;
      case '`': out += "\\(ga"; break;
      case '^': out += "\\(ha"; break;
      case '~': out += "\\(ti"; break;
      default: out += c;
    }
  }
  return out;
}

std::string Bold(std::string_view text) { return "\\fB" + Troff(text) + "\\fR"; }

// Text of --help, whose lines end where a terminal wants it; only what is indented, and what follows it, keeps these ends.
std::string Paragraphs(std::string_view text) {
  std::string out;
  bool indented = false;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    const bool was_indented = std::exchange(indented, line.starts_with(' '));
    if (indented || was_indented) out += ".br\n";
    out += line.empty() ? ".PP\n" : Troff(line) + "\n";
  }
  return out;
}

std::string Item(const std::string& name, const std::string& meaning) {
  return ".TP\n" + name + "\n" + Troff(meaning) + "\n";
}

std::string Usage(const CLI::App& verb, const std::string& name) {
  const std::string usage = CLI::Formatter().make_usage(&verb, "");  // "Usage: [OPTIONS] path\n"
  const size_t start = usage.find(':') + 1;
  return Bold(name) + Troff(std::string_view(usage).substr(start, usage.find_last_not_of('\n') + 1 - start));
}

std::string OptionItems(const CLI::App& verb) {
  const HelpFormat words;
  std::string out;
  for (const bool positional : {true, false}) {
    for (const CLI::Option* option : ShownOptions(verb, positional)) {
      const std::string name = Bold(words.make_option_name(option, positional)) + Troff(words.make_option_opts(option));
      out += Item(name, words.make_option_desc(option));
    }
  }
  return out;
}

// The verbs of a group, each with all that its own --help says.
std::string VerbSections(const CLI::App& group, const std::string& name) {
  std::string out;
  for (const CLI::App* verb : ShownVerbs(group)) {
    out += ".SS " + Usage(*verb, name + " " + verb->get_name()) + "\n" + Troff(verb->get_description()) + "\n" +
           OptionItems(*verb) + ".PP\n" + Paragraphs(verb->get_footer());
  }
  return out;
}

// -------------------------------------------------------------------------------------------------------------- completions

// For each verb, by all its names, what may follow it: 'bramah cell' 'up add --help'. Both shells read that as an array.
std::string Followers(const CLI::App& verb, const std::string& name) {
  std::string words;
  std::string below;
  for (const CLI::App* next : ShownVerbs(verb)) {
    words += next->get_name() + " ";
    below += Followers(*next, name + " " + next->get_name());
  }
  for (const CLI::Option* option : ShownOptions(verb, false)) {
    for (const std::string& word : option->get_lnames()) words += "--" + word + " ";
    for (const std::string& word : option->get_snames()) words += "-" + word + " ";
  }
  words.pop_back();  // there is --help at least
  return "  '" + name + "' '" + words + "'\n" + below;
}

}  // namespace

std::string ManualName(const CLI::App& app, const CLI::App& verb) {
  return &verb == &app ? app.get_name() : app.get_name() + "-" + verb.get_name();
}

std::string ManualPage(const CLI::App& app, const CLI::App& verb) {
  const std::string name = ManualName(app, verb);
  const std::string command = &verb == &app ? name : app.get_name() + " " + verb.get_name();
  std::string out = ".TH " + Troff(name) + " 1 \"\" \"" + app.version() + "\"\n.ad l\n.nh\n" +
                    ".SH NAME\n" + Troff(name) + " \\- " + Troff(verb.get_description()) + "\n" +
                    ".SH SYNOPSIS\n" + Usage(verb, command) + "\n.SH OPTIONS\n" + OptionItems(verb);
  if (!ShownVerbs(verb).empty()) out += ".SH COMMANDS\n";
  if (&verb != &app) {
    out += VerbSections(verb, command);
  } else {
    for (const CLI::App* next : ShownVerbs(app)) out += Item(Bold(ManualName(app, *next)) + "(1)", next->get_description());
  }
  if (!verb.get_footer().empty()) out += ".SH NOTES\n" + Paragraphs(verb.get_footer());
  if (&verb != &app) out += ".SH SEE ALSO\n" + Bold(app.get_name()) + "(1)\n";
  return out;
}

std::string BashCompletion(const CLI::App& app) {
  return "declare -gA _bramah_followers=(\n" + Followers(app, app.get_name()) + R"sh()

_bramah() {
  local word=${COMP_WORDS[COMP_CWORD]} verb=bramah at hidden='-*'
  for ((at = 1; at < COMP_CWORD; ++at)); do
    if [[ ${COMP_WORDS[at]} == -- ]]; then
      if declare -F _command_offset > /dev/null; then _command_offset $((at + 1)); fi
      return
    fi
    if [[ -n ${_bramah_followers["$verb ${COMP_WORDS[at]}"]} ]]; then verb+=" ${COMP_WORDS[at]}"; fi
  done
  if [[ $word == -* ]]; then hidden=; fi
  mapfile -t COMPREPLY < <(compgen -W "${_bramah_followers[$verb]}" -X "$hidden" -- "$word")
}
complete -o bashdefault -o default -F _bramah bramah
)sh";
}

std::string ZshCompletion(const CLI::App& app) {
  return "#compdef bramah\ntypeset -gA _bramah_followers=(\n" + Followers(app, app.get_name()) + R"sh()

_bramah() {
  local verb=bramah at
  local -a followers
  for ((at = 2; at < CURRENT; ++at)); do
    if [[ ${words[at]} == -- ]]; then
      shift $at words
      ((CURRENT -= at))
      _normal
      return
    fi
    if [[ -n ${_bramah_followers[$verb ${words[at]}]} ]]; then verb+=" ${words[at]}"; fi
  done
  followers=(${=_bramah_followers[$verb]})
  if [[ $PREFIX != -* ]]; then followers=(${followers:#-*}); fi
  compadd -a followers || _files
}
_bramah "$@"
)sh";
}

}  // namespace bramah::cli
