// Settings of the memory allocator for a process that runs for long.
#ifndef BRAMAH_CLI_DAEMON_ALLOCATOR_H_
#define BRAMAH_CLI_DAEMON_ALLOCATOR_H_

namespace bramah::cli {

// Returns freed memory to the system within about ten seconds, also while the process is idle, if jemalloc is linked. Refuses
// transparent huge pages, with which the kernel would fill that memory again.
void ReturnFreedMemory();

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_ALLOCATOR_H_
