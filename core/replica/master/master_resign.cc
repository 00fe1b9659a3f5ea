// The end of a mastership: whoever waits for an answer is told to ask elsewhere, at once. A client that heard nothing would stay
// until it doubts its lease, and a new master may have to wait for it before anything changes [D-10].
#include "core/base/check.h"
#include "core/replica/master/master.h"

namespace bramah::replica {

void Master::Resign(MasterContext& m) {
  BRAMAH_CHECK(phase_ != Phase::kNone);
  phase_ = Phase::kNone;
  epoch_ = Epoch();
  const auto send_elsewhere = [&](ConnId conn, uint64_t id, SessionId session) {
    v1::Reply& reply = m.ctx.out.Send<v1::Reply>(conn);
    reply.set_id(id);
    reply.set_session(session.value());
    reply.mutable_outcome()->set_code(v1::NOT_MASTER);
    Locate(m, *reply.mutable_located());
  };
  const auto refuse_creation = [&](ConnId conn, uint64_t nonce_high, uint64_t nonce_low) {
    v1::CreateSession request;
    request.set_nonce_high(nonce_high);
    request.set_nonce_low(nonce_low);
    RefuseCreate(m, conn, request, v1::NOT_MASTER);
  };
  for (const auto& [command, address] : writes_.in_flight()) send_elsewhere(address.conn, address.id, command.first);
  for (const Waiting& waiting : waiting_.all()) {
    if (waiting.kind == Waiting::kRead) send_elsewhere(waiting.conn, waiting.id, waiting.session);
    if (waiting.kind == Waiting::kCreate) refuse_creation(waiting.conn, waiting.command.nonce_high(), waiting.command.nonce_low());
  }
  for (const Creation& creation : creations_.All()) RefuseCreate(m, creation.conn, creation.request, v1::NOT_MASTER);
  for (const SessionId session : leases_.Holding()) RefuseHeld(m, session, v1::NOT_MASTER);
  m.ctx.out.Cancel(TimerId::kSessions);
  *this = Master(config_);
}

void Master::OnConnDown(ConnId conn) {
  const auto at = streams_.find(conn);
  if (at == streams_.end()) return;
  leases_.HangUp(at->second, conn);
  streams_.erase(at);
}

}  // namespace bramah::replica
