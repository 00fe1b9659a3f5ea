// The frames of clients: admission, rights, and the responses that need no master.
#include <optional>
#include <string>
#include <utility>

#include "core/replica/clients/rights.h"
#include "core/replica/server_state.h"
#include "core/replica/status.h"

namespace bramah::replica {
namespace {

// After so many missed heartbeats the leader may be gone.
constexpr int kHeartbeatsMissed = 3;
// Principals whose load a status reports.
constexpr size_t kBusiestReported = 3;
// About the size of one name in a listing, with its metadata.
constexpr size_t kChildBytes = 40;

void AddCounter(v1::StatusReply& reply, const char* name, uint64_t value, uint64_t limit) {
  v1::Counter& counter = *reply.add_counters();
  counter.set_name(name);
  counter.set_value(value);
  counter.set_limit(limit);
}

}  // namespace

void Server::State::OnClientFrame(raft::Context& ctx, ConnId conn, Accepted& from, const Message& message) {
  if (const auto* request = message.As<v1::Request>()) {
    if (pace.Pass(ctx.now, conn, *request)) return OnRequest(ctx, conn, from, *request);
    ctx.out.probes().Reach(ProbeId::kRequestDelayed);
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
    if (const std::optional<v1::Farewell> full = redirects ? std::nullopt : DoorOf(conn).AskForSession(conn, SessionsAt(conn))) {
      ctx.out.probes().Reach(ProbeId::kClientRejected);
      return Disconnect(ctx, conn, {full->code(), full->reason()});
    }
    from.nonce = {create->nonce_high(), create->nonce_low()};
  }
  if (KnowsMaster(ctx.now) || !seekers.Keep(ctx.now, conn, message)) AnswerClient(ctx, conn, from, message);
}

// Without a master the request is dropped: its client also sends a KeepAlive, and the request again when that is answered.
void Server::State::OnRequest(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Request& request) {
  if (request.stale()) return AnswerStale(ctx, conn, from.principal, request);
  if (KnowsMaster(ctx.now)) AnswerClient(ctx, conn, from, {MessageKind::kRequest, &request});
}

void Server::State::ResumeRequests(raft::Context& ctx) {
  for (uint32_t work = 0; work < config->step_work_max; ++work) {
    const std::optional<admission::Pace::Request> next = pace.Next(ctx.now);
    if (!next.has_value()) break;
    OnRequest(ctx, next->conn, accepted.at(next->conn), next->message);
  }
  if (pace.due() != kNever) ctx.out.Arm(TimerId::kAdmission, pace.due());
}

void Server::State::ChargeResponses(raft::Context& ctx, size_t first) {
  for (const Effects::Ref ref : ctx.out.ops().subspan(first)) {
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = ctx.out.send(ref);
    const Message sent{send.kind, send.body};
    if (const auto* reply = sent.As<v1::Reply>()) {
      const size_t children = static_cast<size_t>(reply->outcome().children_size());
      pace.Answered(ctx.now, send.to, reply->outcome().contents().size() + children * kChildBytes);
    } else if (const auto* created = sent.As<v1::CreateSessionReply>(); created != nullptr && created->code() == v1::OK) {
      DoorOf(send.to).HasSession(send.to);
    }
  }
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
  return raft.leader() && raft.heard_at() > leader_lost_at && now - raft.heard_at() <= kHeartbeatsMissed * config->heartbeat;
}

// After the time of an election they may find more elsewhere: this replica may be cut off.
void Server::State::AnswerSeekers(raft::Context& ctx) {
  if (seekers.empty()) return;
  if (!KnowsMaster(ctx.now) && ctx.now - seekers.since() <= 2 * raft.configuration().election_min_ns()) return;
  seekers.AnswerAll([&](ConnId conn, const Message& question) {
    const auto from = accepted.find(conn);
    if (from != accepted.end()) AnswerClient(ctx, conn, from->second, question);
  });
}

// From what is applied here, whoever is master. Who has seen more than that is told to ask another replica: waiting here
// would need an end of its own, and the client has others to try. Before the first entry there is no state to show.
void Server::State::AnswerStale(raft::Context& ctx, ConnId conn, const std::string& principal, const v1::Request& request) {
  const v1::Command& question = request.command();
  const bool fits = question.kind() == v1::GET_CONTENTS || question.kind() == v1::GET_STAT || question.kind() == v1::READ_DIR;
  v1::Reply& reply = ctx.out.Send<v1::Reply>(conn);
  reply.set_id(request.id());
  reply.set_applied_index(applied.value());
  v1::Outcome& outcome = *reply.mutable_outcome();
  if (!fits) {
    ctx.out.probes().Reach(ProbeId::kMalformedMessage);
    outcome.set_code(v1::MALFORMED);
  } else if (applied == LogIndex() || applied.value() < request.applied_at_least()) {
    outcome.set_code(v1::UNAVAILABLE);
    const MasterContext m = ForMaster(ctx);
    master.Locate(m, *reply.mutable_located());
  } else {
    cell.ReadPath(principal, question, outcome);
  }
}

// The right is checked for every chunk, by the state that is applied here. A replica that lags does not deny it: the client may
// have become an operator since.
void Server::State::AnswerBackup(raft::Context& ctx, ConnId conn, Accepted& from, const v1::SnapshotRequest& request) {
  if (cell.id() == 0 || applied.value() < request.applied_at_least()) {
    ctx.out.Send<v1::SnapshotChunk>(conn);  // not ready
    return;
  }
  if (!IsOperator(*config, cell, from.principal)) {
    RecordOperator(from.principal, SessionId(), v1::NONE, v1::PERMISSION_DENIED, ctx.out);
    return Disconnect(ctx, conn, {v1::PERMISSION_DENIED, "only operators may take a backup; connect as an operator"});
  }
  if (!std::exchange(from.exports, true)) RecordOperator(from.principal, SessionId(), v1::NONE, v1::OK, ctx.out);
  handout.Answer(ctx, raft, applied, compaction, conn, request);
}

void Server::State::DescribeSelf(raft::Context& ctx, v1::StatusReply& reply) {
  reply.set_cell_id(hello.cell_id());
  reply.set_standing(view.standing);
  reply.set_has_superuser(!config->superuser.empty());
  DescribeReplica(ForMaster(ctx), master, reply);
  DescribeZooKeeper(reply);
  AddCounter(reply, "clients", door.clients(), door.limits().clients);
  if (!channels.proxies().empty()) {
    AddCounter(reply, "proxies", channels.proxies().size(), 0);
    AddCounter(reply, "proxied_clients", channel_door.clients(), channel_door.limits().clients);
  }
  AddCounter(reply, "refused_full", door.refused_full(), 0);
  AddCounter(reply, "refused_principal", door.refused_principal(), door.limits().clients_of_one());
  AddCounter(reply, "requests_slowed", pace.slowed(), config->admission.rate);
  for (v1::PrincipalLoad& load : pace.Busiest(ctx.now, kBusiestReported)) *reply.add_busiest() = std::move(load);
}

}  // namespace bramah::replica
