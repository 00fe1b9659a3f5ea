// LivenessPhase: judges the progress of one cell, while faults last, in calms, and after all faults have ended.
#ifndef BRAMAH_SIM_RUN_LIVENESS_PHASE_H_
#define BRAMAH_SIM_RUN_LIVENESS_PHASE_H_

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/run/grants.h"
#include "sim/run/liveness/calls.h"
#include "sim/run/liveness/calm.h"
#include "sim/run/liveness/health.h"
#include "sim/run/liveness/maintenance.h"
#include "sim/run/liveness/majority.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/operator.h"
#include "sim/world/world.h"

namespace bramah::sim {

class LivenessPhase : public Observer {
 public:
  // Lets things happen up to a time; false as soon as there is a violation.
  using Advance = std::function<bool(Time until)>;

  // All arguments outlive this object.
  LivenessPhase(World& world, Operator& machines, Grants& grants, Reporter* reporter, Advance advance)
      : plan_(world.plan()),
        world_(world),
        operator_(machines),
        grants_(grants),
        reporter_(reporter),
        advance_(std::move(advance)) {}

  // When the run has to call Look.
  Time due() const { return std::min(look_at_, calm_.has_value() ? calm_->due() : kNever); }
  void Look();
  // Runs the phase; false as soon as there is a violation. REQUIRES: all faults are lifted.
  bool Check();
  // After Check: why the cell has not recovered and need not; empty: it has.
  std::string_view unrecovered() const { return unrecovered_; }

  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) override;
  void Ordered(Time, ProcessId, const Application::Order& order) override;
  void Called(Time, ProcessId process, const Call& made, std::string_view path) override { calls_.Called(process, made, path); }
  void Answered(Time, ProcessId process, CallId call, const v1::Outcome&) override { calls_.Answered(process, call); }
  void Lifted(Time) override;
  void Calmed(Time at, Time until) override;
  void Struck(Time, const Strike& strike) override;
  void FaultEnded(Time, const Strike&) override { LookAtFaults(); }
  void Resumed(Time at, ProcessId) override { look_at_ = at; }
  void Crashed(Time at, ProcessId process, bool) override;
  void Halted(Time at, ProcessId process, const Effects::HaltOp& halt) override;
  void Delivered(Time, ProcessId from, ProcessId to, const Message& message) override;
  void Due(Time, ProcessId, const v1::Operation&, bool) override { waits_.clear(); }
  void Restored(Time, const cell::Cell&) override { sessions_ = LiveSessions(); }

 private:
  struct Wait {
    Duration deadline = 0;
    Duration lasted = 0;
  };

  void LookAtFaults();
  // Adds to the text of an obstacle what the plan itself does to prevent progress, if anything.
  std::string WithLikelyCause(const std::string& what) const;
  void ReportIf(const std::optional<Obstacle>& obstacle);
  // After moves, has the operator do what `bramah status` advises, until it advises nothing.
  bool FollowAdvice();
  // Ends the run of a cell that needs a restore and gets none.
  bool EndUnrestored();
  // If all faults end now: when the last disk batch that one has delayed completes.
  Time DisksDoneAt() const;
  // Until a restored cell serves, or has had the time to.
  bool AwaitOpening();
  // Counts the cases that a settled world has decided, and those that it leaves open.
  void CountSettled();
  // Until nothing is in the way of a settled world and `more` finds nothing either.
  bool Settle(const std::function<std::optional<Obstacle>()>& more = nullptr);
  // Until a leader has to stay, and then for longer than any follower waits for one.
  bool StayQuiet();
  void SkipMaintenance(const std::string& why);
  bool Maintain();
  // Until a new master has heard from the members in other regions. Before that it rightly refuses to remove a member.
  bool AwaitFarMembers();
  bool Carry(const v1::Command& order, ProcessId client);

  const v1::Plan& plan_;
  World& world_;
  Operator& operator_;
  Grants& grants_;
  Reporter* reporter_;
  Advance advance_;
  LiveSessions sessions_;
  std::optional<Calm> calm_;  // the latest; one that is over has no more to say
  std::optional<Maintenance> maintenance_;
  std::optional<v1::Code> ordered_;  // how the latest command of an operator has ended
  Duration ordering_ = 0;            // for so long the present command of the maintenance may poll
  Health health_{world_};
  MajorityChecker majority_{world_, health_};
  CallChecker calls_{world_, health_, reporter_};
  std::string_view unrecovered_;
  std::set<ProcessId> stopped_;                        // by STOP_REPLICA
  std::vector<std::pair<Time, Duration>> slow_disks_;  // the end and the delay of each such fault
  Time look_at_ = 0;
  bool faults_changed_ = true;  // since the last look
  Time calm_until_ = 0;         // no fault is in force before
  std::map<Awaited, Wait> waits_;  // those that have begun; each runs while its obstacle is the first
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_PHASE_H_
