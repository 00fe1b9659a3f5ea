// The table of all subcommands and their options, of which `--help`, the manual pages and the completions are made.
#ifndef BRAMAH_CLI_SUBCOMMANDS_H_
#define BRAMAH_CLI_SUBCOMMANDS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds every subcommand to `app`, which `context` must outlive. Add the global options first: this function gives each option of
// `app` the parser of its type.
void AddSubcommands(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SUBCOMMANDS_H_
