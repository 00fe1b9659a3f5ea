// sim shrink: a small plan that fails as a large one does.
#include <cstdio>
#include <memory>
#include <string>

#include "bramah/internal/version/version.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/shrink_in_workers.h"
#include "lab/commands/verbs.h"
#include "ui/terminal/interrupt.h"

namespace bramah::lab {
namespace {

struct ShrinkArgs {
  SimArgs sim;
  std::string out;
  std::string keep;
  Duration budget = sim::ShrinkOptions().budget;
};

std::optional<sim::ShrinkResult> ShrinkWithProgress(const v1::Plan& plan, const ShrinkArgs& args) {
  sim::ShrinkOptions options;
  options.run = args.sim.run;
  options.budget = args.budget;
  options.keep_replicas = args.keep == "replicas" || args.keep == "processes";
  options.keep_clients = args.keep == "clients" || args.keep == "processes";
  CatchInterrupts();
  options.interrupted = [] { return Interrupted() != 0; };
  return ShrinkInWorkers(plan, options, args.sim.hang_after);
}

int RunShrink(const Context& context, const ShrinkArgs& args) {
  v1::Plan plan;
  if (auto failure = LoadPlan(context, args.sim, plan)) return Report(context, *failure);
  const std::optional<sim::ShrinkResult> result = ShrinkWithProgress(plan, args);
  if (!result.has_value() && Interrupted() != 0) return 128 + Interrupted();
  if (!result.has_value()) {
    return Report(context, {net_real::kExitBadData, "nothing_to_shrink", args.sim.subject + " runs without a violation",
                            "pass a seed or plan that fails"});
  }
  const sim::ShrinkResult& shrunk = *result;
  if (auto failure = WriteSimFile(args.out, PlanFileText(shrunk.plan))) return Report(context, *failure);
  if (Interrupted() != 0) std::fprintf(stderr, "interrupted: the smallest plan so far was written\n");
  const std::string repro = ReplayLine(args.sim, args.out);
  if (context.json) {
    PrintIndentedJson({{"checker", shrunk.checker},
                       {"runs", shrunk.runs},
                       {"items_before", shrunk.items_before},
                       {"items_after", shrunk.items_after},
                       {"trace_hash", shrunk.plan.trace_hash()},
                       {"out", args.out},
                       {"repro", repro},
                       {"interrupted", Interrupted() != 0},
                       {"complete", shrunk.end == sim::ShrinkEnd::kComplete},
                       {"incomplete_because", sim::WhyIncomplete(shrunk.end)},
                       {"version", Version()}});
  } else {
    std::printf("%s: %u items became %u in %u runs\n", shrunk.checker.c_str(), shrunk.items_before, shrunk.items_after,
                shrunk.runs);
    const char* const remedy = shrunk.end == sim::ShrinkEnd::kBudget ? "; shrink the result again, or raise --budget" : "";
    if (shrunk.end != sim::ShrinkEnd::kComplete)
      std::printf("not fully shrunk: %s%s\n", sim::WhyIncomplete(shrunk.end).c_str(), remedy);
    std::printf("    %s\n", repro.c_str());
  }
  return Interrupted() != 0 ? 128 + Interrupted() : net_real::kExitOk;
}

}  // namespace

void AddSimShrinkVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  auto args = std::make_shared<ShrinkArgs>();
  args->sim = defaults;
  CLI::App* verb = AddSubjectVerb(sim, "shrink", "Minimize a failing plan, keeping its checker and cause", args->sim);
  AddCheckerFlags(*verb, args->sim);
  AddHangFlag(*verb, args->sim);
  verb->add_option("--out", args->out, "Output file for the minimized plan")->required()->type_name("FILE");
  verb->add_option("--keep", args->keep, "Do not reduce the number of these")
      ->check(CLI::IsMember({"replicas", "clients", "processes"}))
      ->type_name("WHAT");
  AddDuration(*verb, "--budget", &args->budget, "Maximum simulated time to spend");
  verb->callback([args, &context] { context.run = [args, &context] { return RunShrink(context, *args); }; });
}

}  // namespace bramah::lab
