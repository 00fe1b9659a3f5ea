// The faults of a plan.
#include <algorithm>
#include <utility>

#include "sim/disk/bit_flip.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/plan/timing.h"
#include "sim/plan/trigger_names.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

Duration LengthOf(const v1::Fault& fault) { return fault.for_ns() == 0 ? kNever : fault.for_ns(); }

bool IsCrash(const v1::Fault& fault) {
  return fault.kind() == v1::Fault::CRASH_PROCESS || fault.kind() == v1::Fault::CRASH_MACHINE ||
         fault.kind() == v1::Fault::LOSE_DISK;
}

bool IsOfDisk(const v1::Fault& fault) { return fault.kind() >= v1::Fault::FAIL_SYNC && fault.kind() <= v1::Fault::BIT_FLIP; }

// What a clock gains, in ppm; 0: the fault is none of clocks that are slewed.
int64_t SlewOf(const v1::Fault& fault) {
  const int64_t amount = static_cast<int64_t>(fault.amount());
  if (fault.kind() == v1::Fault::FAST_CLOCK) return amount;
  return fault.kind() == v1::Fault::SLOW_CLOCK ? -amount : 0;
}

}  // namespace

// A crash in the middle of effects that follows its event at once cuts the very step that told of the event.
void World::FireTriggers(const Host& host, const Effects* effects, const Probes& probes) {
  if (IsStranger(host.id)) return;
  if (!operation_triggers_.empty() && now_ < plan_.duration_ns()) {
    for (const auto& [what, after] : operation_triggers_.Count(now_, host.name, effects, probes)) Schedule(now_ + after, what);
  }
  if (lifted_ || fault_triggers_.empty()) return;
  for (auto [what, after] : fault_triggers_.Count(now_, host.name, effects, probes)) {
    what.b = host.id;
    const v1::Fault& fault = plan_.fault(static_cast<int>(what.a));
    // A transfer is a step of its own, which cannot begin before the effects of this one are carried out.
    const bool at_once = after == 0 && fault.between_effects() && fault.kind() != v1::Fault::TRANSFER;
    at_once ? ApplyFault(what.a, what.b) : Schedule(now_ + after, what);
  }
}

// Without a delay, a fault at a mark falls between what the process has done before the mark and what it does after it.
void World::FireTriggers(const Host& host, const Triggers::ServiceSign& sign) {
  if (!operation_triggers_.empty() && now_ < plan_.duration_ns()) {
    for (const auto& [what, after] : operation_triggers_.Count(now_, host.name, sign)) Schedule(now_ + after, what);
  }
  if (lifted_ || fault_triggers_.empty()) return;
  for (auto [what, after] : fault_triggers_.Count(now_, host.name, sign)) {
    what.b = host.id;
    const v1::Fault& fault = plan_.fault(static_cast<int>(what.a));
    const bool is_simple = fault.kind() != v1::Fault::TRANSFER && !IsOfOperator(fault.kind());
    if (after == 0 && is_simple && (!sign.step || fault.between_effects())) {
      ApplyFault(what.a, what.b);
    } else {
      Schedule(now_ + after, what);
    }
  }
}

// The running replica that leads the highest term, if any leads.
std::optional<ProcessId> World::FindMaster() const {
  std::optional<ProcessId> master;
  Term highest;
  for (ProcessId replica = 0; replica < replicas_; ++replica) {
    const replica::ServerView* const view = NodeOf(replica) == nullptr ? nullptr : NodeOf(replica)->server_view();
    if (view == nullptr || view->role != replica::Role::kLeader || view->term <= highest) continue;
    master = replica;
    highest = view->term;
  }
  return master;
}

std::optional<ProcessId> World::FindFollower() const {
  const std::optional<ProcessId> master = FindMaster();
  if (!master.has_value()) return std::nullopt;
  for (ProcessId replica = 0; replica < replicas_; ++replica) {
    if (replica == *master || NodeOf(replica) == nullptr || IsPaused(replica)) continue;
    const replica::ServerView* const view = NodeOf(replica)->server_view();
    if (view != nullptr && view->leader == ReplicaId(*master + 1)) return replica;
  }
  return std::nullopt;
}

// An empty list stands for the process whose event triggered the fault; "r*" and "c*" for all replicas and all clients.
std::vector<ProcessId> World::Resolve(const google::protobuf::RepeatedPtrField<std::string>& names, ProcessId trigger) const {
  std::vector<ProcessId> found;
  if (names.empty() && trigger != kAnybody) found = SiblingsOf(trigger);
  for (const std::string& name : names) {
    if (const std::optional<ProcessId> master = name == kMaster ? FindMaster() : std::nullopt) found.push_back(*master);
    if (const std::optional<ProcessId> follower = name == kFollower ? FindFollower() : std::nullopt) found.push_back(*follower);
    for (const auto& host : hosts_) {
      if (host->name != name && (name.size() != 2 || name[1] != '*' || name[0] != host->name[0])) continue;
      for (const ProcessId sibling : SiblingsOf(host->id)) found.push_back(sibling);
    }
  }
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// A fault that any event may trigger is meant for a replica. A process with several cells cannot restart in only one of them.
bool World::StrikesDiskOfService(const v1::Fault& fault, ProcessId process) const {
  if (ServiceOf(process) == nullptr || fault.kind() == v1::Fault::BIT_FLIP) return false;
  if (fault.kind() == v1::Fault::SLOW_DISK) return true;
  const bool is_aimed = !fault.process().empty() || !fault.on().process().empty() || !fault.on().mark().empty();
  return is_aimed && plan_.other_cells() == 0;
}

std::string_view World::WhySkipped(const Strike& strike) const {
  const v1::Fault& fault = *strike.fault;
  if (fault.kind() == v1::Fault::CALM) return "";
  if (strike.processes.empty() && (strike.from.empty() || strike.to.empty())) {
    return FindMaster().has_value() ? "no replica follows the leader" : "no replica leads";
  }
  if (strike.from.size() == 1 && strike.from == strike.to) return "both ends of its link are one process";
  const auto has_disk = [&](ProcessId process) { return IsReplica(process) || StrikesDiskOfService(fault, process); };
  if (IsOfDisk(fault) && std::none_of(strike.processes.begin(), strike.processes.end(), has_disk)) return "a client has no disk";
  if (IsDelay(fault.kind()) && fault.amount() == 0) return "it has no amount";
  return IsOfOperator(fault.kind()) && why_not_operate_ != nullptr ? why_not_operate_(fault, strike.processes.front()) : "";
}

void World::ApplyFault(uint32_t number, ProcessId trigger) {
  if (lifted_) return;
  const v1::Fault& fault = plan_.fault(static_cast<int>(number));
  ++events_;
  Fold(static_cast<uint64_t>(now_));
  Fold(uint64_t{number} << 32 | trigger);
  Strike strike{number, &fault, {}, {}, {}};
  if (IsOfLinks(fault.kind())) {
    strike.from = Resolve(fault.from(), trigger);
    strike.to = Resolve(fault.to(), trigger);
  } else {
    strike.processes = Resolve(fault.process(), trigger);
  }
  strike.skipped = WhySkipped(strike);
  if (IsOfDisk(fault)) {
    std::erase_if(strike.processes, [&](ProcessId id) { return ServiceOf(id) != nullptr && !StrikesDiskOfService(fault, id); });
  }
  Inject(strike);
  if (!fault.both_ways() || !strike.skipped.empty() || strike.from == strike.to) return;
  strike.from.swap(strike.to);
  Inject(std::move(strike));
}

void World::Inject(Strike strike) {
  const v1::Fault& fault = *strike.fault;
  if (SpareCore(strike)) return;
  Notify(&Observer::Struck, strike);
  if (fault.kind() == v1::Fault::CALM) {
    TakeEffect(strike.number);
    BeginCalm(strike);
  } else if (IsOfLinks(fault.kind())) {
    const int dropped = fault.kind() == v1::Fault::DROP ? static_cast<int>(*MessageNamed(fault.message())) : 0;
    if (strike.skipped.empty()) AwaitEffect(strike, {.detail = dropped});
    ChangeLinks(strike, 1);
  } else {
    for (ProcessId process : strike.processes) {
      if (strike.skipped.empty()) ExpectEffect(strike, *hosts_[process]);
      StrikeProcess(strike, *hosts_[process]);
    }
  }
  const bool once = IsCrash(fault) || fault.kind() == v1::Fault::PAUSE || fault.kind() == v1::Fault::HOLD ||
                    fault.kind() == v1::Fault::TRANSFER || IsOfOperator(fault.kind());
  if (once || fault.for_ns() == 0) return;
  const uint32_t ending = static_cast<uint32_t>(strikes_.size());
  strikes_.push_back(std::move(strike));
  Schedule(now_ + fault.for_ns(), {.kind = Happening::kFaultEnd, .incarnation = lifts_, .a = ending});
}

// From now on the clock runs at the rate that its drift and the faults in force make, and shows `jump` more than it would.
void World::SetClock(Host& host, Duration jump) {
  const int64_t rate = host.rate.freezes > 0 ? -kMillion : host.rate.drift_ppm + host.rate.slew_ppm;
  if (rate == host.clock.drift_ppm && jump == 0) return;
  const Time shown = host.clock.ToLocal(now_) + jump;
  host.clock = {rate, 0};
  host.clock.offset = shown - host.clock.ToLocal(now_);
  for (int id = 0; id < kTimerCount; ++id) {
    if (host.timers[static_cast<size_t>(id)].local != kNever) SetDeadline(host, static_cast<TimerId>(id));
  }
  Notify(&Observer::ClockChanged, host.id, host.clock);
}

void World::ExpectEffect(const Strike& strike, const Host& host) {
  const v1::Fault& fault = *strike.fault;
  const bool runs = host.node != nullptr;
  const auto if_so = [&](bool changes) { changes ? TakeEffect(strike.number) : void(); };
  switch (fault.kind()) {
    case v1::Fault::CRASH_PROCESS: return if_so(runs && !fault.between_effects());
    case v1::Fault::CRASH_MACHINE: return if_so(runs ? !fault.between_effects() : host.machine_up && MayLoseMachine(host));
    case v1::Fault::STOP_CLIENT:
    case v1::Fault::STOP_REPLICA: return if_so(!GoneForGood(host.id));
    case v1::Fault::TRANSFER: {
      const replica::ServerView* const view = runs && !host.paused ? host.node->server_view() : nullptr;
      return if_so(view != nullptr && view->role == replica::Role::kLeader);
    }
    case v1::Fault::PAUSE: return runs ? AwaitEffect(strike, {host.id}) : void();
    case v1::Fault::FREEZE_CLOCK:
    case v1::Fault::FAST_CLOCK:
    case v1::Fault::SLOW_CLOCK: return runs ? TakeEffect(strike.number) : AwaitEffect(strike, {host.id});
    case v1::Fault::BIT_FLIP: return;
    case v1::Fault::WRONG_MEMBERS: return AwaitEffect(strike, {host.id});  // the operator decides whether to restart it
    default: break;
  }
  if (IsOfOperator(fault.kind())) return if_so(operate_ != nullptr && (!host.stopped || plan_.pods()));
  AwaitEffect(strike, {.process = host.id, .detail = fault.input()});
}

void World::AwaitEffect(const Strike& strike, PendingFaults::Place place) {
  const v1::Fault::Kind kind = strike.fault->kind();
  const bool until_used = kind == v1::Fault::FAIL_SYNC || kind == v1::Fault::FAIL_WRITE || kind == v1::Fault::HOLD ||
                          kind == v1::Fault::GARBLE || kind == v1::Fault::LOSE_DISK || strike.fault->for_ns() == 0;
  const Time until = until_used ? kNever : now_ + strike.fault->for_ns();
  pending_faults_.Add(strike, place, kind == v1::Fault::WRONG_MEMBERS ? now_ : until);
}

void World::TakeEffect(uint32_t number) {
  if (took_effect_[number]) return;
  took_effect_[number] = true;
  Notify(&Observer::TookEffect, number, plan_.fault(static_cast<int>(number)));
}

void World::TakeEffectOfGarbler(Host& host) {
  if (const auto input = host.garbler.TakeGarbled()) TakeEffect(v1::Fault::GARBLE, {.process = host.id, .detail = *input});
}

bool World::MeetsCut(ProcessId from, ProcessId to) {
  const bool cut = links_.IsCut(from, to);
  if (cut || links_.SlownessOf(from, to) > 0) TakeEffect(cut ? v1::Fault::CUT : v1::Fault::SLOW_LINK, {from, to});
  return cut;
}

void World::StrikeProcess(const Strike& strike, Host& host) {
  const v1::Fault& fault = *strike.fault;
  switch (fault.kind()) {
    case v1::Fault::CRASH_PROCESS:
    case v1::Fault::CRASH_MACHINE: {
      const bool machine = fault.kind() == v1::Fault::CRASH_MACHINE;
      if (fault.between_effects() && host.node != nullptr) {
        host.between_effects = {true, machine, LengthOf(fault), strike.number};
        return;
      }
      return Crash(host, machine, LengthOf(fault));
    }
    case v1::Fault::PAUSE:
      if (host.node == nullptr && plan_.full_strength()) Notify(&Observer::Weakened, "PAUSE found " + host.name + " not running");
      return Pause(host, LengthOf(fault));
    case v1::Fault::FAIL_SYNC: ++host.disk_faults.sync_failures; return;
    case v1::Fault::FAIL_WRITE: ++host.disk_faults.write_failures; return;
    case v1::Fault::NO_SPACE:
      ++host.disk_faults.no_space;
      host.disk_faults.bytes_allowed = fault.amount() == 0 ? 0 : host.disk.BytesAfter({}) + fault.amount();
      return;
    case v1::Fault::SLOW_DISK: host.disk_faults.slow_disk += static_cast<Duration>(fault.amount()); return;
    case v1::Fault::SLOW_CPU:
      host.cpu.slow += static_cast<Duration>(fault.amount());
      return;
    case v1::Fault::THROTTLE: host.cpu.stall += static_cast<Duration>(fault.amount()); return;
    case v1::Fault::GARBLE:
      return host.garbler.Arm(fault.input());
    case v1::Fault::BIT_FLIP: {
      const bool founded =
          std::any_of(hosts_.begin(), hosts_.begin() + replicas_, [](const auto& each) { return each->once.committed; });
      if (FoundsWithAll(plan_) && !founded && !plan_.full_strength())
        return Notify(&Observer::Weakened, "BIT_FLIP spared " + host.name + ", because the cell needs every founder");
      const FileKind kind = fault.file() == v1::Fault::LOG_FILE ? FileKind::kSegment : FileKind::kSnapshot;
      const std::optional<FileKind> aim = fault.file() == v1::Fault::ANY_FILE ? std::nullopt : std::optional(kind);
      const uint64_t draw = Draw(plan_.seed(), Stream::kBitFlip, host.id, fault.amount());
      const std::optional<uint64_t> choice = plan_.full_strength() ? FindHarmfulFlip(host.disk, draw, aim) : fault.amount();
      const auto flipped = host.disk.FlipBit(choice.value_or(draw), aim);
      if (!flipped && plan_.full_strength()) Notify(&Observer::Weakened, "BIT_FLIP found no data at " + host.name);
      if (!flipped) return;
      if (!choice) Notify(&Observer::Weakened, "BIT_FLIP hit nothing that " + host.name + " would still read at a start");
      TakeEffect(strike.number);
      Notify(&Observer::DiskRotted, host.id);
      Notify(&Observer::Noted, host.name + ": flipped " + *flipped);
      return;
    }
    case v1::Fault::STOP_CLIENT:
    case v1::Fault::STOP_REPLICA:
      host.stopped = true;
      return Crash(host, fault.kind() == v1::Fault::STOP_REPLICA, kNever);
    case v1::Fault::LOSE_DISK: host.disk_faults.loses_disk = true; return Crash(host, true, LengthOf(fault));
    case v1::Fault::FREEZE_CLOCK: ++host.rate.freezes; return SetClock(host, 0);
    case v1::Fault::FAST_CLOCK:
    case v1::Fault::SLOW_CLOCK:
      ++host.rate.slews;
      host.rate.slew_ppm = SlewOf(fault);
      return SetClock(host, 0);
    case v1::Fault::TRANSFER:
      if (host.node != nullptr && !host.paused) Step(host, TransferLeadership(), 0);
      return;
    case v1::Fault::UPGRADE:
    case v1::Fault::MOVE:
    case v1::Fault::COPY_DIRECTORY:
    case v1::Fault::START_COPY:
    case v1::Fault::RESTORE:
    case v1::Fault::ROLL_BACK:
    case v1::Fault::EMPTY_DIRECTORY:
    case v1::Fault::WRONG_MEMBERS:
      if (operate_ != nullptr && (!host.stopped || plan_.pods())) operate_(fault, host.id);  // A pod outlives its processes.
      return;
    // Strike no process, or are carried out by ApplyFault.
    case v1::Fault::NONE:
    case v1::Fault::CUT:
    case v1::Fault::DROP:
    case v1::Fault::SLOW_LINK:
    case v1::Fault::CALM:
    case v1::Fault::HOLD:
    case v1::Fault::STRANGER:
    case v1::Fault::RESOLVER:
    case v1::Fault::IMPOSTOR:
    case v1::Fault_Kind_Fault_Kind_INT_MIN_SENTINEL_DO_NOT_USE_:
    case v1::Fault_Kind_Fault_Kind_INT_MAX_SENTINEL_DO_NOT_USE_:
      return;
  }
}

// Before it starts. Until then whoever leads has noticed that it is down, and counts on it for nothing.
void World::LoseDisk(Host& host) {
  if (!std::exchange(host.disk_faults.loses_disk, false) || host.disk_faults.disk_lost) return;
  if (!plan_.full_strength() && can_spare_ != nullptr && !can_spare_(host.id)) {
    return Notify(&Observer::Noted, host.name + " keeps its disk, which the cell cannot spare");
  }
  host.disk_faults.disk_lost = true;
  host.once.recovered = false;  // it is formatted anew
  host.disk.Wipe();
  TakeEffect(v1::Fault::LOSE_DISK, {host.id});
  Notify(&Observer::DiskLost, host.id);
}

void World::EndFault(const Strike& strike) {
  const v1::Fault& fault = *strike.fault;
  Notify(&Observer::FaultEnded, strike);
  if (fault.kind() == v1::Fault::CALM) return EndCalm();
  if (IsOfLinks(fault.kind())) return ChangeLinks(strike, -1);
  for (ProcessId process : strike.processes) {
    Host& host = *hosts_[process];
    if (fault.kind() == v1::Fault::NO_SPACE) --host.disk_faults.no_space;
    if (fault.kind() == v1::Fault::SLOW_DISK) host.disk_faults.slow_disk -= static_cast<Duration>(fault.amount());
    if (fault.kind() == v1::Fault::SLOW_CPU) EndSlowCpu(host, static_cast<Duration>(fault.amount()));
    if (fault.kind() == v1::Fault::THROTTLE) host.cpu.stall -= static_cast<Duration>(fault.amount());
    if (fault.kind() == v1::Fault::FREEZE_CLOCK) {
      --host.rate.freezes;
      SetClock(host, static_cast<Duration>(fault.amount()));
    } else if (SlewOf(fault) != 0 && --host.rate.slews == 0) {
      host.rate.slew_ppm = 0;
      SetClock(host, 0);
    }
  }
}

void World::Pretend(Host& host, ProcessId other, int sign) {
  host.handshake.impostures += static_cast<uint32_t>(sign);
  host.handshake.claims = other;
  if (sign > 0) HangUp(host);
}

// A client notices a stranger only if its own cell answers within twice the stranger's time, or within an eighth of the client's
// stall time. That is a limit of the product, so only a plan at full strength misleads a client whose own cell is farther away.
void World::Mislead(const v1::Fault& fault, ProcessId from, ProcessId replica, int sign) {
  if (IsReplica(from) || fault.drill() || plan_.full_strength()) return links_.Mistake(from, replica, sign);
  const RegionMap& regions = links_.regions();
  const Duration strangers_round_trip = 2 * (regions.Delay(from, replica) + plan_.network().delay_min_ns());
  const Duration patience = std::max(2 * strangers_round_trip, StallOf(plan_, from - replicas() + 1) / 8);
  bool is_far = false;
  for (ProcessId own = 0; own < replicas(); ++own) {
    const Duration delay = regions.Delay(from, own);
    is_far = is_far || (delay > 0 && 2 * (delay + plan_.network().delay_max_ns()) > patience);
  }
  if (!is_far) return links_.Mistake(from, replica, sign);
  if (sign > 0) Notify(&Observer::Weakened, "STRANGER spared " + hosts_[from]->name + ", whose own cell is much farther away");
}

void World::ChangeLinks(const Strike& strike, int sign) {
  const v1::Fault& fault = *strike.fault;
  for (ProcessId from : strike.from) {
    for (ProcessId other : strike.to) {
      if (from == other) continue;
      if (fault.kind() == v1::Fault::CUT) links_.Cut(from, other, sign);
      if (fault.kind() == v1::Fault::DROP) links_.Drop(from, other, *MessageNamed(fault.message()), sign);
      if (fault.kind() == v1::Fault::HOLD) links_.Hold(from, other, fault.for_ns());
      if (fault.kind() == v1::Fault::SLOW_LINK) links_.Slow(from, other, sign * static_cast<Duration>(fault.amount()));
      if (fault.kind() == v1::Fault::STRANGER) Mislead(fault, from, other, sign);
      if (fault.kind() == v1::Fault::RESOLVER) links_.Misresolve(from, other, &fault, sign);
      if (fault.kind() == v1::Fault::IMPOSTOR) Pretend(*hosts_[from], other, sign);
    }
  }
  if (fault.kind() == v1::Fault::STRANGER) BreakMisled();
}

}  // namespace bramah::sim
