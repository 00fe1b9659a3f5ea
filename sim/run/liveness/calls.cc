#include "sim/run/liveness/calls.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"
#include "sim/run/quorums.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kWithoutWay = "a client that waits has no healthy way to the leader";

}  // namespace

void CallChecker::Called(ProcessId client, const Call& made, std::string_view path) {
  const v1::Command& command = *made.command;
  ++Of(client).open;
  if (command.kind() == v1::ACQUIRE && !command.try_only()) return;
  Of(client).calls.push_back({made.call, command.kind(), std::string(path)});
}

void CallChecker::Answered(ProcessId client, CallId call) {
  --Of(client).open;
  std::deque<Unanswered>& calls = Of(client).calls;
  const auto found = std::find_if(calls.begin(), calls.end(), [call](const Unanswered& each) { return each.id == call; });
  if (found != calls.end()) calls.erase(found);
}

void CallChecker::Delivered(ProcessId from, ProcessId client, const Message& message) {
  Client& receiver = Of(client);
  const auto* const reply = message.As<v1::Reply>();
  const auto* const farewell = message.As<v1::Farewell>();
  // Any response may be that to a call of the library.
  const bool page = reply != nullptr && (receiver.calls.empty() ||
                                         (reply->outcome().more() && ThroughHandle(receiver.calls.front().kind) == v1::READ_DIR));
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

void CallChecker::Look(CheckerIndex checker, Duration opening_wait, Duration zookeeper_opening_wait) {
  const std::optional<ProcessId> leader = LeaderOf(world_);
  const Term term = leader.has_value() ? ServerAt(world_, *leader)->term : Term();
  if (term != term_) {
    term_ = term;
    for (Client& client : clients_) client.wait = client.zookeeper = Wait();
  }
  if (!leader.has_value()) return;
  for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
    JudgeGrants(checker, client);
    Judge(checker, client, *leader, opening_wait);
    JudgeZooKeeper(checker, client, *leader, zookeeper_opening_wait);
  }
}

// Whether all that the client needs has been healthy ever since that time.
bool CallChecker::HasWay(ProcessId client, ProcessId leader, Time since) const {
  const v1::Plan& plan = world_.plan();
  // Nobody has told the leader where a member has moved until the operator records it.
  const auto follows = [&](ReplicaId id) {
    const ProcessId member = id.value() - 1;
    const auto is_recorded = [&](const v1::Member& each) {
      return each.id() == id.value() && each.endpoint() == world_.EndpointAt(member);
    };
    const bool known = member == leader || std::ranges::any_of(ServerAt(world_, leader)->configuration->members(), is_recorded);
    return known && health_.Since(member, leader) <= since;
  };
  if (health_.Since(client, leader) > since) return false;
  if (!QuorumsOf(plan).AreBothMet(ServerAt(world_, leader)->configuration, world_.replicas(), follows)) return false;
  // A client behind a load balancer does not choose its server. A client with a seed list may have to learn of the master from
  // another replica.
  const ProcessId first = plan.balancer() || plan.seed_list() ? 0 : world_.replicas();
  for (ProcessId server = first; server < world_.replicas() + plan.proxies(); ++server) {
    if (!world_.GoneForGood(server) && std::max(health_.Since(client, server), health_.Since(server, leader)) > since)
      return false;
  }
  return true;
}

void CallChecker::JudgeZooKeeper(CheckerIndex checker, ProcessId client, ProcessId leader, Duration opening_wait) {
  const auto* const node = static_cast<const ClientNode*>(world_.NodeOf(client));
  const CallId awaited(node == nullptr ? 0 : node->AwaitedZooKeeperResponse(world_.ClockOf(client).ToLocal(world_.now())));
  const replica::ServerView& master = *ServerAt(world_, leader);
  Wait& wait = Of(client).zookeeper;
  if (!awaited || awaited != wait.call) {
    wait = {awaited, world_.now()};
    return;
  }
  if (!HasWay(client, leader, wait.since)) {
    wait = {awaited, world_.now()};
    return reporter_->NotJudged(checker, kWithoutWay);
  }
  const TightLimits limits = LimitsOf(world_.plan());
  const bool recovers = master.phase != replica::Phase::kServing;
  if (recovers || limits.sessions_max + limits.clients_max > 0) wait.lease = std::max(wait.lease, LapseTime(world_));
  if (recovers) wait.opening = opening_wait;
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration allowed = ZooKeeperConnectTime(world_, client) + wait.log + wait.lease + wait.opening;
  reporter_->Judged(checker);
  if (world_.now() - wait.since <= allowed) return;
  ReportLate(checker, wait, allowed,
             absl::StrCat("the ZooKeeper client ", world_.NameOf(client), " can reach the leader ", world_.NameOf(leader),
                          ", but has had no response for ", (world_.now() - wait.since) / kMillisecond,
                          " ms: ", node->DescribeZooKeeper()));
}

void CallChecker::ReportLate(CheckerIndex checker, Wait& wait, Duration deadline, std::string what) {
  const std::string_view id = kCheckers[checker.value].id;
  if (world_.now() - wait.since <= kStuckFactor * deadline) return reporter_->Slow(id, world_.now(), std::move(what));
  wait = Wait();
  reporter_->Report(id, world_.now(), std::move(what));
}

// A wait for a lock has no deadline. But only a jeopardy or its own Delete keeps a client from passing a grant on.
// A Delete that a Close or Poison has given up can still take effect until that call is answered.
void CallChecker::JudgeGrants(CheckerIndex checker, ProcessId client) {
  const client::ClientView* const view = Of(client).open == 0 ? nullptr : ClientAt(world_, client);
  if (view == nullptr || view->state != client::SessionState::kActive) return;
  bool granted = false;
  for (const client::CallView& call : view->ListCalls()) {
    const bool may_delete = call.command->kind() == v1::DELETE || !call.command->gives_up().empty();
    if (call.stage == client::CallView::kIssued && may_delete) return;
    granted = granted || call.stage == client::CallView::kGranted;
  }
  if (!granted) return;
  reporter_->Report(kCheckers[checker.value].id, world_.now(), world_.NameOf(client) + " withholds a grant from its application");
}

// Without a call of the application, it is a request that the library has made by itself or that has not been queued for its
// lock.
std::optional<CallChecker::Unanswered> CallChecker::OldestOf(ProcessId client) {
  if (!Of(client).calls.empty()) return Of(client).calls.front();
  const client::ClientView* const view = ClientAt(world_, client);
  if (view == nullptr) return std::nullopt;
  for (const client::CallView& call : view->ListCalls()) {
    if (call.stage == client::CallView::kIssued) return Unanswered{CallId(UINT64_MAX), call.command->kind(), ""};
  }
  return std::nullopt;
}

// A session may have to lapse first: for its cache [D-10], to be taken over, for its place in a full cell, or because it is this
// client's own and is being closed. The checkers of causes confirm a held write, a jeopardy and a closing.
Duration CallChecker::WaitForLeases(ProcessId client, const replica::ServerView& master) {
  const client::ClientView& view = *ClientAt(world_, client);
  const bool closing = view.reason != v1::END_UNKNOWN || Of(client).closing == std::pair(view.session, master.term);
  const bool held = master.phase != replica::Phase::kServing || master.held_since != kNever;
  const Duration lapse = held || view.state != client::SessionState::kActive || closing ? LapseTime(world_) : 0;
  const uint32_t incarnation = view.session ? IncarnationOf(view.session) : IncarnationOfCell(*view.record);
  if (incarnation == 0 || incarnation == IncarnationOfCell(*master.configuration)) return lapse;
  // The client of a cell that a restore has replaced waits for that cell until its grace period ends. Then it tries all its
  // endpoints once more [D-100].
  const Timing timing = TimingOf(world_.plan());
  return std::max(lapse, timing.lease_max + timing.grace + FindMasterTime(world_, client));
}

void CallChecker::Judge(CheckerIndex checker, ProcessId client, ProcessId leader, Duration opening_wait) {
  const v1::Plan& plan = world_.plan();
  Wait& wait = Of(client).wait;
  const std::optional<Unanswered> oldest = OldestOf(client);
  const Wait anew{.call = oldest.has_value() ? oldest->id : CallId(), .since = world_.now()};
  if (!oldest.has_value() || oldest->id != wait.call) {
    wait = anew;
    return;
  }
  if (!HasWay(client, leader, wait.since)) {
    wait = anew;
    return reporter_->NotJudged(checker, kWithoutWay);
  }
  const replica::ServerView& master = *ServerAt(world_, leader);
  wait.lease = std::max(wait.lease, WaitForLeases(client, master));
  if (master.phase != replica::Phase::kServing) wait.opening = opening_wait;
  // All calls of the client share its rate limit, and younger ones may have been sent first.
  const uint32_t rate = LimitsOf(plan).request_rate;
  const auto backlog = static_cast<Duration>(rate == 0 ? 0 : ClientAt(world_, client)->calls_pending * kSecond / rate);
  wait.find = std::max(wait.find, FindMasterTime(world_, client) + backlog);
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration log = (wait.passes + (wait.lease > 0 ? 1 : 0)) * wait.log + BytesTime(plan);  // a lapse is an entry, too
  const Duration leases = wait.lease + wait.opening;
  const Duration allowed = wait.find + log + leases;
  reporter_->Judged(checker);
  if (world_.now() - wait.since <= allowed) return;
  ReportLate(checker, wait, allowed,
             absl::StrCat(world_.NameOf(client), " can reach the leader ", world_.NameOf(leader), ", but call ",
                          v1::CommandKind_Name(oldest->kind), oldest->path.empty() ? "" : " ", oldest->path,
                          " is not answered after ", (world_.now() - wait.since) / kMillisecond,
                          " ms (expected: ", wait.find / kMillisecond, " ms to find the master, ", log / kMillisecond,
                          " ms for the log, ", leases / kMillisecond, " ms for leases)"));
}

}  // namespace bramah::sim
