#include "sim/run/liveness/deadlines.h"

#include <algorithm>

#include "core/api/path.h"
#include "core/base/rate_watch.h"
#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// Of one operation: a handle, a lock, and both given back.
constexpr uint64_t kEntriesPerTask = 4;

// A message and its answer, which may wait for the sync before its own, and for a heartbeat that repeats it.
Duration RoundTime(const World& world) {
  Duration slowest = 0;
  for (ProcessId id = 0; id < world.replicas(); ++id) slowest = std::max(slowest, world.DiskDelayOf(id));
  const Timing timing = TimingOf(world.plan());
  const Duration sync =
      world.disk_times().write_max_ns() + world.disk_times().sync_max_ns() + std::min(slowest, timing.election_min);
  return 2 * world.links().network().delay_max_ns() + 2 * sync + timing.heartbeat;
}

// With the wait for the rate limiter.
Duration PacedRoundTime(const World& world) {
  const uint32_t rate = LimitsOf(world.plan()).request_rate;
  return RoundTime(world) + (rate > 0 ? kSecond / rate : 0);
}

// The sessions of dead ZooKeeper clients keep their places in a full cell until they expire.
Duration VacancyTime(const World& world) {
  const v1::Plan& plan = world.plan();
  const auto of_zookeeper = [](const v1::Operation& operation) { return IsOfZooKeeper(operation.kind()); };
  if (LimitsOf(plan).sessions_max == 0) return 0;
  return std::any_of(plan.operation().begin(), plan.operation().end(), of_zookeeper) ? ZkTimeoutOf(plan) : 0;
}

}  // namespace

// Dials time out and are repeated within 2 s. A leader steps down within two minimum timeouts, the timer of an earlier
// vote runs for up to eight, and five pre-votes of up to two each allow for lost messages. That allowance also
// covers a leader that waits up to four timeouts for followers that catch up.
Duration CampaignTime(const v1::Plan& plan) {
  return 2 * kSecond + (2 + 8 + 5 * 2) * ElectionMinOf(plan) + plan.knobs().founding_wait_ns();
}

Duration SettlingTime(const v1::Plan& plan) {
  return CampaignTime(plan) + (plan.clock_watch() ? (RateWatch::kCalm + 2) * RateWatch::kLook : 0);
}

// The client gives up a server that does not serve it after five stall times, and then goes through its list twice. Behind
// a load balancer, so many tries all miss the master once in a million times. The rate limiter adds up to a second.
Duration FindMasterTime(const World& world, ProcessId client) {
  const v1::Plan& plan = world.plan();
  const client::ClientConfig config = MakeClientConfig(plan, client - world.replicas() + 1);
  const Duration one_try = config.retry_max + 4 * world.links().network().delay_max_ns();
  const auto servers =
      static_cast<int64_t>(config.endpoints.size() + config.proxies.size() + (plan.seed_list() ? plan.replicas() : 0));
  const Duration search = 2 * servers * (one_try + config.stall) + (plan.balancer() ? one_try * 14 * plan.replicas() : 0);
  return 5 * config.stall + search + (LimitsOf(plan).request_rate > 0 ? kSecond : 0);
}

// The client leaves a silent server within its timeout. Then it tries each endpoint in turn, for up to as long, and pauses.
Duration ZooKeeperConnectTime(const World& world, ProcessId client) {
  const v1::Plan& plan = world.plan();
  const size_t endpoints = MakeClientConfig(plan, client - world.replicas() + 1).endpoints.size();
  const auto tries = static_cast<int64_t>(plan.seed_list() || plan.balancer() ? endpoints + plan.replicas() : endpoints);
  return ZkTimeoutOf(plan) + tries * (ZkTimeoutOf(plan) + kZkRedialMax);
}

Duration RepeatTime(const World& world, ProcessId client) {
  const Duration retry = MakeClientConfig(world.plan(), client - world.replicas() + 1).keepalive_retry;
  return retry + (LimitsOf(world.plan()).request_rate > 0 ? kSecond : 0);
}

// The master may hold a KeepAlive of the client and extend the lease once more. cause.limit confirms each replica's bound.
Duration LapseTime(const World& world) {
  Duration lease = std::max<Duration>(TimingOf(world.plan()).lease, world.plan().knobs().chosen_lease_ns());
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    if (const replica::ServerView* const view = ServerAt(world, id)) lease = std::max(lease, view->lease_max);
  }
  return 2 * std::min(lease, TimingOf(world.plan()).lease_max) + 2 * RoundTime(world);
}

// A follower takes a window of entries in a round.
Duration EntriesTime(const World& world, uint64_t entries) {
  const replica::ServerConfig config = MakeServerConfig(world.plan(), ReplicaId(1));
  const uint64_t window = uint64_t{config.append_entries_max} * config.append_inflight_max;
  return static_cast<Duration>((entries + window - 1) / window) * RoundTime(world);
}

// Each may have to reach a master and then a follower, in a snapshot and in the log.
Duration BytesTime(const v1::Plan& plan) {
  if (plan.network().bytes_per_second() == 0) return 0;
  uint64_t bytes = 0;
  for (const v1::Operation& operation : plan.operation()) bytes += operation.bytes();
  return static_cast<Duration>(4 * bytes / plan.network().bytes_per_second() + 1) * kSecond;
}

// The replica is dialled, a snapshot that met a full disk is written again after 5 s, and the log follows.
Duration CatchUpTime(const World& world) {
  uint64_t entries = 0;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* const view = ServerAt(world, id);
    if (view != nullptr && view->ready) entries = std::max(entries, view->log->last().value());
  }
  return CampaignTime(world.plan()) + 5 * kSecond + EntriesTime(world, entries) + BytesTime(world.plan());
}

// At worst all take turns at one lock, which a lost holder has left with a lock-delay.
Duration WorkTime(const World& world) {
  const v1::Plan& plan = world.plan();
  Duration holds = 0;
  Duration find = 0;
  uint64_t calls = 0;
  for (ProcessId id = world.replicas(); id < world.processes(); ++id) {
    if (world.GoneForGood(id)) continue;
    holds += world.ApplicationOf(id).HoldsLeft();
    calls += kEntriesPerTask * world.ApplicationOf(id).tasks();
    // The reads that follow events belong to no task, and pile up behind a rate limit.
    const client::ClientView* const view = ClientAt(world, id);
    if (view != nullptr && LimitsOf(plan).request_rate > 0) calls += view->calls_pending;
    find = std::max(find, FindMasterTime(world, id));
  }
  Duration delay = 0;
  for (const v1::Operation& operation : plan.operation()) delay = std::max<Duration>(delay, operation.lock_delay_ns());
  return find + LapseTime(world) + std::min(delay, kLockDelayMax) + holds + static_cast<Duration>(calls) * PacedRoundTime(world) +
         EntriesTime(world, EntriesUncommitted(world)) + BytesTime(plan) + VacancyTime(world);
}

// Each may stay away once, hold a lock once, and try every replica once.
Duration ZooKeeperTime(const World& world) {
  const v1::Plan& plan = world.plan();
  Duration hold = 0;
  int64_t operations = 0;
  for (const v1::Operation& operation : plan.operation()) {
    if (!IsOfZooKeeper(operation.kind())) continue;
    hold = std::max<Duration>(hold, operation.hold_ns());
    operations += operation.kind() == v1::Operation::ZK_BURST ? kZkBurstReadsMax : 1;
  }
  const Duration search = plan.replicas() * (kZkRedialMax + ZkTimeoutOf(plan) / 2);
  return hold * (plan.clients() + 1) + 4 * ZkTimeoutOf(plan) + search + operations * PacedRoundTime(world);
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

}  // namespace bramah::sim
