// `mirror`: keeps a copy of a directory, usually in another cell.
#ifndef BRAMAH_CLI_MIRROR_VERBS_H_
#define BRAMAH_CLI_MIRROR_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the subcommand to `app`, which `context` must outlive.
void AddMirrorVerb(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_MIRROR_VERBS_H_
