#include "lab/commands/plan_warnings.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/plan/timing.h"
#include "sim/run/quorums.h"

namespace bramah::lab {
namespace {

// A plan with a trace hash was saved from a run, and shrinking may have removed its duration.
bool LacksDuration(const SimArgs& args, const v1::Plan& plan) {
  const auto is_duration = [](const sim::Override& change) { return change.field.name() == "duration"; };
  const bool is_set_later = std::any_of(args.overrides.begin(), args.overrides.end(), is_duration);
  return plan.duration_ns() == 0 && plan.trace_hash().empty() && !is_set_later;
}

// Returns the name of the first process that no link delays, or an empty text. A plan may leave out all its clients on purpose,
// to keep them next to the master.
std::string ProcessWithoutRegion(const v1::Plan& plan) {
  if (plan.network().link().empty()) return "";
  const std::vector<uint32_t> nowhere = sim::RegionMap(plan).ProcessesIn("");
  if (nowhere.empty()) return "";
  const bool are_all_clients = nowhere.front() == plan.replicas() && nowhere.size() == plan.clients();
  return are_all_clients ? "" : sim::ProcessNameOf(plan, nowhere.front());
}

bool HasUnsafeQuorums(const v1::Plan& plan) {
  const sim::Quorums quorums = sim::QuorumsOf(plan);
  const uint32_t voters = sim::FoundersOf(plan);
  return quorums.MayBeDisjoint(voters) || (quorums.election != 0 && 2 * quorums.election <= voters);
}

}  // namespace

void WarnOfLikelyMistakes(const Context& context, const SimArgs& args, const std::string& path, const v1::Plan& plan) {
  if (LacksDuration(args, plan)) {
    Warn(context, path + " has no duration, so its faults and workloads end at time 0", "add one, as in 'duration: 10s'");
  }
  const auto is_idle = [](const v1::Workload& workload) { return workload.clients() == 0; };
  if (std::any_of(plan.workload().begin(), plan.workload().end(), is_idle)) {
    Warn(context, path + " has a workload without any operation", "set clients in the plan and in the workload");
  }
  const auto lacks_unit = [](const v1::Fault& fault) {
    const bool delays = fault.kind() == v1::Fault::SLOW_LINK || fault.kind() == v1::Fault::SLOW_DISK;
    const bool slows = fault.kind() == v1::Fault::SLOW_CPU && fault.amount() < kMicrosecond;
    return (delays || slows) && fault.amount() > 0 && fault.amount() <= 10 * kMicrosecond;
  };
  if (plan.full_strength() && std::any_of(plan.fault().begin(), plan.fault().end(), lacks_unit)) {
    Warn(context, path + " has a delay of 10us or less", "give its amount a unit, as in 'amount: 200ms'");
  }
  WarnOfRegionsAndQuorums(context, path, plan, v1::Plan());
  const Duration message = plan.cpu().step_ns() + 50 * plan.cpu().byte_ns();
  if (std::max<Duration>(message * plan.replicas(), plan.cpu().accept_ns()) > sim::TimingOf(plan).heartbeat) {
    Warn(context, path + " has processors that cannot keep up with heartbeats, so liveness may fail",
         "check the units in cpu, or raise knobs.heartbeat and knobs.election_min");
  }
  if (plan.knobs().lease_ns() > 0 && plan.knobs().lease_ns() < plan.knobs().heartbeat_ns()) {
    Warn(context, path + " has a lease shorter than a heartbeat, so no session can last", "check the unit of knobs.lease");
  }
}

void WarnOfRegionsAndQuorums(const Context& context, const std::string& subject, const v1::Plan& plan, const v1::Plan& warned) {
  const std::string forgotten = ProcessWithoutRegion(plan);
  if (!forgotten.empty() && forgotten != ProcessWithoutRegion(warned)) {
    Warn(context, subject + " has " + forgotten + " in no region, so it is near all processes", "list it in a region");
  }
  if (HasUnsafeQuorums(plan) && !HasUnsafeQuorums(warned)) {
    Warn(context, subject + " has quorums that need not intersect, so it is unsafe even if these runs pass",
         "raise election_quorum, unless that is the experiment");
  }
}

void WarnOfRatio(const Context& context, const std::string& ratio) {
  Warn(context, "the knobs now break a ratio: " + ratio + ", which may cost sessions or liveness",
       "set both knobs, unless that is the experiment");
}

}  // namespace bramah::lab
