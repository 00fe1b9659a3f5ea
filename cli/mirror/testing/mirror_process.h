// `bramah mirror /ls/global/top /ls/CELL/copy` as a simulated process.
#ifndef BRAMAH_CLI_MIRROR_TESTING_MIRROR_PROCESS_H_
#define BRAMAH_CLI_MIRROR_TESTING_MIRROR_PROCESS_H_

#include <functional>
#include <string>

#include "bramah/session_keeper.h"
#include "bramah/simulation.h"
#include "cli/mirror/mirror.h"

namespace bramah::mirror {

inline constexpr char kSimulatedTop[] = "/ls/global/top";

// Of the simulated cell with this name.
SessionKeeper KeeperIn(const std::string& cell);

// It never compares the whole trees again, so a change that it misses stays missed.
class MirrorProcess : public SimulatedProcess {
 public:
  MirrorProcess(SimulatedHost& host, const std::string& cell, std::function<void(const Tally&)> on_equal);

 private:
  SessionKeeper source_;
  SessionKeeper target_;
  Mirror mirror_;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_CLI_MIRROR_TESTING_MIRROR_PROCESS_H_
