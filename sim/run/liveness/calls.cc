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
constexpr std::string_view kCommitsNothing = "a call waits while the leader commits nothing, which is checked separately";

// A leader whose own disk has not been sound since that time may keep writes waiting until it steps down.
Duration StepDownTime(const World& world, const Health& health, ProcessId leader, Time since) {
  return health.Since(leader) > since ? 8 * ElectionMinOf(world.plan()) : 0;
}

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
  if (reply == nullptr) return;
  const auto request = receiver.sent.extract(reply->id());
  for (Client& each : clients_) {
    if (request.empty() || request.mapped() > each.wait.since) continue;
    each.wait.moved_at = world_.now();
    each.wait.stalled = 0;
  }
}

// A Ping has half of the stall time for its answer. On a slower link the client gives up live connections, and its request
// waits anew for the rate limiter, for up to a second.
void CallChecker::Stepped(ProcessId client, const Effects& effects) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kSend) {
      const Message message{effects.send(ref).kind, effects.send(ref).body};
      if (const auto* const request = message.As<v1::Request>()) Of(client).sent.try_emplace(request->id(), world_.now());
    }
    const bool gives_up = ref.op == Effects::Op::kClose && effects.close(ref).why == CloseReason::kStalled;
    if (!gives_up || LimitsOf(world_.plan()).request_rate == 0) continue;
    const std::optional<ProcessId> leader = LeaderOf(world_);
    const Duration ping_time = MakeClientConfig(world_.plan(), client - world_.replicas() + 1).stall / 2;
    if (leader.has_value() && world_.links().LongestRoundTrip(client, *leader) > ping_time) ++Of(client).wait.places_lost;
  }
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
  const replica::ServerView& view = *ServerAt(world_, *leader);
  stalled_ = view.commit == commit_ && view.commit < view.log->last() ? world_.now() - looked_at_ : 0;
  commit_ = view.commit;
  looked_at_ = world_.now();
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
  const Duration allowed = ZooKeeperConnectTime(world_, client) + StepDownTime(world_, health_, leader, wait.since) + wait.log +
                           wait.lease + wait.opening;
  wait.stalled += stalled_;
  const Duration overdue = world_.now() - wait.since - allowed;
  if (overdue > 0 && overdue <= wait.stalled) return reporter_->NotJudged(checker, kCommitsNothing);
  reporter_->Judged(checker);
  if (overdue <= 0) return;
  wait = Wait();
  reporter_->Report(kCheckers[checker.value].id, world_.now(),
                    absl::StrCat("the ZooKeeper client ", world_.NameOf(client), " can reach the leader ", world_.NameOf(leader),
                                 ", but has had no response for ", allowed / kMillisecond, " ms: ", node->DescribeZooKeeper()));
}

// A wait for a lock has no deadline. But only a jeopardy or its own Delete keeps a client from passing a grant on.
void CallChecker::JudgeGrants(CheckerIndex checker, ProcessId client) {
  const client::ClientView* const view = Of(client).open == 0 ? nullptr : ClientAt(world_, client);
  if (view == nullptr || view->state != client::SessionState::kActive) return;
  bool granted = false;
  for (const client::CallView& call : view->ListCalls()) {
    if (call.stage == client::CallView::kIssued && call.command->kind() == v1::DELETE) return;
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
  const uint32_t incarnation = view.session ? IncarnationOf(view.session) : view.record->incarnation();
  if (incarnation == 0 || incarnation == master.configuration->incarnation()) return lapse;
  // The client of a cell that a restore has replaced waits for that cell until its grace period ends. Then it tries all its
  // endpoints once more [D-100].
  const Timing timing = TimingOf(world_.plan());
  return std::max(lapse, timing.lease_max + timing.grace + FindMasterTime(world_, client));
}

void CallChecker::Judge(CheckerIndex checker, ProcessId client, ProcessId leader, Duration opening_wait) {
  const v1::Plan& plan = world_.plan();
  Wait& wait = Of(client).wait;
  const std::optional<Unanswered> oldest = OldestOf(client);
  const Wait anew{.call = oldest.has_value() ? oldest->id : CallId(), .since = world_.now(), .moved_at = world_.now()};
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
  wait.find = std::max(wait.find, FindMasterTime(world_, client) + StepDownTime(world_, health_, leader, wait.since));
  wait.log = std::max(wait.log, EntriesTime(world_, EntriesUncommitted(world_) + 1));
  const Duration log = (wait.passes + (wait.lease > 0 ? 1 : 0)) * wait.log + BytesTime(plan);  // a lapse is an entry, too
  wait.stalled += stalled_;
  const Duration overdue = world_.now() - wait.since - (wait.find + log + wait.lease + wait.opening);
  if (overdue <= 0) return reporter_->Judged(checker);
  const Duration queued = wait.moved_at - wait.since;
  const std::pair<Duration, std::string_view> allowances[] = {
      {queued, "a call waits behind older requests, which are answered"},
      {queued + wait.stalled, kCommitsNothing},
      {wait.places_lost * kSecond, "a slow link makes the client reconnect while its call waits for the rate limit"},
      {MovedNameTime(world_, client), kDialsFormerAddress}};
  for (const auto& [time, reason] : allowances) {
    if (overdue <= time) return reporter_->NotJudged(checker, reason);
  }
  reporter_->Judged(checker);
  const Wait late = std::exchange(wait, Wait());
  reporter_->Report(
      kCheckers[checker.value].id, world_.now(),
      absl::StrCat(world_.NameOf(client), " can reach the leader ", world_.NameOf(leader), ", but call ",
                   v1::CommandKind_Name(oldest->kind), oldest->path.empty() ? "" : " ", oldest->path,
                   " is not answered (allowed: ", late.find / kMillisecond, " ms to find the master, ", log / kMillisecond,
                   " ms for the log, ", (late.lease + late.opening) / kMillisecond, " ms for leases)"));
}

}  // namespace bramah::sim
