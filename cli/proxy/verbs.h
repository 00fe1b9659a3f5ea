// `proxy`: serves many clients over one connection to the master.
#ifndef BRAMAH_CLI_PROXY_VERBS_H_
#define BRAMAH_CLI_PROXY_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the subcommand to `app`, which `context` must outlive.
void AddProxyVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_PROXY_VERBS_H_
