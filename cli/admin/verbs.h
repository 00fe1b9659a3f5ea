// `status`, `members`, `sessions` and `cell new-secret`: administration of a running cell.
#ifndef BRAMAH_CLI_ADMIN_VERBS_H_
#define BRAMAH_CLI_ADMIN_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddCellSecretVerb(CLI::App& cell, Context& context);
void AddStatusVerb(CLI::App& app, Context& context);
void AddMembersVerbs(CLI::App& app, Context& context);
void AddMembersWatchVerb(CLI::App& members, Context& context);
void AddSessionsVerbs(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_VERBS_H_
