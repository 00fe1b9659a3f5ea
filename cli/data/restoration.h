// bramah snapshot restore: a new cell made of a backup.
#ifndef BRAMAH_CLI_DATA_RESTORATION_H_
#define BRAMAH_CLI_DATA_RESTORATION_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the verb to those of `bramah snapshot`.
void AddRestoreVerb(CLI::App& group, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_RESTORATION_H_
