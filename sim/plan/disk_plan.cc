// A replica and its own disk: volumes of a fixed size, disks that hang or fill under steady writes, and damage to the files that
// a master reads for a follower.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"
#include "sim/plan/profile_parts.h"
#include "sim/plan/settings.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kVolumes.
enum VolumeDraw : uint8_t { kVolumeDraw, kDiskStoryDraw };

enum class DiskStory : uint8_t { kHang, kFullWithoutSuccessor, kFullVolume, kDamage };

constexpr uint32_t kSteadyWriteBytes = 4 << 10;
constexpr uint32_t kGrowthBytes = 16 << 10;

// Clients work on `paths` files in turn, with an operation every 20 ms.
struct SteadyWork {
  v1::Operation::Kind kind;
  const char* prefix;
  int64_t count;
  int64_t paths;
  uint32_t bytes;
};

void AddSteadyWork(const SteadyWork& work, Time from, Dice& dice, v1::Plan& plan) {
  from |= 1;  // At an odd instant, a write by path may create its file.
  for (int64_t i = 0; i < work.count && from + i * 20 * kMillisecond < plan.duration_ns(); ++i) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(work.kind);
    operation.set_client(absl::StrCat("c", dice.In(1, plan.clients())));
    operation.set_at_ns(from + i * 20 * kMillisecond);
    operation.set_path(absl::StrCat(work.prefix, i % work.paths));
    operation.set_bytes(work.bytes);
    operation.set_at_path(true);
  }
}

// The volume is in proportion to the plan's files. Snapshots keep their usual pace, because the log waits for them.
void GiveVolume(Dice& dice, v1::Plan& plan) {
  const auto large = [](const auto& work) { return work.bytes() > kGrowthBytes; };
  if (std::ranges::any_of(plan.operation(), large) || std::ranges::any_of(plan.workload(), large)) return;
  plan.mutable_disk()->set_volume_bytes(static_cast<uint64_t>(dice.In(2 << 20, 3 << 20)));
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_segment_bytes(64 << 10);
  knobs.clear_save_work_max();
  knobs.clear_save_pause_ns();
}

// Clients write more than the volume allows, and then remove it.
void OutgrowVolume(Dice& dice, v1::Plan& plan) {
  const auto files = static_cast<int64_t>(plan.disk().volume_bytes() / 3 / kGrowthBytes);
  const Time from = dice.In(plan.duration_ns() / 4, plan.duration_ns() * 3 / 4);
  AddSteadyWork({v1::Operation::SET, "/grown", files, files, kGrowthBytes}, from, dice, plan);
  AddSteadyWork({v1::Operation::REMOVE, "/grown", files, files, 0}, from + 3 * kSecond, dice, plan);
  plan.mutable_knobs()->set_snapshot_chunk_bytes(64 << 10);
}

// Other faults would cut a story short, so they begin after it. Those on which the plan's other steps rely stay.
void ClearWayForStory(Time until, v1::Plan& plan) {
  const auto early = [until](const v1::Fault& fault) {
    const bool passes = fault.for_ns() > 0 && fault.kind() != v1::Fault::LOSE_DISK && fault.kind() != v1::Fault::STRANGER;
    return passes && !IsOfOperator(fault.kind()) && !fault.has_on() && fault.at_ns() < until;
  };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), early), faults.end());
  for (v1::Fault& fault : faults) {
    if (fault.has_on()) fault.mutable_on()->set_since_ns(std::max(fault.on().since_ns(), std::min(until, plan.duration_ns())));
  }
}

// By then the cell has a master, and its clients have sessions.
Time DrawDiskStoryStart(Dice& dice, const v1::Plan& plan) {
  return plan.knobs().founding_wait_ns() + 6 * ElectionMinOf(plan) + dice.In(kSecond, 2 * kSecond);
}

// The master's disk hangs once and stays slow. Or another program fills a disk, while a minority may be down.
void BuildBacklog(DiskStory story, Dice& dice, v1::Plan& plan) {
  const Time at = DrawDiskStoryStart(dice, plan);
  const Duration length = 2 * kSecond + (story == DiskStory::kHang ? 0 : 12 * ElectionMinOf(plan));
  ClearWayForStory(at + length, plan);
  AddSteadyWork({v1::Operation::SET, "/steady", 110, 8, kSteadyWriteBytes}, at, dice, plan);
  plan.mutable_knobs()->set_segment_bytes(32 << 10);
  if (story == DiskStory::kHang) {
    AddTimedFault(plan, v1::Fault::SLOW_DISK, kMaster, at, 300 * kMillisecond).set_amount(300 * kMillisecond);
    AddTimedFault(plan, v1::Fault::SLOW_DISK, kMaster, at, 3 * kSecond).set_amount(80 * kMillisecond);
    return;
  }
  const auto left = static_cast<uint64_t>(dice.In(0, 1) * kGrowthBytes);
  const bool of_follower = dice.Hit(200'000) && story == DiskStory::kFullVolume;
  AddTimedFault(plan, v1::Fault::NO_SPACE, of_follower ? kFollower : kMaster, at, length).set_amount(left);
  if (story == DiskStory::kFullVolume) return GiveVolume(dice, plan);
  for (uint32_t i = 0; i < std::min(2U, (FoundersOf(plan) - 1) / 2); ++i)
    AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kFollower, at, length);
}

// The bits flip at the master, and nowhere else, just before a follower returns for which it has to read its files.
void DamageInService(Dice& dice, v1::Plan& plan) {
  const Duration away = 2 * kSecond;  // So it misses most of the log, and probably the damaged part.
  const Time back = DrawDiskStoryStart(dice, plan) + kSecond;
  ClearWayForStory(back + kSecond, plan);
  // Then no snapshot that is due anyway replaces the files.
  if (dice.Hit(800'000)) plan.mutable_knobs()->clear_snapshot_after_entries();
  const auto flips = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::BIT_FLIP; };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), flips), faults.end());
  for (const v1::Fault::File file : {v1::Fault::LOG_FILE, v1::Fault::SNAPSHOT_FILE}) {
    v1::Fault& flip = AddTimedFault(plan, v1::Fault::BIT_FLIP, kMaster, back, 0);
    flip.set_file(file);
    flip.set_amount(static_cast<uint64_t>(dice.In(0, 1'000'000'000)));
  }
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kFollower, back - away, away + 1);
  AddSteadyWork({v1::Operation::SET, "/missed", 30, 2, 200}, back - away, dice, plan);
  plan.mutable_knobs()->set_resident_bytes(static_cast<uint64_t>(dice.LogIn(1, 500)));
}

}  // namespace

// In a quiet plan a story takes the place of the other faults.
void AddDiskStories(const Settings& settings, bool quiet, v1::Plan& plan) {
  if (plan.clients() == 0) return;
  // A narrow link could not carry these writes within the run.
  const bool writes = plan.network().bytes_per_second() == 0;
  if (Dice dice(plan.seed(), Stream::kVolumes, kVolumeDraw); dice.Hit(100'000)) {
    GiveVolume(dice, plan);
    if (dice.Hit(400'000) && writes) OutgrowVolume(dice, plan);
  }
  Dice dice(plan.seed(), Stream::kVolumes, kDiskStoryDraw);
  const auto story = static_cast<DiskStory>(dice.In(0, 3));
  // A client that is cut off might hear only another cell, and an operator's story needs all its steps.
  const auto stays = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER || IsOfOperator(fault.kind()); };
  if (!writes || FoundersOf(plan) < 3 || (quiet && std::ranges::any_of(plan.fault(), stays))) return;
  // The cell must be able to spare a master with a damaged file, should that restart.
  if (story == DiskStory::kDamage && !quiet) return settings.disks.rotten_replicas == 1 ? DamageInService(dice, plan) : void();
  if (!dice.Hit(quiet ? 400'000 : 200'000) && story != DiskStory::kDamage) return;
  if (quiet) plan.clear_fault();
  story == DiskStory::kDamage ? DamageInService(dice, plan) : BuildBacklog(story, dice, plan);
}

}  // namespace bramah::sim
