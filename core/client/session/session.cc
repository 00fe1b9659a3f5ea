#include "core/client/session/session.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/client/session/lease.h"

namespace bramah::client {
namespace {

// A stream that lives but brings no answer is given up after so many times `stall`: longer than a master may hold a KeepAlive.
constexpr int kPatience = 4;

// An answer that has not come when so many times `stall` are left of the lease should have been here.
constexpr int kWorry = 2;

}  // namespace

v1::SessionEnd ReasonOf(uint32_t reason) {
  const int value = static_cast<int>(reason);
  return v1::SessionEnd_IsValid(value) ? static_cast<v1::SessionEnd>(value) : v1::END_UNKNOWN;
}

void Session::Open(const Former& former, Duration lease) {
  BRAMAH_CHECK(!wanted());
  state_ = SessionState::kOpening;
  former_ = former;
  asked_lease_ = lease;
  StartOver(INT64_MIN);
}

// A fresh 128-bit nonce: the next CreateSession, not before `at`, makes another session.
void Session::StartOver(Time at) {
  BRAMAH_CHECK(state_ == SessionState::kOpening);
  id_ = SessionId();
  epoch_ = Epoch();
  lease_end_ = INT64_MIN;
  lease_length_ = 0;
  ask_ = Ask();
  next_ask_at_ = at;
  processed_ = 0;
  closing_reason_ = v1::END_UNKNOWN;
  members_version_ = kNoMembers;
  seen_ = Seen();
  ++creations_;
  nonce_high_ = HalfNonce(1);
  nonce_low_ = HalfNonce(2);
}

uint64_t Session::HalfNonce(uint64_t half) const {
  std::string bytes;
  ByteWriter out(&bytes);
  out.Bytes("session nonce");  // what else is made with the key says what it is, too
  out.U64(seed_);
  out.U64(creations_);
  out.U64(half);
  return Mac(secret_, bytes);
}

void Session::End(SessionState state) {
  BRAMAH_CHECK(state == SessionState::kNone || state == SessionState::kExpired);
  state_ = state;
  ask_ = Ask();
}

bool Session::Advance(Time now) {
  if (state_ == SessionState::kActive && now >= lease_end_) state_ = SessionState::kJeopardy;
  return state_ == SessionState::kJeopardy && now >= AdvanceAt();
}

Time Session::AdvanceAt() const {
  if (state_ == SessionState::kActive) return lease_end_;
  if (state_ == SessionState::kOpening && lease_end_ != INT64_MIN) return granted_at_ + config_->grace;
  return state_ == SessionState::kJeopardy ? lease_end_ + config_->grace : kNever;
}

bool Session::Reopen(Time now) {
  if (state_ != SessionState::kOpening || now < AdvanceAt()) return false;
  StartOver(now);
  return true;
}

void Session::OnClockRate(Time now, bool trusted) {
  if (trusted == clock_trusted_) return;
  clock_trusted_ = trusted;
  if (!trusted) {
    if (state_ == SessionState::kActive) lease_end_ = std::min(lease_end_, now);
  } else if (creating()) {
    StartOver(now);  // the answer to any copy of the request would be taken for that to the next
  } else {
    ask_ = Ask();
    next_ask_at_ = now;
  }
}

bool Session::Adopt(Epoch epoch) {
  if (!id_ || epoch <= epoch_) return false;
  epoch_ = epoch;
  processed_ = 0;
  ask_ = Ask();
  next_ask_at_ = INT64_MIN;
  return true;
}

Verdict Session::OnCreateReply(Time now, const v1::CreateSessionReply& reply) {
  if (!creating()) return Verdict::kIgnored;
  if (reply.code() == v1::NOT_MASTER) return Verdict::kNotMaster;
  if (ask_.nonce == 0 || reply.nonce_high() != nonce_high_ || reply.nonce_low() != nonce_low_) return Verdict::kIgnored;
  if (reply.code() == v1::SESSION_EXPIRED) {  // this nonce made a session that is over
    StartOver(now + config_->keepalive_retry);
    return Verdict::kIgnored;
  }
  if (reply.code() == v1::TOO_MANY_SESSIONS || reply.code() == v1::TAKEOVER_REFUSED) return Verdict::kRefused;
  if (reply.code() != v1::OK || reply.session() == 0 || reply.epoch() == 0) return Verdict::kMalformed;
  if (!IsGrant(reply.hold_ns(), reply.lease_ns(), reply.rho_ppm())) return Verdict::kMalformed;
  id_ = SessionId(reply.session());
  chosen_lease_ = reply.chosen_ns();
  epoch_ = Epoch(reply.epoch());
  const Verdict verdict = Grant(now, reply.hold_ns(), reply.lease_ns(), reply.rho_ppm());
  // If the master has answered a late copy of the request, little of the lease is left. The session then opens with the next one.
  if (now >= ShortAt()) {
    state_ = SessionState::kOpening;
    lease_end_ = std::min(lease_end_, now);
  }
  return verdict;
}

Verdict Session::OnKeepAliveReply(Time now, const v1::KeepAliveReply& reply) {
  if (!wanted() || creating()) return Verdict::kIgnored;
  if (reply.code() == v1::NOT_MASTER) return Verdict::kNotMaster;
  if (reply.code() == v1::UNAVAILABLE && reply.session() == id_.value() && !holds_) {
    queued_ = {ask_.conn, now + std::clamp<Duration>(reply.ping_period_ns(), 0, latest_length_ * 2 / 3)};
  }
  if (reply.session() != id_.value() || ask_.nonce == 0 || reply.nonce() != ask_.nonce) return Verdict::kIgnored;
  const Epoch epoch(reply.epoch());
  if (epoch >= epoch_ && ShowsRollBack(reply)) {
    closing_reason_ = v1::END_ROLLED_BACK;
    return Over(now);
  }
  if (reply.code() == v1::WRONG_EPOCH) {
    if (Adopt(epoch)) return Verdict::kNewEpoch;
    return epoch < epoch_ ? Verdict::kNotMaster : Verdict::kMalformed;  // an earlier master, still talking
  }
  // An answer of an earlier master says nothing about what the present one promises.
  if (epoch < epoch_) return Verdict::kIgnored;
  switch (reply.code()) {
    case v1::OK:
      return OnGrantedKeepAlive(now, reply);
    case v1::SESSION_CLOSING:
      // What is left of the lease is given back, unless an operator ends the session: then the master waits for the lease
      // in any case, and the application needs it to finish its work.
      closing_reason_ = ReasonOf(reply.reason());
      if (state_ == SessionState::kActive && closing_reason_ != v1::END_BY_OPERATOR) lease_end_ = std::min(lease_end_, now);
      ask_ = Ask();
      next_ask_at_ = now + config_->keepalive_retry;
      return Verdict::kClosing;
    case v1::SESSION_EXPIRED:
      return Over(now);
    default:
      return Verdict::kMalformed;
  }
}

Verdict Session::Over(Time now) {
  if (state_ != SessionState::kOpening) return Verdict::kOver;
  StartOver(now + config_->keepalive_retry);  // nobody was told of this session yet
  return Verdict::kIgnored;
}

void Session::Saw(Epoch epoch, uint64_t index) {
  if (epoch > seen_.epoch) seen_ = {.index = seen_.index, .epoch = epoch, .index_earlier = seen_.index};
  if (epoch < seen_.epoch) seen_.index_earlier = std::max(seen_.index_earlier, index);
  seen_.index = std::max(seen_.index, index);
}

// An epoch begins after every entry that an earlier master has applied, and a master's state never goes back. Replicas on older
// copies of their directories break the first rule, or the second if they have used an epoch twice.
bool Session::ShowsRollBack(const v1::KeepAliveReply& reply) const {
  const uint64_t earlier = Epoch(reply.epoch()) > seen_.epoch ? seen_.index : seen_.index_earlier;
  const bool began_too_early = reply.epoch_index() != 0 && reply.epoch_index() <= earlier;
  return began_too_early || (reply.applied_index() != 0 && reply.applied_index() < ask_.seen);
}

Verdict Session::OnGrantedKeepAlive(Time now, const v1::KeepAliveReply& reply) {
  if (!IsGrant(reply.hold_ns(), reply.lease_ns(), reply.rho_ppm())) return Verdict::kMalformed;
  if (Epoch(reply.epoch()) > epoch_) {
    epoch_ = Epoch(reply.epoch());
    processed_ = 0;
  }
  Saw(epoch_, reply.applied_index());
  // A proxy's list has no version, so the next master sends its own.
  if (reply.members_version() != 0 || reply.has_located()) members_version_ = std::max(reply.members_version(), kNoMembers);
  return Grant(now, reply.hold_ns(), reply.lease_ns(), reply.rho_ppm());
}

// The outstanding request was granted.
Verdict Session::Grant(Time now, Duration hold, Duration lease, int64_t rho_ppm) {
  BRAMAH_CHECK(wanted() && id_ && ask_.nonce != 0);
  const Time before = lease_end_;
  rho_ppm_ = rho_ppm;
  granted_at_ = now;
  queued_ = Queued();
  if (clock_trusted_) lease_end_ = std::max(before, LeaseEnd(ask_.first_sent, hold, lease, rho_ppm));
  lease_length_ = std::max(lease_length_, lease);
  closing_reason_ = v1::END_UNKNOWN;  // a new master knows nothing of it
  ask_ = Ask();
  latest_length_ = std::min(lease_length_, hold + lease);
  // Several answers may bring nothing after a master has shortened its leases. After more, the two would talk in a circle.
  constexpr uint64_t kFruitlessMax = 8;
  fruitless_ = lease_end_ > before ? 0 : fruitless_ + 1;
  const bool circles = fruitless_ > kFruitlessMax;
  next_ask_at_ = circles ? now + config_->keepalive_retry : INT64_MIN;
  if (now < lease_end_) state_ = SessionState::kActive;
  return Verdict::kGranted;
}

bool Session::TakeItem(uint64_t number) {
  if (number != processed_ + 1) return false;
  processed_ = number;
  fruitless_ = 0;
  next_ask_at_ = INT64_MIN;
  return true;
}

bool Session::Transmit(Time now, ConnId conn, Effects& out) {
  if (!conn || now < TransmitAt(conn)) return false;
  const bool repeated = ask_.nonce != 0;
  if (!repeated) ask_ = Ask{++nonces_, now, now, now, conn, holds_, seen_.index};
  if (ask_.conn != conn) ask_.on_stream_since = now;
  if (queued_.conn != conn || holds_) queued_ = Queued();
  ask_.conn = conn;
  ask_.last_sent = now;
  ask_.holds = holds_;
  if (creating()) {
    auto& create = out.Send<v1::CreateSession>(conn);
    create.set_nonce_high(nonce_high_);
    create.set_nonce_low(nonce_low_);
    create.set_caches(config_->cache && config_->cache_by_session);
    create.set_takes_over(former_.session);
    create.set_former_high(former_.nonce_high);
    create.set_former_low(former_.nonce_low);
    create.set_former_is_gone(former_.is_gone);
    create.set_lease_ns(asked_lease_);
    return repeated;
  }
  auto& keep_alive = out.Send<v1::KeepAlive>(conn);
  keep_alive.set_session(id_.value());
  keep_alive.set_epoch(epoch_.value());
  keep_alive.set_nonce(ask_.nonce);
  keep_alive.set_acknowledged(processed_);
  keep_alive.set_caches(config_->cache && !config_->cache_by_session);
  keep_alive.set_members_version(members_version_);
  keep_alive.set_holds(holds_);
  return repeated;
}

Time Session::TransmitAt(ConnId conn) const {
  if (!wanted() || !conn) return kNever;
  if (ask_.nonce == 0) return next_ask_at_;
  if (ask_.conn != conn) return INT64_MIN;
  // The master would keep this one for too long. It answers a repetition at once.
  if (holds_ && !ask_.holds && state_ == SessionState::kActive) return RenewalAt(1);
  return std::max(ask_.last_sent + config_->keepalive_retry, OverdueAt());
}

// If the early renewal of a holder has not come by this time, the repetition makes the master or proxy renew at once.
Time Session::OverdueAt() const {
  if (queued_.conn) return std::max(queued_.until, ShortAt());
  return holds_ && state_ == SessionState::kActive ? RenewalAt(2) : ShortAt();
}

// A master answers with a margin of the lease left (5 s of 12 or of 60 s); when only a third is left, and no more than a client
// needs to find another way to the master, something is wrong.
Time Session::ShortAt() const {
  if (state_ != SessionState::kActive) return INT64_MIN;
  return lease_end_ - std::min(lease_length_ / 3, kWorry * config_->stall);
}

Time Session::GiveUpAt(ConnId conn) const {
  if (!wanted() || ask_.nonce == 0 || ask_.conn != conn) return kNever;
  if (state_ == SessionState::kActive && !queued_.conn) {
    // The last moment at which another stream may still save the lease, unless this one is hardly tried yet.
    const Time last_call = lease_end_ - std::min(config_->stall, lease_length_ / 4);
    if (ask_.on_stream_since + config_->keepalive_retry <= last_call) return last_call;
  }
  return std::max(ask_.on_stream_since, OverdueAt()) + kPatience * config_->stall;
}

}  // namespace bramah::client
