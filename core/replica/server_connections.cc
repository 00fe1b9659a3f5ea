// Who connects to a server and whom it connects to, and the frames of other replicas.
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/api/frame_rights.h"
#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/replica/peers/evidence.h"
#include "core/replica/server_state.h"

namespace bramah::replica {
namespace {

// A member that is silent for so long will hardly come back without help.
constexpr Duration kMissedAfter = 30 * kSecond;

v1::Configuration WithoutDisk(v1::Configuration configuration, ReplicaId id) {
  for (v1::Member& member : *configuration.mutable_members()) {
    if (ReplicaId(member.id()) != id) continue;
    member.set_disk_high(kNoDisk);
    member.set_disk_low(kNoDisk);
  }
  return configuration;
}

// An uncommitted entry that adds a learner, or takes one back, may be lost. The ids that it rules out can then still become
// members, and this replica would never accept such a leader. The configuration before it is committed.
Refusal JudgeCaller(const v1::Hello& ours, const raft::Raft& raft, const v1::Hello& theirs, uint64_t required) {
  Refusal refusal = Judge(ours, raft.configuration(), theirs, ReplicaId(), required);
  if (refusal.code != v1::WAS_REMOVED || raft.configured_at() <= raft.commit()) return refusal;
  v1::Configuration before;
  if (!before.ParseFromString(raft.EncodedConfigurationAt(raft.configured_at().Prev()))) return refusal;
  if (before.members().empty() || raft::IsVoter(before, ReplicaId(theirs.member()))) return refusal;
  return Judge(ours, before, theirs, ReplicaId(), required);
}

}  // namespace

void Server::State::JoinCell(raft::Context& ctx, uint64_t cell_id) {
  raft.SetCell(cell_id);
  standing.JoinCell(raft, cell_id, ctx.out);
  for (const ReplicaId member : peers.OfOtherCells(cell_id)) Refuse(ctx, member, peers.ConnOf(member), OtherCell());
  std::vector<ConnId> foreign;
  for (const auto& [conn, from] : inbound.accepted()) {
    if (AreDifferent(cell_id, from.cell_id)) foreign.push_back(conn);
  }
  for (const ConnId conn : foreign) {
    if (inbound.accepted().contains(conn)) Disconnect(ctx, conn, OtherCell());  // a channel goes with its proxy
  }
}

void Server::State::TurnAwayMisfits(raft::Context& ctx) {
  if (!standing.UpdateRequirements(raft, cell, applier.applied())) return;
  const uint64_t required = RequiredFeatures();
  for (const v1::Member& member : raft.configuration().members()) {
    const ReplicaId id(member.id());
    const v1::Hello* const theirs = peers.HelloOf(id);
    if (theirs == nullptr) continue;
    if (const Refusal refusal = JudgeFit(member, required, *theirs)) Refuse(ctx, id, peers.ConnOf(id), refusal);
  }
  // A leader goes on replicating to a former member, but no longer waits until that knows a feature [D-66].
  for (const ReplicaId id : peers.Lacking(hello().features())) {
    if (raft::FindMember(raft.configuration(), id) == nullptr) Refuse(ctx, id, peers.ConnOf(id), WasRemoved());
  }
  std::vector<std::pair<ConnId, Refusal>> misfits;
  for (const auto& [conn, from] : inbound.accepted()) {
    const v1::Member* const member = from.member ? raft::FindMember(raft.configuration(), from.member) : nullptr;
    if (member == nullptr) continue;
    v1::Hello theirs;
    theirs.set_disk_high(from.disk_high);
    theirs.set_disk_low(from.disk_low);
    theirs.set_features(from.features);
    if (const Refusal refusal = JudgeFit(*member, required, theirs)) misfits.emplace_back(conn, refusal);
  }
  for (const auto& [conn, refusal] : misfits) Disconnect(ctx, conn, refusal);
}

void Server::State::Disconnect(raft::Context& ctx, ConnId conn, const Refusal& refusal) {
  BRAMAH_CHECK(inbound.accepted().contains(conn));
  TurnAway(conn, refusal, ctx.out);
  Forget(conn);
}

void Server::State::Forget(ConnId conn) {
  inbound.Forget(conn);
  zookeeper.service().OnLinkDown(conn);
  master.OnConnDown(conn);
  if (inbound.channels().ProxyAt(conn)) ForgetProxy(conn);
}

void Server::State::Disown(raft::Context& ctx, ReplicaId member) {
  // If not now, then when it is dialled again.
  if (!raft.MayChangeMembers()) return;
  raft.ChangeMembers(ctx, WithoutDisk(raft.configuration(), member));
}

void Server::State::Refuse(raft::Context& ctx, ReplicaId member, ConnId dialled, const Refusal& refusal,
                           const v1::Evidence& evidence) {
  ReportRefusal(member, refusal.code, ctx.out);
  HangUp(ctx, dialled);
  TurnAway(dialled, refusal, ctx.out, evidence);
}

void Server::State::ReportRefusal(ReplicaId member, v1::Code code, Effects& out) {
  if (!peers.Refused(member)) return;
  CoreEvent& event = out.Event(CoreEvent::kPeerRefused);
  event.replica = member;
  event.code = code;
}

void Server::State::MissMembers(raft::Context& ctx) {
  if (raft.role() != raft::Role::kLeader) return;
  for (const v1::Member& member : raft.configuration().members()) {
    const ReplicaId id(member.id());
    const raft::Progress* const progress = raft.progress().Find(id);
    if (id == config->self || progress == nullptr) continue;
    const Time heard = raft.HeardFrom(id).value_or(progress->added_at.value_or(raft.elected_at()));
    if (ctx.now - heard > kMissedAfter) ReportRefusal(id, v1::UNAVAILABLE, ctx.out);
  }
}

void Server::State::HangUp(raft::Context& ctx, ConnId dialled) {
  const ReplicaId peer = peers.Down(ctx.now, dialled, config->dialling.retry);
  if (peer == config->self) return;
  if (peer && peer == raft.leader()) leader_lost_at = ctx.now;
  if (peer) raft.SetPeerConn(ctx, peer, ConnId());
}

void Server::State::OnDialledUp(raft::Context& ctx, ReplicaId member, const ConnUp& up) {
  if (!MaySay(up.proven, *up.peer)) return Refuse(ctx, member, up.conn, NotProven());
  if (raft::IsVoter(raft.configuration(), member) && HasReplaced(*up.peer, hello())) StandAside(ctx);
  const Refusal refusal = Judge(hello(), raft.configuration(), *up.peer, member, RequiredFeatures());
  // The features of whoever else answers at a member's address say nothing of that member [D-66].
  if (refusal.code == v1::MALFORMED || refusal.code == v1::MIXED_CELLS || refusal.code == v1::PERMISSION_DENIED ||
      refusal.code == v1::OTHER_SITE) {
    ReportRefusal(member, refusal.code, ctx.out);
    HangUp(ctx, up.conn);
    return TurnAway(up.conn, refusal, ctx.out, EvidenceAbout(raft, peers, hello(), *up.peer));
  }
  peers.Greeted(member, *up.peer);
  if (refusal) return Refuse(ctx, member, up.conn, refusal, EvidenceAbout(raft, peers, hello(), *up.peer));
  if (HasForgotten(raft, peers, hello(), *up.peer)) {
    if (peers.Doubted(member, up.peer->boot())) Disown(ctx, member);
    return Refuse(ctx, member, up.conn, OlderDirectory(), EvidenceAbout(raft, peers, hello(), *up.peer));
  }
  peers.Up(up.conn, *up.peer);
  peers.Remind(member, applier.ToldState(raft), ctx.out);
  raft.SetPeerConn(ctx, member, up.conn);
}

// Only the replica's own dial of a voter leads here, because anybody can connect to it.
void Server::State::StandAside(raft::Context& ctx) {
  if (excluded()) return;
  standing.StandAside(raft, ctx.out);
  raft.Exclude(ctx);
  FollowRole(ctx);
}

void Server::State::OnQueryEnded(raft::Context& ctx, ConnId conn, const v1::Hello* theirs) {
  const std::string asked = site.sought();
  HangUp(ctx, conn);
  if (theirs != nullptr) ctx.out.Close(conn, CloseReason::kShutdown);
  if (asked != peers.queried() || site.OnAnswer(hello(), theirs)) return;
  ctx.out.Halt(HaltReason::kOriginalRuns, absl::StrCat("replica ", config->self.value(), " runs at ", asked));
  halted = true;
}

// The vote is written before any entry of the same step, so no entry of a site is durable without it.
void Server::State::FollowSite(raft::Context& ctx) {
  if (site.Follow(raft.configuration(), raft.former_configuration(), static_cast<bool>(raft.leader()))) peers.Redial();
  if (raft.leader() && storage.hard().site != site.id()) {
    raft::HardState hard = storage.hard();
    hard.site = site.id();
    storage.SetVote(hard);
  }
  const bool site_is_new = hello().site() != site.id();
  standing.SetSite(raft, site, ctx.out);
  const bool log_is_new = hello().incarnation() == 0 && raft.log().last();
  if (site_is_new || log_is_new) GreetAnew(ctx, /*all=*/site_is_new || raft.configuration().origin() != 0);
}

// Handshakes with an empty replica pass whatever their sites and origins. So it may be connected to two cells, as when a backup
// was restored on two machines, and must not go on serving both.
void Server::State::GreetAnew(raft::Context& ctx, bool all) {
  const uint64_t origin = raft.configuration().origin();
  for (const ReplicaId member : peers.Dialled()) {
    const v1::Hello* const theirs = peers.HelloOf(member);
    if (!all && (theirs == nullptr || theirs->origin() == origin)) continue;
    const ConnId conn = peers.ConnOf(member);
    HangUp(ctx, conn);
    ctx.out.Close(conn, CloseReason::kForeign);
  }
  std::vector<ConnId> foreign;
  for (const auto& [conn, from] : inbound.accepted()) {
    const bool other_site = all && from.site != site.id();
    if (from.member && (other_site || (raft.log().last() && from.origin != origin))) foreign.push_back(conn);
  }
  for (const ConnId conn : foreign) {
    ctx.out.Close(conn, CloseReason::kForeign);
    Forget(conn);
  }
  peers.Redial();
}

void Server::State::OnConnUp(raft::Context& ctx, const ConnUp& up) {
  if (up.zookeeper) return OnZkClientUp(ctx, up);
  if (zookeeper.Owns(up.conn)) return OnZkRelayUp(ctx, up);
  const v1::Hello& theirs = *up.peer;
  const ReplicaId dialled = peers.MemberOf(up.conn);
  if (dialled == config->self) return OnQueryEnded(ctx, up.conn, up.peer);
  const bool as_member = theirs.role() == v1::Hello::PEER || theirs.role() == v1::Hello::SERVER;
  const bool of_replica = as_member && theirs.proxy().empty() && theirs.cell() == config->cell && MaySay(up.proven, theirs);
  if (of_replica) standing.Hear(ctx.now, raft, theirs, dialled);
  if (dialled) return OnDialledUp(ctx, dialled, up);
  if (!MaySay(up.proven, theirs)) return TurnAway(up.conn, NotProven(), ctx.out);
  const ReplicaId member(theirs.role() == v1::Hello::PEER ? theirs.member() : 0);
  if (const Refusal refusal = JudgeCaller(hello(), raft, theirs, RequiredFeatures())) {
    ReportRefusal(member, refusal.code, ctx.out);
    return TurnAway(up.conn, refusal, ctx.out, EvidenceAbout(raft, peers, hello(), theirs));
  }
  if (member && HasForgotten(raft, peers, hello(), theirs)) {
    ReportRefusal(member, v1::OLDER_DIRECTORY, ctx.out);
    return TurnAway(up.conn, OlderDirectory(), ctx.out, EvidenceAbout(raft, peers, hello(), theirs));
  }
  Admit(ctx, up.conn, theirs, member);
}

void Server::State::Admit(raft::Context& ctx, ConnId conn, const v1::Hello& theirs, ReplicaId member) {
  if (const std::optional<v1::Farewell> full = inbound.Admit(ctx.now, conn, theirs, member, cell.session_count())) {
    ctx.out.probes().Reach(PROBE(kClientRejected));
    return TurnAway(conn, {full->code(), full->reason()}, ctx.out);
  }
  if (member) peers.Greeted(member, theirs);
  if (theirs.session() != 0) master.OnConnUp(ForMaster(ctx), theirs);
}

void Server::State::OnConnDown(raft::Context& ctx, const ConnDown& down) {
  if (zookeeper.Owns(down.conn)) {
    inbound.ForgetZooKeeper(down.conn);
    return zookeeper.OnConnDown(ZkReplica(*this, ctx).context(), down.conn);
  }
  if (peers.MemberOf(down.conn) == config->self) return OnQueryEnded(ctx, down.conn, nullptr);
  inbound.accepted().contains(down.conn) ? Forget(down.conn) : HangUp(ctx, down.conn);
}

void Server::State::OnDeliver(raft::Context& ctx, const Deliver& deliver) {
  const ReplicaId dialled = peers.IsUp(deliver.conn) ? peers.MemberOf(deliver.conn) : ReplicaId();
  const auto* const farewell = deliver.message.As<v1::Farewell>();
  const auto* const segment = deliver.message.As<v1::ZkSegment>();
  const auto take_segment = [&] {
    zookeeper.OnSegment(ZkReplica(*this, ctx).context(), deliver.conn, *segment, deliver.date_ms);
  };
  if (segment != nullptr && zookeeper.Owns(deliver.conn)) return take_segment();
  if (farewell != nullptr && zookeeper.Owns(deliver.conn)) return OnFarewell(ctx, zookeeper.gateway().master(), *farewell);
  if (dialled && farewell != nullptr) return OnFarewell(ctx, dialled, *farewell);
  if (dialled) {
    if (excluded()) return;
    const auto* const reply = deliver.message.As<v1::AppendReply>();
    if (reply == nullptr || !reply->waits_for_disk()) peers.Fits(dialled);
    if (reply != nullptr && reply->cell_id() != 0) peers.IsOf(dialled, reply->cell_id());
    return raft.OnMessage(ctx, dialled, deliver.conn, deliver.message);
  }
  const auto it = inbound.accepted().find(deliver.conn);
  if (it == inbound.accepted().end()) return;
  if (farewell != nullptr) return OnFarewell(ctx, it->second.member, *farewell);
  const Message& message = deliver.message;
  if (const auto* ping = message.As<v1::Ping>()) return OnPing(ctx, deliver.conn, it->second, *ping);
  const Accepted& from = it->second;
  const FrameRight right = RightOf(message.kind);
  const bool of_replica = from.role == v1::Hello::PEER;
  const bool allowed =
      right == FrameRight::kAnyone || (right != FrameRight::kNobody && of_replica == (right == FrameRight::kReplica));
  if (!allowed || (from.role == v1::Hello::ASKER && message.kind != MessageKind::kStatusRequest))
    return ctx.out.probes().Reach(PROBE(kMalformedMessage));
  if (const auto* relay = message.As<v1::Relay>()) return OnRelay(ctx, deliver.conn, *relay);
  if (right != FrameRight::kReplica) return OnClientFrame(ctx, deliver.conn, from, message);
  if (segment != nullptr) return take_segment();
  if (const auto* state = message.As<v1::StateDigest>()) return OnState(ctx, from, *state);
  if (excluded()) return;
  if (!site.Admits(from.site)) return Disconnect(ctx, deliver.conn, OtherSite());
  if (!divergence.Admits(raft.log(), raft.commit(), raft.term(), message)) {
    return peers.Remind(from.member, applier.ToldState(raft), ctx.out, divergence.conflict());
  }
  if (const auto* append = message.As<v1::AppendRequest>()) standing.HearLeader(ctx.now, *append);
  raft.OnMessage(ctx, from.member, deliver.conn, message);
}

void Server::State::OnFarewell(raft::Context& ctx, ReplicaId member, const v1::Farewell& farewell) {
  if (!member) return;  // of a client
  ReportRefusal(member, farewell.code(), ctx.out);
  OnFinding(ctx, standing.OnEvidence(ctx, raft, farewell.evidence()));
}

void Server::State::OnFinding(raft::Context& ctx, Finding finding) {
  if (finding == Finding::kNothing) return;
  raft.Exclude(ctx);
  FollowRole(ctx);
  if (finding != Finding::kStale) return;
  // Storage halts the replica when the mark is durable. Messages that still wait for the disk die with their connections.
  peers.CloseAll(ctx.out);
  while (!inbound.accepted().empty()) {
    const ConnId conn = inbound.accepted().begin()->first;
    ctx.out.Close(conn, CloseReason::kShutdown);
    Forget(conn);
  }
}

void Server::State::OnState(raft::Context& ctx, const Accepted& from, const v1::StateDigest& state) {
  applier.Hear(from.member, {LogIndex(state.index()), state.digest()});
  peers.KeepIfAgreed(from.member, raft.log());
  peers.Held(from.member, from.boot, from.disk_low, LogIndex(state.held()), state.held_fingerprint());
  OnFinding(ctx, Standing::OnReminder(ctx, raft, state));
}

}  // namespace bramah::replica
