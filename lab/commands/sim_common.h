// What the simulator's subcommands share: the options that decide a run, and the command that reproduces it.
#ifndef BRAMAH_LAB_COMMANDS_SIM_COMMON_H_
#define BRAMAH_LAB_COMMANDS_SIM_COMMON_H_

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "bramah/internal/version/planted_bug.h"
#include "nlohmann/json.hpp"
#include "sim/plan/overrides.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "ui/terminal/context.h"

namespace bramah::lab {

// The commands that a page shows.
struct PageCommands {
  // For a command line of `replay`, which takes further options at its end.
  static PageCommands OfReplay(const std::string& line) { return {line, {{line + " ", ""}}}; }

  std::string repro;  // Repeats the run.
  // What stands before and after options of `replay` in a command that applies them to the run. Unset: there is no such command.
  std::optional<std::array<std::string, 2>> with_options;
};

// What a seed or plan is given as, and the flags that matter for its run.
struct SimArgs {
  std::string subject;    // a seed (digits or 0x) or a plan file
  std::string plan_file;  // for a seed: it replaces the seed of this plan; empty: it generates a plan
  sim::PlanOptions options;
  std::string reads;                    // empty: drawn from the seed
  std::string clocks;                   // "lie", or empty: as the profile has it
  std::string durability;               // empty: as the profile has it
  std::vector<std::string> shaping;     // the flags given that shape a generated plan
  std::vector<sim::Override> overrides;  // of --set, for any plan
  sim::RunOptions run;                  // how plans are run
  Duration hang_after = 60 * kSecond;   // of wall time in one step
  std::string program = CommandOfProgram("bramah") + " sim";  // in the lines that reproduce a run
  std::string from_version;             // of the program that printed the command line; empty: unknown
  std::optional<PageCommands> page_commands;  // for a run that `program` cannot repeat, such as that of a property
};

// Adds the simulator's subcommands; `defaults` is what their command lines begin with.
void AddSimulatorVerbs(CLI::App& sim, Context& context, const SimArgs& defaults);

// Runs a command line with those subcommands, and returns the exit code for main.
int RunSimulatorCommand(int argc, const char* const* argv, const SimArgs& defaults);

// Adds the options that shape the plan of a seed, --plan and --set. The caller has to call PassSizesToGenerator for the runs of
// seeds; `after_set` may do so, as `then` of AddSetFlag.
void AddPlanFlags(CLI::App& verb, SimArgs& args, const std::function<void()>& after_set = [] {});
// If `args` generate plans, turns --set of `replicas`, `clients` and `duration` into the flags of those names. Fails if a value
// is out of that flag's range, or the flag is given too.
std::optional<Failure> PassSizesToGenerator(SimArgs& args);
// Adds --ignore, --no-excuse and --judge-beliefs.
void AddCheckerFlags(CLI::App& verb, SimArgs& args);
// Adds --hang-after.
void AddHangFlag(CLI::App& verb, SimArgs& args);
// Adds --jobs, and sets `jobs` to its default.
void AddJobsFlag(CLI::App& verb, uint32_t& jobs);
// Adds a subcommand that works on one seed or plan.
CLI::App* AddSubjectVerb(CLI::App& sim, const std::string& name, const std::string& help, SimArgs& args);

// The options as MakePlan wants them for `seed`. REQUIRES: the command line was parsed.
sim::PlanOptions OptionsOf(const SimArgs& args, uint64_t seed);

// Whether a subject is a seed, or else the name of a file.
bool IsSeed(const std::string& subject);
// " --duration 1m --replicas 5": the options that decide what a seed does.
std::string SeedFlags(const SimArgs& args);
// "bramah sim replay 17 --duration 1m --replicas 5 --from-version 0.3+g1e90b13": runs args.subject again.
std::string ReproLine(const SimArgs& args);
// The same for a plan file, whatever it is called, that already has the values of --set.
std::string ReplayLine(const SimArgs& args, const std::string& file);

// Returns the page with `data`. It names the planted bug, if this program has one.
std::string RenderSimPage(nlohmann::ordered_json data);

void PrintIndentedJson(const nlohmann::ordered_json& json);
// Replaces a file atomically, which may be a pipe or "-". The simulator's subcommands report every problem with a file as "io".
std::optional<Failure> WriteSimFile(const std::string& path, const std::string& text);

// Seconds with enough digits for people and scripts.
double Seconds(Duration duration);
// a / b, 0 if b is 0.
double Ratio(double a, double b);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_SIM_COMMON_H_
