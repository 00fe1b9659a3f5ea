#include "sim/run/liveness.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/base/rate_watch.h"
#include "core/cell/cell.h"
#include "sim/check/checker_ids.h"
#include "sim/check/data/event_delivery.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kDelivery = "event.delivery";

// Of one operation: a handle, a lock, and both given back.
constexpr uint64_t kEntriesPerTask = 4;

// Nothing is expected of who is gone, or came back without his disk.
bool IsExpected(const World& world, ProcessId id) { return !world.GoneForGood(id) && !world.HasLostDisk(id); }

// The members of the cell that run, as the master sees it. REQUIRES: there is one.
std::vector<ProcessId> MembersOf(const World& world) {
  std::vector<ProcessId> members;
  for (const v1::Member& member : MasterOf(world)->configuration->members()) {
    if (IsExpected(world, member.id() - 1)) members.push_back(member.id() - 1);
  }
  return members;
}

std::optional<Obstacle> FindReplicaObstacle(const World& world) {
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    if (!IsExpected(world, id)) continue;
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || !view->ready) return Obstacle{kProgress, absl::StrCat(world.NameOf(id), " did not restart")};
  }
  const replica::ServerView* const master = MasterOf(world);
  if (master == nullptr) return Obstacle{kProgress, "no replica serves as master"};
  for (const v1::Member& member : master->configuration->members()) {
    if (member.seat() == v1::SEAT_VOTER) continue;
    return Obstacle{kProgress, absl::StrCat("r", member.id(), " is still a ", v1::Seat_Name(member.seat()))};
  }
  if (master->configured_at > master->commit) return Obstacle{kProgress, "the latest configuration is not committed"};
  return std::nullopt;
}

// Equal digests at equal applied indexes are the digest checker's business; here all must have got there.
std::optional<Obstacle> FindConvergenceObstacle(const World& world) {
  const replica::ServerView* first = nullptr;
  for (const ProcessId id : MembersOf(world)) {
    const replica::ServerView* view = ServerAt(world, id);
    if (first == nullptr) first = view;
    if (view->applied == view->commit && view->applied == first->applied) continue;
    return Obstacle{kDrain, absl::StrCat(world.NameOf(id), " has applied ", view->applied.value(), " of ", view->commit.value(),
                                         ", another replica ", first->applied.value())};
  }
  return std::nullopt;
}

std::optional<Obstacle> FindClientObstacle(const World& world) {
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    if (world.GoneForGood(id)) continue;
    if (world.NodeOf(id) == nullptr) return Obstacle{kProgress, absl::StrCat(world.NameOf(id), " did not restart")};
    const Application& actor = world.ApplicationOf(id);
    if (actor.idle()) continue;
    std::string what = actor.Describe();
    const std::string_view checker = TakeChecker(what, kProgress);
    return Obstacle{checker, absl::StrCat(world.NameOf(id), ": ", what)};
  }
  return std::nullopt;
}

// Sessions that exist although no live client has them.
std::optional<Obstacle> FindSessionObstacle(const World& world, const std::set<SessionId>& sessions) {
  std::set<SessionId> wanted;
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const client::ClientView* view = ClientAt(world, id);
    if (view != nullptr && view->state == client::SessionState::kActive) wanted.insert(view->session);
  }
  for (SessionId session : sessions) {
    if (wanted.count(session) > 0) continue;
    return Obstacle{kDrain, absl::StrCat("session ", session.value() & 0xffff'ffff'ffffu, " has outlived its client")};
  }
  return std::nullopt;
}

std::optional<Obstacle> FindZooKeeperObstacle(const World& world) {
  // A member that is gone may never have said which features it has, and then the cell cannot serve these clients [D-66].
  const replica::ServerView& master = *MasterOf(world);
  const bool all_run = static_cast<int>(MembersOf(world).size()) == master.configuration->members_size();
  if (!all_run && (master.cell->features() & v1::FEATURE_ZOOKEEPER) == 0) return std::nullopt;
  std::set<SessionId> wanted;
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const auto* const client = static_cast<const ClientNode*>(world.NodeOf(id));
    if (client == nullptr) continue;
    const std::string left = client->DescribeZooKeeper();
    if (!left.empty()) return Obstacle{kProgress, absl::StrCat("the ZooKeeper client ", world.NameOf(id), ": ", left)};
    wanted.insert(client->zookeeper_session());
  }
  const zk::Store* const store = master.cell->zookeeper();
  if (store == nullptr) return std::nullopt;
  for (const auto& [session, state] : store->sessions()) {
    if (wanted.contains(session)) continue;
    return Obstacle{kDrain,
                    absl::StrCat("ZooKeeper session ", session.value() & 0xffff'ffff'ffffu, " has outlived its client")};
  }
  return std::nullopt;
}

std::optional<Obstacle> FindEventObstacle(const World& world) {
  const EventDelivery delivery(*MasterOf(world)->cell);
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const client::ClientView* view = ClientAt(world, id);
    if (view == nullptr || view->state != client::SessionState::kActive) continue;
    const auto untold = delivery.FindUntold(*view);
    if (untold) return Obstacle{kDelivery, absl::StrCat(world.NameOf(id), " was not told ", *untold)};
  }
  return std::nullopt;
}

}  // namespace

const replica::ServerView* MasterOf(const World& world) {
  const replica::ServerView* master = nullptr;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || view->phase != replica::Phase::kServing) continue;
    if (master == nullptr || view->term > master->term) master = view;
  }
  return master;
}

void LiveSessions::Applied(const CoreEvent& event) {
  if (event.index <= upto_) return;
  upto_ = event.index;
  if (!event.effect) return;
  if (event.command == v1::CREATE_SESSION) sessions_.insert(event.session);
  if (event.command == v1::EXPIRE_SESSION || event.command == v1::END_SESSION) sessions_.erase(event.session);
}

// Cheapest first: this is asked many times before everything has settled.
std::optional<Obstacle> FindObstacle(const World& world, const LiveSessions& sessions, bool clocks_within_rho) {
  if (auto obstacle = FindReplicaObstacle(world)) return obstacle;
  if (auto obstacle = FindClientObstacle(world)) return obstacle;
  if (auto obstacle = FindConvergenceObstacle(world)) return obstacle;
  if (auto obstacle = FindSessionObstacle(world, sessions.sessions())) return obstacle;
  if (auto obstacle = FindZooKeeperObstacle(world)) return obstacle;
  return clocks_within_rho ? FindEventObstacle(world) : std::nullopt;
}

Duration EntriesTime(const v1::Plan& plan, uint64_t entries) {
  const replica::ServerConfig config = MakeServerConfig(plan, ReplicaId(1));
  const Duration round_trip = TimingOf(plan).election_min / 5;  // with both disks, as World::LiftFaults makes them
  const uint64_t window = uint64_t{config.append_entries_max} * config.append_inflight_max;
  return static_cast<Duration>((entries + window - 1) / window) * round_trip;
}

uint64_t EntriesUncommitted(const World& world) {
  uint64_t most = 0;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || view->role != replica::Role::kLeader) continue;
    most = std::max(most, view->log->last().value() - view->commit.value());
  }
  return most;
}

Duration SettlingBound(const v1::Plan& plan, const World& world) {
  const Timing timing = TimingOf(plan);
  Duration bound = 10 * kSecond + 60 * timing.election_min + 4 * timing.lease_max + 2 * timing.grace;
  if (plan.clock_watch()) bound += (RateWatch::kCalm + 2) * RateWatch::kLook;
  uint64_t entries = EntriesUncommitted(world);
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    if (world.GoneForGood(id)) continue;
    bound += world.ApplicationOf(id).HoldsLeft();
    entries += kEntriesPerTask * world.ApplicationOf(id).tasks();
  }
  bound += EntriesTime(plan, entries);
  if (plan.knobs().request_rate() > 0) bound += static_cast<Duration>(entries) * kSecond / plan.knobs().request_rate();
  if (plan.network().bytes_per_second() > 0) {
    uint64_t bytes = 0;  // of all files, which may have to reach a master and then a follower, in a snapshot and in the log
    for (const v1::Operation& operation : plan.operation()) bytes += operation.bytes();
    bound += static_cast<Duration>(4 * bytes / plan.network().bytes_per_second() + 1) * kSecond;
  }
  // Of holders that were lost while faults could strike.
  Duration delay = 0;
  // Each ZooKeeper client may stay away once and hold a lock once, and the session of a dead one has to expire.
  Duration zookeeper = 0;
  for (const v1::Operation& operation : plan.operation()) {
    delay = std::max<Duration>(delay, operation.lock_delay_ns());
    if (IsOfZooKeeper(operation.kind()))
      zookeeper = std::max(zookeeper, operation.hold_ns() * (plan.clients() + 1) + 4 * ZkTimeoutOf(plan));
  }
  return bound + std::min(delay, kLockDelayMax) + zookeeper;
}

}  // namespace bramah::sim
