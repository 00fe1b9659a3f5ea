#include "sim/run/calm.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/rate_watch.h"
#include "sim/base/decision.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// Candidates, counted in each term. Two may split the votes, which is why time-outs are drawn.
constexpr uint32_t kElectionsMax = 20;

// Whoever waits for the caches of the dead waits for a lease at most, and so does whose own session is over.
Duration AnswerTime(const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  return 2 * kSecond + 2 * timing.lease_max + timing.grace;
}

// Applications ask for more than the log can carry: then each waits for all others, and what was checked when it was proposed may
// have to be proposed again.
bool IsOverloaded(const v1::Plan& plan, const World& world) { return EntriesTime(plan, EntriesUncommitted(world)) > kSecond / 2; }

// The rate limiter delays each request by up to a second, and the calls on one handle are sent one after the other.
bool IsThrottled(const v1::Plan& plan, size_t calls) {
  return plan.knobs().request_rate() > 0 && static_cast<Duration>(calls + 1) * kSecond >= AnswerTime(plan);
}

// Whether the client's calls may wait until the session of a dead client lapses: for its cache [D-10], to take it over, for
// its place in a full cell, or to remove a node whose lock it holds.
bool MayWaitForLease(const v1::Plan& plan, const World& world, ProcessId id) {
  const client::ClientView* const view = ClientAt(world, id);
  const bool opening = view != nullptr && view->state == client::SessionState::kOpening;
  const replica::ServerView* const master = MasterOf(world);
  const bool write_held = master != nullptr && master->held_since != kNever;
  return opening || write_held || (plan.knobs().client_cache() && !plan.knobs().cache_leases());
}

std::optional<Obstacle> FindLeaderObstacle(const World& world) {
  const replica::ServerView* newest = nullptr;  // which knows best who the members are
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* view = ServerAt(world, id);
    if (view == nullptr || !view->ready || world.HasLostDisk(id)) continue;
    if (view->role == replica::Role::kLeader) return std::nullopt;
    if (newest == nullptr || view->commit > newest->commit) newest = view;
  }
  const auto is_ready = [&](ReplicaId id) {
    const replica::ServerView* const view = ServerAt(world, id.value() - 1);
    return view != nullptr && view->ready && !world.HasLostDisk(id.value() - 1);
  };
  if (newest == nullptr || !MayDecide(newest->configuration, world.replicas(), is_ready))
    return Obstacle{kProgress, "no replica serves as master: a majority is lost"};
  return Obstacle{kStable, "there is no leader"};
}

}  // namespace

// Connections come back, whoever restarted waits for as long as it may have promised to, and then it takes some elections.
Duration SettlingTime(const v1::Plan& plan) {
  const Duration trust = plan.clock_watch() ? (RateWatch::kCalm + 2) * RateWatch::kLook : 0;
  return 2 * kSecond + 20 * TimingOf(plan).election_min + trust + plan.knobs().founding_wait_ns();
}

Calm::Calm(const v1::Plan& plan, Time from, Time until)
    : plan_(plan), settled_(from + SettlingTime(plan)), asked_(kNever), until_(until), due_(settled_ < until ? settled_ : kNever) {
  if (until < kNever && until - AnswerTime(plan) > settled_) asked_ = until - AnswerTime(plan);
}

std::optional<Obstacle> Calm::Happened(Time at, absl::Span<const CoreEvent> events) {
  if (at >= until_) return std::nullopt;
  for (const CoreEvent& event : events) {
    if (event.kind == CoreEvent::kTransferred && at > asked_) renewed_ = true;
    if (event.kind == CoreEvent::kTransferred) MakeRoom(at);  // an operator asked for it, or the master has left the cell
    if (event.kind != CoreEvent::kBecameCandidate || (asked_for_ > 0 && asked_for_-- > 0)) continue;
    if (at > settled_) return Obstacle{kStable, absl::StrCat("an election in term ", event.term.value(), " without a fault")};
    if (++elections_ > kElectionsMax) return Obstacle{kStable, absl::StrCat(elections_, " elections without a fault")};
  }
  return std::nullopt;
}

// There is no leader until the successor is elected.
void Calm::MakeRoom(Time at) {
  ++asked_for_;
  if (due_ != settled_) return;
  settled_ = std::max(settled_, at + 2 * TimingOf(plan_).election_min);
  due_ = settled_ < until_ ? settled_ : kNever;
}

std::optional<Obstacle> Calm::Look(const World& world) {
  if (due_ == settled_) {
    due_ = asked_;
    return FindLeaderObstacle(world);
  }
  if (due_ == asked_) {
    due_ = until_ - 1;
    if (IsOverloaded(plan_, world)) return std::nullopt;
    for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
      const std::vector<CallId> calls = world.ApplicationOf(id).Unanswered();
      if (IsThrottled(plan_, calls.size())) continue;
      for (const CallId call : calls) unanswered_.emplace_back(id, call);
    }
    return std::nullopt;
  }
  due_ = kNever;
  for (const auto& [id, call] : unanswered_) {
    const std::vector<CallId> now = world.ApplicationOf(id).Unanswered();
    if (std::find(now.begin(), now.end(), call) == now.end()) continue;
    if (renewed_ && MayWaitForLease(plan_, world, id)) continue;
    return Obstacle{kProgress, absl::StrCat(world.NameOf(id), " has waited for ", (until_ - asked_) / kMillisecond, " ms: ",
                                            world.ApplicationOf(id).Describe())};
  }
  return std::nullopt;
}

}  // namespace bramah::sim
