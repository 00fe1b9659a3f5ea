// Programs that rely on a lock: candidates for leadership, and commands under `bramah lock`.
#ifndef BRAMAH_LAB_PROGRAMS_HOLDERS_H_
#define BRAMAH_LAB_PROGRAMS_HOLDERS_H_

#include <map>
#include <memory>
#include <string>

#include "lab/programs/program.h"

namespace bramah::programs {

inline constexpr char kJob[] = "/ls/local/job";  // The commands run under its lock.

// Who relies on one lock.
struct Holders {
  std::map<std::string, Time> until;  // by client, in real time
  uint64_t fence = 0;                 // the latest
  Duration lock_delay = 0;            // The holder with that token has this one.
  uint32_t incarnation = 0;           // The cell had this one then.
};

// A lock that a program has just got.
struct LockGrant {
  const char* path;           // The lock's path in the cell.
  uint64_t fence;             // The fencing token.
  absl::Duration lock_delay;  // The lock-delay that the program has asked for.
};

// Judges a grant to `program` under the id `checker`, and records it in `holders`. Nobody may still rely on the lock, the cell
// has to know the lock-delay, and the token has to grow. After a restore, the former holder's lock-delay is not judged.
void CheckGrant(const sim::ProgramWorld& world, sim::CheckerIndex checker, const v1::Program& program, const LockGrant& grant,
                Holders& holders);

// library.leader: if `command` has published a leader's address at `path`, it has come through the handle that holds the lock.
void CheckPublication(const sim::ProgramWorld& world, const sim::NodeHistory& history, const std::string& path,
                      const v1::Command& command);

// library.leader: if `command` has written the leaders' state at `path`, the token that it wrote still holds the lock.
void CheckFencedWrite(const sim::ProgramWorld& world, const sim::NodeHistory& history, const std::string& path,
                      const v1::Command& command);

// `holders` outlives the process.
std::unique_ptr<SimulatedProcess> StartCandidate(const Setting& setting, Holders& holders);
std::unique_ptr<SimulatedProcess> StartLockCommand(const Setting& setting, Holders& holders);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_HOLDERS_H_
