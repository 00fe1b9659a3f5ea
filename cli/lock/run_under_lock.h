// Runs the command of `lock` and `elect` while its lock is held. Who is in which process group: process.h.
#ifndef BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_
#define BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_

#include <string>
#include <vector>

#include "cli/lock/hold.h"

namespace bramah::cli {

// Runs `argv` with the BRAMAH_* variables and hands on the signals that processes send to this one. Stops it, with all that it
// has started, when the lock becomes uncertain (exit 76); otherwise returns its code. When it is stopped at the terminal, this
// process stops too, and both go on together if the lock is still held by then.
int RunUnderLock(const Context& context, Holding& holding, const LockWish& wish, const std::vector<std::string>& argv);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_
