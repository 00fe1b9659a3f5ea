// Draws what a plan runs on: the knobs of its cell, its network, its disks and its clocks. Many seeds get extreme values, such as
// a snapshot every few entries, so that a short run reaches code that a real cell reaches only rarely.
//
// Most values are drawn even if they are not used. The outcome of one choice then does not shift the draws after it.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/plan/generator/settings.h"

namespace bramah::sim {
namespace {

// A lease must outlast several elections.
constexpr int64_t kElectionsPerLeaseMin = 8;

void DrawElectionKnobs(Dice& dice, v1::Knobs& knobs) {
  const bool is_default = dice.Hit(500'000);
  const Duration election = dice.LogIn(50 * kMillisecond, 600 * kMillisecond);
  knobs.set_election_min_ns(is_default ? kElectionMinDefault : election);
  knobs.set_heartbeat_ns(knobs.election_min_ns() / dice.In(3, 8));
}

void DrawLeaseKnobs(Dice& dice, v1::Knobs& knobs) {
  const Duration election = knobs.election_min_ns();
  const bool is_short = dice.Hit(600'000);
  const Duration short_lease = std::max(dice.LogIn(1 * kSecond, 6 * kSecond), kElectionsPerLeaseMin * election);
  knobs.set_lease_ns(is_short ? short_lease : 12 * kSecond);
  // The margin must outlast a few round trips of the healed network.
  const int64_t margin_percent = dice.In(20, 45);
  knobs.set_keepalive_margin_ns(std::max(knobs.lease_ns() / 100 * margin_percent, 2 * election));
  knobs.set_grace_ns(dice.LogIn(1 * kSecond, 12 * kSecond));
}

void DrawLogKnobs(Dice& dice, v1::Knobs& knobs) {
  const bool one_entry = dice.Hit(300'000);
  const int64_t entries = dice.LogIn(2, 64);
  knobs.set_append_entries_max(one_entry ? 1 : static_cast<uint32_t>(entries));
  knobs.set_append_inflight_max(static_cast<uint32_t>(dice.LogIn(1, 8)));
  const int64_t few_entries = LogInOrZero(dice, 400'000, 4, 200);
  knobs.set_snapshot_after_entries(few_entries != 0 ? static_cast<uint64_t>(few_entries) : 1'000);
  knobs.set_snapshot_chunk_bytes(static_cast<uint32_t>(dice.LogIn(512, 64 << 10)));
  knobs.set_segment_bytes(static_cast<uint64_t>(dice.LogIn(16 << 10, 512 << 10)));
  knobs.set_step_work_max(static_cast<uint32_t>(LogInOrZero(dice, 300'000, 1, 8)));
}

// A wide bound on the drift of clocks, which the clocks then use up, exposes code that does not allow for drift.
void DrawDriftBound(Dice& dice, v1::Knobs& knobs) {
  const int64_t wide_ppm = LogInOrZero(dice, 300'000, kRhoPpmDefault, 30 * kRhoPpmDefault);
  knobs.set_rho_ppm(wide_ppm != 0 ? wide_ppm : kRhoPpmDefault);
}

// Draws the limits of a session, and what its client caches.
void DrawSessionKnobs(Dice& dice, v1::Knobs& knobs) {
  knobs.set_session_items_max(static_cast<uint32_t>(LogInOrZero(dice, 300'000, 1, 16)));
  knobs.set_client_cache(dice.Hit(800'000));
  const int64_t cached_nodes_max = LogInOrZero(dice, 200'000, 1, 8);
  if (knobs.client_cache()) knobs.set_session_cache_max(static_cast<uint32_t>(cached_nodes_max));
  knobs.set_cache_locks(dice.Hit(400'000));
  // With this spacing, a handful of sessions is enough load for leases to grow, to at most several times their length. The
  // session of a lock holder counts as eight.
  knobs.set_keepalive_spacing_ns(LogInOrZero(dice, 300'000, knobs.lease_ns() / 48, knobs.lease_ns() / 12));
  knobs.set_cache_handles(dice.Hit(500'000));
  // Clients without cache leases behave like Chubby's.
  knobs.set_cache_leases(dice.Hit(800'000));
  const Duration ready_for = LogInOrZero(dice, 600'000, knobs.election_min_ns(), 10 * kSecond);
  if (knobs.cache_leases()) knobs.set_cache_ready_ns(ready_for);
}

// Some cells save snapshots in tiny parts. A state of a few kilobytes then takes as long to save as a large one, and changes
// while it is saved.
void DrawSavingKnobs(uint64_t seed, v1::Knobs& knobs) {
  Dice dice(seed, Stream::kSaving, 0);
  if (!dice.Hit(400'000)) return;
  knobs.set_save_work_max(static_cast<uint32_t>(dice.LogIn(1, 50)));
  knobs.set_save_pause_ns(dice.LogIn(10 * kMicrosecond, 50 * kMillisecond));
}

// Returns the longest delay of a message: that of a LAN, that of a WAN, or nearly an election timeout.
Duration DrawLongestDelay(Dice& dice, Duration election) {
  const int64_t percentile = dice.In(0, 99);
  const Duration lan = dice.LogIn(200 * kMicrosecond, 5 * kMillisecond);
  const Duration wan = dice.LogIn(5 * kMillisecond, std::max<Duration>(5 * kMillisecond, election / 3));
  const Duration extreme = dice.In(election / 3, election);
  if (percentile < 60) return lan;
  return percentile < 85 ? wan : extreme;
}

// Gives a drifting clock to each of the `count` processes whose names begin with the letter `initial`.
void AddDriftingClocks(const ClockSettings& settings, char initial, uint32_t count, v1::Plan& plan) {
  const int64_t bound = settings.drift_ppm;
  for (uint32_t number = 1; number <= count; ++number) {
    Dice dice(plan.seed(), Stream::kClocks, static_cast<uint64_t>(initial) << 32 | number);
    const int64_t at_bound = dice.Hit(500'000) ? bound : -bound;
    const int64_t within_bound = dice.In(-bound, bound);
    v1::Clock& clock = *plan.add_clock();
    clock.set_process(absl::StrCat(std::string(1, initial), number));
    clock.set_drift_ppm(static_cast<int32_t>(settings.drift_extreme ? at_bound : within_bound));
  }
}

}  // namespace

void DrawKnobs(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kKnobs, 0);
  v1::Knobs& knobs = *plan.mutable_knobs();
  DrawElectionKnobs(dice, knobs);
  DrawLeaseKnobs(dice, knobs);
  knobs.set_quorum_reads(dice.Hit(300'000));
  DrawLogKnobs(dice, knobs);
  DrawDriftBound(dice, knobs);
  DrawSessionKnobs(dice, knobs);
  DrawSavingKnobs(plan.seed(), knobs);
}

void DrawNetwork(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kNetwork, 0);
  v1::Network& network = *plan.mutable_network();
  const Duration election = plan.knobs().election_min_ns();
  const Duration longest = DrawLongestDelay(dice, election);
  network.set_delay_min_ns(dice.In(50 * kMicrosecond, std::max<Duration>(50 * kMicrosecond, longest / 2)));
  network.set_delay_max_ns(std::max<Duration>(longest, network.delay_min_ns()));
  network.set_loss_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 100, 100'000)));
  network.set_duplicate_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 100, 100'000)));
  network.set_late_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 100, 50'000)));
  network.set_late_max_ns(dice.LogIn(election / 4, 4 * election));
  network.set_break_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 10, 2'000)));
}

void DrawDisk(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kDiskTimes, 0);
  v1::Disk& disk = *plan.mutable_disk();
  disk.set_write_min_ns(5 * kMicrosecond);
  disk.set_write_max_ns(dice.LogIn(10 * kMicrosecond, 200 * kMicrosecond));
  const bool is_quick = dice.In(0, 99) < 65;
  const Duration quick = dice.LogIn(100 * kMicrosecond, 2 * kMillisecond);
  const Duration slow = dice.LogIn(2 * kMillisecond, std::max<Duration>(2 * kMillisecond, plan.knobs().election_min_ns() / 8));
  disk.set_sync_max_ns(is_quick ? quick : slow);
  disk.set_sync_min_ns(disk.sync_max_ns() / dice.In(2, 20));
  disk.set_lost_ppm(static_cast<uint32_t>(dice.In(100'000, 900'000)));
  disk.set_torn_ppm(static_cast<uint32_t>(dice.In(0, 100'000)));
  if (Dice(plan.seed(), Stream::kBlocks, 0).Hit(500'000)) disk.set_block_bytes(4'096);
}

void AddClocks(const Settings& settings, v1::Plan& plan) {
  if (settings.clocks.drift_ppm == 0) return;
  AddDriftingClocks(settings.clocks, 'r', plan.replicas(), plan);
  AddDriftingClocks(settings.clocks, 'c', plan.clients(), plan);
}

// The lease that some clients choose may be shorter or longer than the cell's.
void DrawChosenLease(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kLibrary, 1);
  const Duration shortest = kElectionsPerLeaseMin * plan.knobs().election_min_ns();
  const Duration lease = std::max(dice.LogIn(kLeaseShortest, 16 * kSecond), shortest);
  if (dice.Hit(300'000)) plan.mutable_knobs()->set_chosen_lease_ns(lease);
}

}  // namespace bramah::sim
