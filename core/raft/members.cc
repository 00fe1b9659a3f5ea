#include "core/raft/members.h"

#include <algorithm>
#include <utility>

namespace bramah::raft {
namespace {

void Seat(v1::Configuration& configuration, uint32_t id, v1::Seat seat) {
  for (v1::Member& member : *configuration.mutable_members()) {
    if (member.id() == id) member.set_seat(seat);
  }
}

template <class Predicate>
void RemoveIf(v1::Configuration& configuration, Predicate gone) {
  auto& members = *configuration.mutable_members();
  members.erase(std::remove_if(members.begin(), members.end(), gone), members.end());
}

}  // namespace

ReplicaId LatestMember(const v1::Configuration& configuration) {
  uint32_t latest = configuration.latest_member();
  for (const v1::Member& member : configuration.members()) latest = std::max(latest, member.id());
  return ReplicaId(latest);
}

const v1::Member* FindMember(const v1::Configuration& configuration, ReplicaId id) {
  for (const v1::Member& member : configuration.members()) {
    if (ReplicaId(member.id()) == id) return &member;
  }
  return nullptr;
}

bool IsVoter(const v1::Configuration& configuration, ReplicaId id) {
  const v1::Member* const member = FindMember(configuration, id);
  return member != nullptr && member->seat() != v1::SEAT_LEARNER;
}

bool DecidesAlone(const v1::Configuration& configuration, ReplicaId id) {
  return std::all_of(configuration.members().begin(), configuration.members().end(), [id](const v1::Member& member) {
    return (ReplicaId(member.id()) == id) == (member.seat() != v1::SEAT_LEARNER);
  });
}

bool IsJoint(const v1::Configuration& configuration) {
  return std::any_of(configuration.members().begin(), configuration.members().end(), [](const v1::Member& member) {
    return member.seat() == v1::SEAT_JOINING || member.seat() == v1::SEAT_LEAVING;
  });
}

bool IsSettled(const v1::Configuration& configuration) {
  return std::all_of(configuration.members().begin(), configuration.members().end(),
                     [](const v1::Member& member) { return member.seat() == v1::SEAT_VOTER; });
}

v1::Configuration WithLearner(v1::Configuration configuration, v1::Member member, ReplicaId replaces) {
  member.set_seat(v1::SEAT_LEARNER);
  member.set_replaces(replaces.value());
  configuration.set_latest_member(member.id());
  *configuration.add_members() = std::move(member);
  return configuration;
}

v1::Configuration WithJoining(v1::Configuration configuration, ReplicaId learner) {
  const v1::Member* const member = FindMember(configuration, learner);
  const uint32_t replaces = member == nullptr ? 0 : member->replaces();
  Seat(configuration, learner.value(), v1::SEAT_JOINING);
  Seat(configuration, replaces, v1::SEAT_LEAVING);
  return configuration;
}

v1::Configuration WithLeaving(v1::Configuration configuration, ReplicaId id) {
  configuration.set_latest_member(LatestMember(configuration).value());
  if (IsVoter(configuration, id)) {
    Seat(configuration, id.value(), v1::SEAT_LEAVING);
  } else {
    RemoveIf(configuration, [id](const v1::Member& member) { return ReplicaId(member.id()) == id; });
  }
  return configuration;
}

v1::Configuration WithEndpoint(v1::Configuration configuration, const v1::Member& moved) {
  for (v1::Member& member : *configuration.mutable_members()) {
    if (member.id() == moved.id()) member.set_endpoint(moved.endpoint());
  }
  return configuration;
}

v1::Configuration Settled(v1::Configuration configuration) {
  RemoveIf(configuration, [](const v1::Member& member) { return member.seat() == v1::SEAT_LEAVING; });
  for (v1::Member& member : *configuration.mutable_members()) {
    if (member.seat() != v1::SEAT_JOINING) continue;
    member.set_seat(v1::SEAT_VOTER);
    member.clear_replaces();
  }
  return configuration;
}

}  // namespace bramah::raft
