// LivenessPhase: judges the progress of one cell, in calms and after all faults have ended.
#ifndef BRAMAH_SIM_RUN_LIVENESS_PHASE_H_
#define BRAMAH_SIM_RUN_LIVENESS_PHASE_H_

#include <functional>
#include <optional>
#include <utility>

#include "sim/check/reporter.h"
#include "sim/run/calm.h"
#include "sim/run/liveness.h"
#include "sim/run/maintenance.h"
#include "sim/run/operator.h"
#include "sim/world/world.h"

namespace bramah::sim {

class LivenessPhase : public Observer {
 public:
  // Lets things happen up to a time; false as soon as there is a violation.
  using Advance = std::function<bool(Time until)>;

  // All outlive it.
  LivenessPhase(World& world, Operator& machines, Reporter* reporter, Advance advance)
      : plan_(world.plan()), world_(world), operator_(machines), reporter_(reporter), advance_(std::move(advance)) {}

  // When the run has to call Look; kNever: not again.
  Time due() const { return calm_.has_value() ? calm_->due() : kNever; }
  void Look() { ReportIf(calm_->Look(world_)); }
  // Runs the phase; false as soon as there is a violation. REQUIRES: all faults are lifted.
  bool Check();

  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) override;
  void Ordered(Time, ProcessId, const Application::Order& order) override;
  void Lifted(Time) override { calm_.reset(); }
  void Calmed(Time at, Time until) override { calm_.emplace(plan_, at, until); }
  void Restored(Time, const cell::Cell&) override { sessions_ = LiveSessions(); }

 private:
  void ReportIf(const std::optional<Obstacle>& obstacle);
  // Until a restored cell serves, or has had the time to.
  bool AwaitOpening();
  // Until nothing is in the way of a settled world and `more` finds nothing either.
  bool Settle(const std::function<std::optional<Obstacle>()>& more = nullptr);
  bool Maintain();
  bool Carry(const v1::Command& order, ProcessId client);

  const v1::Plan& plan_;
  World& world_;
  Operator& operator_;
  Reporter* reporter_;
  Advance advance_;
  LiveSessions sessions_;
  std::optional<Calm> calm_;  // the latest; one that is over has no more to say
  std::optional<Maintenance> maintenance_;
  std::optional<v1::Code> ordered_;  // how the latest command of an operator has ended
  Duration renewed_ = 0;  // a lease for each command that may have changed the master, which renews the leases of dead clients
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_PHASE_H_
