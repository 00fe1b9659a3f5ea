// The frames of clients: admission, rights, and the responses that need no master.
#include <algorithm>
#include <optional>
#include <string>

#include "core/replica/clients/rights.h"
#include "core/replica/server_state.h"
#include "core/replica/status.h"

namespace bramah::replica {
namespace {

// After so many missed heartbeats the leader may be gone.
constexpr int kHeartbeatsMissed = 3;

}  // namespace

void Server::State::OnClientFrame(raft::Context& ctx, ConnId conn, const Accepted& from, const Message& message) {
  if (const auto* request = message.As<v1::Request>()) {
    if (inbound.Pass(ctx.now, conn, *request)) return OnRequest(ctx, conn, from, *request);
    ctx.out.probes().Reach(PROBE(kRequestDelayed));
    return ResumeRequests(ctx);
  }
  if (const auto* status = message.As<v1::StatusRequest>()) {
    v1::StatusReply& reply = ctx.out.Send<v1::StatusReply>(conn);
    reply.set_id(status->id());
    DescribeSelf(ctx, reply);
    if (from.member || !IsOperator(*config, cell, from.principal)) reply.clear_awaited();
    return;
  }
  if (const auto* backup = message.As<v1::SnapshotRequest>()) return AnswerBackup(ctx, conn, from, *backup);
  if (const auto* create = message.As<v1::CreateSession>()) {
    const bool redirects = raft.role() != raft::Role::kLeader && KnowsMaster(ctx.now);
    const std::optional<v1::Farewell> full = redirects ? std::nullopt : inbound.AskForSession(conn, cell.session_count());
    if (full.has_value()) {
      ctx.out.probes().Reach(PROBE(kClientRejected));
      return Disconnect(ctx, conn, {full->code(), full->reason()});
    }
    inbound.SpeaksFor(conn, {create->nonce_high(), create->nonce_low()});
  }
  if (KnowsMaster(ctx.now) || !inbound.Postpone(ctx.now, conn, message)) AnswerClient(ctx, conn, from, message);
}

// Without a master the request is not carried out. Its client sends it again, unless AnswerSeekers sends the client elsewhere.
void Server::State::OnRequest(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Request& request) {
  if (request.stale()) return AnswerStale(ctx, conn, from.principal, request);
  const Message message{MessageKind::kRequest, &request};
  if (KnowsMaster(ctx.now) || !inbound.Postpone(ctx.now, conn, message)) AnswerClient(ctx, conn, from, message);
}

void Server::State::OnPing(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Ping& ping) {
  if (ping.reply()) {
    inbound.windows().OnAcknowledged(ctx.now, conn, ping.number(), ctx.out);
    while (const std::optional<v1::Request> read = inbound.windows().Next(conn)) OnRequest(ctx, conn, from, *read);
    return;
  }
  v1::Ping& pong = ctx.out.Send<v1::Ping>(conn);
  pong.set_number(ping.number());
  pong.set_reply(true);
  if (ping.session() != 0) pong.set_cache_ns(master.LeaseCache(ForMaster(ctx), conn, ping));
  if (!ping.inquires()) return;
  *pong.mutable_waiting() = ping.waiting();
  inbound.pace().ListWaiting(conn, pong);
  master.ListWaiting(conn, pong);
  inbound.windows().ListWaiting(conn, pong, ctx.out);
}

void Server::State::ResumeRequests(raft::Context& ctx) {
  const auto handle = [&](ConnId conn, const Accepted& from, const v1::Request& request) { OnRequest(ctx, conn, from, request); };
  inbound.ResumeRequests(ctx.now, ctx.out, handle);
}

void Server::State::AnswerClient(raft::Context& ctx, ConnId conn, const Accepted& accepted_as, const Message& message) {
  MasterContext m = ForMaster(ctx);
  const ClientConn from{
      conn, accepted_as.stream, accepted_as.nonce, accepted_as.principal, accepted_as.address, accepted_as.process_id};
  if (const auto* request = message.As<v1::Request>()) return master.OnRequest(m, from, *request);
  if (const auto* keepalive = message.As<v1::KeepAlive>()) return master.OnKeepAlive(m, from, *keepalive);
  if (const auto* create = message.As<v1::CreateSession>()) master.OnCreateSession(m, from, *create);
}

// It is this replica, or one that has been heard of lately, and since the connection to it broke, if it did.
bool Server::State::KnowsMaster(Time now) const {
  if (raft.role() == raft::Role::kLeader) return master.taken_over() && !transfer.closed();
  return raft.leader() && raft.heard_at() > leader_lost_at &&
         now - raft.heard_at() <= kHeartbeatsMissed * raft.HeartbeatInterval();
}

// After the time of an election they may find more elsewhere: this replica may be cut off. One that is no member does not hear of
// elections, so it keeps nobody waiting. Nor may the wait use up a lease, if elections are slow.
void Server::State::AnswerSeekers(raft::Context& ctx) {
  const Time since = inbound.postponed_since();
  if (since == kNever) return;
  const v1::Standing own = standing.current();
  const bool outside = own == v1::STANDING_JOINING || own == v1::STANDING_REMOVED || own == v1::STANDING_DISPLACED ||
                       own == v1::STANDING_REPLACED;
  const bool may_learn = !outside || raft.role() == raft::Role::kLeader || transfer.under_way();
  const Duration patience = std::min(2 * raft.configuration().election_min_ns(), raft.configuration().lease_ns() / 4);
  if (!KnowsMaster(ctx.now) && may_learn && ctx.now - since <= patience) return;
  inbound.AnswerPostponed([&](ConnId conn, const Accepted& from, const Message& question) {
    if (question.kind != MessageKind::kRequest || !master.taken_over()) AnswerClient(ctx, conn, from, question);
  });
}

// From what is applied here, whoever is master. Who has seen more than that is told to ask another replica: waiting here
// would need an end of its own, and the client has others to try. Before the first entry there is no state to show.
void Server::State::AnswerStale(raft::Context& ctx, ConnId conn, const std::string& principal, const v1::Request& request) {
  const LogIndex applied = applier.applied();
  const v1::Command& question = request.command();
  if (inbound.windows().MustWait(conn, question.kind())) return inbound.windows().Defer(conn, request);
  const bool fits = question.kind() == v1::GET_CONTENTS || question.kind() == v1::GET_STAT || question.kind() == v1::READ_DIR;
  v1::Reply& reply = ctx.out.Send<v1::Reply>(conn);
  reply.set_id(request.id());
  reply.set_applied_index(applied.value());
  v1::Outcome& outcome = *reply.mutable_outcome();
  if (!fits) {
    ctx.out.probes().Reach(PROBE(kMalformedMessage));
    outcome.set_code(v1::MALFORMED);
  } else if (applied == LogIndex() || applied.value() < request.applied_at_least() || standing.stands_aside()) {
    outcome.set_code(v1::UNAVAILABLE);
    const MasterContext m = ForMaster(ctx);
    master.Locate(m, *reply.mutable_located());
  } else {
    cell.ReadPath(principal, question, outcome);
    if (outcome.code() == v1::PERMISSION_DENIED) RecordDenial(principal, question.path(), question, ctx.out);
    inbound.windows().Answered(ctx.now, conn, outcome, ctx.out);
  }
}

// The right is checked for every chunk, by the state that is applied here. A replica that lags does not deny it: the client may
// have become an operator since.
void Server::State::AnswerBackup(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::SnapshotRequest& request) {
  if (cell.id() == 0 || applier.applied().value() < request.applied_at_least()) {
    ctx.out.Send<v1::SnapshotChunk>(conn);  // not ready
    return;
  }
  if (!IsOperator(*config, cell, from.principal)) {
    RecordOperator(from.principal, SessionId(), v1::NONE, v1::PERMISSION_DENIED, ctx.out);
    return Disconnect(ctx, conn, {v1::PERMISSION_DENIED, "only operators may take a backup; connect as an operator"});
  }
  if (inbound.BeginExport(conn)) RecordOperator(from.principal, SessionId(), v1::NONE, v1::OK, ctx.out);
  applier.Export(ctx, raft, conn, request);
}

void Server::State::DescribeSelf(raft::Context& ctx, v1::StatusReply& reply) {
  standing.Describe(applier.applied(), reply);
  reply.set_hears_leader(raft.role() == raft::Role::kFollower && KnowsMaster(ctx.now));
  reply.set_conflict_index(divergence.conflict().value());
  reply.set_has_superuser(!config->superuser.empty());
  DescribeReplica(ForMaster(ctx), master, reply);
  DescribeZooKeeper(ctx, reply);
  inbound.Describe(ctx.now, reply);
}

}  // namespace bramah::replica
