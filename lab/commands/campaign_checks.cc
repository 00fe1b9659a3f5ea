#include "lab/commands/campaign_checks.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "lab/campaign/report.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/run_page.h"
#include "lab/commands/shrink_in_workers.h"
#include "net_real/base/input.h"
#include "ui/terminal/interrupt.h"

namespace bramah::lab {
namespace {

constexpr size_t kGroupsExplainedMax = 10;
constexpr Duration kGroupShrinkBudget = 10'000 * kSecond;

// The holder's clock stops while it is cut off, so it still believes in its lock when the next client gets it.
constexpr char kCanaryPlan[] = R"(
  duration: 30s  replicas: 3  clients: 2  clocks_lie: true
  operation { kind: LOCK client: "c1" at: 2s path: "/l" hold: 25s }
  operation { kind: LOCK client: "c2" at: 3s path: "/l" hold: 25s }
  fault { kind: FREEZE_CLOCK process: "c1" at: 4s }
  fault { kind: CUT from: "c1" to: "r*" at: 4s }
  fault { kind: CUT from: "r*" to: "c1" at: 4s })";

// The comment of the plan says if it is not fully shrunk.
v1::Plan ShrinkFailureOfGroup(v1::Plan plan, const SimArgs& args) {
  sim::ShrinkOptions options;
  options.run = args.run;
  options.budget = kGroupShrinkBudget;
  options.interrupted = [] { return Interrupted() != 0; };
  const std::optional<sim::ShrinkResult> shrunk = ShrinkInWorkers(plan, options, args.hang_after);
  const std::string why = sim::WhyIncomplete(shrunk.has_value() ? shrunk->end : sim::ShrinkEnd::kNotRepeated);
  if (shrunk.has_value()) plan = shrunk->plan;
  if (why.empty()) return plan;
  std::fprintf(stderr, "not fully shrunk: %s; '%s shrink' continues with the saved plan\n", why.c_str(), args.program.c_str());
  plan.set_comment(plan.comment() + " (not fully shrunk: " + why + ")");
  return plan;
}

}  // namespace

std::string BuildId() {
  std::string bytes;
  if (net_real::ReadInputFile("/proc/self/exe", size_t{1} << 32, &bytes).has_value()) return "unknown";
  return absl::StrCat(absl::Hex(Hash64(bytes), absl::kZeroPad16));
}

std::optional<Failure> RunCanary() {
  bool noticed = false;
  SweepArgs sweep;
  sweep.seeds = {0, 1};
  sweep.run = [](uint64_t seed, JobProgress&) {
    sim::RunOptions options;
    options.judge_beliefs = true;
    return SeedResult{seed, "", sim::RunPlan(ParseWrittenPlan(kCanaryPlan).value(), options)};
  };
  sweep.done = [&noticed](const SeedResult& result, bool) { noticed = !result.run.violations.empty(); };
  Sweep(sweep);
  if (noticed) return std::nullopt;
  return Failure{net_real::kExitInternal, "canary_passed",
                 "a plan that is known to fail passed, so this build may miss failures",
                 "check changes to the simulator and its checkers"};
}

std::optional<Failure> ExplainFailures(const Tally& tally, const ResultFile& shard, const SimArgs& args,
                                       const std::function<absl::StatusOr<v1::Plan>(uint64_t seed)>& plan_of) {
  std::vector<FailureGroup> groups;
  for (const auto& [key, group] : tally.groups()) groups.push_back(group);
  std::stable_sort(groups.begin(), groups.end(), [](const FailureGroup& a, const FailureGroup& b) { return a.count > b.count; });
  groups.resize(std::min(groups.size(), kGroupsExplainedMax));
  for (const FailureGroup& group : groups) {
    const std::string plan_path = FailurePath(shard.directory, group.seed, ".plan");
    const std::string page_path = FailurePath(shard.directory, group.seed, ".html");
    absl::StatusOr<v1::Plan> plan = plan_of(group.seed);
    std::error_code error;
    if (Interrupted() != 0 || !plan.ok() || std::filesystem::exists(page_path, error)) continue;
    std::fprintf(stderr, "shrinking seed %s and writing its page\n", std::to_string(group.seed).c_str());
    plan = ShrinkFailureOfGroup(*plan, args);
    if (Interrupted() != 0) break;
    std::filesystem::create_directories(std::filesystem::path(page_path).parent_path(), error);
    if (auto failure = WriteSimFile(plan_path, PlanFileText(*plan))) return failure;
    const RunPage page = MakeRunPage(*plan, args, PageCommands::OfReplay(ReplayLine(args, plan_path)));
    if (auto failure = WriteSimFile(page_path, page.html)) return failure;
  }
  return std::nullopt;
}

}  // namespace bramah::lab
