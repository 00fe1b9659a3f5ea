#include "core/client/session/survey.h"

#include <algorithm>
#include <utility>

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
  if (peer == nullptr || peer->replaced()) return false;
  return peer->version() == kProtocolVersion && peer->role() == v1::Hello::SERVER && MaySay(up.proven, *peer);
}

CellIdentity IdentityOf(const v1::Hello& hello) {
  const v1::CellRecord cell = CellOf(hello);
  return {cell.name(), cell.id(), cell.has_site() ? std::optional(cell.site()) : std::nullopt};
}

void Survey::Begin(bool for_session, Effects& out) {
  Stop(out);
  endpoints_.clear();
  for (const std::string& endpoint : config_->endpoints) endpoints_.push_back({endpoint, "", 0, false});
  dials_.assign(endpoints_.size(), Dial());
  for_session_ = for_session;
  greeted_at_ = INT64_MIN;
  asked_ = false;
}

void Survey::Stop(Effects& out) {
  ends_at_ = INT64_MIN;
  for (size_t at = 0; at < dials_.size(); ++at) {
    if (!dials_[at].conn) continue;
    out.Close(Finish(at).conn, CloseReason::kSuperseded);
    endpoints_[at].silent = endpoints_[at].cell.empty();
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

void Survey::Miss(const std::string& endpoint) {
  for (EndpointCell& listed : endpoints_) {
    if (listed.endpoint == endpoint) listed.silent = listed.cell.empty();
  }
}

void Survey::GreetOthers(Time now, const std::string& own, uint64_t& dials, Effects& out) {
  if (asked_ || greeted_at_ != INT64_MIN) return;
  greeted_at_ = now;
  ends_at_ = now + config_->stall;
  Greet(now, own, dials, out);
}

void Survey::Ask(Time now, Duration round_trip, const std::string& own, uint64_t& dials, Effects& out) {
  if (asked_) return;
  // An endpoint that was down before this server was dialled may have come up with it.
  if (now - round_trip > greeted_at_) Greet(now, own, dials, out);
  asked_ = true;
  ends_at_ = now + std::clamp(2 * round_trip, config_->stall / kPatiencePart, config_->stall);
}

void Survey::Greet(Time now, const std::string& own, uint64_t& dials, Effects& out) {
  for (size_t at = 0; at < endpoints_.size(); ++at) {
    const std::string& endpoint = endpoints_[at].endpoint;
    if (!endpoints_[at].cell.empty() || dials_[at].conn || endpoint == own) continue;
    dials_[at] = {ConnId(2 * dials + 1), endpoint, now};
    ++dials;
    ++under_way_;
    v1::Hello& hello = out.Connect(dials_[at].conn, endpoint);
    hello.set_version(kProtocolVersion);
    hello.set_cell(kAnyCell);
    hello.set_role(v1::Hello::CLIENT);
    hello.set_principal(config_->principal);
    hello.set_features(v1::FEATURE_FAREWELL);
    // A server gives its spare places to clients without a nonce. The true nonce follows in the CreateSession.
    if (for_session_) hello.set_nonce_low(1);
  }
}

bool Survey::Adopt(Time now, const Dial& dial) {
  const size_t at = std::ranges::find(endpoints_, dial.endpoint, &EndpointCell::endpoint) - endpoints_.begin();
  if (at == endpoints_.size() || dials_[at].conn || !endpoints_[at].cell.empty() || (asked_ && now >= ends_at_)) return false;
  if (!asked_ && under_way_ == 0) ends_at_ = now + config_->stall;
  dials_[at] = dial;
  dials_[at].adopted = true;
  ++under_way_;
  return true;
}

void Survey::Trust(Effects& out) {
  asked_ = true;
  ends_at_ = INT64_MIN;
  for (size_t at = 0; at < dials_.size(); ++at) {
    if (dials_[at].conn) out.Close(Finish(at).conn, CloseReason::kSuperseded);
  }
}

Survey::Dial Survey::Finish(size_t at) {
  BRAMAH_CHECK(dials_[at].conn && under_way_ > 0);
  --under_way_;
  return std::exchange(dials_[at], Dial());
}

std::optional<Survey::Dial> Survey::OnUp(const ConnUp& up, v1::CellRecord& record) {
  const size_t at = std::ranges::find(dials_, up.conn, &Dial::conn) - dials_.begin();
  if (!up.conn || at == dials_.size()) return std::nullopt;
  endpoints_[at].silent = !IsServer(up) || !WhyForeign(record, CellOf(*up.peer), /*now=*/INT64_MIN, /*search=*/0).empty();
  if (!endpoints_[at].silent) Hear(endpoints_[at].endpoint, IdentityOf(*up.peer));
  return Finish(at);
}

bool Survey::OnDown(const ConnDown& down) {
  const size_t at = std::ranges::find(dials_, down.conn, &Dial::conn) - dials_.begin();
  if (!down.conn || at == dials_.size()) return false;
  Miss(Finish(at).endpoint);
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

bool Survey::IsSilent(const std::string& endpoint) const {
  const auto listed = std::ranges::find(endpoints_, endpoint, &EndpointCell::endpoint);
  return listed != endpoints_.end() && listed->silent;
}

}  // namespace bramah::client
