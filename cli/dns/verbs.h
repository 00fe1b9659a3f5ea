// `dns`: a name server for a directory of the cell.
#ifndef BRAMAH_CLI_DNS_VERBS_H_
#define BRAMAH_CLI_DNS_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the subcommand to `app`, which `context` must outlive.
void AddDnsVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DNS_VERBS_H_
