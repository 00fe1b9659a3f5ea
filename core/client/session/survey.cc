#include "core/client/session/survey.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/client/session/cell_record.h"

namespace bramah::client {
namespace {

// How long the others have at least once one has answered, as a part of `stall`: 250 ms of 2 s. A process that is gone is
// refused at once. Only a machine that is off says nothing, and every command waits so long for it.
constexpr int kPatiencePart = 8;

}  // namespace

bool IsServer(const ConnUp& up) {
  const v1::Hello* const peer = up.peer;
  return peer != nullptr && peer->version() == kProtocolVersion && peer->role() == v1::Hello::SERVER && MaySay(up.proven, *peer);
}

CellIdentity IdentityOf(const v1::Hello& hello) {
  const v1::CellRecord cell = CellOf(hello);
  return {cell.name(), cell.id(), cell.has_site() ? std::optional(cell.site()) : std::nullopt};
}

void Survey::Begin(Effects& out) {
  Stop(out);
  endpoints_.clear();
  for (const std::string& endpoint : config_->endpoints) endpoints_.push_back({endpoint, "", 0, false});
  conns_.assign(endpoints_.size(), ConnId());
  asked_ = false;
}

void Survey::Stop(Effects& out) {
  for (size_t at = 0; at < conns_.size(); ++at) {
    if (!conns_[at]) continue;
    out.Close(conns_[at], CloseReason::kSuperseded);
    endpoints_[at].silent = endpoints_[at].cell.empty();
    Finish(at);
  }
}

void Survey::Hear(const std::string& endpoint, const CellIdentity& cell) {
  for (EndpointCell& listed : endpoints_) {
    if (listed.endpoint != endpoint) continue;
    listed.cell = cell.name;
    listed.cell_id = cell.id;
    listed.site = cell.site;
    listed.silent = false;
  }
}

void Survey::Ask(Time now, Duration round_trip, uint64_t& dials, Effects& out) {
  if (asked_) return;
  asked_ = true;
  ends_at_ = now + std::clamp(2 * round_trip, config_->stall / kPatiencePart, config_->stall);
  for (size_t at = 0; at < endpoints_.size(); ++at) {
    if (!endpoints_[at].cell.empty()) continue;
    conns_[at] = ConnId(2 * dials + 1);
    ++dials;
    ++under_way_;
    v1::Hello& hello = out.Connect(conns_[at], endpoints_[at].endpoint);
    hello.set_version(kProtocolVersion);
    hello.set_cell(kAnyCell);
    hello.set_role(v1::Hello::CLIENT);
    hello.set_principal(config_->principal);
  }
}

void Survey::Finish(size_t at) {
  BRAMAH_CHECK(conns_[at] && under_way_ > 0);
  conns_[at] = ConnId();
  --under_way_;
}

bool Survey::OnUp(const ConnUp& up, v1::CellRecord& record, Effects& out) {
  const auto found = std::find(conns_.begin(), conns_.end(), up.conn);
  if (!up.conn || found == conns_.end()) return false;
  const size_t at = found - conns_.begin();
  out.Close(up.conn, CloseReason::kSuperseded);
  Finish(at);
  endpoints_[at].silent = !IsServer(up) || !WhyForeign(record, CellOf(*up.peer), /*now=*/INT64_MIN, /*search=*/0).empty();
  if (!endpoints_[at].silent) Hear(endpoints_[at].endpoint, IdentityOf(*up.peer));
  return true;
}

bool Survey::OnDown(const ConnDown& down) {
  const auto found = std::find(conns_.begin(), conns_.end(), down.conn);
  if (!down.conn || found == conns_.end()) return false;
  endpoints_[found - conns_.begin()].silent = true;
  Finish(found - conns_.begin());
  return true;
}

void Survey::Run(Time now, Effects& out) {
  if (now >= ends_at()) Stop(out);
}

bool Survey::Concerns(const EndpointCell& endpoint) const {
  if (endpoint.cell.empty()) return false;
  return config_->cell == kAnyCell || config_->cell == endpoint.cell;
}

bool Survey::mixed() const {
  CellIdentity known;
  for (const EndpointCell& endpoint : endpoints_) {
    if (!Concerns(endpoint)) continue;
    const CellIdentity its{endpoint.cell, endpoint.cell_id, endpoint.site};
    if (!known.name.empty() && known.Contradicts(its)) return true;
    if (known.id == 0 || (its.id != 0 && !known.site.has_value())) known = its;
  }
  return false;
}

CellIdentity Survey::cell() const {
  CellIdentity known;
  for (const EndpointCell& endpoint : endpoints_) {
    const bool says_more = known.id == 0 || (endpoint.cell_id == known.id && !known.site.has_value());
    if (Concerns(endpoint) && says_more) known = {endpoint.cell, endpoint.cell_id, endpoint.site};
  }
  return known;
}

bool Survey::Lists(const std::string& endpoint) const {
  return std::any_of(endpoints_.begin(), endpoints_.end(), [&](const EndpointCell& listed) { return listed.endpoint == endpoint; });
}

}  // namespace bramah::client
