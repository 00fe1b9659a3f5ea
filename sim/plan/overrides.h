// Overrides: the values that a user gives to fields of a plan with `--set`. They are applied to a finished plan, so two variants
// of a seed differ only in those fields.
#ifndef BRAMAH_SIM_PLAN_OVERRIDES_H_
#define BRAMAH_SIM_PLAN_OVERRIDES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// A field of plan.proto that a user can override: a number, a choice, a text or a list of names.
struct PlanField {
  // Returns the canonical name: "election_min", "disk.bytes_per_second", "replicas", "workload.1.every", "link.delay".
  std::string name() const;
  // Returns the names of `path` without "_ns", and without "no_" if the field is inverted.
  std::vector<std::string> parts() const;

  const google::protobuf::FieldDescriptor* leaf() const { return path.back(); }
  // Returns the list whose items have this field, such as `workload`, or null. A path has at most one.
  const google::protobuf::FieldDescriptor* list() const;
  // Returns whether the field is directly in the message Knobs, Network, Disk or Cpu.
  bool is_knob() const;
  // Returns whether the field always holds nanoseconds.
  bool is_duration() const;

  friend bool operator==(const PlanField&, const PlanField&) = default;

  std::vector<const google::protobuf::FieldDescriptor*> path;  // From a field of Plan down to the field itself.
  std::optional<uint32_t> item = {};                           // The position in list(), from 0. Nothing means every item.
  bool inverted = false;                                       // The field is no_X, and the user calls its opposite X.
};

// Returns all fields in the order of plan.proto, each no_X followed by X. The plan's version, seed and trace hash are not among
// them, because they identify a run.
std::vector<PlanField> AllPlanFields();

// A new value for a field.
struct Override {
  PlanField field;
  // What the leaf gets, whether or not it is inverted; it must fit the leaf's type. A duration is in nanoseconds, and an
  // enumerator is given by its number.
  int64_t value = 0;
  // The value for people. A leaf that holds text gets this instead of `value`, and a list of names gets it as its only name.
  std::string text = {};
};

// Returns whether `earlier` has no effect once `later` is applied.
bool Replaces(const Override& later, const Override& earlier);

// Sets `clients` and then the other fields in order, and clears the plan's trace hash. A workload of all clients keeps all of
// them, and each of its `every`, `rate` and `in_flight` replaces the others. Fails if the plan lacks an item, or with the error
// of ValidatePlan. In a plan with full_strength, as all written ones have, it also fails for a new value that has no effect.
// Without overrides, the plan is neither changed nor validated.
absl::Status ApplyOverrides(const std::vector<Override>& overrides, v1::Plan& plan);

// Generated plans keep certain ratios between their times, and a plan that breaks one may violate liveness without any bug.
// Returns the ratios that `before` keeps and `after` breaks, each as a clause such as "lease is below 8 times election_min".
std::vector<std::string> BrokenRatios(const v1::Plan& before, const v1::Plan& after);

// Returns a hash of the faults, operations and workloads. Knobs do not change it.
uint64_t HashOfSchedule(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_OVERRIDES_H_
