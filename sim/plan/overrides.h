// Overrides: the values that a user gives to knobs with `--set`. They are applied to a finished plan, so two variants of a seed
// have the same faults and operations, and differ only in those knobs.
#ifndef BRAMAH_SIM_PLAN_OVERRIDES_H_
#define BRAMAH_SIM_PLAN_OVERRIDES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// A setting that a user can override: a field of the message Knobs, Network, Disk or Cpu in plan.proto.
struct Knob {
  // Returns the field's name without "_ns", such as "election_min".
  std::string name() const;
  // Returns whether the field holds nanoseconds.
  bool is_duration() const;

  friend bool operator==(const Knob&, const Knob&) = default;

  const google::protobuf::FieldDescriptor* group = nullptr;  // The field of Plan that contains the knob, such as `network`.
  const google::protobuf::FieldDescriptor* field = nullptr;  // The knob's own field in that group.
};

// Returns all knobs, in the order of plan.proto.
std::vector<Knob> AllKnobs();

// A new value for a knob.
struct Override {
  Knob knob;
  // The value must fit the type of the field. A duration is in nanoseconds, and an enumerator is given by its number.
  uint64_t value = 0;
};

// Sets the knobs in order, and clears the plan's trace hash. Returns the error of ValidatePlan if the changed plan cannot be run.
// Without overrides, the plan is neither changed nor validated.
absl::Status ApplyOverrides(const std::vector<Override>& overrides, v1::Plan& plan);

// Generated plans keep certain ratios between their times, and a plan that breaks one may violate liveness without any bug.
// Returns the ratios that `before` keeps and `after` breaks, each as a clause such as "lease is below 8 times election_min".
std::vector<std::string> BrokenRatios(const v1::Plan& before, const v1::Plan& after);

// Returns a hash of the faults, operations and workloads. Knobs do not change it.
uint64_t HashOfSchedule(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_OVERRIDES_H_
