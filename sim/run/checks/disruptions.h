// Disruptions: when the world last stood between a client and a master. A client is disrupted while no master holds a leader
// lease, while it, its proxy or the master does not run, and whenever one of its messages is lost, is late, or goes to another
// cell or to a replica that cannot name the master. Whether there has to be a master is for the liveness checkers to judge.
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

  // Returns when a fault last kept client or proxy N from reaching a master, in real time.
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
  // Returns the same of the proxy that the client uses, or 0 if it uses none.
  Time LatestOfProxy(ProcessId client) const;

  const World* world_;
  Duration late_;                        // A message that takes longer is a disruption.
  std::vector<Time> disrupted_;          // When each process was last disrupted.
  std::vector<std::set<ConnId>> dials_;  // The unanswered dials of each process.
  std::vector<ProcessId> server_;        // Where each client has sent its latest KeepAlive.
  std::vector<Flight> flights_;          // The messages in transit to and from clients, in the order of their ids.
  ProcessId master_ = 0;
  Epoch epoch_;
  Time authority_until_ = 0;  // The end of the master's leader lease, by its own clock.
  Time masterless_at_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_DISRUPTIONS_H_
