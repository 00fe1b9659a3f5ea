// Finds the field of a plan that a user names in `--set` or `--vary`.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_NAMES_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_NAMES_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "sim/plan/overrides.h"

namespace bramah::lab {

// Returns a name or a choice that the user has typed in the spelling of plan.proto: in lower case, and with "_" for "-".
std::string ProtoSpelling(std::string_view typed);

// Accepts a field's canonical name, its whole path, or any end of that path that no other field has. A duration may have its
// "_ns". An item of a list is chosen as in "workload.1.every" or "workload[1].every". Errors: an unknown name, with the nearest
// one; an ambiguous name, with its meanings; and a number that follows no list.
absl::StatusOr<sim::PlanField> FindPlanField(std::string_view typed);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_NAMES_H_
