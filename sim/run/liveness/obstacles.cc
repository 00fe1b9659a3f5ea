#include "sim/run/liveness/obstacles.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/cell/cell.h"
#include "sim/check/checker_ids.h"
#include "sim/check/data/event_delivery.h"
#include "sim/plan/plan.h"
#include "sim/run/liveness/deadlines.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kDelivery = "event.delivery";

// An operator's restart and a slow disk batch outlast the end of all faults.
Duration LongestFaultTail(const v1::Plan& plan) {
  Duration longest = 0;
  for (const v1::Fault& fault : plan.fault()) {
    if (IsOfOperator(fault.kind())) longest = std::max<Duration>(longest, fault.for_ns());
    if (fault.kind() == v1::Fault::SLOW_DISK) longest = std::max(longest, static_cast<Duration>(fault.amount()));
  }
  return longest;
}

// Nothing is expected of who is gone, or came back without his disk.
bool IsExpected(const World& world, ProcessId id) { return !world.GoneForGood(id) && !world.HasLostDisk(id); }

// The members of the cell that run at their recorded endpoints. REQUIRES: there is a master.
std::vector<ProcessId> MembersOf(const World& world) {
  std::vector<ProcessId> members;
  for (const v1::Member& member : MasterOf(world)->configuration->members()) {
    const ProcessId id = member.id() - 1;
    if (IsExpected(world, id) && member.endpoint() == world.EndpointAt(id)) members.push_back(id);
  }
  return members;
}

std::optional<Obstacle> FindReplicaObstacle(const World& world) {
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    if (!IsExpected(world, id)) continue;
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || !view->ready)
      return Obstacle{kProgress, absl::StrCat(world.NameOf(id), " did not restart"), Awaited::kRestart};
  }
  const replica::ServerView* const master = MasterOf(world);
  if (master == nullptr) return Obstacle{kProgress, "no replica serves as master", Awaited::kMaster};
  for (const v1::Member& member : master->configuration->members()) {
    if (member.seat() == v1::SEAT_VOTER || IsAbandonedLearner(world, member)) continue;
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
    if (world.NodeOf(id) == nullptr)
      return Obstacle{kProgress, absl::StrCat(world.NameOf(id), " did not restart"), Awaited::kRestart};
    const Application& actor = world.ApplicationOf(id);
    if (actor.idle()) continue;
    std::string what = actor.Describe();
    const std::string_view checker = TakeChecker(what, kProgress);
    const bool of_plan = actor.tasks() > 0 || actor.calling();
    return Obstacle{checker, absl::StrCat(world.NameOf(id), ": ", what), of_plan ? Awaited::kWork : Awaited::kService};
  }
  return std::nullopt;
}

// Sessions that exist although no live client has them.
std::optional<Obstacle> FindSessionObstacle(const World& world, const LiveSessions& sessions) {
  std::set<SessionId> wanted;
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const client::ClientView* view = ClientAt(world, id);
    if (view != nullptr && sessions.IsInUse(*view)) wanted.insert(view->session);
  }
  for (SessionId session : sessions.sessions()) {
    if (wanted.count(session) > 0) continue;
    return Obstacle{kDrain, absl::StrCat("session ", session.value() & 0xffff'ffff'ffffu, " has outlived its client"),
                    Awaited::kLapse};
  }
  return std::nullopt;
}

std::optional<Obstacle> FindZooKeeperObstacle(const World& world) {
  std::set<SessionId> wanted;
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const auto* const client = static_cast<const ClientNode*>(world.NodeOf(id));
    if (client == nullptr) continue;
    const std::string left = client->DescribeZooKeeper();
    if (!left.empty())
      return Obstacle{kProgress, absl::StrCat("the ZooKeeper client ", world.NameOf(id), ": ", left), Awaited::kZooKeeper};
    wanted.insert(client->zookeeper_session());
  }
  const zk::Store* const store = MasterOf(world)->cell->zookeeper();
  if (store == nullptr) return std::nullopt;
  for (const auto& [session, state] : store->sessions()) {
    if (wanted.contains(session)) continue;
    return Obstacle{kDrain, absl::StrCat("ZooKeeper session ", session.value() & 0xffff'ffff'ffffu, " has outlived its client"),
                    Awaited::kZooKeeper};
  }
  // The master learns the date from its clients.
  for (const auto& [id, node] : store->tree().nodes()) {
    if (node->ttl_ms == 0 || node->child_count() > 0 || store->sessions().size() == 0) continue;
    if (DateAt(world.now()) > node->mtime + static_cast<int64_t>(node->ttl_ms))
      return Obstacle{kDrain, "the znode " + store->tree().PathOf(*node) + " has outlived its TTL", Awaited::kZooKeeper};
  }
  return std::nullopt;
}

std::optional<Obstacle> FindEventObstacle(const World& world) {
  const cell::CellView cell = MasterOf(world)->cell->View();
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const client::ClientView* view = ClientAt(world, id);
    if (view == nullptr || view->state != client::SessionState::kActive) continue;
    const auto untold = FindUntold(cell, *view);
    if (untold) return Obstacle{kDelivery, absl::StrCat(world.NameOf(id), " was not told ", *untold), Awaited::kEvents};
  }
  return std::nullopt;
}

}  // namespace

std::optional<ProcessId> LeaderOf(const World& world) {
  std::optional<ProcessId> leader;
  Term latest;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || view->role != replica::Role::kLeader || view->term <= latest) continue;
    leader = id;
    latest = view->term;
  }
  return leader;
}

const replica::ServerView* MasterOf(const World& world) {
  const replica::ServerView* master = nullptr;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || view->phase != replica::Phase::kServing) continue;
    if (master == nullptr || view->term > master->term) master = view;
  }
  return master;
}

bool IsAbandonedLearner(const World& world, const v1::Member& member) {
  return world.plan().pods() && member.seat() == v1::SEAT_LEARNER && world.GoneForGood(member.id() - 1);
}

void LiveSessions::Applied(const CoreEvent& event) {
  if (event.index <= upto_) return;
  upto_ = event.index;
  if (!event.effect) return;
  if (event.command == v1::CREATE_SESSION) sessions_.insert(event.session);
  if (event.command == v1::EXPIRE_SESSION || event.command == v1::END_SESSION) sessions_.erase(event.session);
}

void LiveSessions::NoteTrusted(const World& world) {
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    const client::ClientView* view = ClientAt(world, id);
    if (view != nullptr && view->state == client::SessionState::kActive) trusted_.insert(view->session);
  }
}

bool LiveSessions::IsInUse(const client::ClientView& client) const {
  if (client.state == client::SessionState::kJeopardy) return trusted_.contains(client.session);
  return client.state == client::SessionState::kActive;
}

// Replicas converge only when all clients have stopped writing.
std::optional<Obstacle> FindObstacle(const World& world, const LiveSessions& sessions) {
  if (auto obstacle = FindReplicaObstacle(world)) return obstacle;
  if (auto obstacle = FindClientObstacle(world)) return obstacle;
  if (auto obstacle = FindSessionObstacle(world, sessions)) return obstacle;
  if (auto obstacle = FindZooKeeperObstacle(world)) return obstacle;
  if (auto obstacle = FindConvergenceObstacle(world)) return obstacle;
  return FindEventObstacle(world);
}

Duration DeadlineOf(Awaited awaited, const World& world) {
  const v1::Plan& plan = world.plan();
  const Timing timing = TimingOf(plan);
  switch (awaited) {
    case Awaited::kRestart:
      return SettlingTime(plan) + LongestFaultTail(plan);
    case Awaited::kMaster:  // it commits its first entry, and waits for the caches of dead clients [D-10]
      // Replicas that have just started do not yet know how long the leases have grown.
      return SettlingTime(plan) + CatchUpTime(world) + std::max(LapseTime(world), timing.lease_max);
    case Awaited::kCatchUp:
      return CatchUpTime(world) + LongestFaultTail(plan);
    case Awaited::kWork:
    case Awaited::kEvents:
      return WorkTime(world);
    case Awaited::kService:  // the world cannot see what it waits for; it may lose two sessions in a row
      return WorkTime(world) + 2 * (SettlingTime(plan) + 2 * timing.lease_max + timing.grace);
    case Awaited::kLapse:
      return SettlingTime(plan) + LapseTime(world);
    case Awaited::kZooKeeper:
      return ZooKeeperTime(world);
  }
  return 0;
}

const char* NameOf(Awaited awaited) {
  constexpr const char* kNames[] = {"processes to restart",        "a master to take over",
                                    "replicas to catch up",        "operations to finish",
                                    "the service to finish",       "the sessions of departed clients to lapse",
                                    "ZooKeeper clients to finish", "events to arrive"};
  return kNames[static_cast<size_t>(awaited)];
}

}  // namespace bramah::sim
