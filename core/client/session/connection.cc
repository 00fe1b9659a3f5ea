#include "core/client/session/connection.h"

#include <algorithm>
#include <utility>

#include "core/api/features.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "core/client/session/cell_record.h"

namespace bramah::client {
namespace {

constexpr size_t kReasonBytesMax = 1'000;

bool SaysItIsMaster(const v1::Hello& server) { return server.member() != 0 && server.located().master() == server.member(); }

}  // namespace

void Connection::Run(Time now, const Session& session, Need need, Effects& out) {
  const bool began_to_wait = std::exchange(need_, need) != need && need == Need::kAnswers;
  if (began_to_wait) ask_from_ = now + SilenceMax() / 8;  // most answers are here by then
  if (need != Need::kAnswers) ask_from_ = need == Need::kLease ? session.OverdueAt() : INT64_MIN;
  if (need == Need::kNews && ping_period_ > 0) ask_from_ = std::min(heard_at_ + ping_period_, session.OverdueAt());
  hurries_ = session.holds() && session.alive() && !session.Overdue(now) && round_trip_ <= config_->stall / 16 &&
             session.lease_length() <= 8 * config_->stall;  // a longer lease has time to spare, and may be a sign of load
  if (phase_ == Phase::kDialling && now >= DialAt()) {
    slow_dials_ = std::min(slow_dials_ + 1, kSlowDials);
    locator_.TimedOut();
    SOMETIMES(out.probes(), kDialBackedOff, locator_.timeouts() > 1);
    SetAside(now, CloseReason::kUnreachable, out);
    locator_.Fail(now);
  }
  if (phase_ == Phase::kUp && asked_at_ != kNever && now >= asked_at_ + SilenceMax() / 2) {
    const bool again = std::exchange(was_hasty_, SilenceMax() < config_->stall);
    if (again) haste_ = std::max(haste_ / 2, 1);  // a round trip may take longer than this, and then no master is ever heard
    has_stalled_ = true;
    Abandon(now, CloseReason::kStalled, out);
  }
  if (phase_ == Phase::kUp && now >= ProbeAt()) {
    if (asked_at_ == kNever) asked_at_ = now;
    pinged_at_ = now;
    out.Send<v1::Ping>(conn_).set_number(++pings_);
  }
  if (phase_ != Phase::kIdle || now < DialAt()) return;
  phase_ = Phase::kDialling;
  if (search_began_ == kNever || now - dialled_at_ > locator_.search_time()) search_began_ = now;
  dialled_at_ = now;
  conn_ = ConnId(2 * dials_ + 1);
  ++dials_;
  v1::Hello& hello = out.Connect(conn_, locator_.endpoint());
  hello.set_version(kProtocolVersion);
  hello.set_cell(config_->cell);
  hello.set_role(v1::Hello::CLIENT);
  hello.set_principal(config_->principal);
  hello.set_session(session.id().value());
  hello.set_connection_number(dials_);
  hello.set_epoch(session.epoch().value());
  hello.set_nonce_high(session.nonce_high());
  hello.set_nonce_low(session.nonce_low());
  hello.set_lease_ns(session.chosen_lease());
  hello.set_features(v1::FEATURE_FAREWELL);
  if (pinned_) hello.set_cell_id(cell_.id);
  if (Races() && !config_->tls) survey_.GreetOthers(now, locator_.endpoint(), dials_, out);
}

void Connection::SetAside(Time now, CloseReason why, Effects& out) {
  const Phase phase = std::exchange(phase_, Phase::kIdle);
  const bool goes_on = phase == Phase::kDialling && Races() && survey_.Adopt(now, {conn_, locator_.endpoint(), dialled_at_});
  if (phase != Phase::kIdle && !goes_on) out.Close(conn_, why);
}

void Connection::OnSurveyed(Time now, const Survey::Dial& dial, const ConnUp& up, bool in_use, Effects& out) {
  if (survey_.IsSilent(dial.endpoint)) return out.Close(dial.conn, CloseReason::kSuperseded);
  const bool has_master = phase_ == Phase::kUp && SaysItIsMaster(peer_);
  const bool finds_master = seeks_master_ && SaysItIsMaster(*up.peer) && !has_master;
  const bool comes_first = dial.adopted && phase_ != Phase::kUp;
  const bool is_of_cell = config_->cell == kAnyCell || up.peer->cell() == config_->cell;
  if (in_use || !is_of_cell || !(finds_master || comes_first)) {
    out.Close(dial.conn, CloseReason::kSuperseded);
    return AskOthers(now, now - dial.began, up.proven != nullptr, out);
  }
  out.probes().Reach(PROBE(kStreamReplaced));
  SetAside(now, CloseReason::kSuperseded, out);
  phase_ = Phase::kDialling;
  conn_ = dial.conn;
  dialled_at_ = dial.began;
  locator_.MoveTo(dial.endpoint);
}

void Connection::SetPingPeriod(Duration period) {
  if (config_->backs_off) ping_period_ = std::min(period, kLeaseLongest);
}

void Connection::OnUp(Time now, const ConnUp& up, Effects& out) {
  const bool in_use = static_cast<bool>(this->up());
  if (const std::optional<Survey::Dial> dial = survey_.OnUp(up, record_)) OnSurveyed(now, *dial, up, in_use, out);
  if (phase_ != Phase::kDialling || up.conn != conn_) return;
  if (!IsServer(up)) return Abandon(now, CloseReason::kForeign, out);
  // Such a master may take a call for another one: it would ignore the comparison of a DELETE_AT, for example.
  if (up.peer->proxy().empty() && !HasBaseline(up.peer->features())) {
    Note(v1::UNSUPPORTED, kBeforeBaseline);
    return Abandon(now, CloseReason::kForeign, out);
  }
  if (Rejects(now, CellOf(*up.peer), out)) return;
  const CellIdentity peer = IdentityOf(*up.peer);
  survey_.Hear(locator_.endpoint(), peer);
  proven_ = up.proven != nullptr;
  if (!pinned_) AskOthers(now, now - dialled_at_, proven_, out);
  if (IsForeign(peer)) return Abandon(now, CloseReason::kForeign, out);
  phase_ = Phase::kUp;
  locator_.Greeted();
  if (now - dialled_at_ < config_->stall >> kSlowDials) slow_dials_ = 0;
  round_trip_ = std::min(now - dialled_at_, config_->stall);
  pinged_at_ = dialled_at_;
  ping_period_ = 0;
  heard_at_ = now;
  asked_at_ = kNever;
  member_ = ReplicaId(up.peer->member());
  peer_cell_ = peer;
  peer_ = *up.peer;
}

bool Connection::Rejects(Time now, const v1::CellRecord& met, Effects& out) {
  const std::string why = WhyForeign(record_, met, now, locator_.search_time());
  if (why.empty()) return false;
  Note(v1::MIXED_CELLS, why);
  Abandon(now, CloseReason::kForeign, out);
  return true;
}

bool Connection::RecordCell(Time now, uint64_t id, Epoch epoch, Effects& out) {
  const v1::CellRecord met = CellOf(peer_, id != 0 ? id : peer_cell_.id, epoch);
  return !Rejects(now, met, out) && Adopt(met, record_);
}

void Connection::StartFrom(const v1::CellRecord& record, Effects& out) {
  Drop(out);
  record_ = record;
  locator_.StartFrom(record.members());
}

void Connection::Learn(const v1::Located& located) {
  locator_.Learn(located.members());
  if (!located.members().empty()) *record_.mutable_members() = located.members();
}

void Connection::LearnFromProxy(const v1::Located& located) {
  if (locator_.at_proxy() && !located.members().empty()) Learn(located);
}

// Without a session an endpoint of the list that contradicts the others makes the list mixed; a hint is only a wrong one.
bool Connection::IsForeign(const CellIdentity& peer) const {
  if (config_->cell != kAnyCell && peer.name != config_->cell) return true;
  if (!pinned_ && survey_.Lists(locator_.endpoint())) return false;
  const CellIdentity known = cell();
  return !known.name.empty() && known.Contradicts(peer);
}

// The list may know more than a peer that has not learned the id yet. But it may also show the cell that the peer was restored
// from.
void Connection::PinCell() {
  if (!pinned_) cell_ = peer_cell_.id != 0 ? peer_cell_ : survey_.cell();
  if (cell_.name.empty() || cell_.id == 0) cell_ = peer_cell_;
  pinned_ = true;
}

void Connection::ChooseCell(Time now, bool for_session, Effects& out) {
  pinned_ = false;
  seeks_master_ = for_session && Races() && phase_ != Phase::kUp;
  survey_.Begin(seeks_master_, out);
  if (phase_ != Phase::kUp) return;
  survey_.Hear(locator_.endpoint(), peer_cell_);
  AskOthers(now, round_trip_, proven_, out);
}

void Connection::AskOthers(Time now, Duration round_trip, bool proven, Effects& out) {
  if (proven) return survey_.Trust(out);
  survey_.Ask(now, round_trip, phase_ == Phase::kDialling ? locator_.endpoint() : "", dials_, out);
}

void Connection::RunSurvey(Time now, Effects& out) {
  survey_.Run(now, out);
  if (phase_ == Phase::kUp && !pinned_ && IsForeign(peer_cell_)) Abandon(now, CloseReason::kForeign, out);
  if (!seeks_master_ || !up()) return;
  // If the master has not answered the survey, it may just have died. The replica holds a request until it knows more [D-69].
  seeks_master_ = false;
  const std::string& master = peer_.located().endpoint();
  if (!master.empty() && !SaysItIsMaster(peer_) && !survey_.IsSilent(master)) NotMaster(now, peer_.located(), out);
}

void Connection::OnDown(Time now, const ConnDown& down) {
  if (survey_.OnDown(down) || phase_ == Phase::kIdle || down.conn != conn_) return;
  if (!pinned_) survey_.Miss(locator_.endpoint());
  if (down.refusal != nullptr) Note(down.refusal->code(), down.refusal->reason());
  phase_ = Phase::kIdle;
  locator_.Fail(now);
}

void Connection::Note(v1::Code code, const std::string& reason) {
  const uint32_t before = refusal_.has_value() ? refusal_->times : 0;
  refusal_ = {locator_.endpoint(), code, reason.substr(0, kReasonBytesMax), before + 1};
}

bool Connection::Hear(Time now, ConnId conn) {
  if (phase_ != Phase::kUp || conn != conn_) return false;
  heard_at_ = now;
  asked_at_ = kNever;
  return true;
}

void Connection::OnPing(const v1::Ping& ping, Effects& out) {
  BRAMAH_CHECK(phase_ == Phase::kUp);
  if (ping.reply() && ping.number() == pings_) round_trip_ = std::min(round_trip_, heard_at_ - pinged_at_);
  if (ping.reply()) return;
  v1::Ping& answer = out.Send<v1::Ping>(conn_);
  answer.set_number(ping.number());
  answer.set_reply(true);
}

uint64_t Connection::AskForCache(const Session& session, Effects& out) {
  BRAMAH_CHECK(up());
  v1::Ping& ping = out.Send<v1::Ping>(conn_);
  ping.set_number(++pings_);
  ping.set_session(session.id().value());
  ping.set_epoch(session.epoch().value());
  return pings_;
}

void Connection::OnFarewell(Time now, const v1::Farewell& farewell, Effects& out) {
  BRAMAH_CHECK(phase_ == Phase::kUp);
  Note(farewell.code(), farewell.reason());
  Abandon(now, CloseReason::kPeerClosed, out);
}

void Connection::Succeed(Epoch epoch, Time lease_end) {
  NoteService(lease_end + config_->grace, record_);
  const bool too_soon = std::exchange(was_hasty_, false) && epoch == epoch_;
  if (too_soon) haste_ = std::max(haste_ / 2, 1);
  if (epoch != epoch_) haste_ = kHaste;
  if (epoch != epoch_) has_stalled_ = false;
  epoch_ = epoch;
  locator_.Succeed();
  search_began_ = kNever;
  master_endpoint_ = locator_.endpoint();
  master_round_trip_ = round_trip_;
  refusal_.reset();
}

void Connection::NotMaster(Time now, const v1::Located& located, Effects& out) {
  if (phase_ != Phase::kUp) return;
  phase_ = Phase::kIdle;
  out.Close(conn_, CloseReason::kSuperseded);
  locator_.HearOf(located.members());
  const bool followed = locator_.NotMaster(now, located.endpoint());
  SOMETIMES(out.probes(), kClientRedirected, followed);
  SOMETIMES(out.probes(), kHintSkipped, locator_.skipped_hint());
}

void Connection::Abandon(Time now, CloseReason why, Effects& out) {
  if (phase_ == Phase::kIdle) return;
  phase_ = Phase::kIdle;
  out.Close(conn_, why);
  locator_.Fail(now);
}

void Connection::Drop(Effects& out) {
  survey_.Stop(out);
  if (phase_ == Phase::kIdle) return;
  phase_ = Phase::kIdle;
  out.Close(conn_, CloseReason::kShutdown);
}

Time Connection::DialAt() const {
  if (locator_.endpoint().empty()) return kNever;
  const Time latest = hurries_ && locator_.timeouts() == 0 ? dialled_at_ + (config_->stall >> kSlowDials) : kNever;
  if (phase_ == Phase::kIdle) return std::min(locator_.dial_at(), latest);
  return phase_ == Phase::kDialling ? dialled_at_ + DialMax() : kNever;
}

// The first question after half of the silence, another after three quarters, should the first have been lost.
Time Connection::ProbeAt() const {
  if (phase_ != Phase::kUp) return kNever;
  if (asked_at_ == kNever) return std::max(heard_at_ + SilenceMax() / 2, ask_from_);
  return std::min(pinged_at_ + SilenceMax() / 4, asked_at_ + SilenceMax() / 2);
}

}  // namespace bramah::client
