// Runs the command of `lock` and `elect` while its lock is held. Who is in which process group: process.h.
#ifndef BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_
#define BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_

#include "cli/lock/hold.h"

namespace bramah::cli {

// Runs the command of the holder's context with the BRAMAH_* variables, and carries out the orders of guard::Job until that is
// over. Returns 76 if the lock became uncertain, 124 if the hold was too long, and otherwise the command's code. When the command
// is stopped at the terminal, this process stops too, and both go on together if the lock is still held by then.
int RunUnderLock(Holder& holder, Holding& holding, const LockWish& wish);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_RUN_UNDER_LOCK_H_
