// Spreads the processes of a plan over two or three regions. Its links then differ in speed, so that a near majority commits
// before a far replica has heard of an entry. They also stay slow when the faults are over, so that the cell has to settle, and
// its operator has to work, across them. Some plans lose a whole region for a while.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/regions.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kRegions.
enum RegionDraw : uint8_t { kRegionLayoutDraw, kRegionFaultDraw };

constexpr std::array<const char*, 3> kDrawnRegionNames = {"west", "east", "north"};
constexpr Duration kDrawnLinkDelayMin = kMillisecond;

// Returns the longest delay of a link that the manual allows: a sync and a round trip take at most 3/4 of the election timeout,
// and a client's round trip is shorter than its wait for a silent server. That wait is 2/5 of the KeepAlive margin, by the
// client's clock.
Duration AllowedLinkDelay(const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  const Duration sync = plan.disk().write_max_ns() + plan.disk().sync_max_ns();
  int64_t gain_ppm = 0;
  for (const v1::Clock& clock : plan.clock()) gain_ppm = std::max<int64_t>(gain_ppm, clock.drift_ppm());
  const Duration clients_wait = timing.margin_min * 2 / 5 * kMillion / (kMillion + gain_ppm);
  const Duration round_trip = std::min(timing.election_min * 3 / 4 - sync, clients_wait);
  return round_trip / 2 - plan.network().delay_max_ns();
}

// Returns the name of each replica, and that of the first session of each client process.
std::vector<std::string> NamesToPlace(const v1::Plan& plan) {
  std::vector<std::string> names;
  for (uint32_t process = 0; process < plan.replicas() + plan.clients(); ++process) {
    const std::string name = ProcessNameOf(plan, process);
    if (ProcessesPlacedBy(plan, name).front() == process) names.push_back(name);
  }
  return names;
}

// Each region gets one process for certain. REQUIRES: there are at least `count` names.
void PlaceInRegions(Dice& dice, int64_t count, std::vector<std::string> names, v1::Plan& plan) {
  for (int64_t i = 0; i < count; ++i) {
    const auto drawn = names.begin() + dice.In(0, std::ssize(names) - 1);
    v1::Region& region = *plan.add_region();
    region.set_name(kDrawnRegionNames.at(static_cast<size_t>(i)));
    region.add_process(*drawn);
    names.erase(drawn);
  }
  for (const std::string& name : names) plan.mutable_region(static_cast<int>(dice.In(0, count - 1)))->add_process(name);
}

// Half of the links are near the limit.
void LinkRegions(Dice& dice, Duration allowed, v1::Plan& plan) {
  for (int to = 1; to < plan.region_size(); ++to) {
    for (int from = 0; from < to; ++from) {
      const Duration long_delay = dice.In(allowed / 2, allowed);
      const Duration any_delay = dice.LogIn(kDrawnLinkDelayMin, allowed);
      v1::Link& link = *plan.mutable_network()->add_link();
      link.set_from(plan.region(from).name());
      link.set_to(plan.region(to).name());
      link.set_delay_ns(dice.Hit(500'000) ? long_delay : any_delay);
    }
  }
}

// Crashes a region, or cuts it off from one or from all others, for up to two leases.
void AddRegionFault(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kRegions, kRegionFaultDraw);
  const bool may_be_quiet_and_full = plan.fault_size() == kQuietFaultsMax;
  if (!dice.Hit(500'000) || may_be_quiet_and_full || HasStranger(plan)) return;
  const auto struck = static_cast<int>(dice.In(0, plan.region_size() - 1));
  const auto name = [&](int offset) { return plan.region((struck + offset) % plan.region_size()).name(); };
  const Time at = dice.In(0, plan.duration_ns());
  const Duration length = dice.LogIn(ElectionMinOf(plan), std::max(ElectionMinOf(plan), 2 * TimingOf(plan).lease));
  if (dice.Hit(350'000)) {
    AddTimedFault(plan, v1::Fault::CRASH_MACHINE, name(0), at, length);
    return;
  }
  v1::Fault& cut = AddLinkFault(plan, v1::Fault::CUT, name(0), name(1), at, length);
  cut.set_both_ways(dice.Hit(700'000));
  if (dice.Hit(600'000) && plan.region_size() > 2) cut.add_to(name(2));
}

}  // namespace

void AddRegions(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kRegions, kRegionLayoutDraw);
  const Duration allowed = AllowedLinkDelay(plan);
  if (!dice.Hit(220'000) || allowed < kDrawnLinkDelayMin) return;
  const std::vector<std::string> names = NamesToPlace(plan);
  const int64_t count = dice.In(2, std::ssize(kDrawnRegionNames));
  if (std::ssize(names) < count) return;
  PlaceInRegions(dice, count, names, plan);
  LinkRegions(dice, allowed, plan);
  AddRegionFault(plan);
}

}  // namespace bramah::sim
