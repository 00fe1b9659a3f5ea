// `server`: one replica.
#ifndef BRAMAH_CLI_SERVER_VERBS_H_
#define BRAMAH_CLI_SERVER_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the subcommand to `app`, which `context` must outlive.
void AddServerVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_VERBS_H_
