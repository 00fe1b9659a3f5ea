#include "sim/run/liveness/deadlines.h"

#include <algorithm>

#include "core/api/path.h"
#include "core/base/rate_watch.h"
#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// Of one operation: a handle, a lock, and both given back.
constexpr uint64_t kEntriesPerTask = 4;
// An upper bound on the bytes of a message or a log record, without the contents of a file.
constexpr uint64_t kEnvelopeBytes = 256;

// The longest round trip between the process and a replica or a proxy. Faults add at most `slowness_max`, because nothing is due
// over a link that is slower.
Duration RoundTripOf(const World& world, ProcessId process, Duration slowness_max) {
  const Links& links = world.links();
  const ProcessId servers = world.replicas() + (world.IsReplica(process) ? 0 : world.plan().proxies());
  Duration slowness = 0;
  for (ProcessId server = 0; server < servers; ++server) {
    slowness = std::max(slowness, links.SlownessOf(process, server) + links.SlownessOf(server, process));
  }
  return 2 * (links.network().delay_max_ns() + LongestLinkDelay(world.plan())) + std::min(slowness, slowness_max);
}

// The time that processors, interfaces and disks spend on a round of short messages. The leader takes a step for the request, for
// its disk and for each response, and a follower takes two. Each of them writes a record.
Duration CostOfRound(const v1::Plan& plan) {
  const auto time_at = [](uint64_t bytes, uint64_t rate) {
    return rate == 0 ? 0 : static_cast<Duration>(bytes * kSecond / rate);
  };
  const uint64_t bytes = 2 * kEnvelopeBytes * (plan.replicas() + 1);
  return plan.cpu().step_ns() * (plan.replicas() + 3) + plan.cpu().byte_ns() * static_cast<Duration>(bytes) +
         time_at(bytes, plan.network().interface_bytes_per_second()) +
         time_at(4 * kEnvelopeBytes, plan.disk().bytes_per_second());
}

// Contents may have to reach a master and then the followers, in a snapshot and in the log. The master's interface and processor
// carry them once for each follower. A disk writes them to a snapshot and reads them back. It writes the log twice, because it
// first fills each segment with zeros, and prepares one segment ahead.
Duration CarryingTime(const v1::Plan& plan, uint64_t bytes) {
  const auto time_at = [](uint64_t amount, uint64_t rate) {
    return rate == 0 ? 0 : static_cast<Duration>(std::min<uint64_t>(amount / rate + 1, kTimeMax / kSecond)) * kSecond;
  };
  const uint64_t at_master = 2 * bytes * (plan.replicas() + 1);
  const auto cpu_rate = static_cast<uint64_t>(plan.cpu().byte_ns() == 0 ? 0 : kSecond / plan.cpu().byte_ns());
  const uint64_t segment = MakeServerConfig(plan, ReplicaId(1)).storage.segment_bytes;
  return time_at(4 * bytes, plan.network().bytes_per_second()) + time_at(at_master, plan.network().interface_bytes_per_second()) +
         time_at(4 * bytes * plan.clients(), plan.network().client_bytes_per_second()) + time_at(at_master, cpu_rate) +
         time_at(2 * (4 * bytes + 2 * segment), plan.disk().bytes_per_second());
}

bool BytesTakeTime(const v1::Plan& plan) {
  return LimitsBandwidth(plan.network()) || plan.disk().bytes_per_second() > 0 || plan.cpu().byte_ns() > 0;
}

// A loop writes its contents again and again, so each of these entries may be one of its rounds.
Duration LoopBytesTime(const v1::Plan& plan, uint64_t entries) {
  if (!BytesTakeTime(plan)) return 0;
  uint64_t largest = 0;
  for (const v1::Operation& operation : plan.operation()) {
    if (IsLoop(operation)) largest = std::max<uint64_t>(largest, operation.bytes());
  }
  return largest == 0 ? 0 : CarryingTime(plan, entries * largest);
}

// A message and its answer, which may wait for the sync before its own, and for a heartbeat that repeats it.
Duration RoundTime(const World& world) {
  const Timing timing = TimingOf(world.plan());
  Duration slowest = 0;
  Duration round_trip = 0;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    slowest = std::max(slowest, world.DiskDelayOf(id));
    round_trip = std::max(round_trip, RoundTripOf(world, id, timing.election_min));
  }
  const Duration sync =
      world.disk_times().write_max_ns() + world.disk_times().sync_max_ns() + std::min(slowest, timing.election_min);
  return round_trip + 2 * sync + timing.heartbeat + CostOfRound(world.plan());
}

// With the wait for the rate limiter, and a way to the master that crosses regions before and after a proxy or a relay.
Duration PacedRoundTime(const World& world) {
  const uint32_t rate = LimitsOf(world.plan()).request_rate;
  return RoundTime(world) + 4 * LongestLinkDelay(world.plan()) + (rate > 0 ? kSecond / rate : 0);
}

// The sessions of dead ZooKeeper clients keep their places in a full cell until they expire.
Duration VacancyTime(const World& world) {
  const v1::Plan& plan = world.plan();
  const auto of_zookeeper = [](const v1::Operation& operation) { return IsOfZooKeeper(operation.kind()); };
  if (LimitsOf(plan).sessions_max == 0) return 0;
  return std::any_of(plan.operation().begin(), plan.operation().end(), of_zookeeper) ? ZkTimeoutOf(plan) : 0;
}

// The client goes through its list twice. Behind a load balancer, so many tries all miss the master once in a million times.
Duration SearchTime(const World& world, ProcessId client, const client::ClientConfig& config) {
  const v1::Plan& plan = world.plan();
  const Duration one_try = config.retry_max + 2 * RoundTripOf(world, client, config.stall) + plan.cpu().accept_ns();
  const auto servers =
      static_cast<int64_t>(config.endpoints.size() + config.proxies.size() + (plan.seed_list() ? plan.replicas() : 0));
  return 2 * servers * (one_try + config.stall) + (plan.balancer() ? one_try * 14 * plan.replicas() : 0);
}

}  // namespace

// Dials time out and are repeated within 2 s. A leader steps down within two minimum timeouts, the timer of an earlier
// vote runs for up to eight, and five pre-votes of up to two each allow for lost messages. That allowance also
// covers a leader that waits for a disk for eight timeouts.
Duration CampaignTime(const v1::Plan& plan) {
  return 2 * kSecond + (2 + 8 + 5 * 2) * ElectionMinOf(plan) + plan.knobs().founding_wait_ns();
}

Duration SettlingTime(const v1::Plan& plan) {
  return CampaignTime(plan) + (plan.clock_watch() ? (RateWatch::kCalm + 2) * RateWatch::kLook : 0);
}

// The client gives up a server that does not serve it after five stall times, and then searches. The rate limiter adds up
// to a second.
Duration FindMasterTime(const World& world, ProcessId client) {
  const client::ClientConfig config = MakeClientConfig(world.plan(), client - world.replicas() + 1);
  return 5 * config.stall + SearchTime(world, client, config) + (LimitsOf(world.plan()).request_rate > 0 ? kSecond : 0);
}

// The client leaves a silent server within its timeout. Then it tries each endpoint in turn, for up to as long, and pauses.
Duration ZooKeeperConnectTime(const World& world, ProcessId client) {
  const v1::Plan& plan = world.plan();
  const size_t endpoints = MakeClientConfig(plan, client - world.replicas() + 1).endpoints.size();
  const auto tries = static_cast<int64_t>(plan.seed_list() || plan.balancer() ? endpoints + plan.replicas() : endpoints);
  return ZkTimeoutOf(plan) + tries * (ZkTimeoutOf(plan) + kZkRedialMax);
}

// The master may hold a KeepAlive of the client and extend the lease once more. cause.limit confirms each replica's bound.
Duration LapseTime(const World& world) {
  Duration lease = std::max<Duration>(TimingOf(world.plan()).lease, world.plan().knobs().chosen_lease_ns());
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    if (const replica::ServerView* const view = ServerAt(world, id)) lease = std::max(lease, view->lease_max);
  }
  return 2 * std::min(lease, TimingOf(world.plan()).lease_max) + 2 * RoundTime(world);
}

// A follower takes a window of entries in a round. But the network may reorder the window's messages, and a follower refuses
// those that come early. A round has slack for that, except between regions, where each message may cost a round trip.
Duration EntriesTime(const World& world, uint64_t entries) {
  const replica::ServerConfig config = MakeServerConfig(world.plan(), ReplicaId(1));
  const uint64_t window = uint64_t{config.append_entries_max} * config.append_inflight_max;
  const auto rounds = static_cast<int64_t>((entries + window - 1) / window);
  const auto messages = static_cast<int64_t>((entries + config.append_entries_max - 1) / config.append_entries_max);
  return rounds * RoundTime(world) + (messages - rounds) * 2 * LongestLinkDelay(world.plan());
}

Duration BytesTime(const v1::Plan& plan) {
  if (!BytesTakeTime(plan)) return 0;
  uint64_t bytes = 0;
  for (const v1::Operation& operation : plan.operation()) bytes += operation.bytes();
  return CarryingTime(plan, bytes);
}

// The replica is dialled, a snapshot that met a full disk is written again after 5 s, and the log follows.
Duration CatchUpTime(const World& world) {
  uint64_t entries = 0;
  for (ProcessId id = 0; id < world.replicas(); ++id) {
    const replica::ServerView* const view = ServerAt(world, id);
    if (view != nullptr && view->ready) entries = std::max(entries, view->log->last().value());
  }
  const v1::Plan& plan = world.plan();
  return CampaignTime(plan) + 5 * kSecond + EntriesTime(world, entries) + BytesTime(plan) + LoopBytesTime(plan, entries);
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
