#include "core/proxy/uplink.h"

#include <algorithm>
#include <utility>

#include "core/api/features.h"
#include "core/api/proven.h"
#include "core/base/check.h"
#include "core/client/session/cell_record.h"
#include "core/client/session/lease.h"

namespace bramah::proxy {
namespace {

constexpr uint32_t kUplinkVersion = 1;
constexpr size_t kRefusalBytesMax = 1'000;
// A client's lease is so much shorter than the park lease, at most.
constexpr int kRenewalsPerLease = 12;
// The back-off is no longer than that of a client with this lease.
constexpr int kDialsPerLease = 16;

}  // namespace

Duration Uplink::Patience() const {
  return std::min(config_->cell.stall, std::max({shortest_lease_ / 8, 4 * round_trip_, config_->cell.stall / 8}));
}

Time Uplink::due() const {
  if (!link_.conn && locator_.endpoint().empty()) return kNever;
  const Duration backoff_max = std::max(config_->cell.retry_min, shortest_lease_ / kDialsPerLease);
  if (!link_.conn) return std::min(locator_.dial_at(), ended_at_ + backoff_max);
  if (!link_.up) return link_.heard_at + std::min(config_->cell.stall / 2, Patience());
  if (link_.asked_at != kNever) return std::max(link_.asked_at, link_.heard_at) + Patience();
  if (link_.unconfirmed >= config_->window_bytes / 2) return INT64_MIN;
  const Time renew_at = std::min(link_.renew_at, link_.heard_at + Patience());
  return link_.wants_cache ? std::min(renew_at, link_.renew_cache_at) : renew_at;
}

void Uplink::Run(Time now, Effects& out) {
  if (now < due()) return;
  if (!link_.conn) return Dial(now, out);
  if (!link_.up || link_.asked_at != kNever) return Abandon(now, CloseReason::kStalled, out);
  Renew(now, out);
}

void Uplink::Renew(Time now, Effects& out) {
  if (!link_.up || link_.asked_at != kNever || now < due()) return;
  link_.asked_at = now;
  link_.confirming = link_.unconfirmed;
  v1::Renewal& renewal = *out.Send<v1::Relay>(link_.conn).mutable_renewal();
  renewal.set_caches(std::exchange(link_.wants_cache, false) && clock_trusted_);
  renewal.set_waited_ns(std::exchange(waited_, 0));
}

void Uplink::Dial(Time now, Effects& out) {
  BRAMAH_CHECK(!link_.conn);
  link_.conn = ConnId(config_->first_dial + 2 * dials_++);
  link_.heard_at = now;
  v1::Hello& hello = out.Connect(link_.conn, locator_.endpoint());
  hello.set_version(kUplinkVersion);
  hello.set_cell(config_->cell.cell);
  hello.set_cell_id(cell_id_);
  hello.set_role(v1::Hello::CLIENT);
  hello.set_proxy(config_->name);
  hello.set_features(v1::FEATURE_FAREWELL);
}

void Uplink::Abandon(Time now, CloseReason why, Effects& out) {
  if (!link_.conn) return;
  out.Close(link_.conn, why);
  EndLink(now);
  locator_.Fail(now);
}

bool Uplink::Rejects(Time now, const v1::CellRecord& met, Effects& out) {
  const std::string why = client::WhyForeign(record_, met, now, locator_.search_time());
  if (why.empty()) return false;
  refusal_ = locator_.endpoint() + " cannot be used: " + why;
  Abandon(now, CloseReason::kForeign, out);
  return true;
}

void Uplink::EndLink(Time now) {
  link_ = Link();
  ended_at_ = now;
}

void Uplink::ForgetClients() {
  shortest_lease_ = kNever;
  cell_id_ = config_->cell_id;
}

void Uplink::OnUp(Time now, const ConnUp& up, Effects& out) {
  if (up.conn != link_.conn || link_.up || up.peer == nullptr) return;
  const v1::Hello& peer = *up.peer;
  const bool replica = peer.role() == v1::Hello::SERVER && peer.proxy().empty() && MaySay(up.proven, peer);
  if (!replica || !HasBaseline(peer.features())) {
    refusal_ = locator_.endpoint() +
               (replica ? " runs release 0.4 or earlier; upgrade it" : " is not a replica; list only replicas");
    return Abandon(now, CloseReason::kForeign, out);
  }
  if (Rejects(now, client::CellOf(peer), out)) return;
  link_.up = true;
  link_.peer = peer;
  link_.heard_at = now;
  locator_.Greeted();
}

void Uplink::OnDown(Time now, const ConnDown& down) {
  if (!link_.conn || down.conn != link_.conn) return;
  if (down.refusal != nullptr) refusal_ = down.refusal->reason().substr(0, kRefusalBytesMax);
  EndLink(now);
  locator_.Fail(now);
}

const v1::Relay* Uplink::OnDeliver(Time now, const Deliver& deliver, Effects& out) {
  if (deliver.conn != link_.conn || !link_.up) return nullptr;
  link_.heard_at = now;
  if (const auto* const farewell = deliver.message.As<v1::Farewell>()) {
    refusal_ = farewell->reason().substr(0, kRefusalBytesMax);
    Abandon(now, CloseReason::kPeerClosed, out);
    return nullptr;
  }
  const auto* const relay = deliver.message.As<v1::Relay>();
  if (relay == nullptr || !relay->has_renewal()) return link_.epoch ? relay : nullptr;
  OnRenewal(now, relay->renewal(), out);
  return nullptr;
}

void Uplink::OnRenewal(Time now, const v1::Renewal& renewal, Effects& out) {
  BRAMAH_CHECK(link_.up);
  const Time asked_at = std::exchange(link_.asked_at, kNever);
  const bool sound = asked_at != kNever && client::IsGrant(renewal.margin_ns(), renewal.lease_ns(), renewal.rho_ppm()) &&
                     client::IsGrant(0, renewal.cache_ns(), 0) && (!link_.epoch || link_.epoch == Epoch(renewal.epoch()));
  if (!sound) return Abandon(now, CloseReason::kMalformed, out);
  if (renewal.epoch() == 0) {
    out.Close(link_.conn, CloseReason::kSuperseded);
    EndLink(now);
    locator_.HearOf(renewal.located().members());
    locator_.NotMaster(now, renewal.located().endpoint());
    return;
  }
  const v1::CellRecord cell = client::CellOf(link_.peer, renewal.cell_id(), Epoch(renewal.epoch()));
  if (Rejects(now, cell, out)) return;
  client::Adopt(cell, record_);
  if (renewal.has_located()) locator_.Learn(renewal.located().members());
  round_trip_ = now - asked_at;
  client::NoteService(now + renewal.lease_ns() + config_->cell.grace, record_);
  *record_.mutable_members() = renewal.located().members();
  locator_.Succeed();
  refusal_.clear();
  cell_id_ = renewal.cell_id();
  link_.peer.set_cell_id(cell_id_);
  link_.peer.set_incarnation(cell.incarnation());
  link_.epoch = Epoch(renewal.epoch());
  BRAMAH_CHECK(link_.unconfirmed >= link_.confirming);
  link_.unconfirmed -= link_.confirming;
  link_.margin = renewal.margin_ns();
  link_.rho_ppm = renewal.rho_ppm();
  const Time soon = now + config_->cell.retry_min;
  const Duration period = std::min(config_->cell.stall / 2, renewal.lease_ns() / kRenewalsPerLease);
  link_.renew_at = period == 0 ? soon : asked_at + period;
  link_.renew_cache_at = renewal.cache_ns() == 0 ? soon : asked_at + renewal.cache_ns() / 2;
  if (!clock_trusted_) return;
  link_.park_end = std::max(link_.park_end, client::LeaseEnd(asked_at, 0, renewal.lease_ns(), link_.rho_ppm));
  link_.cache_end = std::max(link_.cache_end, client::LeaseEnd(asked_at, 0, renewal.cache_ns(), link_.rho_ppm));
}

// The master recalls all sessions of a connection that is gone, so no time that a wrong clock has measured matters afterwards.
void Uplink::OnClockRate(Time now, bool trusted, Effects& out) {
  if (std::exchange(clock_trusted_, trusted) != trusted) Abandon(now, CloseReason::kSuperseded, out);
}

}  // namespace bramah::proxy
