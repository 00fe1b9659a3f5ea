// Reads the values that a user gives to the fields of a plan.
#ifndef BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_VALUES_H_
#define BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_VALUES_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "sim/plan/overrides.h"

namespace bramah::lab {

// Returns the override that gives `field` the value `typed`. Its text is canonical, and gives the same override when it is
// parsed. Only text keeps its case. Errors: a value that the field's type cannot hold, with its range.
absl::StatusOr<sim::Override> ParseFieldValue(const sim::PlanField& field, std::string_view typed);

// Returns the canonical text of the value that `field` has if a plan leaves it out.
std::string TextOfUnsetField(const sim::PlanField& field);

// Returns a word such as "duration" or "bytes", or the choices, as in "false|true".
std::string UnitOfField(const sim::PlanField& field);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_OPTIONS_FIELD_VALUES_H_
