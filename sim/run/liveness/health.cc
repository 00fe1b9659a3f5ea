#include "sim/run/liveness/health.h"

#include <algorithm>
#include <utility>

#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {

Health::Health(const World& world)
    : world_(world),
      election_(ElectionMinOf(world.plan())),
      servers_(world.replicas() + world.plan().proxies()),
      processes_(world.processes()),
      disks_(world.processes()),
      links_(size_t{world.processes()} * servers_) {}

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
  }
  // A process that restarts forgets the addresses that it has reached.
  const auto misresolves = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::RESOLVER; };
  if (faults_changed || std::ranges::any_of(world_.plan().fault(), misresolves)) UpdateLinks();
}

Time Health::Since(ProcessId process, ProcessId server) const {
  return std::max({Since(process), processes_[server].since, links_[size_t{process} * servers_ + server].since});
}

bool Health::Runs(ProcessId process) const {
  if (world_.NodeOf(process) == nullptr || world_.IsPaused(process) || world_.IsImpostor(process)) return false;
  if (world_.IsOverloaded(process)) return false;
  if (!world_.IsClockTrusted(process) || world_.ClockOf(process).drift_ppm <= -kMillion) return false;
  return !world_.IsReplica(process) || ServerAt(world_, process)->ready;
}

bool Health::HasSoundDisk(ProcessId process) const {
  if (world_.HasLostDisk(process) || world_.IsDiskFailing(process)) return false;
  const Duration sync = world_.disk_times().write_max_ns() + world_.disk_times().sync_max_ns() + world_.DiskDelayOf(process);
  return sync + 2 * world_.links().network().delay_max_ns() <= election_ * 3 / 4;
}

void Health::UpdateLinks() {
  constexpr uint32_t kUnreliablePpmMax = 50'000;
  const Links& links = world_.links();
  const v1::Network& network = links.network();
  const bool reliable = network.loss_ppm() + network.late_ppm() + network.break_ppm() <= kUnreliablePpmMax;
  for (ProcessId a = 0; a < world_.processes(); ++a) {
    for (ProcessId b = 0; b < servers_; ++b) {
      const bool open = !links.StopsAny(a, b) && !links.StopsAny(b, a) && !links.IsMistaken(a, b) && !links.IsMistaken(b, a);
      const Duration slowness = std::max(links.SlownessOf(a, b), links.SlownessOf(b, a));
      const bool found = world_.CanFind(a, b) && (!world_.IsReplica(a) || world_.CanFind(b, a));
      links_[size_t{a} * servers_ + b].Set(world_.now(), reliable && open && found && slowness <= election_ / 20, 2 * slowness);
    }
  }
}

}  // namespace bramah::sim
