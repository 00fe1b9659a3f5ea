// sim shrink: a small plan that fails as a large one does.
#include <cstdio>
#include <memory>
#include <string>

#include "bramah/internal/command_line/interrupt.h"
#include "bramah/internal/simulation/plan_file.h"
#include "bramah/internal/simulation/progress_line.h"
#include "bramah/internal/simulation/verbs.h"
#include "bramah/internal/version/version.h"
#include "sim/shrink/shrink.h"

namespace bramah::cli {
namespace {

struct ShrinkArgs {
  SimArgs sim;
  std::string out;
  std::string keep;
  Duration budget = sim::ShrinkOptions().budget;
};

sim::ShrinkResult ShrinkWithProgress(const v1::Plan& plan, const std::string& checker, const ShrinkArgs& args) {
  sim::ShrinkOptions options;
  options.run = args.sim.run;
  options.budget = args.budget;
  options.keep_replicas = args.keep == "replicas" || args.keep == "processes";
  options.keep_clients = args.keep == "clients" || args.keep == "processes";
  CatchInterrupts();
  options.interrupted = [] { return Interrupted() != 0; };
  ProgressLine line;
  options.progress = [&line](uint32_t runs, uint32_t items) {
    line.Show(std::to_string(runs) + " runs, " + std::to_string(items) + " items");
  };
  return sim::Shrink(plan, checker, options);
}

int RunShrink(const Context& context, const ShrinkArgs& args) {
  v1::Plan plan;
  if (auto failure = LoadPlan(context, args.sim, plan)) return Report(context, *failure);
  const sim::RunResult before = sim::RunPlan(plan, args.sim.run);
  if (before.violations.empty()) {
    return Report(context, {net_real::kExitBadData, "nothing_to_shrink", args.sim.subject + " runs without a violation",
                            "pass a seed or plan that fails"});
  }
  const sim::ShrinkResult shrunk = ShrinkWithProgress(plan, before.violations[0].checker, args);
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
                       {"version", Version()}});
  } else {
    std::printf("%s: %u items became %u in %u runs\n    %s\n", shrunk.checker.c_str(), shrunk.items_before, shrunk.items_after,
                shrunk.runs, repro.c_str());
  }
  return Interrupted() != 0 ? 128 + Interrupted() : net_real::kExitOk;
}

}  // namespace

void AddSimShrinkVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  auto args = std::make_shared<ShrinkArgs>();
  args->sim = defaults;
  CLI::App* verb = AddSubjectVerb(sim, "shrink", "Minimize a failing plan, keeping its checker and cause", args->sim);
  AddCheckerFlags(*verb, args->sim);
  verb->add_option("--out", args->out, "Output file for the minimized plan")->required()->type_name("FILE");
  verb->add_option("--keep", args->keep, "Do not reduce the number of these")
      ->check(CLI::IsMember({"replicas", "clients", "processes"}))
      ->type_name("WHAT");
  AddDuration(*verb, "--budget", &args->budget, "Maximum simulated time to spend");
  verb->callback([args, &context] { context.run = [args, &context] { return RunShrink(context, *args); }; });
}

}  // namespace bramah::cli
