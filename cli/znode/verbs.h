// `znode ls`, `znode cat` and `znode stat`: the tree of ZooKeeper's clients.
#ifndef BRAMAH_CLI_ZNODE_VERBS_H_
#define BRAMAH_CLI_ZNODE_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Adds the subcommands to `app`, which `context` must outlive.
void AddZnodeVerbs(CLI::App& app, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ZNODE_VERBS_H_
