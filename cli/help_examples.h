// The examples at the end of each help page. cli/e2e/help_examples_test.sh runs every one.
#ifndef BRAMAH_CLI_HELP_EXAMPLES_H_
#define BRAMAH_CLI_HELP_EXAMPLES_H_

#include "CLI/App.hpp"

namespace bramah::cli {

// Appends the examples to the footers of `app` and of all its subcommands, which must have been added.
void AddHelpExamples(CLI::App& app);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_HELP_EXAMPLES_H_
