// `cell`: a test cell on this machine.
#ifndef BRAMAH_CLI_LOCAL_CELL_VERBS_H_
#define BRAMAH_CLI_LOCAL_CELL_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddCellVerbs(CLI::App& app, Context& context);
void AddCellFaultVerbs(CLI::App& cell, Context& context);
void AddCellMemberVerbs(CLI::App& cell, Context& context);
void AddCellTlsVerb(CLI::App& cell, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_VERBS_H_
