// Parses and prints the arguments of `--set` and `--vary`, and describes what they can change: the knobs of a plan, such as a
// timeout of the simulated cell, and its other fields in sim/plan/plan.proto. An override gives a field another value.
#ifndef BRAMAH_LAB_COMMANDS_KNOBS_H_
#define BRAMAH_LAB_COMMANDS_KNOBS_H_

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/status/statusor.h"
#include "sim/plan/overrides.h"
#include "ui/terminal/context.h"

namespace bramah::lab {

// An argument of --set, or one value of --vary. It overrides one field, or several that are joined by "+".
struct FieldSetting {
  std::string text() const { return name + "=" + value; }

  std::string name;                      // In its canonical spelling: "delay_min+delay_max".
  std::string value;                     // Likewise: "5ms" for all the fields, or "1ms+5ms" with a value for each.
  std::vector<sim::Override> overrides;  // One for each field.
};

// Parses "election_min=600ms" or "election_quorum+commit_quorum=4+2". Errors: those of FindPlanField and ParseFieldValue, and a
// wrong number of values.
absl::StatusOr<FieldSetting> ParseSetting(std::string_view text);
// Parses "pre_vote=true,false", which has at least two values. It has the same errors.
absl::StatusOr<std::vector<FieldSetting>> ParseVariation(std::string_view text);

// Returns the canonical text that ParseSetting reads.
std::string OverrideText(const sim::Override& change);
// Returns " --set A=1 --set B=2", quoted for a shell.
std::string SetFlags(const std::vector<sim::Override>& overrides);

// Appends `added` to `overrides`. Removes the overrides that lose their effect by that, and returns them.
std::vector<sim::Override> AddOverrides(const std::vector<sim::Override>& added, std::vector<sim::Override>& overrides);

// Adds the repeatable option --set, which appends to `overrides`. If the option is given, `then` is called afterwards; the
// options that `verb` had before have their values by then.
void AddSetFlag(
    CLI::App& verb, std::vector<sim::Override>& overrides, const std::function<void()>& then = [] {});

// Warns of each --set of `verb` that a later one replaces. REQUIRES: the command line was parsed.
void WarnOfRepeatedSet(const Context& context, const CLI::App& verb);

// Returns whether `change` sets a knob to 0 where 0 means "the default", and the default is another value.
bool StandsForDefault(const sim::Override& change);
// Warns of each such override.
void WarnOfZeros(const Context& context, const std::vector<sim::Override>& overrides);

// A row of `sim list knobs` or `sim list fields`.
struct FieldInfo {
  std::string name;           // The name that --set takes.
  std::string group;          // The field of Plan that contains it, such as "knobs".
  std::string unit;           // A word such as "duration" or "bytes", or the choices, as in "false|true".
  std::string default_value;  // A value, or a few words.
  std::string meaning;        // The field's comment, without its default. Every knob has one.
};

// Describes a field by its comment in plan.proto.
FieldInfo DescribeField(const sim::PlanField& field);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_KNOBS_H_
