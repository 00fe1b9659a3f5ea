// Whether a server takes part in a cell: founding, removal, and a directory that is stale.
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/raft/members.h"
#include "core/replica/peers/evidence.h"
#include "core/replica/server_state.h"

namespace bramah::replica {

v1::Standing Server::State::StandingAt(Time now) const {
  const v1::Configuration& configuration = raft.configuration();
  if (storage.HasMark(Mark::kRemoved)) return v1::STANDING_REMOVED;
  if (raft::FindMember(configuration, config->self) != nullptr)
    return raft.log().last() ? v1::STANDING_MEMBER : founding.standing(now);
  if (config->self > raft::LatestMember(configuration)) return v1::STANDING_JOINING;
  return raft.configured_at() <= raft.commit() ? v1::STANDING_REMOVED : v1::STANDING_MEMBER;
}

void Server::State::FollowStanding(raft::Context& ctx) {
  if (announced_in != raft.configuration_version()) Announce(ctx.out);
  const v1::Standing now = StandingAt(ctx.now);
  if (std::exchange(standing, now) == now) return;
  if (standing == v1::STANDING_CLAIMED) storage.SetMark(Mark::kClaimed);
  SOMETIMES(ctx.out.probes(), kFoundingPrevented, standing == v1::STANDING_CLAIMED || standing == v1::STANDING_OTHER_FOUNDERS);
  CoreEvent& event = ctx.out.Event(CoreEvent::kStandingChanged);
  event.reason = standing;
  event.replica = founding.met();
}

// An id that the cell has used and removed is no contradiction: command lines outlive changes of members.
void Server::State::CompareMembers(Effects& out) const {
  if (!raft.log().last()) return;
  for (const v1::Member& given : config->bootstrap.members()) {
    const ReplicaId id(given.id());
    const v1::Member* const recorded = raft::FindMember(raft.configuration(), id);
    const std::string member = absl::StrCat(given.id(), "=", given.endpoint());
    std::string text;
    if (recorded != nullptr && recorded->endpoint() != given.endpoint()) {
      text = absl::StrCat("the cell records member ", given.id(), " at ", recorded->endpoint(), ", but --members says ",
                          given.endpoint(), "; if it has moved, run 'bramah members move ", member, "', else correct --members");
    } else if (id > raft::LatestMember(raft.configuration())) {
      text = absl::StrCat("--members names replica ", given.id(),
                          ", which is no member of this cell; start it with --join, and run 'bramah members add ", member, "'");
    }
    if (text.empty()) continue;
    CoreEvent& event = out.Event(CoreEvent::kMembersDiffer);
    event.replica = id;
    event.text = out.Keep(text);
  }
}

void Server::State::OnEvidence(raft::Context& ctx, const v1::Evidence& evidence) {
  const Finding finding = Examine(evidence, {hello, boot_term, raft.configured_at()});
  // A leader that has removed itself knows it, and is handing over.
  const bool leaves = raft.role() == raft::Role::kLeader && raft::FindMember(raft.configuration(), config->self) == nullptr;
  if (finding == Finding::kNothing || (finding == Finding::kRemoved && leaves)) return;
  ctx.out.probes().Reach(finding == Finding::kStale ? ProbeId::kStaleStopped : ProbeId::kRemovalLearned);
  storage.SetMark(finding == Finding::kStale ? Mark::kStale : Mark::kRemoved);
  raft.OnClockRate(ctx, /*trusted=*/false);  // the same as for a wrong clock: it steps down, and neither stands nor votes
  FollowRole(ctx);
  if (finding != Finding::kStale) return;
  // Storage halts the replica when the mark is durable. Messages that still wait for the disk die with their connections.
  peers.CloseAll(ctx.out);
  while (!accepted.empty()) {
    const ConnId conn = accepted.begin()->first;
    ctx.out.Close(conn, CloseReason::kShutdown);
    Forget(conn);
  }
}

}  // namespace bramah::replica
