// `snapshot` and `log`: backups and data directories.
#ifndef BRAMAH_CLI_DATA_VERBS_H_
#define BRAMAH_CLI_DATA_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddSnapshotVerbs(CLI::App& app, Context& context);
void AddLogVerbs(CLI::App& app, Context& context);
// `import`, in the group `snapshot`.
void AddImportVerb(CLI::App& group, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_VERBS_H_
