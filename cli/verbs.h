// `manual`: manual pages and shell completions. `sim`: the simulator.
#ifndef BRAMAH_CLI_VERBS_H_
#define BRAMAH_CLI_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommand to `app`, which `context` must outlive.
void AddManualVerb(CLI::App& app, Context& context);
void AddSimVerbs(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_VERBS_H_
