#include "sim/run/liveness/calls.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/base/decision.h"
#include "sim/base/incarnation.h"
#include "sim/plan/timing.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"

namespace bramah::sim {

void CallChecker::Called(ProcessId client, const Call& made, std::string_view path) {
  const v1::Command& command = *made.command;
  if (command.kind() == v1::ACQUIRE && !command.try_only()) return;
  constexpr size_t kAroundCommand = 2 << 10;  // in a frame
  const uint32_t frame = world_.plan().knobs().frame_bytes_max();
  const bool oversized = frame != 0 && command.ByteSizeLong() + kAroundCommand > frame;
  Of(client).calls.push_back({made.call, command.kind(), std::string(path), oversized});
}

void CallChecker::Answered(ProcessId client, CallId call) {
  std::deque<Unanswered>& calls = Of(client).calls;
  const auto found = std::find_if(calls.begin(), calls.end(), [call](const Unanswered& each) { return each.id == call; });
  if (found != calls.end()) calls.erase(found);
}

void CallChecker::Delivered(ProcessId from, ProcessId client, const Message& message) {
  Client& receiver = Of(client);
  if (receiver.calls.empty()) return;
  const auto* const reply = message.As<v1::Reply>();
  const auto* const farewell = message.As<v1::Farewell>();
  const bool page = reply != nullptr && reply->outcome().more() && ThroughHandle(receiver.calls.front().kind) == v1::READ_DIR;
  const bool full = farewell != nullptr && farewell->code() == v1::LIMIT_REACHED && LeaderOf(world_) == from;
  if (page || full) receiver.wait = Wait();
}

void CallChecker::Rechecked(SessionId session) {
  for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
    const client::ClientView* const view = ClientAt(world_, client);
    if (view != nullptr && view->session == session) ++Of(client).wait.passes;
  }
}

void CallChecker::BeganToClose(ProcessId master, SessionId session) {
  const replica::ServerView* const server = ServerAt(world_, master);
  for (ProcessId client = world_.replicas(); server != nullptr && client < world_.processes(); ++client) {
    const client::ClientView* const view = ClientAt(world_, client);
    if (view != nullptr && view->session == session) Of(client).closing = {session, server->term};
  }
}

std::optional<std::string> CallChecker::Look(Duration opening_wait, Duration zookeeper_opening_wait) {
  const std::optional<ProcessId> leader = LeaderOf(world_);
  const Term term = leader.has_value() ? ServerAt(world_, *leader)->term : Term();
  if (std::exchange(term_, term) != term) {
    for (Client& client : clients_) client.wait = client.zookeeper = Wait();
  }
  if (!leader.has_value()) return std::nullopt;
  for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
    if (auto overdue = Judge(client, *leader, opening_wait)) return overdue;
    if (auto overdue = JudgeZooKeeper(client, *leader, zookeeper_opening_wait)) return overdue;
  }
  return std::nullopt;
}

// Whether all that the client needs has been healthy ever since that time.
bool CallChecker::HasWay(ProcessId client, ProcessId leader, Time since) const {
  const v1::Plan& plan = world_.plan();
  const auto follows = [&](ReplicaId id) { return health_.Since(id.value() - 1, leader) <= since; };
  if (health_.Since(client, leader) > since) return false;
  if (!MayDecide(ServerAt(world_, leader)->configuration, world_.replicas(), follows)) return false;
  // These clients do not choose their server, or have to learn of the master from another.
  const ProcessId first = plan.balancer() || plan.seed_list() ? 0 : world_.replicas();
  for (ProcessId server = first; server < world_.replicas() + plan.proxies(); ++server) {
    if (!world_.GoneForGood(server) && std::max(health_.Since(client, server), health_.Since(server, leader)) > since)
      return false;
  }
  return true;
}

// A leader learns a member's release from its handshake.
bool CallChecker::AreAllUpgraded(ProcessId leader, Time since) const {
  const replica::ServerView& view = *ServerAt(world_, leader);
  const auto is_heard = [&](const v1::Member& member) { return health_.Since(member.id() - 1, leader) <= since; };
  const auto& members = view.configuration->members();
  return view.cell->features() != 0 && std::all_of(members.begin(), members.end(), is_heard);
}

std::optional<std::string> CallChecker::JudgeZooKeeper(ProcessId client, ProcessId leader, Duration opening_wait) {
  const auto* const node = static_cast<const ClientNode*>(world_.NodeOf(client));
  const CallId awaited(node == nullptr ? 0 : node->AwaitedZooKeeperResponse(world_.ClockOf(client).ToLocal(world_.now())));
  const replica::ServerView& master = *ServerAt(world_, leader);
  Wait& wait = Of(client).zookeeper;
  const bool enabled = (master.cell->features() & v1::FEATURE_ZOOKEEPER) != 0;
  if (!awaited || awaited != wait.call || !enabled || !HasWay(client, leader, wait.since)) {
    wait = {awaited, world_.now()};
    return std::nullopt;
  }
  const TightLimits limits = LimitsOf(world_.plan());
  const bool recovers = master.phase != replica::Phase::kServing;
  if (recovers || limits.sessions_max + limits.clients_max > 0) wait.lease = std::max(wait.lease, LapseTime(world_));
  if (recovers) wait.opening = opening_wait;
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration allowed = ZooKeeperConnectTime(world_, client) + wait.log + wait.lease + wait.opening;
  if (world_.now() - wait.since <= allowed) return std::nullopt;
  wait = Wait();
  return absl::StrCat("the ZooKeeper client ", world_.NameOf(client), " can reach the leader ", world_.NameOf(leader),
                      ", but has had no response for ", allowed / kMillisecond, " ms: ", node->DescribeZooKeeper());
}

std::optional<std::string> CallChecker::Judge(ProcessId client, ProcessId leader, Duration opening_wait) {
  const v1::Plan& plan = world_.plan();
  Wait& wait = Of(client).wait;
  const std::deque<Unanswered>& calls = Of(client).calls;
  const CallId oldest = calls.empty() ? CallId() : calls.front().id;
  if (!oldest || oldest != wait.call || !HasWay(client, leader, wait.since) ||
      (calls.front().oversized && !AreAllUpgraded(leader, wait.since))) {
    wait = {oldest, world_.now()};
    return std::nullopt;
  }
  // A session may have to lapse first: for its cache [D-10], to be taken over, for its place in a full cell, or because it is
  // this client's own and is being closed.
  const replica::ServerView& master = *ServerAt(world_, leader);
  const client::ClientView& view = *ClientAt(world_, client);
  const bool recovers = master.phase != replica::Phase::kServing;
  const bool closing = view.reason != v1::END_UNKNOWN || Of(client).closing == std::pair(view.session, master.term);
  if (recovers || master.held_since != kNever || view.state != client::SessionState::kActive || closing)
    wait.lease = std::max(wait.lease, LapseTime(world_));
  // The client of a cell that a restore has replaced waits for that cell until its grace period ends.
  // Then it tries all its endpoints once more [D-100].
  const uint32_t incarnation = view.session ? IncarnationOf(view.session) : view.record->incarnation();
  if (incarnation != 0 && incarnation != master.configuration->incarnation())
    wait.lease = std::max(wait.lease, TimingOf(plan).lease_max + TimingOf(plan).grace + FindMasterTime(world_, client));
  if (recovers) wait.opening = opening_wait;
  wait.find = std::max(wait.find, FindMasterTime(world_, client));
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration log = (wait.passes + (wait.lease > 0 ? 1 : 0)) * wait.log + BytesTime(plan);  // a lapse is an entry, too
  if (world_.now() - wait.since <= wait.find + log + wait.lease + wait.opening) return std::nullopt;
  const Wait late = std::exchange(wait, Wait());
  return absl::StrCat(world_.NameOf(client), " can reach the leader ", world_.NameOf(leader), ", but call ",
                      v1::CommandKind_Name(calls.front().kind), calls.front().path.empty() ? "" : " ", calls.front().path,
                      " is not answered (allowed: ", late.find / kMillisecond,
                      " ms to find the master, ", log / kMillisecond, " ms for the log, ",
                      (late.lease + late.opening) / kMillisecond, " ms for leases)");
}

}  // namespace bramah::sim
