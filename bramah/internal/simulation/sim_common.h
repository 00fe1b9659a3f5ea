// What the sim verbs share: seeds and plans by name, verdicts in words, the line that reproduces a run.
#ifndef BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIM_COMMON_H_
#define BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIM_COMMON_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bramah/internal/command_line/context.h"
#include "nlohmann/json.hpp"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::cli {

// What a seed or plan is given as, and the flags that matter for a seed.
struct SimArgs {
  std::string subject;  // a seed (digits or 0x) or a plan file
  sim::PlanOptions options;
  uint32_t replicas = 0;  // 0: drawn from the seed
  uint32_t clients = 0;
  std::string reads;                 // empty: drawn from the seed
  std::string clocks;                // "lie", or empty: as the profile has it
  std::string durability;            // empty: as the profile has it
  sim::RunOptions run;                     // how plans are run
  std::string program = "bramah sim";      // in the lines that reproduce a run
  std::vector<std::string> ignored;  // checkers whose reports do not count
  std::string from_version;          // of the program that printed the command line; empty: unknown
};

// Adds run, replay, shrink, plan and checkers; `defaults` is what their command lines begin with.
void AddSimulatorVerbs(CLI::App& sim, Context& context, const SimArgs& defaults);

// Adds the options that are fixed for a seed.
void AddPlanFlags(CLI::App& verb, SimArgs& args);
// Adds --ignore.
void AddIgnoreFlag(CLI::App& verb, SimArgs& args);
// The options as MakePlan wants them. REQUIRES: the command line was parsed.
sim::PlanOptions OptionsOf(const SimArgs& args);

// The plan of args.subject; exit 64 for a bad profile, 65 for a bad file, 74 for one that cannot be read. Warns if the
// command line or the file comes from another version, whose run may have been different.
std::optional<Failure> LoadPlan(const Context& context, const SimArgs& args, v1::Plan* plan);
// The contents of a plan file. It names this program's version in a comment, which earlier releases can read too.
std::string PlanFileText(const v1::Plan& plan);

const char* VerdictName(sim::Verdict verdict);

// "bramah sim replay 17 --duration 60s --replicas 5 --from-version 0.3+g1e90b13": brings the same run back.
std::string ReproLine(uint64_t seed, const SimArgs& args);
// The same for whatever args.subject is.
std::string ReproLine(const SimArgs& args);
// "bramah sim replay small.plan": for a plan file, whatever it is called.
std::string ReplayLine(const std::string& program, const std::string& file);

// `seed` is there as text too: programs that keep numbers as floating point change what is above 2^53.
nlohmann::ordered_json ViolationJson(const sim::Violation& violation, uint64_t seed, const std::string& repro);

// Seconds with enough digits for people and scripts.
double Seconds(Duration duration);
// a / b, 0 if b is 0.
double Ratio(double a, double b);

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIM_COMMON_H_
