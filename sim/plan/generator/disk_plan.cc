// Generates trouble between a replica and its own disk. A short disk fault at a random time seldom meets enough writes to matter,
// so each story here brings its own writes, and keeps other faults away while it lasts. The situations are:
//
//   - Each replica has a small volume, which the clients may try to overfill.
//   - A disk hangs or fills under steady writes, so that entries pile up in memory.
//   - The master's disk hangs while its log outruns a slow snapshot.
//   - A majority of the disks hang or fill at once, or so many of those that the master reaches that it cannot commit.
//   - The master's files are damaged just before it has to read them for a follower.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kVolumes.
enum VolumeDraw : uint8_t { kVolumeDraw, kDiskStoryDraw, kLongWaitDraw };

enum class DiskStory : uint8_t {
  kHang,                  // The master's disk hangs once, and then stays slow.
  kFullWithoutSuccessor,  // The master's disk is full while up to two followers are down.
  kFullVolume,            // The small volume of the master or of a follower is full.
  kDamage,                // Bits flip in the master's log and snapshot.
};

constexpr uint32_t kSteadyWriteBytes = 4 << 10;
constexpr uint32_t kGrowthBytes = 16 << 10;  // The size of each file with which clients overfill a volume.
constexpr Duration kSteadyWorkInterval = 20 * kMillisecond;

// A series of operations by random clients, one every kSteadyWorkInterval.
struct SteadyWork {
  v1::Operation::Kind kind;
  const char* prefix;  // The paths are this prefix and a number.
  int64_t count;       // The number of operations.
  int64_t paths;       // The number of files, which are used in turn.
  uint32_t bytes;      // The size of each write.
};

// Operations that would come after the end of the plan are left out.
void AddSteadyWork(const SteadyWork& work, Time from, Dice& dice, v1::Plan& plan) {
  // All times are odd, because a write by path at a multiple of 4 ns does not create its file (Actor::ChangeAtPath).
  const Time first = from | 1;
  for (int64_t i = 0; i < work.count; ++i) {
    const Time at = first + i * kSteadyWorkInterval;
    if (at >= plan.duration_ns()) return;
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(work.kind);
    operation.set_client(absl::StrCat("c", dice.In(1, plan.clients())));
    operation.set_at_ns(at);
    operation.set_path(absl::StrCat(work.prefix, i % work.paths));
    operation.set_bytes(work.bytes);
    operation.set_at_path(work.kind != v1::Operation::TRY_LOCK);
  }
}

// Limits each replica's volume to between 2 and 3 MiB, unless the plan writes files that are too large for that.
void LimitVolumes(Dice& dice, v1::Plan& plan) {
  const auto is_large = [](const auto& work) { return work.bytes() > kGrowthBytes; };
  if (std::ranges::any_of(plan.operation(), is_large) || std::ranges::any_of(plan.workload(), is_large)) return;
  plan.mutable_disk()->set_volume_bytes(static_cast<uint64_t>(dice.In(2 << 20, 3 << 20)));
  plan.mutable_knobs()->set_segment_bytes(64 << 10);
}

// Clients write more than the volume allows, and remove those files three seconds later.
void OutgrowVolume(Dice& dice, v1::Plan& plan) {
  const auto files = static_cast<int64_t>(plan.disk().volume_bytes() / 3 / kGrowthBytes);
  const Time from = dice.In(plan.duration_ns() / 4, plan.duration_ns() * 3 / 4);
  const SteadyWork writes{.kind = v1::Operation::SET, .prefix = "/grown", .count = files, .paths = files, .bytes = kGrowthBytes};
  const SteadyWork removals{.kind = v1::Operation::REMOVE, .prefix = "/grown", .count = files, .paths = files, .bytes = 0};
  AddSteadyWork(writes, from, dice, plan);
  // Ever smaller files take the rest of the room. A new lock must still be granted.
  Time at = from + files * kSteadyWorkInterval;
  for (uint32_t bytes = kGrowthBytes / 2; bytes >= 32; bytes /= 2, at += kSteadyWorkInterval) {
    const std::string prefix = absl::StrCat("/rest", bytes, "-");
    AddSteadyWork({.kind = v1::Operation::SET, .prefix = prefix.c_str(), .count = 1, .paths = 1, .bytes = bytes}, at, dice, plan);
  }
  AddSteadyWork({.kind = v1::Operation::TRY_LOCK, .prefix = "/spare", .count = 3, .paths = 3, .bytes = 0}, at, dice, plan);
  AddSteadyWork(removals, from + 3 * kSecond, dice, plan);
  plan.mutable_knobs()->set_snapshot_chunk_bytes(64 << 10);
}

// Removes the timed faults that begin before `until`, and lets triggered faults wait until then, because they would cut a story
// short. Faults on which later steps of the plan may rely are kept: those without an end, lost disks, strangers and the actions
// of the operator.
void ClearWayForStory(Time until, v1::Plan& plan) {
  const auto is_in_the_way = [until](const v1::Fault& fault) {
    const v1::Fault::Kind kind = fault.kind();
    const bool is_needed =
        fault.for_ns() <= 0 || kind == v1::Fault::LOSE_DISK || kind == v1::Fault::STRANGER || IsOfOperator(kind);
    return !is_needed && !fault.has_on() && fault.at_ns() < until;
  };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), is_in_the_way), faults.end());
  const Time earliest = std::min(until, plan.duration_ns());
  for (v1::Fault& fault : faults) {
    if (fault.has_on()) fault.mutable_on()->set_since_ns(std::max(fault.on().since_ns(), earliest));
  }
}

// Returns an early time at which the cell has a master, and its clients have sessions.
Time DrawDiskStoryStart(Dice& dice, const v1::Plan& plan) {
  return plan.knobs().founding_wait_ns() + 6 * ElectionMinOf(plan) + dice.In(kSecond, 2 * kSecond);
}

// Another program fills a disk, and leaves either no space or a little.
void FillDisk(DiskStory story, Time at, Duration length, Dice& dice, v1::Plan& plan) {
  const auto bytes_left = static_cast<uint64_t>(dice.In(0, 1) * kGrowthBytes);
  const bool of_follower = dice.Hit(200'000) && story == DiskStory::kFullVolume;
  AddTimedFault(plan, v1::Fault::NO_SPACE, of_follower ? kFollower : kMaster, at, length).set_amount(bytes_left);
  if (story == DiskStory::kFullVolume) {
    LimitVolumes(dice, plan);
    return;
  }
  const uint32_t down = std::min(2U, SpareFoundersOf(plan));
  for (uint32_t i = 0; i < down; ++i) AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kFollower, at, length);
}

// Clients write steadily for about two seconds, while a disk hangs or is full.
void BuildBacklog(DiskStory story, Dice& dice, v1::Plan& plan) {
  const Time at = DrawDiskStoryStart(dice, plan);
  const Duration length = 2 * kSecond + (story == DiskStory::kHang ? 0 : 12 * ElectionMinOf(plan));
  ClearWayForStory(at + length, plan);
  const SteadyWork writes{.kind = v1::Operation::SET, .prefix = "/steady", .count = 110, .paths = 8, .bytes = kSteadyWriteBytes};
  AddSteadyWork(writes, at, dice, plan);
  plan.mutable_knobs()->set_segment_bytes(32 << 10);
  if (story == DiskStory::kHang) {
    AddTimedFault(plan, v1::Fault::SLOW_DISK, kMaster, at, 300 * kMillisecond).set_amount(300 * kMillisecond);
    AddTimedFault(plan, v1::Fault::SLOW_DISK, kMaster, at, 3 * kSecond).set_amount(80 * kMillisecond);
  } else {
    FillDisk(story, at, length, dice, plan);
  }
}

// A follower is down while clients write. Just before it returns, bits flip in the master's log and snapshot. The master keeps
// little of either in memory, so it has to read the damaged files. The plan has no other bit flips.
void DamageInService(Dice& dice, v1::Plan& plan) {
  const Duration away = 2 * kSecond;  // The follower misses most of the log, and probably the damaged part.
  const Time back = DrawDiskStoryStart(dice, plan) + kSecond;
  // A restored cell begins with one member, so it can spare none.
  const auto is_restore = [back](const v1::Fault& each) { return each.kind() == v1::Fault::RESTORE && each.at_ns() <= back; };
  if (std::ranges::any_of(plan.fault(), is_restore)) return;
  ClearWayForStory(back + kSecond, plan);
  // Frequent snapshots would replace the damaged files before they are read.
  if (dice.Hit(800'000)) plan.mutable_knobs()->clear_snapshot_after_entries();
  const auto is_flip = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::BIT_FLIP; };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), is_flip), faults.end());
  for (const v1::Fault::File file : {v1::Fault::LOG_FILE, v1::Fault::SNAPSHOT_FILE}) {
    v1::Fault& flip = AddTimedFault(plan, v1::Fault::BIT_FLIP, kMaster, back, 0);
    flip.set_file(file);
    flip.set_amount(static_cast<uint64_t>(dice.In(0, 1'000'000'000)));
  }
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kFollower, back - away, away + 1);
  const SteadyWork missed{.kind = v1::Operation::SET, .prefix = "/missed", .count = 30, .paths = 2, .bytes = 200};
  AddSteadyWork(missed, back - away, dice, plan);
  plan.mutable_knobs()->set_resident_bytes(static_cast<uint64_t>(dice.LogIn(1, 500)));
}

// A wait that outlasts the time in which a majority has to elect a leader.
Duration LongDiskWait(const v1::Plan& plan) {
  return 2'500 * kMillisecond + 21 * ElectionMinOf(plan) + plan.knobs().founding_wait_ns();
}

// Clients rewrite a state of about a sixth of the volume, whose snapshots are slow. Then the master's disk hangs.
void HangDuringSnapshot(Time from, Dice& dice, v1::Plan& plan) {
  const SteadyWork writes{.kind = v1::Operation::SET, .prefix = "/steady", .count = 90, .paths = 20, .bytes = kGrowthBytes};
  const Time at = from + dice.In(writes.count / 3, writes.count * 2 / 3) * kSteadyWorkInterval;
  // A new session or a released lock still commits, so only the longer deadline of a call may show that writes wait.
  const Duration length = std::clamp(plan.duration_ns() - at - 2 * kSecond, LongDiskWait(plan), 3 * LongDiskWait(plan));
  ClearWayForStory(at + length + kSecond, plan);
  LimitVolumes(dice, plan);
  plan.mutable_knobs()->set_save_work_max(1);
  plan.mutable_knobs()->set_save_pause_ns(dice.In(40, 300) * kMillisecond);
  plan.mutable_knobs()->set_snapshot_chunk_bytes(64 << 10);
  AddSteadyWork(writes, from, dice, plan);
  AddTimedFault(plan, v1::Fault::SLOW_DISK, kMaster, at, kSecond).set_amount(static_cast<uint64_t>(length));
}

// Clients write steadily while a follower's disk hangs or is full. Returns that fault.
v1::Fault& StopFollowersDisk(Time at, Dice& dice, v1::Plan& plan) {
  const Duration length = LongDiskWait(plan);
  ClearWayForStory(at + length + kSecond, plan);
  const SteadyWork writes{.kind = v1::Operation::SET, .prefix = "/steady", .count = 60, .paths = 8, .bytes = kSteadyWriteBytes};
  AddSteadyWork(writes, at, dice, plan);
  plan.mutable_knobs()->set_segment_bytes(32 << 10);
  const bool hangs = dice.Hit(500'000);
  v1::Fault& stop =
      AddTimedFault(plan, hangs ? v1::Fault::SLOW_DISK : v1::Fault::NO_SPACE, kFollower, at, hangs ? kSecond : length);
  if (hangs) stop.set_amount(static_cast<uint64_t>(length));
  return stop;
}

// The disks of all founders but one hang or fill.
void StopSeveralDisks(Time at, Dice& dice, v1::Plan& plan) {
  v1::Fault& stop = StopFollowersDisk(at, dice, plan);
  stop.clear_process();
  const auto spared = static_cast<uint32_t>(dice.In(1, FoundersOf(plan)));
  for (uint32_t id = 1; id <= FoundersOf(plan); ++id) {
    if (id != spared) stop.add_process(EndpointOf(id));
  }
}

// The master of five reaches two followers, of which one has a stopped disk. The other three are a sound majority.
void StrandMaster(Time at, Dice& dice, v1::Plan& plan) {
  StopFollowersDisk(at, dice, plan);
  v1::Fault& cut = AddLinkFault(plan, v1::Fault::CUT, kMaster, "r4", at, LongDiskWait(plan));
  cut.add_to("r5");
  cut.set_both_ways(true);
}

// A link with limited bandwidth could not carry the writes of these stories within the run.
bool CarriesSteadyWrites(const v1::Plan& plan) { return plan.network().bytes_per_second() == 0; }

void DrawVolumes(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kVolumes, kVolumeDraw);
  if (!dice.Hit(100'000)) return;
  LimitVolumes(dice, plan);
  if (dice.Hit(400'000) && CarriesSteadyWrites(plan)) OutgrowVolume(dice, plan);
}

// Returns whether it has added a story in which disks keep the cell waiting for long.
bool DrawLongWait(bool quiet, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kVolumes, kLongWaitDraw);
  const Time from = DrawDiskStoryStart(dice, plan);
  const bool strands = FoundersOf(plan) == 5 && dice.Hit(quiet ? 400'000 : 40'000);
  const bool waits = strands || dice.Hit(quiet ? 400'000 : 40'000);
  if (!waits || from + LongDiskWait(plan) + 3 * kSecond > plan.duration_ns()) return false;
  if (quiet) plan.clear_fault();
  if (strands) {
    StrandMaster(from, dice, plan);
  } else if (dice.Hit(650'000)) {
    HangDuringSnapshot(from, dice, plan);
  } else {
    StopSeveralDisks(from, dice, plan);
  }
  return true;
}

// Adds at most one DiskStory. In a quiet plan, the story replaces all other faults.
void DrawDiskStory(const Settings& settings, bool quiet, v1::Plan& plan) {
  if (!CarriesSteadyWrites(plan) || FoundersOf(plan) < 3) return;
  // A quiet plan that is about another cell or about an operator's story keeps its faults.
  const auto is_of_operator = [](const v1::Fault& fault) { return IsOfOperator(fault.kind()); };
  if (quiet && (HasStranger(plan) || std::ranges::any_of(plan.fault(), is_of_operator))) return;

  if (DrawLongWait(quiet, plan)) return;

  Dice dice(plan.seed(), Stream::kVolumes, kDiskStoryDraw);
  const auto story = static_cast<DiskStory>(dice.In(0, static_cast<int64_t>(DiskStory::kDamage)));
  if (story == DiskStory::kDamage && SpareFoundersOf(plan) == 0) return;
  if (story == DiskStory::kDamage && !quiet) {
    // Another fault may restart the master on its damaged files, so the plan must already allow for the loss of one replica.
    if (settings.disks.rotten_replicas == 1) DamageInService(dice, plan);
    return;
  }
  const bool builds_backlog = dice.Hit(quiet ? 400'000 : 200'000);
  if (story == DiskStory::kDamage) {
    plan.clear_fault();
    DamageInService(dice, plan);
  } else if (builds_backlog) {
    if (quiet) plan.clear_fault();
    BuildBacklog(story, dice, plan);
  }
}

}  // namespace

void AddDiskStories(const Settings& settings, bool quiet, v1::Plan& plan) {
  if (plan.clients() == 0) return;
  DrawVolumes(plan);
  DrawDiskStory(settings, quiet, plan);
}

}  // namespace bramah::sim
