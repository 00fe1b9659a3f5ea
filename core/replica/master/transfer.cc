#include "core/replica/master/transfer.h"

#include <algorithm>

#include "core/raft/quorum.h"

namespace bramah::replica {
namespace {

bool IsConnected(const Peers& peers, ReplicaId member) { return peers.IsUp(peers.ConnOf(member)); }

bool MaySucceed(const Peers& peers, const v1::Member& member) {
  const bool stays = member.seat() == v1::SEAT_VOTER || member.seat() == v1::SEAT_JOINING;
  return stays && IsConnected(peers, ReplicaId(member.id()));
}

// Whether the connected members are enough to elect one of them, with this replica's own vote.
bool IsPossible(const MasterContext& m, const Peers& peers) {
  const v1::Configuration& configuration = m.raft.configuration();
  const auto would_vote = [&](ReplicaId id) { return id == m.raft.self() || IsConnected(peers, id); };
  const bool enough = raft::ReachedByQuorum<int>(configuration, m.raft.refinements().election_quorum, would_vote);
  return enough && std::any_of(configuration.members().begin(), configuration.members().end(),
                               [&](const v1::Member& member) { return MaySucceed(peers, member); });
}

}  // namespace

void Transfer::Ask(MasterContext& m, const Peers& peers, ReplicaId successor) {
  if (under_way() || m.raft.role() != raft::Role::kLeader || !IsPossible(m, peers)) return;
  stage_ = Stage::kCaches;
  successor_ = successor;
  asked_at_ = m.ctx.now;
}

void Transfer::Continue(MasterContext& m, Master& master, const Peers& peers, bool knows_master) {
  if (!under_way()) return;
  const bool leads = m.raft.role() == raft::Role::kLeader;
  const bool late = m.ctx.now - asked_at_ > 2 * m.raft.configuration().election_min_ns();
  if (late || !IsPossible(m, peers) || (!leads && (stage_ != Stage::kGiven || knows_master))) {
    stage_ = Stage::kNone;
    return master.LetCache(true);
  }
  if (!leads) return;
  master.LetCache(false);
  if (m.ctx.now < master.caches_until()) return;  // the next round of heartbeats comes soon
  stage_ = Stage::kClosed;
  if (m.applied != m.raft.log().last()) return;
  for (const v1::Member& member : m.raft.configuration().members()) {
    const ReplicaId successor(member.id());
    if (successor_ && successor != successor_) continue;
    if (!MaySucceed(peers, member) || !m.raft.HasAll(successor)) continue;
    stage_ = Stage::kGiven;
    return m.raft.Transfer(m.ctx, successor);
  }
}

}  // namespace bramah::replica
