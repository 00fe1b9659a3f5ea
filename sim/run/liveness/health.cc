#include "sim/run/liveness/health.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"
#include "sim/plan/timing.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// A process that restarts forgets the addresses that it has reached. A disk of limited bandwidth is as slow as its backlog.
bool LinksChangeByThemselves(const v1::Plan& plan) {
  const auto misresolves = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::RESOLVER; };
  return std::ranges::any_of(plan.fault(), misresolves) || plan.disk().bytes_per_second() > 0;
}

}  // namespace

Health::Health(const World& world)
    : world_(world),
      election_(ElectionMinOf(world.plan())),
      servers_(world.replicas() + world.plan().proxies()),
      links_change_by_themselves_(LinksChangeByThemselves(world.plan())),
      processes_(world.processes()),
      disks_(world.processes()),
      links_(size_t{world.processes()} * servers_) {
  const v1::Plan& plan = world.plan();
  for (uint32_t number = 1; number <= plan.clients(); ++number) {
    client_round_trips_.push_back(std::min(MakeClientConfig(plan, number).stall, TimingOf(plan).lease / 4));
  }
}

void Health::State::Set(Time now, bool healthy, Duration delay) {
  if (!healthy) {
    since = kNever;
    lingers = std::max(lingers, delay);
  } else if (since == kNever) {
    since = now + std::exchange(lingers, 0);
  }
}

void Health::Update(bool faults_changed) {
  for (ProcessId id = 0; id < world_.processes(); ++id) {
    processes_[id].Set(world_.now(), Runs(id), 0);
    disks_[id].Set(world_.now(), !world_.IsReplica(id) || HasSoundDisk(id), world_.DiskDelayOf(id));
    if (processes_[id].since != kNever || !world_.IsOverloaded(id)) continue;
    overloaded_ = id;
    overloaded_at_ = world_.now();
  }
  if (faults_changed || links_change_by_themselves_) UpdateLinks();
}

Time Health::Since(ProcessId process, ProcessId server) const {
  return std::max({Since(process), processes_[server].since, links_[size_t{process} * servers_ + server].since});
}

std::string Health::DescribeFarRegions() const {
  const RegionMap& regions = world_.links().regions();
  for (ProcessId a = 0; a < world_.processes(); ++a) {
    for (ProcessId b = 0; b < servers_; ++b) {
      const Duration round_trip = world_.links().LongestRoundTrip(a, b);
      if (regions.Delay(a, b) == 0 || round_trip <= RoundTripAllowed(a)) continue;
      const char* const remedy = world_.IsReplica(a) ? "knobs.election_min" : "knobs.lease and knobs.keepalive_margin";
      return absl::StrCat("a round trip from ", world_.NameOf(a), " in \"", std::string(regions.NameOf(a)), "\" to ",
                          world_.NameOf(b), " in \"", std::string(regions.NameOf(b)), "\" takes up to ", TimeText(round_trip),
                          ", but progress is promised only up to ", TimeText(std::max<Duration>(0, RoundTripAllowed(a))),
                          "; shorten that link, or raise ", remedy);
    }
  }
  return "";
}

std::string Health::DescribeLostQuorum() const {
  const v1::Plan& plan = world_.plan();
  uint32_t left = 0;
  for (ProcessId id = 0; id < world_.replicas(); ++id) left += world_.GoneForGood(id) || world_.HasLostDisk(id) ? 0 : 1;
  const uint32_t needed = FoundersOf(plan) - SpareFoundersOf(plan);
  if (!SetsQuorums(plan) || left >= needed) return "";
  return absl::StrCat("the plan's quorums need ", needed, " replicas, and it has left only ", left);
}

std::string Health::DescribeOverload() const {
  constexpr Duration kLately = 5 * kSecond;
  const v1::Plan& plan = world_.plan();
  const bool has_costs = plan.cpu().step_ns() + plan.cpu().byte_ns() > 0 || plan.network().interface_bytes_per_second() > 0;
  if (!has_costs || !overloaded_at_.has_value() || *overloaded_at_ < world_.now() - kLately) return "";
  return absl::StrCat(world_.NameOf(overloaded_), " is overloaded; lower the load or the costs, or raise knobs.election_min");
}

bool Health::Runs(ProcessId process) const {
  if (world_.NodeOf(process) == nullptr || world_.IsPaused(process) || world_.IsImpostor(process)) return false;
  if (world_.IsOverloaded(process)) return false;
  if (!world_.IsClockTrusted(process) || world_.ClockOf(process).drift_ppm <= -kMillion) return false;
  return !world_.IsReplica(process) || ServerAt(world_, process)->ready;
}

bool Health::HasSoundDisk(ProcessId process) const {
  if (world_.HasLostDisk(process) || world_.IsDiskFailing(process)) return false;
  return 2 * world_.links().network().delay_max_ns() <= RoundTripAllowed(process);
}

Duration Health::RoundTripAllowed(ProcessId process) const {
  if (!world_.IsReplica(process)) {
    // The client measures that time, so a fast clock shortens it.
    const int64_t gain_ppm = std::max<int64_t>(0, world_.ClockOf(process).drift_ppm);
    return client_round_trips_[process - world_.replicas()] * kMillion / (kMillion + gain_ppm);
  }
  const Duration sync = world_.disk_times().write_max_ns() + world_.disk_times().sync_max_ns() + world_.DiskDelayOf(process);
  return election_ * 3 / 4 - sync;
}

void Health::UpdateLinks() {
  constexpr uint32_t kUnreliablePpmMax = 50'000;
  const Links& links = world_.links();
  const v1::Network& network = links.network();
  const bool reliable = network.loss_ppm() + network.late_ppm() + network.break_ppm() <= kUnreliablePpmMax;
  for (ProcessId a = 0; a < world_.processes(); ++a) {
    const Duration allowed = RoundTripAllowed(a);
    for (ProcessId b = 0; b < servers_; ++b) {
      const bool open = !links.StopsAny(a, b) && !links.StopsAny(b, a) && !links.IsMistaken(a, b) && !links.IsMistaken(b, a);
      const Duration round_trip = links.LongestRoundTrip(a, b);
      const bool found = world_.CanFind(a, b) && (!world_.IsReplica(a) || world_.CanFind(b, a));
      const Duration slowness = std::max(links.SlownessOf(a, b), links.SlownessOf(b, a));
      links_[size_t{a} * servers_ + b].Set(world_.now(), reliable && open && found && round_trip <= allowed, 2 * slowness);
    }
  }
}

}  // namespace bramah::sim
