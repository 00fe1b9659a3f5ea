#include "sim/run/liveness/calls.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/decision.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"

namespace bramah::sim {

void CallChecker::Rechecked(SessionId session) {
  for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
    const client::ClientView* const view = ClientAt(world_, client);
    if (view != nullptr && view->session == session) ++waits_[client - world_.replicas()].passes;
  }
}

std::optional<std::string> CallChecker::Look(Duration opening_wait) {
  const std::optional<ProcessId> leader = LeaderOf(world_);
  const Term term = leader.has_value() ? ServerAt(world_, *leader)->term : Term();
  if (std::exchange(term_, term) != term) waits_.assign(waits_.size(), Wait());
  if (!leader.has_value()) return std::nullopt;
  for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
    if (auto overdue = Judge(client, *leader, opening_wait)) return overdue;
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

std::optional<std::string> CallChecker::Judge(ProcessId client, ProcessId leader, Duration opening_wait) {
  const v1::Plan& plan = world_.plan();
  Wait& wait = waits_[client - world_.replicas()];
  const std::vector<CallId> calls = world_.ApplicationOf(client).Unanswered();
  const CallId oldest = calls.empty() ? CallId() : *std::min_element(calls.begin(), calls.end());
  if (!oldest || oldest != wait.call || !HasWay(client, leader, wait.since)) {
    wait = {oldest, world_.now()};
    return std::nullopt;
  }
  // A session may have to lapse first: for its cache [D-10], to be taken over, for its place in a full cell, or because it is
  // this client's own and is being closed.
  const replica::ServerView& master = *ServerAt(world_, leader);
  const client::ClientView& view = *ClientAt(world_, client);
  const bool recovers = master.phase != replica::Phase::kServing;
  if (recovers || master.held_since != kNever || view.state != client::SessionState::kActive || view.reason != v1::END_UNKNOWN)
    wait.lease = std::max(wait.lease, LapseTime(world_));
  if (recovers) wait.opening = opening_wait;
  wait.find = std::max(wait.find, FindMasterTime(world_, client));
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration log = (wait.passes + (wait.lease > 0 ? 1 : 0)) * wait.log + BytesTime(plan);  // a lapse is an entry, too
  if (world_.now() - wait.since <= wait.find + log + wait.lease + wait.opening) return std::nullopt;
  const Wait late = std::exchange(wait, Wait());
  return absl::StrCat(world_.NameOf(client), " can reach the leader ", world_.NameOf(leader), ", but ",
                      world_.ApplicationOf(client).Describe(), " (allowed: ", late.find / kMillisecond,
                      " ms to find the master, ", log / kMillisecond, " ms for the log, ",
                      (late.lease + late.opening) / kMillisecond, " ms for leases)");
}

}  // namespace bramah::sim
