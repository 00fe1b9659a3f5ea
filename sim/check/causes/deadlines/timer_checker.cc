#include "sim/check/causes/deadlines/timer_checker.h"

#include "core/cell/cell.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {

void TimerChecker::CheckContainers(const ProcessStep& step) {
  const zk::Store& store = *step.server->cell->zookeeper();
  if (IncarnationOf(step.server->cell->last()) > 1 && store.sessions().size() == 0) {
    reap_upto_ = Position();
    reap_left_ = settings_->reap_every;
    return step.NotJudged("cause.feature", "a restored cell may not serve ZooKeeper's clients yet");
  }
  for (const auto& [id, node] : store.tree().nodes()) {
    if (!node->container || node->children_made == 0 || node->child_count() > 0 || node->pzxid > reap_upto_) continue;
    step.Report("cause.feature", "has not deleted the empty container " + store.tree().PathOf(*node) + " in two periods");
  }
  step.Judged("cause.feature");
  reap_upto_ = step.server->cell->last();
  reap_left_ = 2 * settings_->reap_every + settings_->election_min;
}

void TimerChecker::AfterReplicaStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (view.phase != replica::Phase::kServing || view.hands_over) return void(*this = TimerChecker(settings_));
  const Time before = std::exchange(stepped_at_, step.local);
  if (before == kNever || step.local - before > settings_->overload_credit_max)
    ttls_from_ = step.local + 2 * settings_->reap_every + settings_->election_min;
  const Duration idle = idle_since_ == kNever ? 0 : step.local - idle_since_;
  idle_since_ = std::min(view.applied, view.durable) == view.log->last() && view.held_since == kNever ? step.local : kNever;
  delay_left_ -= idle;
  reap_left_ -= idle;
  if (std::exchange(delay_end_, view.cell->next_delay_end()) != view.cell->next_delay_end() && delay_end_ != kNever) {
    step.Judged("cause.feature");
    const Duration left = std::max<Duration>(0, delay_end_ - view.cell->time());
    delay_left_ = left + left / kMillion * 4 * settings_->rho_ppm + settings_->election_min;
  }
  if (idle_since_ == kNever) return;
  if (delay_end_ != kNever && delay_left_ < 0) step.Report("cause.feature", "does not end a lock-delay that has passed");
  if (view.cell->zookeeper() != nullptr && reap_left_ <= 0) CheckContainers(step);
}

// A master that is idle after the step has proposed no removal in it.
void TimerChecker::CheckTtls(const ProcessStep& step, absl::FunctionRef<Duration(Time)> credit_since) {
  const zk::Store* const store = step.server->cell->zookeeper();
  if (store == nullptr || idle_since_ == kNever || step.local < ttls_from_) return;
  ttls_from_ = step.local + kSecond / 4;
  const Duration allowed = credit_since(step.local - 2 * settings_->reap_every) + kSecond;
  for (const auto& [id, node] : store->tree().nodes()) {
    if (node->ttl_ms == 0 || node->child_count() > 0) continue;
    if (IncarnationOf(step.server->cell->last()) > 1)
      return step.NotJudged("cause.feature", "a restored cell may have begun to serve ZooKeeper's clients only now");
    step.Judged("cause.feature");
    const int64_t overdue_ms = std::get<Deliver>(step.input).date_ms - node->mtime - static_cast<int64_t>(node->ttl_ms);
    if (overdue_ms > allowed / kMillisecond)
      step.Report("cause.feature", "keeps the znode " + store->tree().PathOf(*node) + " beyond its TTL");
  }
}

// A late answer may bring a lease that has ended already, and the grace period counts from that.
void TimerChecker::AfterClientStep(const ProcessStep& step) {
  if (step.client->state != client::SessionState::kJeopardy) return void(grace_end_ = kNever);
  if (grace_end_ == kNever) grace_end_ = step.local + settings_->grace;
  if (const auto* const alive = step.Received<v1::KeepAliveReply>(); alive != nullptr && alive->code() == v1::OK)
    grace_end_ = std::max(grace_end_, step.local + alive->lease_ns() + settings_->grace);
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired == nullptr || (fired->timer != TimerId::kConnect && fired->timer != TimerId::kProbe)) return;
  step.Judged("cause.timeout");
  if (step.local > grace_end_) step.Report("cause.timeout", "stays in jeopardy after its grace period");
}

}  // namespace bramah::sim
