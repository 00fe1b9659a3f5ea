// Sessions that come and go: creation, takeover, and the two steps of an end that the client did not ask for.
//
// Takeover. A client that starts again may name the session of its former life, with the nonce by which that was created: only
// its creator knows it. The former session ends first, by an entry of its own, and the new one is proposed when that has been
// applied: so its client never meets locks that its former life seems to hold. Two entries rather than one, because an end may
// have to wait for caches and to be proposed again, which a creation never has to; nothing is lost between the two, for a
// takeover of a session that is gone is an ordinary creation, under this master or the next.
//
// Whether somebody relies on the former session yet is the caller's word (`former_is_gone`), which needs a proof such as a lock
// of the operating system. Without it the session is closing until its lease has run out, like any other. That its client has
// acknowledged this cannot be told from its next KeepAlive: an answer of before may have been the one that it read.
#include <utility>

#include "core/base/check.h"
#include "core/replica/clients/channels.h"
#include "core/replica/master/master.h"

namespace bramah::replica {
namespace {

session::Nonce NonceOf(const Creation& creation) { return {creation.request.nonce_high(), creation.request.nonce_low()}; }

// The session that an earlier copy of the request has created, whose response was lost; none if there is none.
SessionId CreatedBefore(const cell::Cell& cell, const Creation& creation) {
  const SessionId made = cell.SessionOf(NonceOf(creation));
  return made && cell.CreatedWith(made, NonceOf(creation), creation.principal) ? made : SessionId();
}

}  // namespace

void Master::OnCreateSession(MasterContext& m, ClientConn from, const v1::CreateSession& request) {
  if (!taken_over_) return RefuseCreate(m, from.conn, request, v1::NOT_MASTER);
  const Creation creation{from.conn, from.principal, request, m.ctx.now};
  // The master may be waiting for a KeepAlive of this very session, which its client cannot send before it has the response.
  if (phase_ == Phase::kRecovering) return CreatedBefore(m.cell, creation) ? Create(m, creation) : creations_.Defer(creation);
  if (creations_.Redirect(creation) || creations_.proposed() >= config_->requests_inflight_max) return;
  if (request.takes_over() != 0 && !creations_.HasRoomForTakeover()) return;
  if (TakesOver(m, creation)) Create(m, creation);
}

void Master::Create(MasterContext& m, const Creation& creation) {
  BRAMAH_CHECK(taken_over_);
  const SessionId made = CreatedBefore(m.cell, creation);
  if (made) return TellCreated(m, creation.conn, NonceOf(creation), made, creation.received);
  if (!HasRoomForSession(m)) return RefuseCreate(m, creation.conn, creation.request, v1::TOO_MANY_SESSIONS);
  v1::Command command;
  command.set_kind(v1::CREATE_SESSION);
  command.set_nonce_high(creation.request.nonce_high());
  command.set_nonce_low(creation.request.nonce_low());
  command.set_principal(creation.principal);
  command.set_caches(creation.request.caches());
  command.set_lease_ns(creation.request.lease_ns());
  command.set_superuser(!config_->superuser.empty() && creation.principal == config_->superuser);
  if (m.raft.Propose(m.ctx, raft::EntryKind::kCommand, command.SerializeAsString()).has_value()) creations_.Proposed(creation);
}

void Master::TellCreated(MasterContext& m, ConnId conn, const session::Nonce& nonce, SessionId session, Time received) {
  Waiting waiting;
  waiting.kind = Waiting::kCreate;
  waiting.conn = conn;
  waiting.session = session;
  waiting.command.set_nonce_high(nonce.high);
  waiting.command.set_nonce_low(nonce.low);
  waiting.received = received;
  if (config_->read_mode == ReadMode::kLease && HasAuthority(m)) return AnswerCreate(m, waiting, m.ctx.now);
  waiting_.Add(m.ctx.now, std::move(waiting));
}

void Master::RefuseCreate(MasterContext& m, ConnId conn, const v1::CreateSession& request, v1::Code code) {
  v1::CreateSessionReply& reply = m.ctx.out.Send<v1::CreateSessionReply>(conn);
  reply.set_code(code);
  reply.set_nonce_high(request.nonce_high());
  reply.set_nonce_low(request.nonce_low());
  reply.set_epoch(epoch_.value());
  if (code == v1::NOT_MASTER) Locate(m, *reply.mutable_located());
}

// By whom and for whom a session was created never changes, so the answer is right even if this master has been deposed.
bool Master::TakesOver(MasterContext& m, const Creation& creation) {
  const v1::CreateSession& request = creation.request;
  const SessionId former(request.takes_over());
  if (!former || !m.cell.HasSession(former)) return true;  // it is gone, as was wanted
  const session::Nonce nonce{request.former_high(), request.former_low()};
  const bool itself = nonce == session::Nonce{request.nonce_high(), request.nonce_low()};
  if (itself || !m.cell.CreatedWith(former, nonce, creation.principal)) {
    RefuseCreate(m, creation.conn, request, v1::TAKEOVER_REFUSED);
    return false;
  }
  creations_.AwaitEnd(creation);
  CloseSession(m, former, v1::END_TAKEN_OVER);
  if (request.former_is_gone()) ExpireClosing(m, former);
  return false;
}

void Master::CloseSession(MasterContext& m, SessionId session, v1::SessionEnd reason) {
  const Lease* lease = leases_.Find(session);
  if (lease == nullptr || lease->closing) return;
  leases_.Close(session, reason);
  CoreEvent& event = m.ctx.out.Event(CoreEvent::kSessionClosing);
  event.session = session;
  event.reason = reason;
}

void Master::ExpireClosing(MasterContext& m, SessionId session) {
  const Lease* lease = leases_.Find(session);
  if (lease == nullptr || lease->ending) return;
  leases_.SetEnding(session);
  unflushed_.erase(session);
  if (caches_.Forget(session)) {
    writes_.Wake();
    const bool lapsed = m.ctx.now > lease->expires;
    SOMETIMES(m.ctx.out.probes(), kWriteOutlastedCacher, lapsed && HeldSince() != kNever);
  }
  v1::Command end;
  end.set_kind(v1::EXPIRE_SESSION);
  end.set_session(session.value());
  end.set_reason(lease->reason);
  // Nobody acted under a lock that its holder never knew of, so nobody need wait for what he may have begun.
  for (const HandleId handle : lease->items.UntoldGrants()) end.add_untold(handle.value());
  WriteOwn(m, std::move(end));
}

void Master::OnConnUp(const MasterContext& m, const v1::Hello& client) {
  const SessionId session(client.session());
  const Lease* const lease = leases_.Find(session);
  if (lease == nullptr || lease->closing) return;
  if (!m.cell.CreatedWith(session, {client.nonce_high(), client.nonce_low()}, client.principal())) return;
  overload_.OnReconnect(admission::Scope::kNative, m.ctx.now, session, leases_.EndOf(*lease), leases_.LengthOf(*lease));
}

// Closing begins and the lease has ended in the same instant, so the second step may follow at once.
void Master::ExpireLapsed(MasterContext& m, SessionId session) {
  const Lease* lease = leases_.Find(session);
  BRAMAH_CHECK(lease != nullptr);
  using admission::Scope;
  Scope way = lease->conn ? Scope::kNative : Scope::kUnplaced;
  if (IsChannel(lease->conn)) {
    const auto proxy = proxies_.find(ProxyOf(lease->conn));
    way = proxy == proxies_.end() || proxy->second.gone ? Scope::kUnplaced : Scope{proxy->first.value()};
  }
  leases_.Postpone(session, overload_.Postponed(lease->expires, leases_.LengthOf(*lease), Scope::kNative, way));
  if (!lease->closing && m.ctx.now <= lease->postponed) return m.ctx.out.probes().Reach(PROBE(kExpiryPostponed));
  const bool asks = lease->AsksWithoutAcknowledging();
  CloseSession(m, session, asks ? v1::END_UNACKNOWLEDGED : v1::END_NO_KEEPALIVE);
  ExpireClosing(m, session);
}

void Master::OnEnded(MasterContext& m, SessionId session, v1::SessionEnd reason) {
  leases_.End(session);
  unflushed_.erase(session);
  if (caches_.Forget(session)) writes_.Wake();
  SOMETIMES(m.ctx.out.probes(), kSessionTakenOver, reason == v1::END_TAKEN_OVER);
  if (const std::optional<Creation> creation = creations_.Ended(session, reason)) Create(m, *creation);
}

}  // namespace bramah::replica
