// What a process has started, directly or not. A process group tells less: an interactive shell makes one of every job, and a
// daemon has a session of its own.
#ifndef BRAMAH_CLI_PROCESS_DESCENDANTS_H_
#define BRAMAH_CLI_PROCESS_DESCENDANTS_H_

#include <sys/types.h>

#include <cstddef>
#include <vector>

namespace bramah::cli {

// From now on, what this process has started stays below it although those in between end: orphans become its own children, and
// are its to reap. Returns false if the kernel refuses.
bool AdoptOrphans();

// Returns whether the kernel tells the children of a process (proc(5), CONFIG_PROC_CHILDREN). If not, the functions below find
// none.
bool CanFindDescendants();
std::vector<pid_t> Children(pid_t parent);

// Those of `root`, parents first, without `except` and what is below that. Some may have ended when this returns, others may be
// new: whoever wants them all asks until there are none.
std::vector<pid_t> Descendants(pid_t root, pid_t except);

// SIGKILL to all of these; how many could be signalled.
size_t KillDescendants(pid_t root, pid_t except);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_PROCESS_DESCENDANTS_H_
