#include "sim/check/causes/clients/client_session_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/base/incarnation.h"
#include "sim/base/stream.h"

namespace bramah::sim {

void ClientSessionChecker::CheckEvents(const ProcessStep& step) {
  using client::SessionState;
  const client::ClientView& view = *step.client;
  const bool was_alive = told_ != SessionState::kNone;
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kSessionOpened || event.kind == CoreEvent::kSessionSafe) told_ = SessionState::kActive;
    if (event.kind == CoreEvent::kSessionJeopardy) told_ = SessionState::kJeopardy;
    if (event.kind == CoreEvent::kSessionEnded) told_ = SessionState::kNone;
  }
  const bool alive = view.state == SessionState::kActive || view.state == SessionState::kJeopardy;
  if (told_ != (alive ? view.state : SessionState::kNone)) step.Report("event.delivery", "is not told the state of its session");
  if (std::exchange(epoch_, view.epoch) != view.epoch && was_alive && alive && !step.Has(CoreEvent::kMasterFailedOver))
    step.Report("event.delivery", "is not told of a failover");
  if (alive && !was_alive && view.record->incarnation() != IncarnationOf(view.session))
    step.Report("cause.feature", "has not recorded the cell of its session");
}

void ClientSessionChecker::CheckMessages(const ProcessStep& step, const ClientRecord& record) {
  step.ForEachSent<v1::CreateSession>([&](ConnId conn, const v1::CreateSession& create) {
    const auto asks = [&create](const auto& call) {
      const v1::Command& open = call.second.command;
      return open.kind() == v1::OPEN_SESSION && open.lease_ns() == create.lease_ns() &&
             open.takes_over() == create.takes_over() && open.former_is_gone() == create.former_is_gone();
    };
    if (conn == conn_ && std::ranges::none_of(record.calls, asks))
      step.Report("cause.feature", "asks for a session with other options than its application");
  });
  step.ForEachSent<v1::KeepAlive>([&](ConnId conn, const v1::KeepAlive& alive) {
    if (conn != conn_) return;
    const bool holds = acquires_ || !step.client->held->empty();
    step.Judged("cause.feature");
    if (holds && !alive.holds()) step.Report("cause.feature", "holds or acquires a lock, but does not ask for early renewal");
  });
  const auto* const call = std::get_if<Call>(&step.input);
  if (call == nullptr || call->command->kind() != v1::ACQUIRE) return;
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    acquires_ = acquires_ || (request.command().kind() == v1::ACQUIRE && request.command().handle() == call->command->handle());
  });
}

// Only a holder with a lease may dial again at once [D-120].
void ClientSessionChecker::CheckDial(const ProcessStep& step, const Effects::ConnectOp& dial, bool broken) {
  const client::ClientView& view = *step.client;
  step.Judged("cause.feature");
  if (dial.hello.session() != view.session.value() || dial.hello.epoch() != view.epoch.value() ||
      (told_ != client::SessionState::kNone && dial.hello.cell_id() != view.cell_id))
    step.Report("cause.feature", "does not name its session, its master and its cell in a greeting");
  if (broken && view.lease_end <= step.local) step.Report("cause.timeout", "dials again without a back-off");
  conn_ = dial.conn;
  up_at_ = kNever;
  queued_until_ = 0;
}

void ClientSessionChecker::CheckClose(const ProcessStep& step, CloseReason why) {
  conn_ = ConnId();
  failures_ += why == CloseReason::kUnreachable ? 32 : 1;  // A slow master earns the longest back-off [D-106].
  if (why != CloseReason::kStalled) return;
  const Duration stall =
      settings_->chosen_lease == 0 ? settings_->stall : std::min(settings_->stall, settings_->chosen_lease / 4);
  const Time since = step.client->lease_end - step.local <= settings_->stall ? up_at_ : heard_at_;
  step.Judged("cause.timeout");
  if (step.local - since < stall / 8) step.Report("cause.timeout", "leaves a connection as stalled that has just answered");
}

void ClientSessionChecker::CheckQueued(const ProcessStep& step) {
  if (const auto* const reply = step.Received<v1::KeepAliveReply>(); reply != nullptr && step.received.conn == conn_) {
    if (reply->code() == v1::OK) granted_ = reply->nonce() == queueable_ ? reply->lease_ns() : 0;
    const bool own = told_ != client::SessionState::kNone && reply->session() == step.client->session.value();
    const bool queued = own && reply->code() == v1::UNAVAILABLE && queueable_ != 0;
    const bool waits = queued && step.client->held->empty() && step.client->calls_pending == 0;
    queued_until_ = waits ? step.local + std::min(reply->ping_period_ns(), granted_ * 2 / 3) : 0;
    if (waits) step.Judged("cause.timeout");
    if (queued && !waits) step.NotJudged("cause.timeout", "a client with a lock or a call need not wait in its proxy's queue");
    if (queued && probe_timer_ > std::max(lease_end_, step.local + reply->ping_period_ns()))
      step.Report("cause.timeout", "relies on its proxy's queue for longer than it was asked to");
  }
  if (step.Has(CoreEvent::kSessionEnded)) granted_ = queued_until_ = 0;
  step.ForEachSent<v1::KeepAlive>([&](ConnId conn, const v1::KeepAlive& alive) {
    if (conn != conn_) return;
    if (alive.holds()) queued_until_ = 0;
    if (std::exchange(queueable_, alive.holds() ? 0 : alive.nonce()) == alive.nonce() && step.local < queued_until_)
      step.Report("cause.timeout", "repeats a KeepAlive that waits in its proxy's queue");
  });
}

void ClientSessionChecker::CheckStaleReads(const ProcessStep& step) {
  if (step.Has(CoreEvent::kSessionEnded)) seen_index_ = 0;
  step.ForEachSent<v1::Request>([&](ConnId conn, const v1::Request& request) {
    if (conn != conn_ || !request.stale()) return;
    step.Judged("read.stale");
    if (request.applied_at_least() < seen_index_) step.Report("read.stale", "asks for a state older than one that it has seen");
  });
  const auto* const reply = step.Received<v1::Reply>();
  if (reply == nullptr || step.received.conn != conn_ || told_ == client::SessionState::kNone) return;
  const bool ends_call = std::ranges::count(step.effects.ops(), Effects::Op::kReply, &Effects::Ref::op) > 0;
  if (ends_call && reply->session() == step.client->session.value()) seen_index_ = std::max(seen_index_, reply->applied_index());
}

// The back-off doubles from 50 ms, and neither it nor a dial takes more than 2 s.
void ClientSessionChecker::CheckTimers(const ProcessStep& step) const {
  if (told_ == client::SessionState::kNone) return;
  step.Judged("cause.timeout");
  if (lease_timer_ > lease_end_ + (step.local < lease_end_ ? 0 : settings_->grace))
    step.Report("cause.timeout", "has no timer for the end of its lease or its grace period");
  const Duration allowed = conn_ ? settings_->stall : std::min(25 * kMillisecond << std::min(failures_, 7), 2 * kSecond);
  if ((!conn_ || up_at_ == kNever) && dial_timer_ > step.local + allowed)
    step.Report("cause.timeout", "puts off its next dial for too long");
}

void ClientSessionChecker::AfterStep(const ProcessStep& step, const ClientRecord& record) {
  const bool on_conn = conn_ && ConnOf(step.input) == conn_;
  const auto closes = [&](Effects::Ref ref) { return ref.op == Effects::Op::kClose && step.effects.close(ref).conn == conn_; };
  // A client that wakes after its grace period drops the connection before it takes the input.
  const bool broken = on_conn && std::holds_alternative<ConnDown>(step.input) && std::ranges::none_of(step.effects.ops(), closes);
  const bool reply = step.Received<v1::Reply>() != nullptr;
  const auto* const alive = step.Received<v1::KeepAliveReply>();
  if (reply || (alive != nullptr && !alive->items().empty())) acquires_ = false;
  if (on_conn && step.received.conn) heard_at_ = step.local;
  if (on_conn && std::holds_alternative<ConnUp>(step.input)) heard_at_ = up_at_ = step.local;
  if (std::exchange(lease_end_, step.client->lease_end) < step.client->lease_end) failures_ = 0;
  if (broken) CheckClose(step, CloseReason::kPeerClosed);
  CheckEvents(step);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kReply) acquires_ = false;
    if (closes(ref)) CheckClose(step, step.effects.close(ref).why);
    if (ref.op == Effects::Op::kConnect && step.effects.connect(ref).hello.connection_number() != 0)
      CheckDial(step, step.effects.connect(ref), broken);
    if (ref.op != Effects::Op::kArm && ref.op != Effects::Op::kCancel) continue;
    const Effects::TimerOp& timer = step.effects.timer(ref);
    if (timer.timer == TimerId::kLease) lease_timer_ = ref.op == Effects::Op::kArm ? timer.at : kNever;
    if (timer.timer == TimerId::kConnect) dial_timer_ = ref.op == Effects::Op::kArm ? timer.at : kNever;
    if (timer.timer == TimerId::kProbe) probe_timer_ = ref.op == Effects::Op::kArm ? timer.at : kNever;
  }
  CheckMessages(step, record);
  CheckQueued(step);
  CheckStaleReads(step);
  // Of calls and replies that come together, only the last one sets the timers [D-99].
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if ((on_conn && !reply) || (fired != nullptr && fired->timer == TimerId::kConnect)) CheckTimers(step);
}

}  // namespace bramah::sim
