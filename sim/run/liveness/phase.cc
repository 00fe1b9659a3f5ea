#include "sim/run/liveness/phase.h"

#include <algorithm>
#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "sim/base/short_text.h"
#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/run/liveness/deadlines.h"

namespace bramah::sim {
namespace {

// How often the liveness phase looks whether everything has settled.
constexpr Duration kLook = 50 * kMillisecond;
// How often the majority and the calls are judged, beside whenever a fault begins or ends.
constexpr Duration kHealthLook = 200 * kMillisecond;
// Replicas redial at intervals, so a transfer right after the faults would wait for that.
constexpr Duration kReconnected = 500 * kMillisecond;
// A command of the maintenance is given again if its session has ended. cause.session judges that end.
constexpr int kOrderAttempts = 5;
// So is one that adds a member, while tiny windows make the log take longer to send than the operator has polled.
constexpr Duration kCatchUpAwaited = 30 * kSecond;
constexpr Duration kOperatorPoll = 100 * kMillisecond;

// A plan may have membership commands after its duration, which would interfere.
Time MaintenanceFrom(const v1::Plan& plan) {
  Time from = plan.duration_ns() + kReconnected;
  for (const v1::Operation& operation : plan.operation()) {
    if (operation.kind() == v1::Operation::CHANGE_MEMBERS) from = std::max<Time>(from, operation.at_ns());
  }
  return from;
}

// A transfer in progress would spoil the count of elections. So would a replica that may neither lead nor vote, for some seconds
// after its clock was slewed. REQUIRES: there is a master.
std::optional<Obstacle> FindMaintenanceObstacle(const World& world) {
  if (MasterOf(world)->transferring) return Obstacle{kMaintenance, "the master is still transferring leadership"};
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const bool recovers = ServerAt(world, id) != nullptr && std::abs(world.ClockOf(id).drift_ppm) < RhoOf(world.plan()) / 2;
    if (recovers && !world.IsClockTrusted(id))
      return Obstacle{kMaintenance, absl::StrCat("the clock of ", world.NameOf(id), " is still unreliable")};
  }
  return std::nullopt;
}

// A client refuses calls while it ends an idle session [D-57].
std::optional<Obstacle> FindEndingSession(const World& world, ProcessId client) {
  const client::ClientView* const view = ClientAt(world, client);
  const auto ends = [](const client::CallView& call) { return call.command->kind() == v1::END_SESSION; };
  if (view == nullptr || std::ranges::none_of(view->ListCalls(), ends)) return std::nullopt;
  return Obstacle{kMaintenance, absl::StrCat(world.NameOf(client), " is still ending its session"), Awaited::kWork};
}

}  // namespace

void LivenessPhase::Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) {
  if (world_.IsStranger(process) || !world_.IsReplica(process)) return;
  if (calm_.has_value()) ReportIf(calm_->Happened(at, effects.events()));
  if (maintenance_.has_value()) ReportIf(maintenance_->Happened(at, effects.events()));
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kApplied) sessions_.Applied(event);
    if (event.kind == CoreEvent::kApplied && event.code == v1::RECHECK && LeaderOf(world_) == process)
      calls_.Rechecked(event.session);
    if (event.kind == CoreEvent::kBecameCandidate) majority_.Campaigned(process, event.term);
    if (event.kind == CoreEvent::kCommitAdvanced) majority_.Committed(process);
    if (event.kind == CoreEvent::kTransferred) waits_.erase(Awaited::kMaster);  // The successor waits for dead caches anew.
    if (event.kind == CoreEvent::kSessionClosing) calls_.BeganToClose(process, event.session);
  }
}

void LivenessPhase::Ordered(Time, ProcessId, const Application::Order& order) {
  ordered_ = order.code;
  ordering_ = 0;
  waits_.clear();  // it may have changed the master, which renews the leases of dead clients
}

void LivenessPhase::Lifted(Time) {
  calm_.reset();
  calm_until_ = kNever;
  LookAtFaults();
}

void LivenessPhase::Calmed(Time, Time until) {
  calm_.emplace(plan_, DisksDoneAt(), until);
  calm_until_ = until;
}

void LivenessPhase::Struck(Time at, const Strike& strike) {
  const v1::Fault& fault = *strike.fault;
  if (fault.kind() == v1::Fault::STOP_REPLICA) stopped_.insert(strike.processes.begin(), strike.processes.end());
  // The delays of drawn plans are short enough for the time that a calm has to settle.
  if (fault.kind() == v1::Fault::SLOW_DISK && plan_.full_strength())
    slow_disks_.emplace_back(fault.for_ns() == 0 ? kNever : at + fault.for_ns(), fault.amount());
  LookAtFaults();
  const auto has_replica = [this](const std::vector<ProcessId>& ids) { return !ids.empty() && world_.IsReplica(ids.front()); };
  if (!has_replica(strike.processes) && !(has_replica(strike.from) && has_replica(strike.to))) return;
  for (const auto* const struck : {&strike.processes, &strike.from, &strike.to}) {
    for (const ProcessId id : *struck) {
      if (world_.IsReplica(id)) majority_.Disturbed(id);
    }
  }
}

void LivenessPhase::Crashed(Time at, ProcessId process, bool) {
  look_at_ = at;
  if (world_.IsReplica(process)) return majority_.Disturbed(process);
  if (!world_.IsStranger(process)) calls_.Crashed(process);
}

// Garbled digests stay in memory. They show only once their senders are a majority, which may be after others have been removed.
void LivenessPhase::Halted(Time at, ProcessId process, const Effects::HaltOp& halt) {
  if (halt.why != HaltReason::kDivergedState || !world_.IsReplica(process)) return;
  const replica::ServerView& view = *ServerAt(world_, process);
  if (!world_.GarblerOf(process).HasMisreadMajorityOf(*view.configuration) || view.role != replica::Role::kLeader) return;
  if (calm_.has_value()) calm_.emplace(plan_, at, calm_until_);
  if (maintenance_.has_value()) maintenance_->MasterFailed();
}

void LivenessPhase::Delivered(Time, ProcessId from, ProcessId to, const Message& message) {
  if (!world_.IsReplica(to) && !world_.IsStranger(to)) calls_.Delivered(from, to, message);
  const auto* const reply = message.As<v1::SnapshotReply>();
  if (reply != nullptr && world_.IsReplica(from)) majority_.SnapshotAcknowledged(from, reply->next_offset());
}

// Observers hear of a fault before it takes effect.
void LivenessPhase::LookAtFaults() {
  faults_changed_ = true;
  look_at_ = world_.now();
}

void LivenessPhase::Look() {
  const Time now = world_.now();
  if (calm_.has_value() && calm_->due() <= now) {
    reporter_->Judged("liveness.stable");
    ReportIf(calm_->Look(world_));
  }
  look_at_ = now + kHealthLook;
  health_.Update(std::exchange(faults_changed_, false));
  const CheckerIndex index = now < calm_until_ ? CheckerIndex("liveness.progress") : CheckerIndex("liveness.majority");
  const std::string_view checker = kCheckers[index.value].id;
  const std::optional<std::string> stall = majority_.Look(/*may_found=*/!operator_.erred());
  if (majority_.lacks_majority()) {
    reporter_->NotJudged(index, "no majority is connected");
  } else {
    reporter_->Judged(index);
  }
  if (stall.has_value()) reporter_->Report(checker, now, *stall);
  calls_.Look(index, operator_.opening_wait(), operator_.zookeeper_opening_wait());
}

std::string LivenessPhase::WithLikelyCause(const std::string& what) const {
  for (const std::string& cause : {health_.DescribeLostQuorum(), health_.DescribeFarRegions(), health_.DescribeOverload()}) {
    if (!cause.empty()) return absl::StrCat(what, " (", cause, ")");
  }
  return what;
}

void LivenessPhase::ReportIf(const std::optional<Obstacle>& obstacle) {
  if (obstacle.has_value()) reporter_->Report(obstacle->checker, world_.now(), "in a calm: " + WithLikelyCause(obstacle->what));
}

bool LivenessPhase::Check() {
  if (DisksDoneAt() > world_.now() && !advance_(DisksDoneAt())) return false;
  if (operator_.erred()) {
    if (!advance_(world_.now() + SettlingTime(plan_))) return false;
    operator_.CheckMistakes();
  }
  if (operator_.NeedsRestore() && !(plan_.maintenance() && operator_.RestoreFromDirectory())) return EndUnrestored();
  if (!AwaitOpening() || !FollowAdvice()) return false;
  calm_.emplace(plan_, world_.now(), kNever);
  if (!plan_.maintenance()) return Settle() && StayQuiet();
  return advance_(MaintenanceFrom(plan_)) && Settle() && Maintain() && StayQuiet();
}

// Settle then finds a cell that has no master, and so advice that was wrong or missing.
bool LivenessPhase::FollowAdvice() {
  constexpr int kAdvicesMax = 3;
  for (int followed = 0; operator_.moved() && followed < kAdvicesMax; ++followed) {
    if (!advance_(world_.now() + DeadlineOf(Awaited::kRestart, world_))) return false;
    if (!operator_.FollowAdvice()) break;
    reporter_->Judged("operator.recovery");
    if (!AwaitOpening()) return false;
  }
  return true;
}

bool LivenessPhase::EndUnrestored() {
  if (operator_.forked()) {
    unrecovered_ = "an operator's mistake has forked the cell, which may have lost acknowledged writes, and nobody restores it";
  } else if (operator_.HasQuorumBesides(stopped_)) {
    unrecovered_ = "the cell never recovered: an operator's mistakes have cost its quorum, and nobody restores it";
    grants_.NobodyRestores(world_.now());
  } else {
    unrecovered_ = "the cell never recovered: the plan has stopped a majority";
  }
  world_.Note(std::string(unrecovered_));
  reporter_->Judged("liveness.progress");
  reporter_->Report("liveness.progress/recovery", world_.now(), std::string(unrecovered_));
  return advance_(world_.now());
}

Time LivenessPhase::DisksDoneAt() const {
  Time done = world_.now();
  for (const auto& [until, delay] : slow_disks_) done = std::max(done, std::min(until, world_.now()) + delay);
  return done;
}

bool LivenessPhase::AwaitOpening() {
  const Time latest = world_.now() + operator_.opening_wait();
  if (operator_.opens_at() > world_.now() && !advance_(operator_.opens_at())) return false;
  while (world_.now() < latest && MasterOf(world_) == nullptr) {
    if (!advance_(std::min(latest, world_.now() + kSecond))) return false;
  }
  return true;
}

void LivenessPhase::CountSettled() {
  for (const v1::Member& member : MasterOf(world_)->configuration->members()) {
    if (IsAbandonedLearner(world_, member)) reporter_->NotJudged("liveness.progress", "a learner's pod has lost its volume");
  }
  for (ProcessId id = world_.replicas(); id < world_.processes(); ++id) {
    const client::ClientView* const view = ClientAt(world_, id);
    if (view == nullptr || view->state != client::SessionState::kJeopardy) continue;
    reporter_->NotJudged("event.delivery", "a client is in jeopardy when the run has settled");
  }
  reporter_->Judged("liveness.drain");
  reporter_->Judged("event.delivery");
}

bool LivenessPhase::Settle(const std::function<std::optional<Obstacle>()>& more) {
  waits_.clear();
  sessions_.ForgetTrusted();
  for (Time look = world_.now();; look += kLook) {
    if (!advance_(look)) return false;
    sessions_.NoteTrusted(world_);
    std::optional<Obstacle> obstacle = FindObstacle(world_, sessions_);
    if (!obstacle && more != nullptr) obstacle = more();
    if (!obstacle) {
      CountSettled();
      return true;
    }
    const auto [at, begins] = waits_.try_emplace(obstacle->awaited);
    Wait& wait = at->second;
    if (begins) wait.deadline = DeadlineOf(obstacle->awaited, world_) + ordering_;
    wait.lasted += kLook;
    if (wait.lasted <= wait.deadline) continue;
    const std::string what = absl::StrCat("the deadline for ", NameOf(obstacle->awaited), " has passed ",
                                          (look - plan_.duration_ns()) / kMillisecond,
                                          " ms after the last fault: ", WithLikelyCause(obstacle->what));
    if (wait.lasted <= kStuckFactor * wait.deadline) {
      reporter_->Slow(obstacle->checker, look, what);
      continue;
    }
    reporter_->Report(obstacle->checker, look, what);
    return !reporter_->failed();  // one that is ignored leaves the history to be judged
  }
}

bool LivenessPhase::StayQuiet() {
  while (calm_.has_value() && calm_->due() != kNever) {
    if (!advance_(calm_->due())) return false;
  }
  return advance_(world_.now() + 3 * ElectionMinOf(plan_)) && Settle();
}

void LivenessPhase::SkipMaintenance(const std::string& why) {
  const std::string what = "there is no maintenance: " + why;
  world_.Note(what);
  grants_.NobodyOperates(world_.now());
  reporter_->Judged("liveness.maintenance");
  reporter_->Report("liveness.maintenance/operator", world_.now(), what);
}

bool LivenessPhase::Maintain() {
  ProcessId client = world_.replicas();
  const ProcessId end = plan_.operators() == 0 ? world_.processes() : std::min(client + plan_.operators(), world_.processes());
  while (client < end && world_.GoneForGood(client)) ++client;
  if (client == end) {
    SkipMaintenance("all operators' clients are stopped");
    return !reporter_->failed();
  }
  const auto is_settled = [this] {
    return !FindObstacle(world_, sessions_).has_value();
  };
  if (!is_settled() || !Settle([this] { return FindMaintenanceObstacle(world_); })) return !reporter_->failed();
  Maintenance& maintenance = maintenance_.emplace(plan_, world_);
  while (is_settled()) {
    const std::optional<v1::Command> order = maintenance.Next();
    if (!order.has_value()) return Settle([&maintenance] { return maintenance.FindSwitchedOff(); });
    if (!Carry(*order, client)) return !reporter_->failed();
    if (order->kind() == v1::HAND_OVER && !AwaitFarMembers()) return false;
  }
  return true;
}

bool LivenessPhase::AwaitFarMembers() {
  const Duration round_trip = 2 * LongestLinkDelay(plan_);
  return round_trip == 0 || (advance_(world_.now() + round_trip) && Settle());
}

bool LivenessPhase::Carry(const v1::Command& order, ProcessId client) {
  const auto ending = [&] { return FindEndingSession(world_, client); };
  for (int attempt = 0; attempt < kOrderAttempts; ++attempt) {
    if (ending().has_value() && !Settle(ending)) return false;
    ordered_.reset();
    if (!world_.Command(client, order)) {
      SkipMaintenance(absl::StrCat("the application of ", world_.NameOf(client), " takes no commands"));
      return false;
    }
    ordering_ = kCatchUpAwaited + EntriesTime(world_, 1) * (kCatchUpAwaited / kOperatorPoll);
    if (!Settle()) return false;
    reporter_->Judged("liveness.maintenance");
    if (ordered_ == v1::OK) return true;
    const replica::ServerView* const master = MasterOf(world_);
    const bool slow_log = master != nullptr && EntriesTime(world_, master->log->last().value()) > (attempt + 1) * kCatchUpAwaited;
    const bool gave_up_early = ordered_ == v1::TIMED_OUT && order.change().has_joins() && slow_log;
    if (ordered_ != v1::SESSION_EXPIRED && ordered_ != v1::NO_SESSION && !gave_up_early) break;
  }
  reporter_->Report(
      kMaintenance, world_.now(),
      WithLikelyCause(absl::StrCat(ShortText(order), " fails with ", v1::Code_Name(ordered_.value_or(v1::TIMED_OUT)))));
  return false;
}

}  // namespace bramah::sim
