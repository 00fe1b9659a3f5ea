#include "sim/check/leases/replica_lease_checkers.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "core/cell/cell.h"
#include "core/wire/relay.h"
#include "core/zk/store/store.h"

namespace bramah::sim {
namespace {

// Returns whether the message grants a session lease, a cache lease or a park lease.
bool GrantsAnyLease(const Message& message) {
  if (const auto* relay = message.As<v1::Relay>(); relay != nullptr && relay->has_renewal()) {
    return relay->renewal().lease_ns() > 0 || relay->renewal().cache_ns() > 0;
  }
  const Message inner = Unwrapped(message);
  const auto* ping = inner.As<v1::Ping>();
  return ping != nullptr ? ping->cache_ns() > 0 : SessionGrantIn(inner).has_value();
}

}  // namespace

void ReplicaLeaseCheckers::AfterStep(const LocalStep& step, const replica::ServerView& view) {
  if (view.configuration != nullptr) zookeeper_.set_margin(2 * view.configuration->election_min_ns());
  if (!view.ready || view.halted) return;
  const bool leads = view.role == replica::Role::kLeader;
  if (leads && (leadership_ == nullptr || leadership_->leader.term() != view.term)) {
    leadership_ = std::make_unique<Leadership>(settings_, self_, view.term, step.local);
  }
  voter_.Begin(step, view.term);
  const bool serves = view.phase == replica::Phase::kServing && !view.hands_over;
  const bool may_read_at_once = serves && !settings_.quorum_reads && step.local < view.authority_until;
  zookeeper_.Begin(step.local, may_read_at_once);
  if (leadership_ != nullptr) leadership_->leader.Begin(step, view);
  if (step.received.conn) Received(step);
  step.ForEachEffect([&](const Transmission& sent) { Sent(step, view, sent); },
                     [&](const CoreEvent& event) { Happened(step, view, event); });
  if (leads) {
    // The leader counts towards its own majority, so its lease binds it like any other voter.
    voter_.Promise(leadership_->leader.claimed_since(), view.term);
    return;
  }
  leadership_.reset();
  const bool claims_lease = view.authority_until != 0 && view.authority_until > step.local;
  if (claims_lease) step.Report("lease.leader", "has a lease but does not lead");
}

void ReplicaLeaseCheckers::Received(const LocalStep& step) {
  const Message message = Unwrapped(step.received.message);
  if (message.kind != MessageKind::kPing) arrivals_.Note(step.local, message);
  if (const auto* segment = message.As<v1::ZkSegment>()) zookeeper_.Received(step.local, step.received.conn, *segment);
  if (const auto* create = message.As<v1::CreateSession>(); create != nullptr && create->former_is_gone()) {
    declared_dead_.insert(SessionId(create->takes_over()));
  }
  if (const auto* alive = message.As<v1::KeepAlive>()) presented_[SessionId(alive->session())] = Epoch(alive->epoch());
  if (leadership_ == nullptr) return;
  leadership_->caches.Received(message);
  const auto* const relay = step.Received<v1::Relay>();
  if (relay == nullptr) return;
  leadership_->sessions.Lapsed(relay->lapsed());
  leadership_->caches.ReceivedFromProxy(step.received.conn, *relay);
}

void ReplicaLeaseCheckers::Sent(const LocalStep& step, const replica::ServerView& view, const Transmission& sent) {
  voter_.Sent(step, sent, *view.configuration);
  if (const auto* segment = sent.As<v1::ZkSegment>()) {
    zookeeper_.Sent(step, sent.conn, *segment, leadership_ == nullptr ? nullptr : &leadership_->leader);
  } else if (leadership_ != nullptr) {
    SentAsLeader(step, view, sent);
  } else if (GrantsAnyLease(sent.message)) {
    step.Report("lease.leader", "grants a lease but does not lead");
  }
}

void ReplicaLeaseCheckers::SentAsLeader(const LocalStep& step, const replica::ServerView& view, const Transmission& sent) {
  auto& [elected_at, leader, sessions, caches] = *leadership_;
  const Message message = Unwrapped(sent.message);
  leader.Sent(step, sent);
  caches.Sent(step, message);
  if (const auto grant = SessionGrantIn(message)) sessions.Granted(step, view, *grant, arrivals_.Of(message));
  if (const auto* relay = sent.As<v1::Relay>()) {
    sessions.SentToProxy(step, view, sent.conn, *relay);
    caches.SentToProxy(step, sent.conn, *relay);
  }
  CheckRead(step, message);
}

void ReplicaLeaseCheckers::CheckRead(const LocalStep& step, const Message& message) const {
  const auto* reply = message.As<v1::Reply>();
  // A refusal shows no state, and has no index.
  if (reply == nullptr || reply->applied_index() == 0) return;
  const Time proven_until = leadership_->leader.proven_until();
  if (proven_until >= step.local) return;
  const Time arrived_at = arrivals_.Of(message).value_or(kLongAgo);
  if (proven_until >= arrived_at) return;
  step.Report("lease.leader", absl::StrCat("answers a read of session ", reply->session(),
                                           " without proof that it has led since the request arrived"));
}

void ReplicaLeaseCheckers::Happened(const LocalStep& step, const replica::ServerView& view, const CoreEvent& event) {
  if (event.kind == CoreEvent::kRecovered) voter_.Promise(step.local, event.term);
  if (leadership_ == nullptr) return;
  if (event.kind == CoreEvent::kEntryAppended) {
    Proposed(step, view, event.index);
  } else if (event.kind == CoreEvent::kMasterRecovering) {
    leadership_->sessions.TakeOver(leadership_->elected_at, view);
    leadership_->caches.TakeOver(view, presented_);
    zookeeper_.TakeOver(view.cell->PositionOf(view.applied));
  } else if (event.kind == CoreEvent::kSessionClosing && view.cell->zookeeper() != nullptr) {
    const zk::Session* const session = view.cell->zookeeper()->sessions().Find(event.session);
    if (session != nullptr) zookeeper_.Expires(step, event.session, session->timeout_ms * kMillisecond, leadership_->elected_at);
  }
}

void ReplicaLeaseCheckers::Proposed(const LocalStep& step, const replica::ServerView& view, LogIndex index) {
  const raft::Entry& entry = view.log->At(index);
  leadership_->leader.Stamped(step, entry.cluster_time() - view.log->TimeAt(index.Prev()));
  if (entry.kind() != raft::EntryKind::kCommand) return;
  if (!command_.ParseFromArray(entry.payload().data(), static_cast<int>(entry.payload().size()))) return;
  SessionLeaseChecker& sessions = leadership_->sessions;
  if (command_.kind() == v1::SET_LEASE_MAX) sessions.ProposedLeaseMax(step, command_.lease_max_ns());
  if (command_.kind() == v1::EXPIRE_SESSION) {
    const SessionId expiring(command_.session());
    sessions.ProposedExpiry(step, expiring, /*must_wait=*/!declared_dead_.contains(expiring));
  }
  const auto lease_left = [&](SessionId session) {
    return declared_dead_.contains(session) ? 0 : sessions.PromisedUntil(session) - step.local;
  };
  leadership_->caches.Proposed(step, *view.cell, command_, lease_left);
}

}  // namespace bramah::sim
