// Changes of members by the leader [Diss §4]: one at a time, each step an entry that is in force as soon as it is in the log.
#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/raft/raft.h"

namespace bramah::raft {

// Until an entry of its own term is committed, a leader may have overlooked that the change before it lives on elsewhere [Diss
// errata].
bool Raft::MayChangeMembers() const {
  return role_ == Role::kLeader && commit_ >= term_start_ && configurations_.index() <= commit_ && !IsJoint(configuration());
}

bool Raft::Reaches(ReplicaId peer) const {
  const ConnId* const conn = peer_conns_.Find(peer);
  return conn != nullptr && *conn;
}

LogIndex Raft::MatchOf(ReplicaId peer) const {
  const Progress* const progress = progress_.Find(peer);
  return progress == nullptr ? LogIndex() : progress->match;
}

std::optional<Time> Raft::HeardFrom(ReplicaId peer) const {
  const Progress* const progress = progress_.Find(peer);
  return progress == nullptr ? std::nullopt : progress->heard_at;
}

LogIndex Raft::ChangeMembers(Context& ctx, const v1::Configuration& next) {
  BRAMAH_CHECK(MayChangeMembers());
  return ProposeConfiguration(ctx, next);
}

LogIndex Raft::ProposeConfiguration(Context& ctx, const v1::Configuration& next) {
  const std::optional<LogIndex> index = Propose(ctx, EntryKind::kConfiguration, next.SerializeAsString());
  for (const v1::Member& member : configuration().members()) {
    const ReplicaId id(member.id());
    if (progress_.contains(id)) continue;
    progress_[id].next = *index;
    progress_[id].added_at = ctx.now;
    // It may have been connected before it was a member.
    SendHeartbeat(ctx, id);
  }
  CoreEvent& event = ctx.out.Event(CoreEvent::kMembersChanged);
  event.term = term_;
  event.index = *index;
  return *index;
}

// The next step of the change that is under way, whoever began it.
void Raft::ContinueChange(Context& ctx) {
  if (configurations_.settled() || commit_ < term_start_ || configurations_.index() > commit_) return;
  if (IsJoint(configuration())) {
    ProposeConfiguration(ctx, Settled(configuration()));
    return;
  }
  for (const v1::Member& member : configuration().members()) {
    const ReplicaId id(member.id());
    if (member.seat() != v1::SEAT_LEARNER || !HasCaughtUp(ctx.now, progress_[id])) continue;
    ProposeConfiguration(ctx, WithJoining(configuration(), id));
    return;
  }
}

// It has all that there was when it was last asked for, and got that sooner than anybody would miss a leader: so what came
// meanwhile will not hold up the cell when its word is needed [D-59].
bool Raft::HasCaughtUp(Time now, Progress& progress) const {
  if (progress.catch_up_to && progress.match < progress.catch_up_to) return false;
  const bool soon = progress.catch_up_to && now - progress.catch_up_since <= ElectionMin();
  progress.catch_up_to = log_.last();
  progress.catch_up_since = now;
  return soon;
}

}  // namespace bramah::raft
