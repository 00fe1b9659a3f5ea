// Draws what a plan runs on: the knobs of its cell, its network, its disks and its clocks.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/plan/settings.h"

namespace bramah::sim {

void DrawKnobs(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kKnobs, 0);
  v1::Knobs& knobs = *plan.mutable_knobs();
  const bool lan = dice.Hit(500'000);
  const Duration election = dice.LogIn(50 * kMillisecond, 600 * kMillisecond);
  knobs.set_election_min_ns(lan ? 150 * kMillisecond : election);
  knobs.set_heartbeat_ns(knobs.election_min_ns() / dice.In(3, 8));
  const bool short_leases = dice.Hit(600'000);
  const Duration lease = dice.LogIn(1 * kSecond, 6 * kSecond);
  const int64_t margin_percent = dice.In(20, 45);
  const Duration grace = dice.LogIn(1 * kSecond, 12 * kSecond);
  // A lease must be worth several elections, and its margin a few round trips of the healed network.
  knobs.set_lease_ns(short_leases ? std::max(lease, 8 * knobs.election_min_ns()) : 12 * kSecond);
  knobs.set_keepalive_margin_ns(std::max(knobs.lease_ns() / 100 * margin_percent, 2 * knobs.election_min_ns()));
  knobs.set_grace_ns(grace);
  knobs.set_quorum_reads(dice.Hit(300'000));
  const bool one_entry = dice.Hit(300'000);
  const int64_t entries = dice.LogIn(2, 64);
  knobs.set_append_entries_max(one_entry ? 1 : static_cast<uint32_t>(entries));
  knobs.set_append_inflight_max(static_cast<uint32_t>(dice.LogIn(1, 8)));
  const bool tiny_snapshots = dice.Hit(400'000);
  const int64_t few = dice.LogIn(4, 200);
  knobs.set_snapshot_after_entries(tiny_snapshots ? static_cast<uint64_t>(few) : 1'000);
  knobs.set_snapshot_chunk_bytes(static_cast<uint32_t>(dice.LogIn(512, 64 << 10)));
  knobs.set_segment_bytes(static_cast<uint64_t>(dice.LogIn(16 << 10, 512 << 10)));
  const bool little_work = dice.Hit(300'000);
  const int64_t work = dice.LogIn(1, 8);
  if (little_work) knobs.set_step_work_max(static_cast<uint32_t>(work));
  // A wide bound, used up by the clocks, shows who forgot to allow for it; margins must outlast it.
  const bool wide = dice.Hit(300'000);
  const int64_t rho = dice.LogIn(kRhoPpmDefault, 30 * kRhoPpmDefault);
  knobs.set_rho_ppm(wide ? rho : kRhoPpmDefault);
  const bool small_queues = dice.Hit(300'000);
  const int64_t items = dice.LogIn(1, 16);
  if (small_queues) knobs.set_session_items_max(static_cast<uint32_t>(items));
  const bool caches = dice.Hit(800'000);
  const bool small_caches = dice.Hit(200'000);
  const int64_t kept = dice.LogIn(1, 8);
  knobs.set_client_cache(caches);
  knobs.set_cache_locks(dice.Hit(400'000));
  if (caches && small_caches) knobs.set_session_cache_max(static_cast<uint32_t>(kept));
  // So that a handful of sessions is a load, and leases grow to several times their length at most. A holder counts as eight.
  const bool loaded = dice.Hit(300'000);
  const Duration spacing = dice.LogIn(knobs.lease_ns() / 48, knobs.lease_ns() / 12);
  if (loaded) knobs.set_keepalive_spacing_ns(spacing);
  knobs.set_cache_handles(dice.Hit(500'000));
  // The others are clients of earlier releases.
  knobs.set_cache_leases(dice.Hit(700'000));
  const bool ready = dice.Hit(600'000);
  const Duration ready_for = dice.LogIn(knobs.election_min_ns(), 10 * kSecond);
  if (knobs.cache_leases() && ready) knobs.set_cache_ready_ns(ready_for);
  // A state of a few kilobytes takes as long to be saved as a large one, and changes meanwhile.
  Dice saving(plan.seed(), Stream::kSaving, 0);
  const bool in_parts = saving.Hit(400'000);
  const int64_t part = saving.LogIn(1, 50);
  const Duration pause = saving.LogIn(10 * kMicrosecond, 50 * kMillisecond);
  if (!in_parts) return;
  knobs.set_save_work_max(static_cast<uint32_t>(part));
  knobs.set_save_pause_ns(pause);
}

void DrawNetwork(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kNetwork, 0);
  v1::Network& network = *plan.mutable_network();
  const Duration election = plan.knobs().election_min_ns();
  const int64_t regime = dice.In(0, 99);
  const Duration lan = dice.LogIn(200 * kMicrosecond, 5 * kMillisecond);
  const Duration wan = dice.LogIn(5 * kMillisecond, std::max<Duration>(5 * kMillisecond, election / 3));
  const Duration extreme = dice.In(election / 3, election);
  const Duration most = regime < 60 ? lan : regime < 85 ? wan : extreme;
  network.set_delay_min_ns(dice.In(50 * kMicrosecond, std::max<Duration>(50 * kMicrosecond, most / 2)));
  network.set_delay_max_ns(std::max<Duration>(most, network.delay_min_ns()));
  const auto rate = [&](int64_t low, int64_t high) {
    const bool off = dice.Hit(kFamilyOffPpm);
    const int64_t ppm = dice.LogIn(low, high);
    return off ? 0u : static_cast<uint32_t>(ppm);
  };
  network.set_loss_ppm(rate(100, 100'000));
  network.set_duplicate_ppm(rate(100, 100'000));
  network.set_late_ppm(rate(100, 50'000));
  network.set_late_max_ns(dice.LogIn(election / 4, 4 * election));
  network.set_break_ppm(rate(10, 2'000));
}

void DrawDisk(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kDiskTimes, 0);
  v1::Disk& disk = *plan.mutable_disk();
  disk.set_write_min_ns(5 * kMicrosecond);
  disk.set_write_max_ns(dice.LogIn(10 * kMicrosecond, 200 * kMicrosecond));
  const int64_t regime = dice.In(0, 99);
  const Duration quick = dice.LogIn(100 * kMicrosecond, 2 * kMillisecond);
  const Duration slow = dice.LogIn(2 * kMillisecond, std::max<Duration>(2 * kMillisecond, plan.knobs().election_min_ns() / 8));
  disk.set_sync_max_ns(regime < 65 ? quick : slow);
  disk.set_sync_min_ns(disk.sync_max_ns() / dice.In(2, 20));
  disk.set_lost_ppm(static_cast<uint32_t>(dice.In(100'000, 900'000)));
  disk.set_torn_ppm(static_cast<uint32_t>(dice.In(0, 100'000)));
  if (Chance(Draw(plan.seed(), Stream::kBlocks, 0, 0), 500'000)) disk.set_block_bytes(4'096);
}

void AddClocks(const Settings& settings, v1::Plan& plan) {
  if (settings.clocks.drift_ppm == 0) return;
  for (const char kind : {'r', 'c'}) {
    for (uint32_t i = 1; i <= (kind == 'r' ? plan.replicas() : plan.clients()); ++i) {
      Dice dice(plan.seed(), Stream::kClocks, static_cast<uint64_t>(kind) << 32 | i);
      const int64_t bound = settings.clocks.drift_ppm;
      const bool fast = dice.Hit(500'000);
      const int64_t anything = dice.In(-bound, bound);
      v1::Clock& clock = *plan.add_clock();
      clock.set_process(absl::StrCat(std::string(1, kind), i));
      clock.set_drift_ppm(static_cast<int32_t>(settings.clocks.drift_extreme ? (fast ? bound : -bound) : anything));
    }
  }
}

// Shorter or longer than that of the cell; like that one, worth several elections.
void DrawChosenLease(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kLibrary, 1);
  const Duration lease = dice.LogIn(kLeaseShortest, 16 * kSecond);
  if (dice.Hit(300'000)) plan.mutable_knobs()->set_chosen_lease_ns(std::max(lease, 8 * plan.knobs().election_min_ns()));
}

}  // namespace bramah::sim
