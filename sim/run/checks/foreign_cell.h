// ForeignCell: checks the other cell of a plan with STRANGER faults.
#ifndef BRAMAH_SIM_RUN_CHECKS_FOREIGN_CELL_H_
#define BRAMAH_SIM_RUN_CHECKS_FOREIGN_CELL_H_

#include <vector>

#include "sim/check/raft/replica_checkers.h"
#include "sim/world/world.h"

namespace bramah::sim {

class ForeignCell : public Observer {
 public:
  // Both outlive it.
  ForeignCell(const World& world, Reporter* reporter)
      : world_(world),
        checkers_(std::vector<LocalClock>(world.replicas()), world.plan().knobs().durability() != v1::Knobs::ALWAYS, reporter) {}

  void Booted(Time, ProcessId process) override {
    if (world_.IsStranger(process)) checkers_.Booted(IdOf(process));
  }
  void Crashed(Time, ProcessId process, bool machine) override {
    if (world_.IsStranger(process)) checkers_.Crashed(IdOf(process), machine);
  }
  void Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) override {
    if (world_.IsStranger(process)) checkers_.AfterStep(at, IdOf(process), *node.server_view(), effects);
  }
  void DiskOperation(Time, ProcessId process, const FileOp& op) override {
    if (world_.IsStranger(process)) checkers_.durability.Carried(IdOf(process), op);
  }
  void MessageLeft(Time at, ProcessId process, const Claim& claim) override {
    if (world_.IsStranger(process)) checkers_.durability.MessageLeft(at, IdOf(process), claim);
  }

 private:
  ReplicaId IdOf(ProcessId process) const { return ReplicaId(process - world_.processes() + 1); }

  const World& world_;
  ReplicaCheckers checkers_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_FOREIGN_CELL_H_
