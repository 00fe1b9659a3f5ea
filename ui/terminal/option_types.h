// The types of option values. An option declares its type by the name that `--help` shows for it, such as N or DURATION, and so
// gets that type's parser. Its subcommand then receives one canonical spelling, whatever the user has typed and wherever.
#ifndef BRAMAH_UI_TERMINAL_OPTION_TYPES_H_
#define BRAMAH_UI_TERMINAL_OPTION_TYPES_H_

#include <string>
#include <vector>

#include "CLI/App.hpp"

namespace bramah::inline ui {

// Rewrites `text`, a value of `option`, in its canonical spelling. Returns why it is no value of the option's type, or an empty
// string. Names, paths and contents stay as they are. Ranges and the syntax of endpoints are left to the option.
std::string Canonicalize(const CLI::Option& option, std::string& text);

// Makes every option of `app` and its subcommands pass its values through Canonicalize before its own checks, and shows it in
// HelpFormat. Call it once, after all options are added.
void ApplyOptionTypes(CLI::App& app);

// The options of `app` itself. Recent versions of CLI11 add those of its parents to get_options().
std::vector<CLI::Option*> OwnOptions(CLI::App& app);
std::vector<const CLI::Option*> OwnOptions(const CLI::App& app);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_OPTION_TYPES_H_
