// The end of faults: for a calm, or for good.
#include <algorithm>
#include <utility>
#include <vector>

#include "sim/plan/plan.h"
#include "sim/plan/timing.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// Returns whether the fault struck only processes of the core.
bool LeaveOutCore(const std::vector<ProcessId>& core, Strike& strike) {
  std::vector<ProcessId>& struck = strike.fault->kind() == v1::Fault::IMPOSTOR ? strike.from : strike.processes;
  const auto in_core = [&core](ProcessId id) { return std::binary_search(core.begin(), core.end(), id); };
  return std::erase_if(struck, in_core) > 0 && struck.empty();
}

}  // namespace

void World::BeginCalm(const Strike& strike) {
  if (strike.fault->core().empty()) {
    LiftFaults();
    return Notify(&Observer::Calmed, now_ + strike.fault->for_ns());
  }
  core_ = Resolve(strike.fault->core(), kAnybody);
  for (Strike& earlier : strikes_) LeaveOutCore(core_, earlier);  // so that their ends leave it alone
  links_.Spare(core_);
  BreakMisled();
  for (const ProcessId process : core_) {
    pending_faults_.EndAt(process);
    EndFaultsOf(*hosts_[process]);
  }
}

// What operators do and what is for good still happens, because later steps of a plan rely on it.
bool World::SpareCore(Strike& strike) {
  const v1::Fault::Kind kind = strike.fault->kind();
  if (core_.empty() || IsOfOperator(kind) || kind == v1::Fault::STOP_REPLICA || kind == v1::Fault::STOP_CLIENT) return false;
  if (kind == v1::Fault::CALM) return !strike.fault->core().empty();
  const auto touches_core = [this](const std::vector<ProcessId>& ids) {
    return std::find_first_of(ids.begin(), ids.end(), core_.begin(), core_.end()) != ids.end();
  };
  const auto note_if = [&](bool spared) {
    if (spared && plan_.full_strength()) Notify(&Observer::Weakened, v1::Fault::Kind_Name(kind) + " spared the core of a CALM");
  };
  if (!IsOfLinks(kind) || kind == v1::Fault::IMPOSTOR) {
    note_if(touches_core(strike.processes));
    return LeaveOutCore(core_, strike);
  }
  const auto& from = strike.fault->from();
  const auto& to = strike.fault->to();
  if (std::count(from.begin(), from.end(), kMaster) + std::count(to.begin(), to.end(), kMaster) == 0) {
    note_if(touches_core(strike.from) && touches_core(strike.to));
    return std::includes(core_.begin(), core_.end(), strike.from.begin(), strike.from.end()) &&
           std::includes(core_.begin(), core_.end(), strike.to.begin(), strike.to.end());
  }
  // A plan cannot know who leads, so it could not leave the master's links out of the core.
  std::vector<ProcessId> others = core_;
  std::erase(others, FindMaster().value_or(kAnybody));
  links_.Spare(others);
  return false;
}

// Faults may strike again; what was in force before the calm stays lifted, except on the links of a core.
void World::EndCalm() {
  lifted_ = false;
  links_.Spare({});
  const bool had_core = !core_.empty();
  core_.clear();
  if (had_core) BreakMisled();
  links_.Follow(plan_.network());
  disk_times_ = plan_.disk();
}

void World::LiftFaults() {
  lifted_ = true;
  ++lifts_;
  core_.clear();
  pending_faults_.Clear();
  Notify(&Observer::Lifted);
  const Duration election = plan_.knobs().election_min_ns();
  const Duration prompt = election > 0 ? std::max<Duration>(2, election / 20) : 5 * kMillisecond;
  links_.Heal(prompt);
  BreakMisled();
  if (plan_.maintenance() || LimitsOf(plan_).clients_max > 0) EndStaleConnections();
  disk_times_.set_write_max_ns(std::min<int64_t>(disk_times_.write_max_ns(), prompt / 2));
  disk_times_.set_write_min_ns(std::min(disk_times_.write_min_ns(), disk_times_.write_max_ns()));
  disk_times_.set_sync_max_ns(std::min<int64_t>(disk_times_.sync_max_ns(), prompt / 2));
  disk_times_.set_sync_min_ns(std::min(disk_times_.sync_min_ns(), disk_times_.sync_max_ns()));
  for (ProcessId id = processes_; IsCopy(id); ++id) Restart(id, kNever);
  for (const auto& host : hosts_) EndFaultsOf(*host);
}

void World::EndFaultsOf(Host& host) {
  host.disk_faults.sync_failures = host.disk_faults.write_failures = host.disk_faults.no_space = 0;
  host.disk_faults.slow_disk = 0;
  EndSlowCpu(host, host.cpu.slow);
  host.cpu.stall = 0;
  // A cell most of whose clocks are known to be wrong has no master.
  if (plan_.clock_watch() && plan_.clocks_lie()) host.rate.drift_ppm = 0;
  host.rate.freezes = 0;
  host.rate.slews = 0;
  host.rate.slew_ppm = 0;
  SetClock(host, 0);
  host.between_effects = {};
  host.disk_faults.loses_disk = false;
  host.handshake.impostures = 0;
  host.garbler.Clear();
  if (host.node == nullptr && !GoneForGood(host.id)) {
    host.down_until = std::max(now_, host.kept_down_until);
    ScheduleBoot(host, now_);
  }
  if (!host.paused) return;
  host.paused_until = now_;
  Schedule(now_, {.kind = Happening::kResume, .process = host.id, .incarnation = host.incarnation});
}

}  // namespace bramah::sim
