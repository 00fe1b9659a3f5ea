#include "sim/check/causes/proxy_service_checker.h"

#include <algorithm>
#include <variant>

#include "core/base/time_text.h"

namespace bramah::sim {

void ProxyServiceChecker::AfterStep(const ProcessStep& step) {
  if (const auto* const relay = step.Received<v1::Relay>()) OnRelay(step, *relay);
  if (const auto* const request = step.Received<v1::Request>()) CheckCacheHit(step, *request);
  if (const auto* const down = std::get_if<ConnDown>(&step.input); down != nullptr && down->conn == link_.conn) link_ = {};
  step.ForEachSent<v1::Relay>([&](ConnId, const v1::Relay& relay) {
    if (relay.has_renewal()) asked_at_ = step.local;
    if (relay.close()) link_.channels.erase(relay.channel());
  });
  if (const auto* const ping = step.Received<v1::Ping>(); ping != nullptr && pings_[step.received.conn] == ping->number()) {
    pings_[step.received.conn] = 0;
  }
  step.ForEachSent<v1::Ping>([&](ConnId conn, const v1::Ping& ping) {
    const auto* const relay = step.Received<v1::Relay>();
    if (!ping.reply() && (relay == nullptr || !relay->has_ping())) pings_[conn] = ping.number();
  });
  // A response that the proxy sends without a message from the master is its own.
  if (step.Received<v1::Relay>() == nullptr) {
    step.ForEachSent<v1::KeepAliveReply>(
        [&](ConnId conn, const v1::KeepAliveReply&) { link_.channels[conn.value()].relayed = 0; });
  }
  for (const Effects::Ref ref : step.effects.ops()) {
    listens_ = listens_ || ref.op == Effects::Op::kListen;
    if (ref.op == Effects::Op::kClose && step.effects.close(ref).conn == link_.conn) link_ = {};
  }
  CheckServes(step);
}

void ProxyServiceChecker::OnRelay(const ProcessStep& step, const v1::Relay& relay) {
  if (const v1::Renewal& renewal = relay.renewal(); renewal.epoch() != 0) {
    link_.conn = std::get<Deliver>(step.input).conn;
    link_.epoch = renewal.epoch();
    link_.refused_at = renewal.lease_ns() == 0 ? step.at : kNever;
    link_.cache_end = std::max(link_.cache_end, asked_at_ + ShrinkByDrift(renewal.cache_ns(), renewal.rho_ppm()));
  }
  if (relay.has_item()) link_.cached_read.Clear();
  if (relay.reply().has_question()) {
    link_.cached_read.Clear();
    // The proxy has to cache the response only if the client is still there to get it.
    step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply&) { link_.cached_read = relay.reply().question(); });
  }
  if (relay.has_create_session_reply()) link_.channels.erase(relay.channel());
  if (relay.has_keep_alive_reply()) CheckRelayedKeepAlive(step, link_.channels[relay.channel()], relay.keep_alive_reply());
}

// The first KeepAlive may precede the park lease, and the second parks the session. The third is the proxy's to answer, unless
// the client has chosen its lease [L11].
void ProxyServiceChecker::CheckRelayedKeepAlive(const ProcessStep& step, Channel& channel, const v1::KeepAliveReply& reply) {
  channel.session = reply.code() == v1::OK ? reply.session() : 0;
  const bool chosen = reply.lease_ns() <= settings_->chosen_lease;
  const bool repeated = channel.nonce == reply.nonce();
  channel.nonce = reply.nonce();
  if (channel.session == 0 || !reply.items().empty() || chosen || repeated) {
    channel.relayed = 0;
    return;
  }
  // After a disrupted master has refused a park lease, the proxy pauses before it asks again.
  constexpr Duration kAsksAgain = 100 * kMillisecond;
  const bool pauses = link_.refused_at != kNever && step.at - link_.refused_at <= kAsksAgain;
  if (channel.relayed == 0) channel.relayed_since = pauses ? link_.refused_at - kAsksAgain : step.at;
  ++channel.relayed;
  if (channel.relayed < 3) return;
  channel.relayed = 0;
  step.Judged("cause.feature");
  if (disrupted_(step.number) >= channel.relayed_since) return;
  step.Report("cause.feature/proxy_keepalive",
              "relays three KeepAlives of a session in a row, although its proxy could answer them");
}

void ProxyServiceChecker::CheckCacheHit(const ProcessStep& step, const v1::Request& request) {
  const v1::Command& read = request.command();
  const v1::Command& cached = link_.cached_read;
  const bool same_read = read.kind() == cached.kind() && read.session() == cached.session() && read.path() == cached.path() &&
                         read.with_stat() == cached.with_stat() && read.after().empty();
  if (!same_read || request.epoch() != link_.epoch || step.local >= link_.cache_end) return;
  const Channel& channel = link_.channels[step.received.conn.value()];
  if (channel.session != read.session() || pings_[step.received.conn] != 0) return;
  bool answered = false;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) { answered = answered || reply.id() == request.id(); });
  step.Judged("cause.feature");
  if (!answered) step.Report("cause.feature/proxy_cache_hit", "does not serve " + read.path() + " from the cache of its proxy");
}

// A proxy that needs longer than a lease is of no use to the sessions behind it.
void ProxyServiceChecker::CheckServes(const ProcessStep& step) {
  const Duration lease = settings_->lease;
  if (listens_ && link_.conn) excused_at_ = step.at;
  if (step.at - excused_at_ <= lease) return;
  excused_at_ = std::max(excused_at_, disrupted_(step.number));
  if (step.at - excused_at_ <= lease) return;
  step.Report("cause.feature/proxy_serves",
              "does not serve as a proxy, although nothing has kept it from the master for " + TimeText(step.at - excused_at_));
  excused_at_ = step.at;
}

}  // namespace bramah::sim
