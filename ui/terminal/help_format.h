// HelpFormat: how `--help` and the manual pages show an option.
#ifndef BRAMAH_UI_TERMINAL_HELP_FORMAT_H_
#define BRAMAH_UI_TERMINAL_HELP_FORMAT_H_

#include <string>

#include "CLI/CLI.hpp"

namespace bramah::inline ui {

// The left column has only what the user types. Constraints and the default follow the description, in words:
//   --files N     Number of files (1 to 10000; default: 1000)
class HelpFormat : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override;
  std::string make_option_desc(const CLI::Option* option) const override;
};

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_HELP_FORMAT_H_
