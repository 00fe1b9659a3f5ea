// Disruptions records when the world last kept each client from reaching a master. The checkers of sim/check/causes use that time
// to decide whether a fault explains a lost session, a timeout or a refusal. This class reports nothing itself.
//
// A client is disrupted:
//   - while no master holds a leader lease;
//   - while the client, its proxy or the master does not run, or the link to the master is cut;
//   - when one of its messages is lost, is late, or goes to another cell or to a replica that cannot name the master;
//   - when it loses a connection, gives up a dial, or is told of a change in its clock's rate.
//
// Whether there has to be a master is for the liveness checkers to judge.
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
  // `world` outlives this object.
  explicit Disruptions(const World* world);

  // The process has started, resumed or stopped.
  void Interrupted(Time at, ProcessId process);
  // Sent and Fared follow the messages to and from clients, except those of ZooKeeper clients.
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind);
  void Fared(Time at, MessageId id, MessageFate fate);
  // Call this after each step of a replica or client of the cell under test.
  void AfterStep(ProcessId process, const ProcessStep& step);

  // Returns the real time at which the client or proxy "cN" with this number N was last disrupted. That is the present time if it
  // still is.
  Time Latest(uint32_t client) const;

 private:
  // A message in transit.
  struct Flight {
    MessageId id;
    ProcessId from;
    ProcessId to;
    Time sent;
  };

  // Follows the master and its leader lease.
  void AfterReplicaStep(ProcessId replica, const ProcessStep& step);
  // Follows the client's dials and connections.
  void AfterClientStep(ProcessId client, const ProcessStep& step);
  // Returns true if the process is up, is neither paused nor overloaded, and trusts its clock.
  bool Runs(ProcessId process) const;
  // Returns true if the replica is the master, or can send a client to the master.
  bool LeadsToMaster(ProcessId replica) const;
  // Returns when the process itself was last disrupted, regardless of its proxy and of the master's leader lease.
  Time LatestOf(ProcessId process) const;
  // Returns LatestOf the proxy that the client uses, or 0 if it uses none.
  Time LatestOfProxy(ProcessId client) const;

  const World* world_;
  Duration late_;                        // A message that takes longer is a disruption.
  std::vector<Time> disrupted_;          // When each process was last disrupted.
  std::vector<std::set<ConnId>> dials_;  // The unanswered dials of each process.
  std::vector<ProcessId> server_;        // Where each client has sent its latest KeepAlive or CreateSession.
  std::vector<Flight> flights_;          // The messages in transit to and from clients, in the order of their ids.
  ProcessId master_ = 0;                 // The replica that has most recently taken a step with a leader lease.
  Epoch epoch_;                          // The epoch of `master_`.
  Time authority_until_ = 0;             // The end of the master's leader lease, by its own clock. 0 if it has none.
  Time masterless_at_ = 0;               // When the master last changed, or was last found without a leader lease.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_DISRUPTIONS_H_
