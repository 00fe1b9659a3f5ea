// `lock`, `locks`, `elect`, `primary`, `check` and `session`: locks and the sessions that hold them.
#ifndef BRAMAH_CLI_LOCK_VERBS_H_
#define BRAMAH_CLI_LOCK_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddLockVerb(CLI::App& app, Context& context);
void AddLocksVerbs(CLI::App& app, Context& context);
void AddElectVerb(CLI::App& app, Context& context);
void AddPrimaryVerb(CLI::App& app, Context& context);
void AddCheckVerb(CLI::App& app, Context& context);
void AddSessionVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_VERBS_H_
