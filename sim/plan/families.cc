#include "sim/plan/families.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "core/base/hash.h"

namespace bramah::sim {
namespace {

constexpr int kFamilyDrawsMax = 100;
// Few of the default swarm's plans have no operator.
constexpr int kSwarmFamilyDrawsMax = 2'000;

// A drawn fault without a process strikes the process whose event triggers it. Of the clients, only a service has disks.
bool IsPowerLoss(const v1::Plan& plan, const v1::Fault& fault) {
  if (fault.kind() != v1::Fault::CRASH_MACHINE) return false;
  return plan.service_steps() || fault.process().empty() || !fault.process(0).starts_with('c');
}

// A replica finds a flipped bit only when it restarts.
void RestartRottenByPowerLoss(v1::Plan& plan) {
  std::set<std::string> rotten;
  for (const v1::Fault& fault : plan.fault()) {
    if (fault.kind() == v1::Fault::BIT_FLIP) rotten.insert(fault.process(0));
  }
  for (v1::Fault& fault : *plan.mutable_fault()) {
    if (fault.kind() == v1::Fault::CRASH_PROCESS && fault.process_size() == 1 && rotten.contains(fault.process(0)))
      fault.set_kind(v1::Fault::CRASH_MACHINE);
  }
}

void RemoveFamilies(uint32_t families, v1::Plan& plan) {
  // Only a power loss tears writes, so it stays with the faults of disks.
  const bool keeps_disks = (families & Family::kDisks) == 0;
  if (keeps_disks && (families & Family::kCrashes) != 0) RestartRottenByPowerLoss(plan);
  const auto is_removed = [&plan, families, keeps_disks](const v1::Fault& fault) {
    if (keeps_disks && IsPowerLoss(plan, fault)) return false;
    // A foreign cell exists only while links lead to it.
    const bool of_stranger = !fault.process().empty() && fault.process(0).starts_with('s');
    return ((FamilyOfFault(fault.kind()) | (of_stranger ? Family::kPartitions : 0)) & families) != 0;
  };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), is_removed), faults.end());
  if ((families & Family::kClockSkew) != 0) plan.clear_clock();
  if ((families & Family::kMessageLoss) != 0) {
    v1::Network& network = *plan.mutable_network();
    network.clear_loss_ppm();
    network.clear_duplicate_ppm();
    network.clear_late_ppm();
    network.clear_break_ppm();
  }
  if ((families & Family::kDisks) != 0) {
    plan.mutable_disk()->clear_lost_ppm();
    plan.mutable_disk()->clear_torn_ppm();
    plan.mutable_disk()->clear_service_torn_ppm();
  }
  if ((families & Family::kOperators) != 0) plan.clear_maintenance();
}

}  // namespace

uint32_t FamilyOfFault(v1::Fault::Kind kind) {
  if (IsOfLinks(kind)) return Family::kPartitions;
  if (IsOfOperator(kind) || kind == v1::Fault::TRANSFER) return Family::kOperators;
  if ((kind >= v1::Fault::FAIL_SYNC && kind <= v1::Fault::BIT_FLIP) || kind == v1::Fault::LOSE_DISK) return Family::kDisks;
  if (kind >= v1::Fault::FREEZE_CLOCK && kind <= v1::Fault::SLOW_CLOCK) return Family::kClockSkew;
  return kind == v1::Fault::CALM ? 0 : Family::kCrashes;
}

uint32_t FamiliesOf(const v1::Plan& plan) {
  uint32_t families = 0;
  for (const v1::Fault& fault : plan.fault()) families |= FamilyOfFault(fault.kind());
  for (const v1::Operation& operation : plan.operation()) families |= IsOrder(operation.kind()) ? Family::kOperators : 0;
  for (const v1::Clock& clock : plan.clock()) families |= clock.drift_ppm() != 0 ? Family::kClockSkew : 0;
  const v1::Network& network = plan.network();
  if (network.loss_ppm() + network.duplicate_ppm() + network.late_ppm() + network.break_ppm() > 0)
    families |= Family::kMessageLoss;
  return families;
}

absl::StatusOr<v1::Plan> MakePlanOf(uint32_t families, uint64_t seed, const PlanOptions& options) {
  absl::StatusOr<v1::Plan> fallback = absl::InvalidArgumentError("all plans of this profile have an operator");
  const int draws = options.profile.empty() ? kSwarmFamilyDrawsMax : kFamilyDrawsMax;
  for (int draw = 0; draw < draws; ++draw, seed = FoldHash(seed, families)) {
    absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
    if (!plan.ok()) return plan;
    // Other faults rely on the operator: without one, a cell whose members are lost one by one never recovers.
    if ((FamiliesOf(*plan) & ~families & Family::kOperators) != 0) continue;
    RemoveFamilies(~families, *plan);
    if (families == 0 || FamiliesOf(*plan) != 0) return plan;
    fallback = std::move(plan);
  }
  return fallback;
}

}  // namespace bramah::sim
