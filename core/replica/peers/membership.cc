#include "core/replica/peers/membership.h"

#include <algorithm>
#include <optional>
#include <string>

#include "core/api/command_kinds.h"
#include "core/api/host.h"
#include "core/raft/members.h"
#include "core/raft/quorum.h"

namespace bramah::replica {
namespace {

using raft::FindMember;
using raft::IsVoter;

constexpr size_t kEndpointBytesMax = 300;  // a DNS name, and a port

// It is as was asked for, or on the way there.
bool IsMade(const v1::Configuration& now, const v1::MemberChange& change) {
  const v1::Member* const leaving = FindMember(now, ReplicaId(change.leaves()));
  const bool was_member = ReplicaId(change.leaves()) <= raft::LatestMember(now);
  const bool leaves = leaving == nullptr ? was_member : leaving->seat() == v1::SEAT_LEAVING;
  if (!change.has_joins()) return leaves;
  const v1::Member* const joining = FindMember(now, ReplicaId(change.joins().id()));
  const bool waits = joining != nullptr && joining->seat() == v1::SEAT_LEARNER && joining->replaces() == change.leaves();
  return joining != nullptr && joining->endpoint() == change.joins().endpoint() && (leaves || waits);
}

bool HasPlace(const v1::Member& member) {
  return member.id() != 0 && !member.endpoint().empty() && member.endpoint().size() <= kEndpointBytesMax;
}

// The member that `leaves` may hand its endpoint to the one that replaces it, as when a machine gets a new disk.
bool IsTaken(const v1::Configuration& now, const std::string& endpoint, uint32_t leaves = 0) {
  return std::any_of(now.members().begin(), now.members().end(),
                     [&](const v1::Member& member) { return member.endpoint() == endpoint && member.id() != leaves; });
}

// Wildcards count too, because they lead to the machine that dials them.
bool IsLoopbackEndpoint(const std::string& endpoint) {
  return KindOfHost(std::string_view(endpoint).substr(0, endpoint.rfind(':'))) != HostKind::kOther;
}

// The master may reach such an endpoint on its own machine, but the other members cannot.
bool IsOnlyLoopback(const v1::Configuration& now, const std::string& endpoint) {
  const auto is_loopback = [](const v1::Member& member) { return IsLoopbackEndpoint(member.endpoint()); };
  return IsLoopbackEndpoint(endpoint) && std::none_of(now.members().begin(), now.members().end(), is_loopback);
}

v1::Code JudgeNewcomer(const v1::Configuration& now, const v1::Member& newcomer, uint32_t leaves) {
  if (!HasPlace(newcomer)) return v1::MALFORMED;
  if (newcomer.id() <= raft::LatestMember(now).value()) return v1::NUMBER_USED;
  if (IsTaken(now, newcomer.endpoint(), leaves)) return v1::ENDPOINT_TAKEN;
  if (IsOnlyLoopback(now, newcomer.endpoint())) return v1::LOOPBACK_ENDPOINT;
  return now.members_size() < static_cast<int>(raft::kMembersMax) ? v1::OK : v1::TOO_MANY_MEMBERS;
}

// Whether those who answer would be enough for its decisions. A machine that went down without a word is connected for a while
// yet, and may come back without its disk.
bool CanDecide(const raft::Raft& raft, Time now, const v1::Configuration& configuration) {
  const auto answers = [&](ReplicaId id) {
    if (id == raft.self()) return true;
    const std::optional<Time> heard = raft.HeardFrom(id);
    return raft.Reaches(id) && heard.has_value() && now - *heard <= configuration.election_min_ns();
  };
  return raft::ReachedByQuorum<int>(configuration, raft::kMajority, answers) == 1;
}

// Nobody's vote changes with that, but its entry must not come between the steps of another change.
v1::Code MoveMember(raft::Context& ctx, raft::Raft& raft, const v1::MemberChange& change) {
  const v1::Configuration& now = raft.configuration();
  if (!HasPlace(change.moves()) || change.has_joins() || change.leaves() != 0) return v1::MALFORMED;
  const v1::Member* const member = FindMember(now, ReplicaId(change.moves().id()));
  if (member == nullptr) return v1::NOT_FOUND;
  if (member->endpoint() == change.moves().endpoint()) return v1::OK;
  if (IsTaken(now, change.moves().endpoint())) return v1::ENDPOINT_TAKEN;
  if (now.members_size() > 1 && IsOnlyLoopback(now, change.moves().endpoint())) return v1::LOOPBACK_ENDPOINT;
  if (!raft.MayChangeMembers() || !raft::IsSettled(now)) return v1::MEMBERS_CHANGING;
  raft.ChangeMembers(ctx, raft::WithEndpoint(now, change.moves()));
  return v1::OK;
}

// For how long this leader has not heard the member.
Duration SilenceOf(const raft::Raft& raft, Time now, ReplicaId id) {
  return id == raft.self() ? 0 : now - raft.HeardFrom(id).value_or(raft.elected_at());
}

void DescribeEach(const raft::Raft& raft, Time now, const v1::Configuration& configuration,
                  google::protobuf::RepeatedPtrField<v1::MemberState>& members) {
  if (raft.role() != raft::Role::kLeader) return;
  for (const v1::Member& member : configuration.members()) {
    const ReplicaId id(member.id());
    v1::MemberState& state = *members.Add();
    state.set_id(member.id());
    state.set_leads(id == raft.self());
    state.set_reached(id == raft.self() || raft.Reaches(id));
    if (id == raft.self()) continue;
    state.set_behind(raft.log().last() - raft.MatchOf(id));
    state.set_silent_ns(SilenceOf(raft, now, id));
    state.set_unheard(!raft.HeardFrom(id).has_value());
    const raft::Progress* const progress = raft.progress().Find(id);
    if (progress == nullptr) continue;
    state.set_tried_ns(now - progress->added_at.value_or(raft.elected_at()));
    if (progress->match >= raft.commit()) continue;
    const LogIndex lacked = progress->match.Next();
    const Duration age = lacked > raft.log().base() ? raft.ClusterTime(now) - raft.log().TimeAt(lacked) : kNever;
    state.set_behind_ns(std::min(age, now - progress->current_at.value_or(now - state.tried_ns())));
  }
}

}  // namespace

void DescribeMembers(const raft::Raft& raft, Time now, google::protobuf::RepeatedPtrField<v1::MemberState>& members) {
  DescribeEach(raft, now, raft.configuration(), members);
}

void DescribeMembers(const raft::Raft& raft, Time now, v1::Outcome& outcome) {
  *outcome.mutable_configuration() = raft.committed_configuration();
  outcome.set_applied_index(raft.commit().value());
  DescribeEach(raft, now, outcome.configuration(), *outcome.mutable_members());
}

v1::Code ChangeMembers(raft::Context& ctx, raft::Raft& raft, const v1::MemberChange& change) {
  const v1::Configuration& now = raft.configuration();
  const ReplicaId leaves(change.leaves());
  if (change.has_moves()) return MoveMember(ctx, raft, change);
  if (!change.has_joins() && !leaves) return v1::MALFORMED;
  if (IsMade(now, change)) return v1::OK;
  const bool takes_back = leaves && !change.has_joins() && !IsVoter(now, leaves);
  if (!raft.MayChangeMembers() || !(raft::IsSettled(now) || takes_back)) return v1::MEMBERS_CHANGING;
  if (leaves && FindMember(now, leaves) == nullptr) return v1::NOT_FOUND;
  if (leaves && SilenceOf(raft, ctx.now, leaves) < change.silent_ns()) return v1::MEMBER_ANSWERS;
  if (change.has_joins()) {
    if (const v1::Code code = JudgeNewcomer(now, change.joins(), change.leaves()); code != v1::OK) return code;
    SOMETIMES(ctx.out.probes(), kMemberReplaced, change.silent_ns() > 0);
    raft.ChangeMembers(ctx, raft::WithLearner(now, change.joins(), leaves));
    return v1::OK;
  }
  const v1::Configuration next = raft::WithLeaving(now, leaves);
  if (!CanDecide(raft, ctx.now, next)) return v1::QUORUM_AT_RISK;
  raft.ChangeMembers(ctx, next);
  return v1::OK;
}

}  // namespace bramah::replica
