#include "sim/check/session/proxy_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::sim {

void ProxyChecker::AfterStep(Time at, uint32_t number, const LocalClock& steady, Time now, const Input& input,
                             const Effects& effects) {
  Uplink& uplink = proxies_[number];
  if (const auto* const deliver = std::get_if<Deliver>(&input)) Received(now, *deliver, uplink);
  if (const Duration late = FollowTimer(number, now, input, effects); late >= TimerFired::kLateMin) {
    for (auto& [channel, parked] : uplink.parked) parked.credit = std::min(std::max(parked.credit, late), 45 * kSecond);
  }
  const v1::Relay* renewal = nullptr;  // judged after the reports of the same step
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend || effects.send(ref).to != uplink.conn) continue;
    const auto* const relay = Message{effects.send(ref).kind, effects.send(ref).body}.As<v1::Relay>();
    if (relay != nullptr && relay->has_renewal()) renewal = relay;
    if (relay != nullptr && !relay->has_renewal()) Sent(at, now, number, *relay, uplink);
  }
  if (renewal != nullptr) Sent(at, now, number, *renewal, uplink);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kProxyLease) continue;
    const Time end = steady.ToReal(steady.ToLocal(at) + event.time - now);
    if (Promise& longest = promised_[event.session]; end > longest.end) longest = {end, at, number};
    Compare(at, event.session);
  }
}

Duration ProxyChecker::FollowTimer(uint32_t number, Time now, const Input& input, const Effects& effects) {
  Time& due = timers_.try_emplace(number, kNever).first->second;
  const auto* const timer = std::get_if<TimerFired>(&input);
  const Duration late = std::max(timer != nullptr ? timer->late : 0, now - std::min(now, due));
  if (timer != nullptr && timer->timer == TimerId::kProxy) due = kNever;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kArm && effects.timer(ref).timer == TimerId::kProxy) due = effects.timer(ref).at;
  }
  return late;
}

void ProxyChecker::Received(Time now, const Deliver& deliver, Uplink& uplink) {
  if (const auto heard = uplink.parked.find(deliver.conn.value()); heard != uplink.parked.end())
    heard->second = {heard->second.parking, now};
  const auto* const relay = deliver.message.As<v1::Relay>();
  if (relay == nullptr) return;
  if (deliver.conn != uplink.conn) uplink = {deliver.conn, 0, {}, {}};
  const v1::KeepAliveReply& reply = relay->keep_alive_reply();
  uplink.lease = std::max({uplink.lease, relay->renewal().lease_ns(), reply.lease_ns()});
  if (reply.parking() != 0 && !uplink.closed.contains(relay->channel())) uplink.parked[relay->channel()] = {reply.parking(), now};
  const auto parked = uplink.parked.find(relay->channel());
  if (parked != uplink.parked.end() && (relay->close() || relay->recalled() == parked->second.parking))
    uplink.parked.erase(parked);
}

void ProxyChecker::Sent(Time at, Time now, uint32_t number, const v1::Relay& relay, Uplink& uplink) {
  if (relay.close()) uplink.closed.insert(relay.channel());
  if (relay.close() || relay.lapsed() != 0) uplink.parked.erase(relay.channel());
  if (!relay.has_renewal()) return;
  for (const auto& [channel, parked] : uplink.parked) {
    reporter_->Judged("proxy.dead_client_ends");
    if (now - parked.heard_at <= 2 * uplink.lease + parked.credit) continue;
    reporter_->Report("proxy.dead_client_ends", at,
                      absl::StrCat("the proxy of c", number, " keeps a session parked whose client has been silent for ",
                                   TimeText(now - parked.heard_at)));
  }
}

// A session that was closing already keeps the reason that it had.
void ProxyChecker::AfterClientStep(const Effects& effects) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const auto* const create = Message{effects.send(ref).kind, effects.send(ref).body}.As<v1::CreateSession>();
    if (create != nullptr && create->former_is_gone()) declared_gone_.insert(SessionId(create->takes_over()));
  }
}

void ProxyChecker::Applied(Time at, const CoreEvent& applied) {
  if (applied.command != v1::EXPIRE_SESSION || !applied.effect || applied.reason == v1::END_TAKEN_OVER) return;
  if (declared_gone_.contains(applied.session)) return;
  expired_.emplace(applied.session, at);
  Compare(at, applied.session);
}

void ProxyChecker::Compare(Time at, SessionId session) {
  const auto promised = promised_.find(session);
  const auto expired = expired_.find(session);
  if (promised != promised_.end()) reporter_->Judged("proxy.lease_order");
  if (promised == promised_.end() || expired == expired_.end() || promised->second.end <= expired->second) return;
  const Promise& promise = promised->second;
  reporter_->Report(
      "proxy.lease_order", at,
      absl::StrCat("session ", session.value(), " expired at ", TimeText(expired->second), ", ",
                   TimeText(promise.end - expired->second), " before the end of the lease that a proxy promised"),
      {}, {{promise.made, Subject::Client(promise.proxy), "promises, as a proxy, a lease until " + TimeText(promise.end)}});
}

}  // namespace bramah::sim
