// The fields that a plan sets to no effect, because they depend on something that the plan lacks. Generated and shrunk plans have
// many of those. In a plan that somebody has written, each is a mistake.
#ifndef BRAMAH_SIM_PLAN_IDLE_FIELDS_H_
#define BRAMAH_SIM_PLAN_IDLE_FIELDS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

struct IdleField {
  // Returns an error that names the field and what it needs.
  absl::Status Refusal() const;

  std::string group;  // The field of Plan that has this one, such as "knobs" or "fault". Empty for a field of Plan itself.
  int item = -1;      // The position in `group`, or -1 if that is no list.
  std::string name;   // As in plan.proto.
  std::string needs;
};

// Leaves out the fields that ValidatePlan refuses in every plan.
std::vector<IdleField> IdleFieldsOf(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_IDLE_FIELDS_H_
