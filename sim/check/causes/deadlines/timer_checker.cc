#include "sim/check/causes/deadlines/timer_checker.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "core/cell/cell.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {

bool TimerChecker::IsRestored(const replica::ServerView& view) { return IncarnationOf(view.cell->last()) > 1; }

Duration TimerChecker::ReapTimeMax() const { return 2 * settings_->reap_every + settings_->election_min; }

void TimerChecker::CountIdleTime(const ProcessStep& step) {
  if (idle_since_ != kNever) {
    const Duration idle_time = step.local - idle_since_;
    delay_budget_ -= idle_time;
    reap_budget_ -= idle_time;
  }
  const replica::ServerView& view = *step.server;
  const bool is_idle = std::min(view.applied, view.durable) == view.log->last() && view.held_since == kNever;
  idle_since_ = is_idle ? step.local : kNever;
}

void TimerChecker::FollowLockDelay(const ProcessStep& step) {
  const cell::Cell& cell = *step.server->cell;
  const Time delay_end = cell.next_delay_end();
  if (delay_end == next_delay_end_) return;
  next_delay_end_ = delay_end;
  if (delay_end == kNever) return;
  step.Judged("cause.feature");
  const Duration remaining = std::max<Duration>(0, delay_end - cell.time());
  const Duration drift_allowance = remaining / kMillion * 4 * settings_->rho_ppm;
  delay_budget_ = remaining + drift_allowance + settings_->election_min;
}

void TimerChecker::CheckContainers(const ProcessStep& step) {
  const zk::Store& store = *step.server->cell->zookeeper();
  if (IsRestored(*step.server) && store.sessions().size() == 0) {
    reap_upto_ = Position();
    reap_budget_ = settings_->reap_every;
    step.NotJudged("cause.feature", "a restored cell may not serve ZooKeeper's clients yet");
    return;
  }
  for (const auto& [id, node] : store.tree().nodes()) {
    // A container that has never had a child stays.
    const bool is_emptied_container = node->container && node->children_made > 0 && node->child_count() == 0;
    if (!is_emptied_container || node->pzxid > reap_upto_) continue;
    step.Report("cause.feature/container_reaped",
                "has not deleted the empty container " + store.tree().PathOf(*node) + " in two periods");
  }
  step.Judged("cause.feature");
  reap_upto_ = step.server->cell->last();
  reap_budget_ = ReapTimeMax();
}

void TimerChecker::AfterReplicaStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (view.phase != replica::Phase::kServing || view.hands_over) {
    *this = TimerChecker(settings_);
    return;
  }
  // A new master, and one that has taken no step for long, gives the owners of znodes two periods before it deletes by TTL.
  const bool starts_anew = last_step_at_ == kNever || step.local - last_step_at_ > settings_->overload_credit_max;
  if (starts_anew) next_ttl_check_ = step.local + ReapTimeMax();
  last_step_at_ = step.local;

  CountIdleTime(step);
  FollowLockDelay(step);
  if (idle_since_ == kNever) return;
  if (next_delay_end_ != kNever && delay_budget_ < 0) {
    step.Report("cause.feature/lock_delay_ends", "does not end a lock-delay that has passed");
  }
  if (view.cell->zookeeper() != nullptr && reap_budget_ <= 0) CheckContainers(step);
}

// A master looks for expired znodes whenever a segment brings the date. If it is idle after that step, it has proposed no
// removal.
void TimerChecker::CheckTtls(const ProcessStep& step, absl::FunctionRef<Duration(Time)> credit_since) {
  const zk::Store* const store = step.server->cell->zookeeper();
  if (store == nullptr || idle_since_ == kNever || step.local < next_ttl_check_) return;
  next_ttl_check_ = step.local + kTtlCheckPeriod;
  const Duration allowed = credit_since(step.local - 2 * settings_->reap_every) + kTtlTolerance;
  for (const auto& [id, node] : store->tree().nodes()) {
    if (node->ttl_ms == 0 || node->child_count() > 0) continue;
    if (IsRestored(*step.server)) {
      step.NotJudged("cause.feature", "a restored cell may have begun to serve ZooKeeper's clients only now");
      return;
    }
    step.Judged("cause.feature");
    const int64_t age_ms = std::get<Deliver>(step.input).date_ms - node->mtime;
    const int64_t overdue_ms = age_ms - static_cast<int64_t>(node->ttl_ms);
    if (overdue_ms > allowed / kMillisecond) {
      step.Report("cause.feature/ttl_reaped", "keeps the znode " + store->tree().PathOf(*node) + " beyond its TTL");
    }
  }
}

void TimerChecker::AfterClientStep(const ProcessStep& step) {
  if (step.client->state != client::SessionState::kJeopardy) {
    grace_end_ = kNever;
    return;
  }
  if (grace_end_ == kNever) grace_end_ = step.local + settings_->grace;
  // A late reply may bring a lease that has already ended. The client stays in jeopardy, but counts its grace period from the
  // end of that lease.
  const auto* const reply = step.Received<v1::KeepAliveReply>();
  if (reply != nullptr && reply->code() == v1::OK) {
    grace_end_ = std::max(grace_end_, step.local + reply->lease_ns() + settings_->grace);
  }
  // The timers for dials and probes show that the client is still trying to save its session.
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired == nullptr || (fired->timer != TimerId::kConnect && fired->timer != TimerId::kProbe)) return;
  step.Judged("cause.timeout");
  if (step.local > grace_end_) step.Report("cause.timeout", "stays in jeopardy after its grace period");
}

}  // namespace bramah::sim
