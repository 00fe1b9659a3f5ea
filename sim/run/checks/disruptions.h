// Disruptions: when the world last stood between a client and a master. A client is disrupted while no master holds a leader
// lease, while it, a proxy or the master does not run, and whenever one of its messages is lost, is late, or goes to another cell
// or to a replica that cannot name the master. Whether there has to be a master is for the liveness checkers to judge.
#ifndef BRAMAH_SIM_RUN_CHECKS_DISRUPTIONS_H_
#define BRAMAH_SIM_RUN_CHECKS_DISRUPTIONS_H_

#include <cstdint>
#include <set>
#include <vector>

#include "sim/check/step.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Disruptions {
 public:
  explicit Disruptions(const World* world);

  // The process has started, resumed or stopped.
  void Interrupted(Time at, ProcessId process);
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind);
  void Fared(Time at, MessageId id, MessageFate fate);
  void AfterStep(ProcessId process, const ProcessStep& step);

  // See LastDisruption.
  Time Latest(uint32_t client) const;

 private:
  struct Flight {
    MessageId id;
    ProcessId from;
    ProcessId to;
    Time sent;
  };

  bool Runs(ProcessId process) const;
  bool LeadsToMaster(ProcessId replica) const;
  Time LatestOf(ProcessId process) const;

  const World* world_;
  Duration late_;                        // a message that takes longer hinders
  std::vector<Time> disrupted_;          // by process
  std::vector<std::set<ConnId>> dials_;  // by process: not answered yet
  std::vector<Flight> flights_;          // to and from clients, by id
  ProcessId master_ = 0;
  Epoch epoch_;
  Time authority_until_ = 0;  // by the master's clock
  Time masterless_at_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_DISRUPTIONS_H_
