// Where the server meets its ZooKeeper front end: what that may use of the replica, and which connections are its.
#include <algorithm>
#include <optional>
#include <string>

#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/replica/peers/evidence.h"
#include "core/replica/server_state.h"

namespace bramah::replica {

ReplicaId Server::State::ZkReplica::id() const { return s_.config->self; }

zk::Route Server::State::ZkReplica::route() const {
  zk::Route route;
  route.term = s_.raft.term();
  route.here = leads();
  route.patience = 6 * s_.raft.configuration().election_min_ns();
  const bool known = s_.KnowsMaster(ctx_.now) && raft::FindMember(s_.raft.configuration(), s_.raft.leader()) != nullptr;
  if (known) route.master = s_.raft.leader();
  const bool silent = !route.here && ctx_.now - s_.leader_known_at > route.patience;
  route.cut_off = silent || s_.standing.current() != v1::STANDING_MEMBER;
  return route;
}

void Server::State::ZkReplica::Dial(ConnId conn, ReplicaId member) {
  const v1::Member* const target = raft::FindMember(s_.raft.configuration(), member);
  BRAMAH_CHECK(target != nullptr);
  v1::Hello& said = ctx_.out.Connect(conn, s_.site.EndpointOf(s_.raft.configuration(), *target));
  said = s_.standing.hello();
  said.set_dialled(member.value());
}

const zk::Store* Server::State::ZkReplica::store() const { return s_.cell.zookeeper(); }

Position Server::State::ZkReplica::applied() const { return s_.cell.PositionOf(s_.applier.applied()); }

bool Server::State::ZkReplica::leads() const { return s_.raft.role() == raft::Role::kLeader; }

zk::Followers Server::State::ZkReplica::followers() const {
  zk::Followers followers;
  const v1::Configuration& configuration = s_.raft.configuration();
  for (const v1::Member& member : configuration.members()) {
    const ReplicaId other(member.id());
    const std::optional<Time> heard = leads() && other != id() ? s_.raft.HeardFrom(other) : std::nullopt;
    if (!heard.has_value() || ctx_.now - *heard > 2 * configuration.election_min_ns()) continue;
    ++followers.heard;
    if (raft::IsVoter(configuration, other)) ++followers.synced;
  }
  return followers;
}

bool Server::State::ZkReplica::serves() const { return s_.master.phase() == Phase::kServing && OpeningWait() == 0; }

// A restored cell waits a minute for the clients of its predecessor, which is too short for a longer session timeout [D-80].
// A restore ends all sessions, so one that exists shows that an earlier master has done the waiting.
Duration Server::State::ZkReplica::OpeningWait() const {
  const Time opens_at = s_.raft.configuration().opens_at_ns();
  const Duration longer = s_.config->zookeeper.timeout_max - 60 * kSecond;
  if (opens_at == 0 || longer <= 0 || (store() != nullptr && store()->sessions().size() > 0)) return 0;
  return std::max(ctx_.now, s_.raft.WhenClusterTime(opens_at + longer)) - ctx_.now;
}

std::string Server::State::ZkReplica::Admit(ConnId conn, const std::string& principal, SessionId session) {
  const bool lives = store() != nullptr && store()->sessions().Find(session) != nullptr;
  const auto full = s_.inbound.AdmitZooKeeper(conn, principal, lives ? session : SessionId(), s_.cell.session_count());
  return full.has_value() ? full->reason() : "";
}

void Server::State::ZkReplica::HasSession(ConnId conn) { s_.inbound.ZooKeeperHasSession(conn); }

// Longer than a leader that commits entries stays without a majority.
Duration Server::State::ZkReplica::authority_margin() const { return 2 * s_.raft.configuration().election_min_ns(); }

bool Server::State::ZkReplica::LedRecently() const { return ctx_.now - s_.raft.confirmed_at() <= authority_margin(); }

Time Server::State::ZkReplica::ChargeRequest(const std::string& principal, Time arrived) {
  return s_.inbound.pace().Charge(ctx_.now, principal, arrived);
}

void Server::State::ZkReplica::ChargeResponse(const std::string& principal, size_t bytes) {
  s_.inbound.pace().Answered(ctx_.now, principal, bytes);
}

bool Server::State::ZkReplica::HasRoom(SessionId session, uint64_t bytes) const {
  return s_.master.writes().HasRoom(session, bytes);
}

bool Server::State::ZkReplica::WaitsForDisk(uint64_t bytes) const { return s_.master.writes().ExternalWaitsForDisk(bytes); }

void Server::State::ZkReplica::BeginWrite(SessionId session, uint64_t bytes) { s_.master.writes().BeginExternal(session, bytes); }

void Server::State::ZkReplica::EndWrite(SessionId session, uint64_t bytes) { s_.master.writes().EndExternal(session, bytes); }

bool Server::State::ZkReplica::HasLease() const {
  return s_.config->read_mode == ReadMode::kLease && ctx_.now < s_.raft.AuthorityUntil();
}

uint64_t Server::State::ZkReplica::StartRound() { return s_.raft.StartRound(ctx_); }

uint64_t Server::State::ZkReplica::ConfirmedRound() const { return s_.raft.ConfirmedRound(); }

bool Server::State::ZkReplica::MayPropose() const { return leads() && !s_.transfer.closed(); }

Position Server::State::ZkReplica::Propose(SessionId session, int32_t xid, std::string_view transaction) {
  v1::Command& command = s_.zk_command;
  command.set_kind(v1::ZOOKEEPER);
  command.set_session(session.value());
  command.set_seq(static_cast<uint32_t>(xid));
  command.mutable_contents()->assign(transaction);
  const std::optional<LogIndex> index = s_.raft.Propose(ctx_, raft::EntryKind::kCommand, command.SerializeAsString());
  return index.has_value() ? s_.cell.PositionOf(*index) : Position();  // refused: the mastership is over
}

MacKey Server::State::ZkReplica::secret() const { return s_.secret; }

void Server::State::OnZkClientUp(raft::Context& ctx, const ConnUp& up) {
  const bool certified = up.proven != nullptr && up.proven->principal == up.peer->principal();
  zookeeper.gateway().OnClientUp(ZkReplica(*this, ctx).context(), up.conn, {up.peer->address(), up.peer->principal(), certified});
}

void Server::State::OnZkRelayUp(raft::Context& ctx, const ConnUp& up) {
  Refusal refusal =
      MaySay(up.proven, *up.peer) ? Judge(hello(), raft.configuration(), *up.peer, zookeeper.gateway().master()) : NotProven();
  if (MaySay(up.proven, *up.peer) && HasForgotten(raft, peers, hello(), *up.peer)) {
    if (!refusal) refusal = OlderDirectory();
    SendFarewell(up.conn, refusal, ctx.out, EvidenceAbout(raft, peers, hello(), *up.peer));
  }
  zookeeper.gateway().OnRelayUp(ZkReplica(*this, ctx).context(), refusal.reason);
}

void Server::State::SettleZooKeeper(raft::Context& ctx) {
  leader_known_at = raft.role() == raft::Role::kLeader ? ctx.now : std::max(leader_known_at, raft.heard_at());
  if (zookeeper.idle() && cell.zookeeper() == nullptr) return;
  zookeeper.Settle(ZkReplica(*this, ctx).context());
  for (const ConnId conn : zookeeper.gateway().TakeClosed()) inbound.ForgetZooKeeper(conn);
}

void Server::State::DescribeZooKeeper(raft::Context& ctx, v1::StatusReply& reply) {
  if (master.phase() == Phase::kServing) reply.set_opens_ns(ZkReplica(*this, ctx).OpeningWait());
  const zk::Store* const store = cell.zookeeper();
  if (store == nullptr && zookeeper.gateway().traffic().received == 0 && zookeeper.idle()) return;
  v1::ZooKeeperState& state = *reply.mutable_zookeeper();
  state.set_znodes(store == nullptr ? 0 : store->tree().nodes().size());
  state.set_sessions(store == nullptr ? 0 : store->sessions().size());
  state.set_connections(zookeeper.gateway().clients().size());
  state.set_requests(zookeeper.gateway().traffic().received);
  state.set_watches(zookeeper.service().watches().size());
  state.set_dropped(zookeeper.service().dropped());
}

}  // namespace bramah::replica
