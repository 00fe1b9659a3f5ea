// What tries to take a lock from its holder, or to give it a second one: a short outage, the resolver, and a restore drill.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/profile_parts.h"
#include "sim/plan/settings.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kHolders.
enum HolderDraw : uint8_t { kOutageDraw, kResolverDraw, kDrillDraw };

// A client holds a lock for two leases, unless programs do. Meanwhile all replicas or all clients stall, or the master is lost.
void AddShortOutage(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kOutageDraw);
  const Duration lease = TimingOf(plan).lease;
  if (!dice.Hit(plan.program().empty() ? 300'000 : 800'000) || 4 * lease > plan.duration_ns()) return;
  const Time at = dice.In(lease, plan.duration_ns() - 2 * lease);
  if (plan.program().empty()) {
    v1::Operation& hold = *plan.add_operation();
    hold.set_kind(v1::Operation::LOCK);
    hold.set_client(absl::StrCat("c", dice.In(1, plan.clients())));
    hold.set_path("/held");
    hold.set_at_ns(at);
    hold.set_hold_ns(2 * lease);
    if (plan.seed() % 16 == 5) hold.set_lock_delay_ns(90 * kSecond);  // The cell allows a minute.
  }
  const int64_t shape = dice.In(plan.clock_watch() ? 2 : 0, 4);  // a paused process could not notice that its clock is slewed
  const v1::Fault::Kind kind = shape < 2 ? v1::Fault::PAUSE : shape == 2 ? v1::Fault::CUT : v1::Fault::CRASH_MACHINE;
  const Time begins = at + dice.In(lease / 4, lease);
  v1::Fault& outage = AddTimedFault(plan, kind, "", begins, shape == 4 ? lease : dice.In(lease / 4, lease * 2 / 5));
  if (kind != v1::Fault::CUT) return outage.add_process(shape == 0 ? "c*" : shape == 1 ? "r*" : std::string(kMaster));
  outage.add_from("c*");
  outage.add_to("r*");
  outage.set_both_ways(true);
}

// Nobody asks the resolver until a connection ends, so the master changes meanwhile.
void AddResolverTrouble(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kResolverDraw);
  if (!dice.Hit(250'000)) return;
  const Time at = dice.In(0, plan.duration_ns() / 2);
  v1::Fault& trouble =
      AddTimedFault(plan, v1::Fault::RESOLVER, "", at, 1 + dice.In(plan.duration_ns() / 8, plan.duration_ns() / 2));
  trouble.add_from("c*");
  if (dice.Hit(600'000)) trouble.add_from("r*");
  trouble.add_to("r*");
  trouble.add_to("c*");
  trouble.set_answer(static_cast<v1::Fault::Answer>(dice.In(0, v1::Fault::Answer_MAX)));
  if (trouble.answer() == v1::Fault::RIGHT_ADDRESS || dice.Hit(200'000))
    trouble.set_amount(static_cast<uint64_t>(dice.LogIn(250 * kMillisecond, 10 * kSecond)));
  const Time fails = at + dice.In(0, trouble.for_ns() / 4);
  const Duration down = dice.LogIn(kMillisecond, kSecond);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kMaster, fails, down);
}

// One more replica stands for a former member, which clients still list. The cell restarts, and may later stay away until its
// sessions have expired.
void AddDrill(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kHolders, kDrillDraw);
  const auto excludes = [](const v1::Fault& fault) { return IsOfOperator(fault.kind()) || fault.kind() == v1::Fault::LOSE_DISK; };
  const bool hidden = plan.certificates() || plan.balancer() || plan.seed_list() || plan.other_cells() > 0;
  if (!dice.Hit(plan.proxies() > 0 ? 500'000 : 200'000) || hidden || std::ranges::any_of(plan.fault(), excludes)) return;
  const Timing timing = TimingOf(plan);
  plan.set_founders(FoundersOf(plan));
  plan.set_replicas(plan.replicas() + 1);
  plan.set_strangers_come_later(true);
  v1::Fault& drill = AddTimedFault(plan, v1::Fault::STRANGER, "", 0, 0);
  drill.set_drill(true);
  drill.add_from("c*");
  drill.add_to(EndpointOf(plan.replicas()));
  const Time restart = dice.In(plan.duration_ns() / 10, plan.duration_ns() / 4);
  const Duration down = dice.In(timing.lease / 4, timing.lease / 2);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", restart, down);
  const Time leaves = restart + down + timing.lease;
  const Duration away = 2 * timing.lease + timing.grace;
  if (leaves + away < plan.duration_ns()) AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", leaves, away);
}

}  // namespace

// A client that cannot reach its own cell may hear only another one.
void AddHolderStories(v1::Plan& plan) {
  const auto misleads = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER; };
  if (plan.clients() == 0 || plan.clocks_lie() || std::ranges::any_of(plan.fault(), misleads)) return;
  AddShortOutage(plan);
  AddResolverTrouble(plan);
  AddDrill(plan);
}

}  // namespace bramah::sim
