// Operator: what the operator of a plan does to machines: upgrades, moves, restores and mistakes. Commands to a running cell go
// through a client instead (sim/app/orders.cc).
#ifndef BRAMAH_SIM_RUN_OPERATOR_H_
#define BRAMAH_SIM_RUN_OPERATOR_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/backup/backup.h"
#include "sim/check/operator/mistake_checker.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/copies.h"
#include "sim/run/nodes.h"
#include "sim/run/pods.h"
#include "sim/world/world.h"

namespace bramah::sim {

class OperatorCheckers;

class Operator {
 public:
  // All outlive the operator.
  Operator(const v1::Plan& plan, World& world, Nodes& nodes, OperatorCheckers& checkers)
      : plan_(plan), world_(world), nodes_(nodes), checkers_(checkers), pods_(world, checkers, [this](ProcessId replica) {
          Retire(replica);
        }) {}

  Copies& copies() { return started_copies_; }
  const Copies& copies() const { return started_copies_; }
  Pods& pods() { return pods_; }
  const Pods& pods() const { return pods_; }

  // Carries out a fault for which IsOfOperator holds.
  void Act(const v1::Fault& fault, ProcessId replica);
  // What that action lacks now; empty: nothing.
  std::string_view WhyNot(const v1::Fault& fault, ProcessId replica);
  // Keeps a backup file for a later restore.
  void Keep(const std::string& file) { backups_.push_back(file); }
  // When faults end: completes upgrades and corrects member lists. If replicas were moved in a way that the manual does not
  // allow, moves the whole cell.
  void Finish();

  // Whether a mistake was made.
  bool erred() const { return erred_; }
  // Whether one has taken effect undetected.
  bool forked() const;
  // Whether the members that are not `stopped` would be a quorum without the mistakes.
  bool HasQuorumBesides(const std::set<ProcessId>& stopped) const;
  // Whether mistakes have left a cell that is forked, or that cannot go on with the replicas that it has.
  bool NeedsRestore() const;
  // Restores the cell on the last replica from the directory with the latest entry. False if no directory holds a cell.
  bool RestoreFromDirectory();
  // When the opening wait of the present cell ends, for ZooKeeper clients too, unless a restart prolongs it.
  Time opens_at() const { return opens_at_; }
  // How long its opening wait lasts at most, in real time. A restart during the wait starts it again [D-80].
  Duration opening_wait() const { return opening_wait_; }
  // The same for its ZooKeeper port, which also waits out longer session timeouts.
  Duration zookeeper_opening_wait() const { return zookeeper_opening_wait_; }
  // Has the effects of mistakes judged. REQUIRES: faults have ended so long ago that every replica has met the others.
  void CheckMistakes();

 private:
  using Files = std::map<FileId, std::string>;
  struct Moved {
    ProcessId replica;
    Time at;
    bool by_list;  // false: only its --listen has changed
  };

  void Upgrade(ProcessId replica, Duration down_for);
  void Move(const v1::Fault& fault, ProcessId replica);
  bool MovedByManual() const;
  void MoveAll();
  void Restore(const backup::Backup& from, ProcessId founder, Duration at_once_after);
  void Lose(ProcessId replica, Duration down_for, const Files& files, MistakeChecker::Mistake mistake);
  void EmptyDirectory(ProcessId replica, Duration down_for);
  // Stops a pod's replica, whose directory is set aside or lost.
  void Retire(ProcessId replica);
  void GiveWrongMembers(const v1::Fault& fault, ProcessId replica);
  Files FilesOf(ProcessId replica) const;
  bool IsEmpty(ProcessId replica) const;

  const v1::Plan& plan_;
  World& world_;
  Nodes& nodes_;
  OperatorCheckers& checkers_;
  Pods pods_;
  Copies started_copies_{world_, nodes_};
  std::vector<std::string> backups_;
  uint32_t restores_ = 0;
  std::map<ProcessId, Files> copies_;
  std::set<ProcessId> misconfigured_;
  std::vector<Moved> moves_;
  bool moved_early_ = false;  // while a founder had no log
  bool erred_ = false;
  Time opens_at_ = 0;
  Duration opening_wait_ = 0;
  Duration zookeeper_opening_wait_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_OPERATOR_H_
