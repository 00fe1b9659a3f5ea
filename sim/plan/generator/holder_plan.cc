// Generates four situations that could wrongly take a lock from its holder, or give the lock a second holder:
//
//   - An outage is shorter than the holder's lease, so the session should survive it.
//   - During a failover the name resolver is slow, down or wrong, so a client depends on the addresses that it remembers; or the
//     names have moved, so it must not [D-121].
//   - A restore drill runs at an address that clients still dial, so they could take it for their cell's successor [D-100].
//   - A lock's node is removed while its holder has lapsed, and the next master renews that holder's session.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/quorums.h"
#include "sim/plan/regions.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kHolders.
enum HolderDraw : uint8_t { kOutageDraw, kResolverDraw, kDrillDraw, kRemovalDraw };

// The pauses come first, so that a plan can leave them out of the draw.
enum class HolderOutage : uint8_t { kClientsPause, kReplicasPause, kPartition, kMasterReboots, kMasterStaysDown };

// A random client takes a lock at `at`, and holds it for two leases.
void AddLongHold(Dice& dice, Time at, v1::Plan& plan) {
  v1::Operation& hold = *plan.add_operation();
  hold.set_kind(v1::Operation::LOCK);
  hold.set_client(absl::StrCat("c", dice.In(1, plan.clients())));
  hold.set_path("/held");
  hold.set_at_ns(at);
  hold.set_hold_ns(2 * TimingOf(plan).lease);
  // One seed in 16 asks for a longer lock-delay than the minute that the cell allows.
  if (plan.seed() % 16 == 5) hold.set_lock_delay_ns(90 * kSecond);
}

HolderOutage DrawHolderOutage(Dice& dice, const v1::Plan& plan) {
  // A paused process could not notice that its clock is slewed.
  const HolderOutage first = plan.clock_watch() ? HolderOutage::kPartition : HolderOutage::kClientsPause;
  return static_cast<HolderOutage>(dice.In(static_cast<int64_t>(first), static_cast<int64_t>(HolderOutage::kMasterStaysDown)));
}

// Adds an outage of 25 to 40 % of a lease while a lock is held. Only a crashed master may stay down for a whole lease. In a plan
// with programs, the holders are the programs.
void AddShortOutage(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kOutageDraw);
  const Duration lease = TimingOf(plan).lease;
  const bool has_programs = !plan.program().empty();
  if (!dice.Hit(has_programs ? 800'000 : 300'000) || 4 * lease > plan.duration_ns()) return;
  const Time locked_at = dice.In(lease, plan.duration_ns() - 2 * lease);
  if (!has_programs) AddLongHold(dice, locked_at, plan);

  const HolderOutage outage = DrawHolderOutage(dice, plan);
  const Time at = locked_at + dice.In(lease / 4, lease);
  const Duration length = outage == HolderOutage::kMasterStaysDown ? lease : dice.In(lease / 4, lease * 2 / 5);
  switch (outage) {
    case HolderOutage::kClientsPause: AddTimedFault(plan, v1::Fault::PAUSE, "c*", at, length); break;
    case HolderOutage::kReplicasPause: AddTimedFault(plan, v1::Fault::PAUSE, "r*", at, length); break;
    case HolderOutage::kPartition: AddLinkFault(plan, v1::Fault::CUT, "c*", "r*", at, length).set_both_ways(true); break;
    case HolderOutage::kMasterReboots:
    case HolderOutage::kMasterStaysDown: AddTimedFault(plan, v1::Fault::CRASH_MACHINE, kMaster, at, length); break;
  }
}

// The resolver of the clients, and often that of the replicas, fails for up to half of the run. The master crashes meanwhile,
// because no process asks the resolver until one of its connections ends.
void AddResolverTrouble(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kResolverDraw);
  if (!dice.Hit(250'000)) return;
  const Time at = dice.In(0, plan.duration_ns() / 2);
  const Duration length = 1 + dice.In(plan.duration_ns() / 8, plan.duration_ns() / 2);
  v1::Fault& trouble = AddLinkFault(plan, v1::Fault::RESOLVER, "c*", "r*", at, length);
  if (dice.Hit(600'000)) trouble.add_from("r*");
  trouble.add_to("c*");  // The names of proxies are affected too.
  trouble.set_answer(static_cast<v1::Fault::Answer>(dice.In(0, v1::Fault::Answer_MAX)));
  const bool is_slow = trouble.answer() == v1::Fault::RIGHT_ADDRESS || dice.Hit(200'000);
  if (is_slow && trouble.answer() != v1::Fault::NEW_ADDRESS)
    trouble.set_amount(static_cast<uint64_t>(dice.LogIn(250 * kMillisecond, 10 * kSecond)));

  const Time crash_at = at + dice.In(0, length / 4);
  const Duration down = dice.LogIn(kMillisecond, kSecond);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kMaster, crash_at, down);
}

// A drill needs one cell whose clients dial every replica directly, without certificates. The plan must also be free of an
// operator's story and of lost disks, and may have replicas that are no members.
bool CanHaveDrill(const v1::Plan& plan) {
  if (plan.certificates() || plan.balancer() || plan.seed_list() || plan.other_cells() > 0 || SetsQuorums(plan)) return false;
  const auto excludes = [](const v1::Fault& fault) { return IsOfOperator(fault.kind()) || fault.kind() == v1::Fault::LOSE_DISK; };
  return std::ranges::none_of(plan.fault(), excludes);
}

// Adds a replica that stands for a former member, whose address clients still list. The drill answers at that address. All
// replicas restart, so that the clients search for their cell. If the run is long enough, the cell later stays down until the
// sessions have expired.
void AddDrill(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kDrillDraw);
  if (!dice.Hit(plan.proxies() > 0 ? 500'000 : 200'000) || !CanHaveDrill(plan)) return;
  const Timing timing = TimingOf(plan);
  plan.set_founders(FoundersOf(plan));
  plan.set_replicas(plan.replicas() + 1);
  plan.set_strangers_come_later(true);
  AddLinkFault(plan, v1::Fault::STRANGER, "c*", EndpointOf(plan.replicas()), /*at=*/0, /*length=*/0).set_drill(true);

  const Time restart_at = dice.In(plan.duration_ns() / 10, plan.duration_ns() / 4);
  const Duration down = dice.In(timing.lease / 4, timing.lease / 2);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", restart_at, down);
  const Time leaves_at = restart_at + down + timing.lease;
  const Duration away = 2 * timing.lease + timing.grace;
  if (leaves_at + away < plan.duration_ns()) AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", leaves_at, away);
}

// A holder is cut off from `cut_at` on, so a rival's removal of its lock's node waits until it has lapsed. The end of the
// holder's session has to wait longer: that takes along a file whose lock the rival holds, and the master does not hear the rival
// give it up. Then the master dies. `gap` is enough time for one operation.
void RemoveLockOfLapsedHolder(Time cut_at, Duration gap, v1::Plan& plan) {
  // They are the last two clients. The holder has the even number, so it chooses no lease of its own.
  const uint32_t odd = plan.clients() % 2;
  const std::string holder = absl::StrCat("c", plan.clients() - odd);
  const std::string rival = absl::StrCat("c", plan.clients() - 1 + odd);
  const Time end = plan.duration_ns();
  const auto add = [&](v1::Operation::Kind kind, const std::string& client, const char* path, Time at) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(kind);
    operation.set_client(client);
    operation.set_path(path);
    operation.set_at_ns(at);
    if (kind != v1::Operation::REMOVE) operation.set_hold_ns(end - at + TimingOf(plan).lease);
  };
  // The application makes a file that its session owns if these bits of the operation's time are set.
  constexpr Time kOwnedBits = 3;
  add(v1::Operation::EPHEMERAL, holder, "/owned", (cut_at - 2 * gap) | kOwnedBits);
  add(v1::Operation::LOCK, holder, "/removed", (cut_at - 2 * gap) & ~kOwnedBits);
  add(v1::Operation::LOCK, rival, "/owned", cut_at - gap);
  add(v1::Operation::REMOVE, rival, "/removed", cut_at);
  add(v1::Operation::LOCK, rival, "/removed", end - 1);
  AddLinkFault(plan, v1::Fault::CUT, holder, "r*", cut_at, end - cut_at).set_both_ways(true);

  v1::Trigger lapse;
  lapse.set_event("SessionClosing");
  lapse.set_since_ns(cut_at + TimingOf(plan).margin_min);
  lapse.set_ordinal(1);
  *AddLinkFault(plan, v1::Fault::CUT, rival, "r*", /*at=*/0, gap).mutable_on() = lapse;
  lapse.set_after_ns(gap / 2);
  *AddTriggeredFault(plan, v1::Fault::CRASH_PROCESS, "", gap).mutable_on() = lapse;
}

}  // namespace

void AddHolderStories(v1::Plan& plan) {
  if (plan.clients() == 0 || plan.clocks_lie() || HasStranger(plan)) return;
  AddShortOutage(plan);
  AddResolverTrouble(plan);
  AddDrill(plan);
}

void AddRemovalInLapse(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kRemovalDraw);
  if (!dice.Hit(600'000) || plan.clients() < 3 || plan.proxies() > 0 || HasStranger(plan)) return;
  if (std::ranges::any_of(plan.fault(), IsOfOperator, &v1::Fault::kind)) return;  // An operator's story needs all its steps.
  const Duration gap = 8 * (plan.network().delay_max_ns() + LongestLinkDelay(plan) + plan.disk().sync_max_ns());
  const Time cut_at = plan.duration_ns() - TimingOf(plan).lease * 9 / 8 - gap;
  if (cut_at - 2 * gap < plan.duration_ns() / 4) return;
  plan.clear_fault();
  // The story's two clients get no workloads, which might end their sessions or use up their handles.
  for (v1::Workload& workload : *plan.mutable_workload()) workload.set_clients(std::min(workload.clients(), plan.clients() - 2));
  RemoveLockOfLapsedHolder(cut_at, gap, plan);
}

}  // namespace bramah::sim
