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
#include "sim/run/directories.h"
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

  Pods& pods() { return pods_; }
  const Pods& pods() const { return pods_; }

  // Carries out a fault for which IsOfOperator holds.
  void Act(const v1::Fault& fault, ProcessId replica);
  // What that action lacks now; empty: nothing.
  std::string_view WhyNot(const v1::Fault& fault, ProcessId replica);
  // Keeps a backup file for a later restore.
  void Keep(const std::string& file) { backups_.push_back(file); }
  // When faults end: completes upgrades and corrects member lists.
  void Finish();
  // Whether a replica was moved, so that the cell may need FollowAdvice.
  bool moved() const { return !moves_.empty(); }
  // Does what `bramah status` advises for a cell without a master. Returns false if it advises nothing.
  bool FollowAdvice();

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
  struct Moved {
    ProcessId replica;
    Time at;
    bool by_list;  // false: only its --listen has changed
  };

  void Upgrade(ProcessId replica, Duration down_for);
  void Move(const v1::Fault& fault, ProcessId replica);
  void StartCopy(const v1::Fault& fault, ProcessId replica);
  // Restarts the members of `list` at its endpoints, and gives it to the founders among them.
  void StartAt(const MemberList& list);
  void InterruptMoves();
  // `members`: those of the new cell; empty: only the founder. `is_complete`: `status` has promised that no write is lost.
  void Restore(const backup::Backup& from, ProcessId founder, Duration at_once_after, const MemberList& members = {},
               bool is_complete = false);
  void Lose(ProcessId replica, Duration down_for, const DirectoryFiles& files, MistakeChecker::Mistake mistake);
  void EmptyDirectory(ProcessId replica, Duration down_for);
  // Stops a pod's replica, whose directory is set aside or lost.
  void Retire(ProcessId replica);
  void GiveWrongMembers(const v1::Fault& fault, ProcessId replica);
  bool IsEmpty(ProcessId replica) const;

  const v1::Plan& plan_;
  World& world_;
  Nodes& nodes_;
  OperatorCheckers& checkers_;
  Pods pods_;
  std::vector<std::string> backups_;
  uint32_t restores_ = 0;
  std::map<ProcessId, DirectoryFiles> copies_;
  std::set<ProcessId> misconfigured_;
  std::vector<Moved> moves_;
  bool erred_ = false;
  Time opens_at_ = 0;
  Duration opening_wait_ = 0;
  Duration zookeeper_opening_wait_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_OPERATOR_H_
