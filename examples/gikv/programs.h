// The processes of GIKV on this machine. Each is a run of this program, and its number is the port at which it listens.
#ifndef GIKV_PROGRAMS_H_
#define GIKV_PROGRAMS_H_

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "bramah/process.h"
#include "process.h"

namespace gikv {

// The variable by which --lease reaches the processes that are started.
inline constexpr const char* kLeaseVariable = "GIKV_LEASE";

// Starts another process of this program, which ends with the prompt that all of them come from. Returns its pid; 0: it did not
// start.
pid_t StartProgram(const std::vector<std::string>& arguments, int lifeline);
// Sends SIGKILL to a process of this program. False: it is none; the pid of a dead one may belong to anybody by now.
bool KillProgram(pid_t pid);

using MakeProcess = std::function<std::unique_ptr<Process>(bramah::SimulatedHost&, Launcher)>;
// Runs a process on a thread of its own, and calls `exit` there when it has nothing more to do. Ends the program if it cannot.
bramah::RunningProcess RunHere(
    const MakeProcess& make, std::function<void()> exit = [] {});

}  // namespace gikv

#endif  // GIKV_PROGRAMS_H_
