#include "sim/run/outcome.h"

#include <functional>
#include <utility>
#include <variant>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

void Outcome::Booted(Time at, ProcessId process) {
  const bool was_to_lose_disk = losing_disk_.erase(process) > 0;
  if (!was_to_lose_disk || world().HasLostDisk(process)) return;
  Weakened(at, "LOSE_DISK left " + world().NameOf(process) + " its disk: the cell cannot spare it, or faults ended first");
}

void Outcome::Struck(Time at, const Strike& strike) {
  Availability::Struck(at, strike);
  if (!strike.skipped.empty()) return;
  const v1::Fault::Kind kind = strike.fault->kind();
  injected_[strike.number] = at;
  if (kind == v1::Fault::LOSE_DISK) losing_disk_.insert(strike.processes.begin(), strike.processes.end());
  const auto leads = [this](ProcessId id) {
    const replica::ServerView* const view = ServerAt(world(), id);
    return view != nullptr && view->role == replica::Role::kLeader && !world().IsPaused(id);
  };
  if (kind == v1::Fault::TRANSFER && plan_.full_strength() && absl::c_none_of(strike.processes, leads)) {
    Weakened(at, absl::StrCat("TRANSFER (fault[", strike.number, "]) struck no leader"));
  }
  const bool of_replica = !strike.processes.empty() && world().IsReplica(strike.processes.front());
  if (kind == v1::Fault::CRASH_MACHINE && of_replica && plan_.disk().lost_ppm() + plan_.disk().torn_ppm() == 0) {
    Weakened(at, "CRASH_MACHINE lost no unsynced sector, because disk.lost_ppm and torn_ppm are 0");
  }
}

void Outcome::TookEffect(Time, uint32_t number, const v1::Fault& fault) {
  faults_struck_ |= uint64_t{1} << fault.kind();
  took_effect_.insert(number);
}

void Outcome::Due(Time, ProcessId, const v1::Operation& operation, bool running) {
  if (running && !IsLoop(operation)) ++operations_done_with_;
}

void Outcome::Lifted(Time at) {
  Availability::Lifted(at);
  if (plan_.full_strength()) NoteIneffective(at);
  for (ProcessId replica = 0; replica < world().replicas(); ++replica) {
    const std::string& name = world().NameOf(replica);
    if (world().IsSyncDueToFail(replica)) Weakened(at, "FAIL_SYNC was lifted before a sync of " + name + " failed");
    if (world().IsWriteDueToFail(replica)) Weakened(at, "FAIL_WRITE was lifted before a write of " + name + " failed");
    if (world().GarblerOf(replica).armed()) Weakened(at, "GARBLE was lifted before it took effect at " + name);
  }
}

// Drawn plans have many such faults, but the author of a written one counts on each.
void Outcome::NoteIneffective(Time at) {
  if (at >= plan_.duration_ns() && plan_.proxies() > 0 && !proxied_)
    Weakened(at, "proxies that no client used: clients that start before there is a master bypass them; restart one later");
  for (int number = 0; number < plan_.fault_size(); ++number) {
    const v1::Fault& fault = plan_.fault(number);
    const std::string name = absl::StrCat(v1::Fault::Kind_Name(fault.kind()), " (fault[", number, "])");
    const auto injected = injected_.find(static_cast<uint32_t>(number));
    if (injected == injected_.end()) {
      if (at >= plan_.duration_ns()) Weakened(at, name + " did not strike");
      continue;
    }
    const bool lifted = !IsOfOperator(fault.kind()) && fault.kind() != v1::Fault::CALM && fault.kind() != v1::Fault::HOLD;
    if (lifted && injected->second + fault.for_ns() > at) Weakened(at, name + " was cut short by a CALM or the plan's duration");
    if (fault.kind() == v1::Fault::NO_SPACE && !took_effect_.contains(injected->first))
      Weakened(at, name + " failed no write: no file had to grow");
  }
}

void Outcome::Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) {
  Availability::Stepped(at, process, node, input, effects);
  if (!world().IsReplica(process)) return;
  const auto* const deliver = std::get_if<Deliver>(&input);
  const auto* const relay = deliver == nullptr ? nullptr : deliver->message.As<v1::Relay>();
  proxied_ = proxied_ || (relay != nullptr && relay->has_open());
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kSessionClosing) closed_sessions_.insert(event.session);
  }
}

void Outcome::Halted(Time, ProcessId, const Effects::HaltOp& halt) {
  if (halt.why != HaltReason::kDiskFailure) halts_ |= uint64_t{1} << static_cast<int>(halt.why);
}

void Outcome::Weakened(Time, const std::string& what) {
  if (!absl::c_linear_search(weakened_, what)) weakened_.push_back(what);
}

void Outcome::Finish(RunResult& result) {
  if (plan_.full_strength() && result.verdict == Verdict::kOk) {
    const int64_t never_begun = absl::c_count_if(plan_.operation(), std::not_fn(IsLoop)) - operations_done_with_;
    if (never_begun > 0) Weakened(result.simulated, absl::StrCat("operations that never began: ", never_begun));
  }
  result.faults_struck = faults_struck_;
  result.halts = halts_;
  result.longest_outage = LongestOutage(result.simulated);
  result.slowest_call = SlowestCall(result.simulated);
  result.elections = elections();
  result.sessions_closed = closed_sessions_.size();
  result.weakened = weakened_;
  result.ignored = options_.ignored;
}

}  // namespace bramah::sim
