#include "sim/run/checks/settings.h"

#include <algorithm>

#include "sim/plan/plan.h"
#include "sim/plan/timing.h"
#include "sim/run/nodes.h"
#include "sim/run/quorums.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

CheckContext ContextOf(const v1::Plan& plan, const RunOptions& options) {
  const std::vector<LocalClock> clocks = MakeClocks(plan);
  CheckContext context;
  context.replicas = plan.replicas();
  context.clients = plan.clients();
  context.replica_clocks.assign(clocks.begin(), clocks.begin() + plan.replicas());
  context.client_clocks.assign(clocks.begin() + plan.replicas(), clocks.end());
  context.rho_ppm = RhoOf(plan);
  context.chosen_lease = plan.knobs().chosen_lease_ns();
  context.entries_apart = plan.clocks_lie();
  context.synced_late = plan.knobs().durability() != v1::Knobs::ALWAYS && !plan.held_to_always();
  context.has_operators = plan.operators() > 0;
  context.paranoid = options.paranoid;
  context.ignored = options.ignored;
  context.refused_excuses = options.refused_excuses;
  context.quorums = QuorumsOf(plan);
  return context;
}

LeaseSettings LeaseSettingsOf(const v1::Plan& plan) {
  const bool promise = !plan.knobs().no_vote_promise();
  LeaseSettings settings;
  settings.election_min = promise ? ElectionMinOf(plan) : 0;
  settings.rho_ppm = RhoOf(plan);
  // Without the voters' promise there is no leader lease, so each read needs a quorum round.
  settings.quorum_reads = plan.knobs().quorum_reads() || !promise;
  if (plan.knobs().zk_window_bytes() != 0) settings.zookeeper_window = plan.knobs().zk_window_bytes();
  settings.quorums = QuorumsOf(plan);
  return settings;
}

CauseSettings CauseSettingsOf(const v1::Plan& plan) {
  const v1::Knobs& knobs = plan.knobs();
  const Timing timing = TimingOf(plan);
  const TightLimits limits = LimitsOf(plan);
  CauseSettings settings;
  settings.replicas = plan.replicas();
  settings.clients = plan.clients();
  settings.proxies = plan.proxies();
  settings.superuser_until = plan.superuser_until_ns();
  settings.lease = timing.lease;
  settings.chosen_lease = knobs.chosen_lease_ns();
  settings.margin_min = timing.margin_min;
  settings.grace = timing.grace;
  settings.rho_ppm = timing.rho_ppm;
  settings.overload_credit_max = timing.credit_max;
  settings.heartbeat = timing.heartbeat;
  const replica::ServerConfig server = MakeServerConfig(plan, ReplicaId(1));
  settings.limits = server.limits;
  settings.volume_bytes = plan.disk().volume_bytes();
  settings.clients_max = limits.clients_max;
  settings.proxy_clients_max = limits.proxy_clients_max;
  settings.request_rate = limits.request_rate;
  settings.client_cache = knobs.client_cache();
  settings.quorum_reads = knobs.quorum_reads();
  settings.session_cache_max = limits.session_cache_max;
  if (knobs.snapshot_after_entries() != 0) settings.snapshot_after_entries = knobs.snapshot_after_entries();
  if (knobs.save_work_max() != 0) settings.save_work_max = knobs.save_work_max();
  if (knobs.save_pause_ns() != 0) settings.save_pause = knobs.save_pause_ns();
  settings.dead_for = knobs.dead_for_ns();
  settings.election_min = timing.election_min;
  settings.margin = timing.margin;
  settings.keepalive_spacing = server.keepalive_spacing;
  // Client 4 has the longest `stall`, because clients with even numbers choose no shorter lease.
  settings.stall = MakeClientConfig(plan, /*number=*/4).stall;
  settings.reap_every = server.zookeeper.reap_every;
  settings.requests_inflight_max = server.requests_inflight_max;
  return settings;
}

OperatorSettings OperatorSettingsOf(const v1::Plan& plan) {
  int64_t slew_ppm = 0;
  for (const v1::Fault& fault : plan.fault()) {
    if (fault.kind() == v1::Fault::FAST_CLOCK) slew_ppm = std::max(slew_ppm, static_cast<int64_t>(fault.amount()));
  }
  // Returns the least real time that a wait of this length takes on a replica's clock.
  const auto at_least = [&](Duration wait) { return ShrinkByDrift(wait, RhoOf(plan) + slew_ppm); };
  OperatorSettings settings;
  settings.replicas = plan.replicas();
  settings.operators = plan.operators();
  settings.vote_promise = !plan.knobs().no_vote_promise();
  settings.maintenance = plan.maintenance();
  settings.bandwidth_limit = plan.network().bytes_per_second() > 0 || plan.network().client_bytes_per_second() > 0;
  settings.founding_wait = at_least(plan.knobs().founding_wait_ns());
  settings.opening_wait = at_least(60 * kSecond);
  settings.zookeeper_opening_wait = at_least(ZkTimeoutMaxOf(plan));
  if (plan.knobs().dead_for_ns() > 0) settings.dead_for = at_least(plan.knobs().dead_for_ns());
  for (const v1::Operation& operation : plan.operation()) {
    if (operation.leaves() != 0) {
      settings.replaced_by_hand.push_back({.joins = ReplicaId(operation.joins()), .leaves = ReplicaId(operation.leaves())});
    }
  }
  return settings;
}

ResourceSettings ResourceSettingsOf(const v1::Plan& plan) {
  constexpr uint64_t kResidentBytesByDefault = 4 << 20;
  const v1::Knobs& knobs = plan.knobs();
  Duration slowed_for = 0;
  for (const v1::Fault& fault : plan.fault()) {
    if (fault.kind() == v1::Fault::SLOW_CPU) slowed_for = std::max<Duration>(slowed_for, fault.for_ns());
  }
  return {
      .replicas = plan.replicas(),
      .volume_bytes = plan.disk().volume_bytes(),
      .resident_bytes = knobs.resident_bytes() == 0 ? kResidentBytesByDefault / LimitsDivisorOf(plan) : knobs.resident_bytes(),
      .syncs_every_second = knobs.durability() == v1::Knobs::EVERY_SECOND,
      .slowed_for = slowed_for,
      .quorums = QuorumsOf(plan),
      .has_scaled_limits = LimitsDivisorOf(plan) > 1};
}

AddressSettings AddressSettingsOf(const v1::Plan& plan) {
  const auto has_fault = [&plan](v1::Fault::Kind kind) { return std::ranges::count(plan.fault(), kind, &v1::Fault::kind) > 0; };
  return {.seed_list = plan.seed_list(),
          .strangers_come_later = plan.strangers_come_later(),
          .resolver_fails = has_fault(v1::Fault::RESOLVER)};
}

}  // namespace

CheckerSettings CheckerSettingsOf(const v1::Plan& plan, const RunOptions& options) {
  const bool has_random_calls = std::ranges::count(plan.operation(), v1::Operation::RANDOM, &v1::Operation::kind) > 0;
  return {.context = ContextOf(plan, options),
          .leases = LeaseSettingsOf(plan),
          .causes = CauseSettingsOf(plan),
          .resources = ResourceSettingsOf(plan),
          .operators = OperatorSettingsOf(plan),
          .addresses = AddressSettingsOf(plan),
          .foreign_synced_late = plan.knobs().durability() != v1::Knobs::ALWAYS,
          .limits = MakeServerConfig(plan, ReplicaId(1)).limits,
          .has_model = options.paranoid || has_random_calls};
}

}  // namespace bramah::sim
