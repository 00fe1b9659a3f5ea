// The table of the simulator's subcommands, and `sim plan`.
#include <cstdio>
#include <memory>
#include <string>

#include "bramah/internal/version/planted_bug.h"
#include "lab/commands/knobs.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/verbs.h"

namespace bramah::lab {
namespace {

int RunPlanVerb(const Context& context, const SimArgs& args) {
  v1::Plan plan;
  if (auto failure = LoadPlan(context, args, plan)) return Report(context, *failure);
  const std::string text = PlanFileText(plan);
  std::fwrite(text.data(), 1, text.size(), stdout);
  return net_real::kExitOk;
}

// Gives the warnings that need the texts of --set and --vary as they were typed.
void WarnOfSettings(const Context& context, const CLI::App& verb) {
  WarnOfRepeatedSet(context, verb);
  for (const char* const name : {"--set", "--vary"}) {
    const CLI::Option* const option = verb.get_option_no_throw(name);
    if (option == nullptr) continue;
    for (const std::string& text : option->results()) WarnOfRoundedTime(context, name, text);
  }
}

}  // namespace

void AddSimulatorVerbs(CLI::App& sim, Context& context, const SimArgs& defaults) {
  sim.require_subcommand(1);
  AddSimRunVerb(sim, context, defaults);
  AddSimReportVerb(sim, context);
  AddSimCompareVerb(sim, context, defaults);
  AddSimReplayVerb(sim, context, defaults);
  AddSimDiffVerb(sim, context, defaults);
  AddSimShrinkVerb(sim, context, defaults);
  AddSimInjectVerb(sim, context, defaults);
  auto args = std::make_shared<SimArgs>(defaults);
  AddSubjectVerb(sim, "plan", "Print a seed's plan, always in Protocol Buffers text format", *args)->callback([args, &context] {
    context.run = [args, &context] { return RunPlanVerb(context, *args); };
  });
  AddSimListVerbs(sim, context);
  // This callback follows that of the subcommand. The warnings wait for `run`, because only then is the output format known.
  sim.callback([&sim, &context] {
    context.run = [&sim, &context, run = context.run] {
      WarnOfSettings(context, *sim.get_subcommands().front());
      if (const std::string bug = PlantedBug(); !bug.empty()) {
        Warn(context, "this program has the planted bug " + bug, "use bin/bramah to test Bramah itself");
      }
      return run();
    };
  });
}

}  // namespace bramah::lab
