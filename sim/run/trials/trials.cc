#include "sim/run/trials/trials.h"

#include <cstdint>

#include "sim/check/step.h"
#include "sim/run/trials/directory_trial.h"
#include "sim/run/trials/recovery_trial.h"
#include "sim/run/trials/restart_trial.h"

namespace bramah::sim {
namespace {

// The entities of Stream::kOperator from which the trials draw.
constexpr uint64_t kTrialsDraw = 100;
constexpr uint64_t kRestartTrialDraw = 101;
constexpr uint64_t kRecoveryTrialDraw = 102;

}  // namespace

Trials::Trials(World& world, Nodes& nodes, Reporter* reporter)
    : world_(world),
      nodes_(nodes),
      reporter_(reporter),
      dice_(world.plan().seed(), Stream::kOperator, kTrialsDraw),
      restart_dice_(world.plan().seed(), Stream::kOperator, kRestartTrialDraw),
      due_(dice_.In(0, world.plan().duration_ns())),
      logs_(world.replicas()) {}

void Trials::Stepped(Time at, ProcessId process, const Node& node, const Input& /*input*/, const Effects& /*effects*/) {
  if (!world_.IsReplica(process)) return;
  const replica::ServerView& view = *node.server_view();
  const LogState before = logs_[process];
  const LogIndex last = view.log->last();
  const bool shortened = before.shortened || last < before.last;
  logs_[process] = {last, view.durable, shortened && view.durable < last};

  Time& due = before.shortened ? shortened_due_ : due_;
  const bool wrote_rest_of_log = before.last && view.durable > before.durable && view.durable == last;
  if (at < due || !wrote_rest_of_log) return;
  if (view.halted || view.cell->id() == 0 || view.HasIncomingSnapshot()) return;
  if (world_.DiskOf(process).IsDamaged() || reporter_->failed()) return;
  const Duration longest_pause = 4 * at + world_.plan().duration_ns();
  due = at + dice_.In(0, longest_pause);
  TryReplica(at, process, view, before.durable);
}

void Trials::RunEnded() {
  Dice dice(world_.plan().seed(), Stream::kOperator, kRecoveryTrialDraw);
  if (dice.Hit(200'000) && !reporter_->failed()) probes_ = TryRecovery(world_, dice, *reporter_);
}

void Trials::TryReplica(Time at, ProcessId process, const replica::ServerView& view, LogIndex previous_write) {
  const StepReporter reporter(reporter_, {ProcessName::kReplica, process + 1}, at);
  const replica::ServerConfig& config = nodes_.ConfigOf(process);
  const Time now = world_.ClockOf(process).ToLocal(at);
  const Disk& disk = world_.DiskOf(process);
  TryRestarts({reporter, view, config, now, restart_dice_}, disk.Clone());
  TryDirectory({reporter, view, config, now, dice_}, disk.Clone(), previous_write);
}

}  // namespace bramah::sim
