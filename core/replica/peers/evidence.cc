#include "core/replica/peers/evidence.h"

#include <algorithm>

#include "core/raft/members.h"
#include "core/replica/peers/greeting.h"

namespace bramah::replica {
namespace {

uint32_t LatestVoter(const v1::Configuration& configuration) {
  uint32_t latest = 0;
  for (const v1::Member& member : configuration.members()) {
    if (member.seat() != v1::SEAT_LEARNER) latest = std::max(latest, member.id());
  }
  return latest;
}

// What another boot of the member has acknowledged to this replica as its leader.
LogIndex AcknowledgedBefore(const raft::Raft& raft, const Peers& peers, const v1::Hello& theirs) {
  const ReplicaId member(theirs.member());
  return raft.role() == raft::Role::kLeader && peers.BootOf(member) != theirs.boot() ? raft.MatchOf(member) : LogIndex();
}

bool IsExcluded(const v1::Configuration& configuration, ReplicaId id) {
  const v1::Member* const member = raft::FindMember(configuration, id);
  return member == nullptr ? id <= raft::LatestMember(configuration)
                           : member->disk_high() == kNoDisk && member->disk_low() == kNoDisk;
}

}  // namespace

// A committed entry stays on a disk for ever. One that was acknowledged to this leader could be replaced only by a later leader.
// And a member becomes a voter only after the entry that made it a learner was committed, which needs an only voter [ST-12].
bool HasForgotten(const raft::Raft& raft, const Peers& peers, const v1::Hello& ours, const v1::Hello& theirs) {
  const LogIndex last(theirs.last_index());
  if (last < peers.HeldBefore(ReplicaId(theirs.member()), theirs.boot())) return true;
  if (last < AcknowledgedBefore(raft, peers, theirs) && Term(theirs.last_term()) <= raft.term()) return true;
  const bool one_cell = ours.cell_id() != 0 && ours.cell_id() == theirs.cell_id();
  return one_cell && theirs.alone_upto() != 0 && theirs.alone_upto() < LatestVoter(raft.configuration());
}

v1::Evidence EvidenceAbout(const raft::Raft& raft, const Peers& peers, const v1::Hello& ours, const v1::Hello& theirs) {
  v1::Evidence evidence;
  const ReplicaId member(theirs.member());
  if (ours.cell_id() == 0 || ours.cell_id() != theirs.cell_id() || theirs.role() == v1::Hello::CLIENT) return evidence;
  if (ours.site() != theirs.site()) return evidence;
  evidence.set_cell_id(ours.cell_id());
  evidence.set_incarnation(ours.incarnation());
  evidence.set_boot(theirs.boot());
  evidence.set_latest_voter(LatestVoter(raft.configuration()));
  if (IsExcluded(raft.committed_configuration(), member)) evidence.set_removed_at(raft.commit().value());
  if (!peers.KnowsOnlyDisk(member, theirs.disk_low())) return evidence;
  evidence.set_held(peers.HeldBefore(member, theirs.boot()).value());
  evidence.set_acked_term(raft.term().value());
  evidence.set_acked_index(AcknowledgedBefore(raft, peers, theirs).value());
  return evidence;
}

Finding Examine(const v1::Evidence& evidence, const OwnRecord& own) {
  const v1::Hello& self = own.hello;
  const bool of_own_cell =
      evidence.cell_id() != 0 && evidence.cell_id() == self.cell_id() && evidence.incarnation() == self.incarnation();
  if (!of_own_cell || evidence.boot() != self.boot()) return Finding::kNothing;
  const bool lacks_committed = self.last_index() < evidence.held();
  const bool lacks_acknowledged = self.last_index() < evidence.acked_index() && own.boot_term <= Term(evidence.acked_term());
  const bool lacks_members = self.alone_upto() != 0 && self.alone_upto() < evidence.latest_voter();
  if (lacks_committed || lacks_acknowledged || lacks_members) return Finding::kStale;
  return evidence.removed_at() != 0 && own.configured_at <= LogIndex(evidence.removed_at()) ? Finding::kRemoved
                                                                                            : Finding::kNothing;
}

}  // namespace bramah::replica
