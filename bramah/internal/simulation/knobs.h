// Parses and prints knobs for `--set`, `--vary` and `sim list knobs`. A knob is a setting of a plan, such as a timeout of the
// simulated cell, and is a field in sim/plan/plan.proto. An override gives a knob another value.
#ifndef BRAMAH_BRAMAH_INTERNAL_SIMULATION_KNOBS_H_
#define BRAMAH_BRAMAH_INTERNAL_SIMULATION_KNOBS_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "bramah/internal/command_line/context.h"
#include "sim/plan/overrides.h"

namespace bramah::cli {

// Parses "election_min=600ms". The name may also be written as in plan.proto, and after its group: "knobs.election_min_ns".
// Errors: an unknown name, with the nearest one, and a value that the knob's type cannot hold, with its range.
absl::StatusOr<sim::Override> ParseOverride(std::string_view text);
// Parses "no_pre_vote=false,true", which has at least two values. It has the same errors.
absl::StatusOr<std::vector<sim::Override>> ParseVariation(std::string_view text);

// Returns the canonical text that ParseOverride reads.
std::string OverrideText(const sim::Override& change);
// Returns " --set A=1 --set B=2".
std::string SetFlags(const std::vector<sim::Override>& overrides);

// Adds the repeatable option --set, which appends to `overrides`.
void AddSetFlag(CLI::App& verb, std::vector<sim::Override>& overrides);

// Warns of each override that sets a knob to 0 where 0 means "the default", and the default is another value.
void WarnOfZeros(const Context& context, const std::vector<sim::Override>& overrides);

// A row of `sim list knobs`.
struct KnobInfo {
  std::string name;           // The name that --set takes.
  std::string group;          // The field of Plan that contains the knob, such as "knobs".
  std::string unit;           // A word such as "duration" or "bytes", or the choices, as in "false|true".
  std::string default_value;  // A value, or a few words.
  std::string meaning;        // The knob's comment, without its default.
};

// Describes each knob by its comment in plan.proto.
std::vector<KnobInfo> DescribeKnobs();

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_SIMULATION_KNOBS_H_
