// Programs: how a layer above the simulator runs and judges the programs of a plan. They use the client library, which `sim`
// must not depend on.
#ifndef BRAMAH_SIM_RUN_PROGRAMS_H_
#define BRAMAH_SIM_RUN_PROGRAMS_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/app/application.h"
#include "sim/check/reporter.h"
#include "sim/run/node_history.h"

namespace bramah::sim {

// What the world shows to the programs. This object outlives them.
struct ProgramWorld {
  const v1::Plan& plan;
  Reporter* reporter;              // of the first cell
  std::function<Time()> now;       // real time
  std::vector<NodeHistory> cells;  // by number, from 0
};

// The programs of one run. This object outlives the applications that it makes.
class Programs {
 public:
  virtual ~Programs() = default;
  // The application of the program's client in `cell`. Cells are made in order, and destroyed before the first.
  virtual std::unique_ptr<Application> Make(const v1::Program& program, uint32_t cell,
                                            std::vector<const v1::Operation*> operations) = 0;
  // The history of `path` in `cell` has a new state, through `command` unless that is empty.
  virtual void Changed(uint32_t cell, const std::string& path, const v1::Command& command) = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_PROGRAMS_H_
