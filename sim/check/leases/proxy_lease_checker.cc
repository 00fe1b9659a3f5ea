#include "sim/check/leases/proxy_lease_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/wire/relay.h"

namespace bramah::sim {

void ProxyLeaseChecker::AfterStep(const LocalStep& step) {
  if (std::holds_alternative<ClockRate>(step.input)) {
    uplink_ = Uplink();
    reliable_since_ = step.local;
  }
  if (step.Received<v1::KeepAlive>() != nullptr) arrivals_.Note(step.local, step.received.message);
  const auto* received = step.Received<v1::Relay>();
  if (received != nullptr && step.received.conn == uplink_.conn) FromMaster(*received);
  const auto on_sent = [&](const Transmission& sent) {
    if (const auto* relay = sent.As<v1::Relay>()) ToMaster(step, sent.conn, *relay);
    if (const auto grant = SessionGrantIn(sent.message)) Granted(step, sent, *grant);
  };
  const auto on_event = [&](const CoreEvent& event) {
    if (event.kind != CoreEvent::kProxyHit || step.local < uplink_.cache_end) return;
    step.Report("lease.proxy", "answers from its proxy cache without a cache lease");
  };
  step.ForEachEffect(on_sent, on_event);
}

void ProxyLeaseChecker::FromMaster(const v1::Relay& relay) {
  if (relay.has_renewal()) {
    uplink_.park_end = std::max(uplink_.park_end, uplink_.asked_at + settings_.Claimable(relay.renewal().lease_ns()));
    uplink_.cache_end = std::max(uplink_.cache_end, uplink_.asked_at + settings_.Claimable(relay.renewal().cache_ns()));
  }
  const ConnId client(relay.channel());
  if (relay.recalled() != 0 && uplink_.parkings[client].number == relay.recalled()) uplink_.parkings.erase(client);
  const v1::KeepAliveReply& reply = relay.keep_alive_reply();
  if (reply.parking() != 0) uplink_.parkings[client] = {reply.parking(), SessionId(reply.session())};
}

void ProxyLeaseChecker::ToMaster(const LocalStep& step, ConnId conn, const v1::Relay& relay) {
  if (conn != uplink_.conn) uplink_ = Uplink();
  uplink_.conn = conn;
  if (relay.has_renewal() && !step.doubted) uplink_.asked_at = step.local;
  if (relay.lapsed() == 0) return;
  const ConnId client(relay.channel());
  const Duration left = uplink_.parkings[client].promised_until - step.local;
  if (left > 0) step.Report("lease.proxy", absl::StrCat("reports a lapse ", TimeText(left), " before its proxy's promise ends"));
  uplink_.parkings.erase(client);
}

void ProxyLeaseChecker::Granted(const LocalStep& step, const Transmission& sent, const SessionGrant& grant) {
  const bool is_passed_on_from_master = SessionGrantIn(Unwrapped(step.received.message)) == grant;
  if (is_passed_on_from_master) return;
  const auto fail = [&](const auto&... why) {
    step.Report("lease.proxy",
                absl::StrCat("grants proxied session ", grant.session.value(), " a lease of ", TimeText(grant.length), why...));
  };
  Parking& parking = uplink_.parkings[sent.conn];
  step.Judged("lease.proxy");
  if (parking.session != grant.session) fail(", although the session is not parked there");
  const Duration left = std::max<Duration>(uplink_.park_end - step.local, 0);
  if (grant.length > left) fail(" with ", TimeText(left), " of its park lease left");
  const Time arrived_at = arrivals_.Of(sent.message).value_or(step.local);
  const Duration held = step.local - std::max(reliable_since_, arrived_at);
  if (grant.hold > held) fail(" and reports a hold of ", TimeText(grant.hold), " instead of ", TimeText(held));
  parking.promised_until = std::max(parking.promised_until, step.local + grant.length);
}

}  // namespace bramah::sim
