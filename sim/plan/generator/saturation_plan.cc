// Generates cells that are saturated with large files. Real limits are many megabytes, which a short run never reaches, so these
// plans scale them down with `limits_divisor`. Clients keep many calls in flight, and take locks meanwhile. The situations are:
//
//   - The clients' links carry one file in up to a quarter of the lease.
//   - The disks are the bottleneck, while a follower that was down or a new member catches up.
//   - The state is at the limit of a small volume, which other files may share, and replicas crash during their snapshots.
#include <algorithm>
#include <cstdint>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

constexpr uint32_t kSaturationDivisor = 128;
constexpr uint32_t kLargestScaledFile = (256 << 10) / kSaturationDivisor;
// By this time the cell has a master.
constexpr Time kSaturatedFrom = kSecond;

v1::Workload& AddClosedLoop(v1::Operation::Kind kind, const char* prefix, uint32_t paths, uint32_t in_flight, v1::Plan& plan) {
  v1::Workload& loop = *plan.add_workload();
  loop.set_kind(kind);
  loop.set_clients(plan.clients());
  loop.set_prefix(prefix);
  loop.set_paths(paths);
  loop.set_in_flight(in_flight);
  loop.set_at_path(kind != v1::Operation::BATCH);
  loop.set_since_ns(kSaturatedFrom);
  return loop;
}

// The files are larger than their scale, because the headers of messages are not scaled down.
void SaturateLinks(Dice& dice, v1::Plan& plan) {
  constexpr uint32_t kFileBytes = 4 * kLargestScaledFile;
  const Duration per_file = dice.LogIn(TimingOf(plan).lease / 200, TimingOf(plan).lease / 5);
  const Duration duration = std::clamp(80 * per_file, 8 * kSecond, 60 * kSecond);
  plan.set_duration_ns(duration);
  plan.mutable_network()->set_client_bytes_per_second(static_cast<uint64_t>(kFileBytes * kSecond / per_file));
  if (dice.Hit(300'000)) plan.set_proxies(1);
  const auto in_flight = static_cast<uint32_t>(dice.In(12, 24));
  v1::Workload& writes = AddClosedLoop(v1::Operation::SET, "large", 16, in_flight, plan);
  writes.set_bytes(kFileBytes);
  writes.set_until_ns(duration / 2);
  v1::Workload& reads = AddClosedLoop(v1::Operation::GET, "large", 16, in_flight, plan);
  reads.set_since_ns(dice.In(duration / 3, duration * 2 / 3));
  if (!dice.Hit(250'000)) return;
  reads.set_at_path(false);
  reads.set_stale(true);
}

void SaturateDisks(uint32_t files, Dice& dice, v1::Plan& plan) {
  plan.mutable_disk()->set_bytes_per_second(static_cast<uint64_t>(dice.In(600 << 10, 1'200 << 10)));
  AddClosedLoop(v1::Operation::SET, "large", files, 24, plan).set_bytes(kLargestScaledFile);
  v1::Workload& reads = AddClosedLoop(v1::Operation::GET, "large", files, 24, plan);
  reads.set_since_ns(dice.In(3 * kSecond, 5 * kSecond));
  reads.set_until_ns(reads.since_ns() + 10 * kMillisecond);
}

void LetMemberCatchUp(Dice& dice, v1::Plan& plan) {
  plan.set_duration_ns(10 * kSecond);
  SaturateDisks(static_cast<uint32_t>(dice.In(32, 96)), dice, plan);
  const Time at = kSaturatedFrom + dice.In(0, kSecond);
  if (dice.Hit(600'000)) {
    AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kFollower, at, dice.In(kSecond / 2, kSecond));
    return;
  }
  plan.set_founders(plan.replicas());
  plan.set_replicas(plan.replicas() + 1);
  v1::Operation& change = *plan.add_operation();
  change.set_kind(v1::Operation::CHANGE_MEMBERS);
  change.set_client("c1");
  change.set_at_ns(at);
  change.set_joins(plan.replicas());
}

// The files would take a little more than the state may. The results of batches are part of the state too.
void SaturateVolume(Dice& dice, v1::Plan& plan) {
  constexpr uint64_t kVolumeBytes = 1 << 20;
  plan.set_duration_ns(6 * kSecond);
  plan.mutable_disk()->set_volume_bytes(kVolumeBytes);
  if (dice.Hit(500'000)) plan.mutable_disk()->set_other_bytes(4 * kVolumeBytes);
  SaturateDisks(kVolumeBytes / 4 / kLargestScaledFile, dice, plan);
  if (dice.Hit(500'000)) {
    plan.set_clients(4);
    AddClosedLoop(v1::Operation::BATCH, "small", 256, 64, plan).set_since_ns(dice.In(2 * kSecond, 4 * kSecond));
  }
  for (Time at = 2 * kSecond; at < plan.duration_ns(); at += 2 * kSecond) {
    const Time crashes_at = at + dice.In(0, kSecond);
    AddTimedFault(plan, v1::Fault::CRASH_PROCESS, dice.Hit(300'000) ? "r*" : kFollower, crashes_at, kSecond / 10);
  }
}

}  // namespace

void DrawSaturatedCell(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kSaturation, 0);
  plan.set_replicas(3);
  plan.set_clients(2);
  plan.clear_knobs();
  plan.mutable_knobs()->set_limits_divisor(kSaturationDivisor);
  plan.mutable_knobs()->set_election_min_ns(300 * kMillisecond);
  plan.mutable_knobs()->set_quorum_reads(dice.Hit(200'000));
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_reorder(false);
  if (dice.Hit(250'000)) {
    plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.LogIn(1'000, 20'000)));
    plan.mutable_network()->set_duplicate_ppm(static_cast<uint32_t>(dice.LogIn(1'000, 20'000)));
  }
  OrdinaryDisk(*plan.mutable_disk());
  constexpr void (*kSituations[])(Dice&, v1::Plan&) = {SaturateLinks, LetMemberCatchUp, SaturateVolume};
  kSituations[dice.In(0, 2)](dice, plan);
  const int64_t per_hundred_seconds = 600 * kSecond / plan.duration_ns();
  AddStream(plan, v1::Operation::LOCK, per_hundred_seconds, "l", 2, plan.duration_ns() / 2);
}

}  // namespace bramah::sim
