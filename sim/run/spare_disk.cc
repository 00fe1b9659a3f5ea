#include "sim/run/spare_disk.h"

#include <algorithm>

#include "sim/run/nodes.h"
#include "sim/run/quorums.h"

namespace bramah::sim {
namespace {

const v1::Member* Find(const v1::Configuration& configuration, ProcessId id) {
  const auto& members = configuration.members();
  const auto is_it = [id](const v1::Member& member) { return member.id() == id + 1; };
  const auto found = std::find_if(members.begin(), members.end(), is_it);
  return found == members.end() ? nullptr : &*found;
}

bool IsNamed(const v1::Member& member) { return member.disk_high() != 0 || member.disk_low() != 0; }

bool KeepsDisk(const World& world, ProcessId id) { return !world.GoneForGood(id) && !world.HasLostDisk(id); }

// Of those who keep their disks, the one that knows the latest members to be decided; null: nobody does.
const replica::ServerView* NewestOf(const World& world) {
  const replica::ServerView* newest = nullptr;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* const view = ServerAt(world, id);
    if (view == nullptr || !view->ready || !KeepsDisk(world, id) || view->commit < view->configured_at) continue;
    if (newest == nullptr || view->configured_at > newest->configured_at) newest = view;
  }
  return newest;
}

bool IsSettled(const v1::Configuration& configuration) {
  const auto& members = configuration.members();
  return std::all_of(members.begin(), members.end(), [](const v1::Member& member) { return member.seat() == v1::SEAT_VOTER; });
}

// Whether `view` would never mistake another disk for that of `lost`, as long as the members are those of `at`.
bool KnowsDisk(const replica::ServerView* view, bool is_member, ProcessId lost, LogIndex at) {
  if (view == nullptr || !view->ready) return false;
  if (is_member) return view->configured_at == at && view->durable >= at;
  const v1::Member* const member = Find(*view->configuration, lost);
  return member == nullptr || IsNamed(*member);
}

}  // namespace

bool CanSpareDisk(const World& world, ProcessId replica) {
  const replica::ServerView* const newest = NewestOf(world);
  if (newest == nullptr || !IsSettled(*newest->configuration)) return false;
  const v1::Configuration& members = *newest->configuration;
  const v1::Member* const member = Find(members, replica);
  if (member == nullptr || !IsNamed(*member)) return false;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    if (id == replica || !KeepsDisk(world, id)) continue;
    if (!KnowsDisk(ServerAt(world, id), Find(members, id) != nullptr, replica, newest->configured_at)) return false;
  }
  return QuorumsOf(world.plan()).AreBothMet(&members, world.replicas(), [&](ReplicaId id) {
    return id.value() - 1 != replica && KeepsDisk(world, id.value() - 1);
  });
}

}  // namespace bramah::sim
