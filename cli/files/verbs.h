// `ls`, `cat`, `stat`, `put`, `add`, `create`, `rm`, `acl`, `batch` and `watch`: files and directories.
#ifndef BRAMAH_CLI_FILES_VERBS_H_
#define BRAMAH_CLI_FILES_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddAclVerb(CLI::App& app, Context& context);
void AddBatchVerb(CLI::App& app, Context& context);
void AddFileVerbs(CLI::App& app, Context& context);
void AddWatchVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_VERBS_H_
