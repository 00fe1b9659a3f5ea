#include "sim/check/causes/deadlines/silence_checker.h"

#include <algorithm>
#include <variant>

#include "core/base/time_text.h"
#include "sim/base/stream.h"

namespace bramah::sim {

void SilenceChecker::AfterStep(const ProcessStep& step) {
  const auto* const up = std::get_if<ConnUp>(&step.input);
  // Most steps of a replica have no silence to follow and begin none.
  if (step.server != nullptr && silences_.empty() && up == nullptr) return;
  const auto* const timer = std::get_if<TimerFired>(&step.input);
  if (step.client != nullptr) RestartAfterPause(step, timer);
  if (step.received.conn || std::holds_alternative<ConnDown>(step.input)) silences_.erase(ConnOf(step.input));
  if (step.server != nullptr && up != nullptr && up->zookeeper) silences_[up->conn] = {step.local, kZooKeeperHandshakeMax};
  if (step.client != nullptr) {
    FollowClient(step);
    const bool runs_proxy = step.number <= settings_->proxies;
    if (runs_proxy) FollowProxy(step);
  }
  FollowCloses(step);
  if (timer != nullptr) CheckDeadlines(step, *timer);
}

void SilenceChecker::AwaitMessage(const ProcessStep& step, ConnId conn, Duration allowed) {
  Silence& silence = silences_.try_emplace(conn, Silence{.since = step.local}).first->second;
  silence.allowed = std::max(silence.allowed, allowed);
}

void SilenceChecker::RestartAfterPause(const ProcessStep& step, const TimerFired* timer) {
  const bool was_paused = resumed_ || (timer != nullptr && timer->late > 0);
  resumed_ = false;
  if (!was_paused || silences_.empty()) return;
  step.NotJudged("cause.timeout", "the process was paused or overloaded while its connection was silent");
  for (auto& [conn, silence] : silences_) silence.since = step.local;
}

void SilenceChecker::FollowClient(const ProcessStep& step) {
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (up != nullptr && up->conn == step.client->stream) {
    session_conn_ = up->conn;
    handshake_time_ = step.local - dialled_at_[up->conn];
  }
  if (up != nullptr || std::holds_alternative<ConnDown>(step.input)) dialled_at_.erase(ConnOf(step.input));
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose && step.effects.close(ref).why == CloseReason::kStalled) has_stalled_ = true;
    if (ref.op == Effects::Op::kClose) dialled_at_.erase(step.effects.close(ref).conn);
    if (ref.op == Effects::Op::kConnect) dialled_at_[step.effects.connect(ref).conn] = step.local;
  }
  if (const auto* const kept = step.Received<v1::KeepAliveReply>()) longest_lease_ = std::max(longest_lease_, kept->lease_ns());
  if (const auto* const made = step.Received<v1::CreateSessionReply>())
    longest_lease_ = std::max(longest_lease_, made->lease_ns());
  step.ForEachSent<v1::Request>([&](ConnId conn, const v1::Request& request) {
    if (conn != session_conn_ || request.stale()) return;
    const Duration transfer = has_stalled_ ? std::max(longest_lease_ / 4, 2 * settings_->stall) : 0;
    AwaitMessage(step, conn, std::max(settings_->stall + transfer, 3 * handshake_time_));
  });
  if (step.Has(CoreEvent::kSessionEnded)) silences_.erase(session_conn_);
}

void SilenceChecker::ForgetProxyConnection(ConnId conn) {
  leases_.erase(conn);
  if (conn == uplink_) uplink_ = ConnId();
}

// A proxy waits for an eighth of its clients' shortest lease or for four round trips, within bounds that the stall time sets.
Duration SilenceChecker::ProxyPatience() const {
  Duration shortest_lease = kNever;
  for (const auto& [conn, lease] : leases_) shortest_lease = std::min(shortest_lease, lease);
  const Duration unbounded = std::max(shortest_lease / 8, 4 * renewal_round_trip_);
  return std::clamp(unbounded, settings_->stall / 8, settings_->stall);
}

void SilenceChecker::FollowProxy(const ProcessStep& step) {
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && relay->renewal().epoch() != 0) renewal_round_trip_ = step.local - renewal_sent_at_;
  step.ForEachSent<v1::Relay>([&](ConnId conn, const v1::Relay& sent) {
    if (!sent.has_renewal()) return;
    uplink_ = conn;
    renewal_sent_at_ = step.local;
  });
  // When the proxy answers by itself, it names only what is left of a lease. So the length is taken from the master's responses.
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId conn, const v1::KeepAliveReply&) {
    const bool passes_on = relay != nullptr && ConnId(relay->channel()) == conn;
    if (passes_on && relay->keep_alive_reply().lease_ns() > 0) leases_[conn] = relay->keep_alive_reply().lease_ns();
  });
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) ForgetProxyConnection(down->conn);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) ForgetProxyConnection(step.effects.close(ref).conn);
  }
  if (uplink_) AwaitMessage(step, uplink_, 2 * ProxyPatience());
}

void SilenceChecker::FollowCloses(const ProcessStep& step) {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kClose) continue;
    const bool was_silent = silences_.erase(step.effects.close(ref).conn) > 0;
    if (was_silent) step.Judged("cause.timeout");
  }
}

// Timers fire in the order of their deadlines, so a timer that should have ended a silence earlier has already fired.
void SilenceChecker::CheckDeadlines(const ProcessStep& step, const TimerFired& timer) {
  const Time timer_due_at = step.local - timer.late;
  for (auto entry = silences_.begin(); entry != silences_.end();) {
    const Silence& silence = entry->second;
    const Duration lasted = timer_due_at - silence.since;
    // The checker tolerates an eighth more than is allowed, and two short delays of a timer.
    const Duration tolerated = silence.allowed * 9 / 8 + 2 * TimerFired::kLateMin;
    if (lasted <= tolerated) {
      ++entry;
      continue;
    }
    step.Judged("cause.timeout");
    step.Report("cause.timeout", "keeps a connection that has been silent for " + TimeText(lasted));
    entry = silences_.erase(entry);
  }
}

}  // namespace bramah::sim
