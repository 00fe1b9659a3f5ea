#include "sim/check/causes/clients/client_session_checker.h"

#include <algorithm>
#include <variant>

#include "sim/base/incarnation.h"
#include "sim/base/stream.h"

namespace bramah::sim {

void ClientSessionChecker::CheckEvents(const ProcessStep& step) {
  using client::SessionState;
  const client::ClientView& view = *step.client;
  const bool was_alive = IsToldAlive();
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kSessionOpened || event.kind == CoreEvent::kSessionSafe) told_state_ = SessionState::kActive;
    if (event.kind == CoreEvent::kSessionJeopardy) told_state_ = SessionState::kJeopardy;
    if (event.kind == CoreEvent::kSessionEnded) told_state_ = SessionState::kNone;
  }
  const bool alive = view.state == SessionState::kActive || view.state == SessionState::kJeopardy;
  const SessionState state_to_tell = alive ? view.state : SessionState::kNone;
  if (told_state_ != state_to_tell) step.Report("event.delivery", "is not told the state of its session");

  const bool failed_over = was_alive && alive && view.epoch != epoch_;
  epoch_ = view.epoch;
  if (failed_over && !step.Has(CoreEvent::kMasterFailedOver)) step.Report("event.delivery", "is not told of a failover");

  const bool opened = alive && !was_alive;
  if (opened && IncarnationOfCell(*view.record) != IncarnationOf(view.session)) {
    step.Report("cause.feature/cell_recorded", "has not recorded the cell of its session");
  }
}

void ClientSessionChecker::CheckCreateSessions(const ProcessStep& step, const ClientRecord& record) const {
  step.ForEachSent<v1::CreateSession>([&](ConnId conn, const v1::CreateSession& create) {
    if (conn != conn_) return;
    for (const auto& [id, call] : record.calls) {
      const v1::Command& asked = call.command;
      if (asked.kind() != v1::OPEN_SESSION) continue;
      const bool same_takeover = asked.takes_over() == create.takes_over() && asked.former_is_gone() == create.former_is_gone();
      if (same_takeover && asked.lease_ns() == create.lease_ns()) return;
    }
    step.Report("cause.feature/session_options", "asks for a session with other options than its application");
  });
}

void ClientSessionChecker::CheckEarlyRenewal(const ProcessStep& step) const {
  step.ForEachSent<v1::KeepAlive>([&](ConnId conn, const v1::KeepAlive& keep_alive) {
    if (conn != conn_) return;
    const bool needs_early_renewal = acquiring_ || !step.client->held->empty();
    step.Judged("cause.feature");
    if (needs_early_renewal && !keep_alive.holds()) {
      step.Report("cause.feature/early_renewal", "holds or acquires a lock, but does not ask for early renewal");
    }
  });
}

void ClientSessionChecker::RecordAcquire(const ProcessStep& step) {
  const auto* const call = std::get_if<Call>(&step.input);
  if (call == nullptr || call->command->kind() != v1::ACQUIRE) return;
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    if (request.command().kind() == v1::ACQUIRE && request.command().handle() == call->command->handle()) acquiring_ = true;
  });
}

void ClientSessionChecker::OnDial(const ProcessStep& step, const Effects::ConnectOp& dial, bool conn_broke) {
  const client::ClientView& view = *step.client;
  const bool names_session = dial.hello.session() == view.session.value() && dial.hello.epoch() == view.epoch.value();
  const bool names_cell = !IsToldAlive() || dial.hello.cell_id() == view.cell_id;
  step.Judged("cause.feature");
  if (!names_session || !names_cell) {
    step.Report("cause.feature/handshake_identity", "does not name its session, its master and its cell in a greeting");
  }
  // A holder may dial again at once while its lease lasts [D-120]. The checker allows that to every client with a lease.
  if (conn_broke && view.lease_end <= step.local) step.Report("cause.timeout", "dials again without a back-off");
  conn_ = dial.conn;
  up_at_ = kNever;
}

void ClientSessionChecker::OnConnectionEnded(const ProcessStep& step, CloseReason why) {
  conn_ = ConnId();
  failures_ += why == CloseReason::kUnreachable ? kFailuresPerTimeout : 1;
  if (why != CloseReason::kStalled) return;

  // A client that has chosen a short lease also shortens its stall time [D-85].
  Duration stall = settings_->stall;
  if (settings_->chosen_lease != 0) stall = std::min(stall, settings_->chosen_lease / 4);
  // Near the end of its lease, a client may also leave a connection that carries messages but brings no renewal.
  const bool lease_is_ending = step.client->lease_end - step.local <= settings_->stall;
  const Time waited_since = lease_is_ending ? up_at_ : heard_at_;
  const Duration shortest_wait = stall / 8;
  step.Judged("cause.timeout");
  if (step.local - waited_since < shortest_wait) {
    step.Report("cause.timeout", "leaves a connection as stalled that has just answered");
  }
}

void ClientSessionChecker::CheckStaleReads(const ProcessStep& step) {
  if (step.Has(CoreEvent::kSessionEnded)) seen_index_ = 0;
  step.ForEachSent<v1::Request>([&](ConnId conn, const v1::Request& request) {
    if (conn != conn_ || !request.stale()) return;
    step.Judged("read.stale");
    if (request.applied_at_least() < seen_index_) step.Report("read.stale", "asks for a state older than one that it has seen");
  });
  const auto* const reply = step.Received<v1::Reply>();
  if (reply == nullptr || step.received.conn != conn_ || !IsToldAlive()) return;
  const bool ends_call = std::ranges::count(step.effects.ops(), Effects::Op::kReply, &Effects::Ref::op) > 0;
  if (ends_call && reply->session() == step.client->session.value()) seen_index_ = std::max(seen_index_, reply->applied_index());
}

void ClientSessionChecker::CheckTimers(const ProcessStep& step) const {
  if (!IsToldAlive()) return;
  step.Judged("cause.timeout");
  const Time next_state_change = step.local < lease_end_ ? lease_end_ : lease_end_ + settings_->grace;
  if (lease_timer_ > next_state_change) step.Report("cause.timeout", "has no timer for the end of its lease or its grace period");

  const bool is_connected = conn_ && up_at_ != kNever;
  if (is_connected) return;
  // The dial timer ends a dial that is in progress, and otherwise the back-off.
  const Duration backoff = std::min(kBackoffBase << std::min(failures_, kDoublingsMax), kBackoffMax);
  const Duration allowed = conn_ ? settings_->stall : backoff;
  if (dial_timer_ > step.local + allowed) step.Report("cause.timeout", "puts off its next dial for too long");
}

bool ClientSessionChecker::ClosesConnection(const ProcessStep& step, Effects::Ref ref) const {
  return ref.op == Effects::Op::kClose && step.effects.close(ref).conn == conn_;
}

void ClientSessionChecker::RecordInput(const ProcessStep& step, bool on_conn) {
  // A reply or a session item may have ended the ACQUIRE.
  const auto* const keep_alive_reply = step.Received<v1::KeepAliveReply>();
  const bool brings_items = keep_alive_reply != nullptr && !keep_alive_reply->items().empty();
  if (brings_items || step.Received<v1::Reply>() != nullptr) acquiring_ = false;

  if (on_conn && step.received.conn) heard_at_ = step.local;
  if (on_conn && std::holds_alternative<ConnUp>(step.input)) {
    heard_at_ = step.local;
    up_at_ = step.local;
  }
  if (step.client->lease_end > lease_end_) failures_ = 0;
  lease_end_ = step.client->lease_end;
}

void ClientSessionChecker::RecordTimer(TimerId timer, Time at) {
  if (timer == TimerId::kLease) lease_timer_ = at;
  if (timer == TimerId::kConnect) dial_timer_ = at;
}

void ClientSessionChecker::FollowEffects(const ProcessStep& step, bool conn_broke) {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kReply) {
      acquiring_ = false;
    } else if (ClosesConnection(step, ref)) {
      OnConnectionEnded(step, step.effects.close(ref).why);
    } else if (ref.op == Effects::Op::kConnect) {
      // Only the session's connections are numbered.
      const Effects::ConnectOp& dial = step.effects.connect(ref);
      if (dial.hello.connection_number() != 0) OnDial(step, dial, conn_broke);
    } else if (ref.op == Effects::Op::kArm) {
      RecordTimer(step.effects.timer(ref).timer, step.effects.timer(ref).at);
    } else if (ref.op == Effects::Op::kCancel) {
      RecordTimer(step.effects.timer(ref).timer, kNever);
    }
  }
}

void ClientSessionChecker::AfterStep(const ProcessStep& step, const ClientRecord& record) {
  // The client may take a dial of its survey for the session.
  if (std::holds_alternative<ConnUp>(step.input) && ConnOf(step.input) == step.client->stream) conn_ = step.client->stream;
  const bool on_conn = conn_ && ConnOf(step.input) == conn_;
  // A client that wakes after its grace period closes the connection before it looks at the input, which then means nothing.
  const auto closes = [&](Effects::Ref ref) { return ClosesConnection(step, ref); };
  const bool goes_down = on_conn && std::holds_alternative<ConnDown>(step.input);
  const bool conn_broke = goes_down && std::ranges::none_of(step.effects.ops(), closes);
  RecordInput(step, on_conn);
  if (conn_broke) OnConnectionEnded(step, CloseReason::kPeerClosed);
  CheckEvents(step);
  FollowEffects(step, conn_broke);
  // A slow dial that the client leaves to its survey has timed out, and the back-off begins then.
  if (conn_ && up_at_ == kNever && step.client->stream != conn_) OnConnectionEnded(step, CloseReason::kUnreachable);
  CheckCreateSessions(step, record);
  CheckEarlyRenewal(step);
  RecordAcquire(step);
  CheckStaleReads(step);

  // A step that takes a call or a Reply may leave the timers to the step that follows it [D-99].
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  const bool dial_timer_fired = fired != nullptr && fired->timer == TimerId::kConnect;
  if (dial_timer_fired || (on_conn && step.Received<v1::Reply>() == nullptr)) CheckTimers(step);
}

}  // namespace bramah::sim
