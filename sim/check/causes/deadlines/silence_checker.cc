#include "sim/check/causes/deadlines/silence_checker.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "core/base/time_text.h"
#include "sim/base/stream.h"

namespace bramah::sim {

void SilenceChecker::AfterStep(const ProcessStep& step) {
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (step.server != nullptr && silences_.empty() && up == nullptr) return;
  const auto* const timer = std::get_if<TimerFired>(&step.input);
  if (step.client != nullptr && (std::exchange(resumed_, false) || (timer != nullptr && timer->late > 0))) {
    if (!silences_.empty()) step.NotJudged("cause.timeout", "the process was paused while its connection was silent");
    for (auto& [conn, silence] : silences_) silence.since = step.local;
  }
  if (step.received.conn || std::holds_alternative<ConnDown>(step.input)) silences_.erase(ConnOf(step.input));
  if (step.server != nullptr && up != nullptr && up->zookeeper) silences_[up->conn] = {step.local, 10 * kSecond};
  if (step.client != nullptr) FollowClient(step);
  if (step.client != nullptr && step.number <= settings_->proxies) FollowProxy(step);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose && silences_.erase(step.effects.close(ref).conn) > 0) step.Judged("cause.timeout");
  }
  if (timer != nullptr) Check(step, *timer);
}

// A client also allows for three round trips, or for sending its largest request at 64 KiB/s.
void SilenceChecker::FollowClient(const ProcessStep& step) {
  if (const auto* const up = std::get_if<ConnUp>(&step.input); up != nullptr && up->conn == dial_)
    handshake_ = step.local - dialled_at_;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kConnect && step.effects.connect(ref).hello.connection_number() != 0) {
      dial_ = step.effects.connect(ref).conn;
      dialled_at_ = step.local;
      sending_ = 0;
    }
  }
  step.ForEachSent<v1::Request>([&](ConnId conn, const v1::Request& request) {
    if (conn != dial_ || request.stale()) return;
    sending_ = std::max(sending_, static_cast<Duration>(request.ByteSizeLong() >> 14) * kSecond / 4);
    Silence& silence = silences_.try_emplace(conn, Silence{step.local}).first->second;
    silence.allowed = std::max({silence.allowed, settings_->stall + sending_, 3 * handshake_});
  });
  if (step.Has(CoreEvent::kSessionEnded)) silences_.erase(dial_);
}

// A proxy asks after an eighth of the shortest lease, and waits for as long again. It allows four round trips for each.
void SilenceChecker::FollowProxy(const ProcessStep& step) {
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && relay->renewal().epoch() != 0) round_trip_ = step.local - asked_at_;
  step.ForEachSent<v1::Relay>([&](ConnId conn, const v1::Relay& sent) {
    if (sent.has_renewal()) std::tie(uplink_, asked_at_) = std::pair(conn, step.local);
  });
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId conn, const v1::KeepAliveReply& reply) {
    if (reply.lease_ns() > 0) leases_[conn] = reply.lease_ns();
  });
  const auto forget = [this](ConnId conn) {
    leases_.erase(conn);
    if (conn == uplink_) uplink_ = ConnId();
  };
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) forget(down->conn);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) forget(step.effects.close(ref).conn);
  }
  if (!uplink_) return;
  Duration shortest = kNever;
  for (const auto& [conn, lease] : leases_) shortest = std::min(shortest, lease);
  const Duration patience = std::clamp(std::max(shortest / 8, 4 * round_trip_), settings_->stall / 8, settings_->stall);
  Silence& silence = silences_.try_emplace(uplink_, Silence{step.local}).first->second;
  silence.allowed = std::max(silence.allowed, 2 * patience);
}

// Timers fire in order, so the one that ends a silence has had its turn.
void SilenceChecker::Check(const ProcessStep& step, const TimerFired& timer) {
  std::erase_if(silences_, [&](const auto& entry) {
    const Duration lasted = step.local - timer.late - entry.second.since;
    if (lasted <= entry.second.allowed * 9 / 8 + 2 * TimerFired::kLateMin) return false;
    step.Judged("cause.timeout");
    step.Report("cause.timeout", "keeps a connection that has been silent for " + TimeText(lasted));
    return true;
  });
}

}  // namespace bramah::sim
