// The steps of an explored execution: parsed, and described for the terminal, JSON and the page.
#ifndef BRAMAH_LAB_COMMANDS_EXPLORE_STEPS_H_
#define BRAMAH_LAB_COMMANDS_EXPLORE_STEPS_H_

#include <optional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/explore/execution.h"
#include "ui/terminal/context.h"

namespace bramah::lab {

// `text`: steps, separated by commas. Fails with a usage error for the first that is not possible at its place.
std::optional<Failure> ParseSteps(const sim::explore::Bounds& bounds, const std::string& text,
                                  std::vector<sim::explore::Step>& steps);

// Takes the steps, and sets "start", "steps", "next", "violation" and "repro" in `report`. REQUIRES: they are possible.
void DescribeSteps(const sim::explore::Bounds& bounds, const std::vector<sim::explore::Step>& steps,
                   nlohmann::ordered_json& report);

// Prints what DescribeSteps has set.
void PrintSteps(const nlohmann::ordered_json& report);

// The --set that `bounds` need on a command line, after a space; empty if they need none.
inline const char* SetFlagOf(const sim::explore::Bounds& bounds) { return bounds.pre_vote ? "" : " --set no_pre_vote=true"; }

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_EXPLORE_STEPS_H_
