// sim run: a sweep over seeds, or with --out a shard of a campaign.
#include "lab/commands/verb_run.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "bramah/internal/version/version.h"
#include "core/base/hash.h"
#include "lab/campaign/report.h"
#include "lab/commands/campaign_checks.h"
#include "lab/commands/knobs.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/plan_warnings.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/verbs.h"
#include "net_real/base/clock.h"
#include "sim/trace/summary.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// Of so many seeds one is run twice.
constexpr uint64_t kRepeatEvery = 32;
constexpr uint64_t kCampaignFailuresMax = 100;

std::optional<Failure> ParseSeedSet(const RunArgs& args, SeedSet& set) {
  if (args.seeds.empty() && args.wall == 0) return UsageFailure("no seeds were specified", "pass --seeds A..B, --for DURATION or both");
  if (args.seeds.empty() && !args.out.empty()) return UsageFailure("a campaign needs a range of seeds", "add --seeds A..B");
  const auto range = args.seeds.empty() ? std::pair<uint64_t, uint64_t>(0, UINT64_MAX) : ParseSeedRange(args.seeds);
  if (!range.has_value())
    return UsageFailure("'" + args.seeds + "' is not a range of seeds", "write --seeds A..B with A < B; B is not run");
  set = {range->first, range->second};
  if (args.shard.empty()) return std::nullopt;
  const size_t slash = std::min(args.shard.find('/'), args.shard.size() - 1);
  set.shard = ParseNumber(args.shard.substr(0, slash)).value_or(UINT64_MAX);
  set.shards = ParseNumber(args.shard.substr(slash + 1)).value_or(0);
  if (args.shard[slash] == '/' && set.shard < set.shards && set.shards <= kShardsMax) return std::nullopt;
  return UsageFailure("'" + args.shard + "' is not a shard",
                      absl::StrCat("write --shard I/N with I from 0 to N-1, and N up to ", kShardsMax));
}

class SweepRun {
 public:
  SweepRun(const Context& context, RunArgs args) : context_(context), args_(std::move(args)) {}

  std::optional<Failure> Check(std::set<std::string>& warned) {
    if (auto failure = Prepare()) return failure;
    if (auto failure = CheckOverrides()) return failure;
    WarnOfOptions(warned);
    return std::nullopt;
  }

  std::optional<Failure> RunQuietly() {
    quiet_ = true;
    if (auto failure = Prepare()) return failure;
    if (auto failure = Resume()) return failure;
    SweepEnd end = SweepEnd::kDone;
    return RunSeeds(end);
  }

  int Run() {
    std::set<std::string> warned;
    if (auto failure = Check(warned)) return Report(context_, *failure);
    if (auto failure = IsCampaign() ? Resume() : std::nullopt) return Report(context_, *failure);
    const Tally::Totals before = tally_.totals();
    SweepEnd end = SweepEnd::kDone;
    if (auto failure = RunSeeds(end)) return Report(context_, *failure);
    const double wall = Seconds(wall_);
    const bool interrupted = end == SweepEnd::kStopped && Interrupted() != 0;
    if (interrupted) std::fprintf(stderr, "interrupted: the results cover only the completed seeds\n");
    if (end == SweepEnd::kStopped && !interrupted && !args_.seeds.empty()) {
      absl::FPrintF(stderr, "stopped by %s before the end of the range\n", HasEnoughFailures() ? "--max-failures" : "--for");
    }
    // Without a directory, --for and the limits on failures say how much is wanted.
    nlohmann::ordered_json report = ReportJson(tally_, {{shard_}, false, !IsCampaign() && !interrupted, nullptr, dropped_});
    report["wall_seconds"] = wall;
    report["events_per_second"] = Ratio(static_cast<double>(tally_.totals().events - before.events), wall);
    report["simulated_to_wall"] = Ratio(tally_.totals().simulated_seconds - before.simulated_seconds, wall);
    if (context_.json) {
      PrintIndentedJson(report);
    } else {
      PrintReport(report, IsCampaign(), args_.details);
    }
    return interrupted && report["verdict"] == "incomplete" ? 128 + Interrupted() : ExitCodeOf(report);
  }

 private:
  bool IsCampaign() const { return !args_.out.empty(); }

  std::optional<Failure> RunSeeds(SweepEnd& end) {
    CatchInterrupts();
    end = Sweep(MakeSweep());
    wall_ = net_real::Now() - start_;
    progress_.Clear();
    if (end == SweepEnd::kCannotFork) {
      return Failure{net_real::kExitInternal, "cannot_fork", "no worker process could be started",
                     "lower --jobs or end other processes"};
    }
    return IsCampaign() ? FinishShard() : std::nullopt;
  }

  // Tries the values on the first seeds of the whole range, so that all shards decide alike.
  std::optional<Failure> CheckOverrides() const {
    constexpr uint64_t kTriedMin = 20;
    constexpr uint64_t kTriedMax = 200;
    if (args_.sim.overrides.empty()) return std::nullopt;
    const SeedSet& seeds = shard_.header.seeds;
    const std::string title = args_.title.empty() ? "" : " of " + args_.title;
    std::map<std::string, uint64_t> broken;
    absl::Status unfit;
    uint64_t tried = 0;
    bool fits = false;
    for (; tried < std::min(seeds.end - seeds.first, fits ? kTriedMin : kTriedMax); ++tried) {
      const absl::StatusOr<v1::Plan> before = UnchangedPlanOf(seeds.first + tried);
      if (!before.ok()) continue;
      v1::Plan after = *before;
      const absl::Status status = sim::ApplyOverrides(args_.sim.overrides, after);
      unfit.Update(status);
      if (!status.ok()) continue;
      if (!fits) WarnOfRegionsAndQuorums(context_, "the plan" + title, after, given_.value_or(v1::Plan()));
      fits = true;
      for (const std::string& ratio : sim::BrokenRatios(*before, after)) ++broken[ratio];
    }
    const std::string sample = "the first " + CountWithNoun(tried, "seed");
    const std::string plans = given_.has_value() ? "the plan " + args_.sim.plan_file : sample;
    if (!fits) return UnfitFailure(args_.sim, plans, std::string(unfit.message()));
    for (const auto& [ratio, count] : broken)
      WarnOfRatio(context_, given_.has_value() ? ratio + title : absl::StrCat(ratio, " in ", count, " of ", sample, title));
    return std::nullopt;
  }

  std::vector<std::string> LeftOutOfPlans() const {
    if (given_.has_value()) return {};
    sim::PlanOptions options = OptionsOf(args_.sim, 0);
    if (args_.sim.options.profile == kEachProfile) options.profile.clear();  // the swarm has the parts of all profiles
    return sim::LeftOutBy(options);
  }

  void WarnOfOptions(std::set<std::string>& warned) const {
    const auto warn_once = [&](const std::string& cause, const std::string& remedy) {
      const bool is_new = warned.insert(cause).second;
      if (is_new) Warn(context_, cause, remedy);
    };
    for (const std::string& left_out : LeftOutOfPlans()) warn_once(left_out, "test that in a run of its own");
    if (shard_.header.seeds.size() == 0) {
      warn_once("shard " + args_.shard + " has none of the seeds " + args_.seeds + ", so nothing runs",
                "use fewer shards or more seeds");
    }
    for (const sim::Override& change : args_.sim.overrides) {
      const bool is_new = warned.insert(OverrideText(change)).second;
      if (is_new) WarnOfZeros(context_, {change});
    }
  }

  std::optional<Failure> Prepare() {
    if (auto failure = PassSizesToGenerator(args_.sim)) return failure;
    shard_ = {args_.out, "this run", {Version(), BuildId(), args_.sim.program, SeedFlags(args_.sim), {}}};
    for (size_t i = kProbesByPosition; i < ProbeCount(); ++i)
      shard_.header.named_probes.emplace(ProbeName(static_cast<ProbeId>(i)), ProbeMeaning(static_cast<ProbeId>(i)));
    for (const std::string& mark : args_.sim.run.marks)
      shard_.header.named_probes.emplace(std::string(kMarkPrefix) + mark, "the service passes this mark");
    if (auto failure = ParseSeedSet(args_, shard_.header.seeds)) return failure;
    if (!args_.sim.plan_file.empty()) {
      v1::Plan& plan = given_.emplace(args_.plan.value_or(v1::Plan()));
      if (auto failure = args_.plan.has_value() ? std::nullopt : LoadPlanFile(context_, args_.sim, args_.sim.plan_file, plan))
        return failure;
      shard_.header.plan = absl::StrCat(absl::Hex(Hash64(sim::FormatPlan(plan)), absl::kZeroPad16));
    }
    const absl::StatusOr<v1::Plan> first = UnchangedPlanOf(shard_.header.seeds.first);
    return first.ok() ? std::nullopt
                      : std::optional(UsageFailure(std::string(first.status().message()), "see 'bramah sim run --help'"));
  }

  // Reads what earlier attempts at this shard have done, and begins the file of this one.
  std::optional<Failure> Resume() {
    std::error_code error;
    std::filesystem::create_directories(args_.out, error);
    if (error) {
      return Failure{net_real::kExitIo, "io", "cannot create " + Escaped(args_.out) + ": " + error.message(),
                     "pass a directory that you may write as --out"};
    }
    std::vector<ResultFile> files;
    if (auto failure = ListResultFiles(args_.out, files)) return failure;
    if (auto failure = CheckSameCampaign(shard_, files)) return failure;
    const SeedSet& seeds = shard_.header.seeds;
    for (const ResultFile& file : files) {
      if (file.header.seeds.shards == seeds.shards && file.header.seeds.shard != seeds.shard) continue;
      if (auto failure = ReadResults(file, seeds, tally_, dropped_)) return failure;
    }
    if (tally_.size() > 0) absl::FPrintF(stderr, "resuming: %d of %d seeds are done\n", tally_.size(), seeds.size());
    if (auto failure = RunCanary()) return failure;
    return writer_.Open(args_.out, shard_.header);
  }

  std::optional<Failure> FinishShard() {
    if (unwritten_.has_value()) return unwritten_;
    if (auto failure = writer_.Finish()) return failure;
    if (!args_.explains) return std::nullopt;
    return ExplainFailures(tally_, shard_, args_.sim, [this](uint64_t seed) { return PlanOf(seed); });
  }

  absl::StatusOr<v1::Plan> UnchangedPlanOf(uint64_t seed) const {
    if (!given_.has_value()) return sim::MakePlan(seed, OptionsOf(args_.sim, seed));
    v1::Plan plan = *given_;
    plan.set_seed(seed);
    return plan;
  }

  absl::StatusOr<v1::Plan> PlanOf(uint64_t seed) const {
    absl::StatusOr<v1::Plan> plan = UnchangedPlanOf(seed);
    const absl::Status status = plan.ok() ? sim::ApplyOverrides(args_.sim.overrides, *plan) : absl::OkStatus();
    if (!status.ok()) return absl::FailedPreconditionError(status.message());
    return plan;
  }

  SeedResult RunSeed(uint64_t seed, JobProgress& progress) const {
    SeedResult result{seed, OptionsOf(args_.sim, seed).profile, {}};
    const absl::StatusOr<v1::Plan> plan = PlanOf(seed);
    if (!plan.ok()) {
      result.run.verdict = sim::Verdict::kInconclusive;
      result.run.note = std::string(plan.status().message());
      result.left_out = absl::IsFailedPrecondition(plan.status());
      return result;
    }
    result.schedule = sim::HashOfSchedule(*plan);
    sim::RunOptions options = WithProgress(args_.sim.run, progress);
    sim::Summary summary;
    const bool is_written = given_.has_value() && given_->full_strength();
    if (is_written) options.observers.push_back(&summary);
    result.run = sim::RunPlan(*plan, options);
    const bool ran_to_its_end = result.run.verdict == sim::Verdict::kOk && !result.run.expected.has_value();
    if (is_written && ran_to_its_end) result.without_effect = summary.WithoutEffect(*plan);
    if (seed % kRepeatEvery == 0) sim::CheckRepeatable(*plan, options, result.run);
    return result;
  }

  SweepArgs MakeSweep() {
    SweepArgs sweep;
    sweep.seeds = shard_.header.seeds;
    sweep.jobs = args_.jobs;
    sweep.hang_after = args_.sim.hang_after;
    sweep.stop_on_first = args_.stop_on_first;
    sweep.run = [this](uint64_t seed, JobProgress& progress) { return RunSeed(seed, progress); };
    sweep.done = [this](const SeedResult& result, bool killed) { Take(result, killed); };
    sweep.is_known = [this](uint64_t seed) { return tally_.Has(seed); };
    sweep.goes_on = [this] { return GoesOn(); };
    sweep.tick = [this] {
      const std::string of = args_.seeds.empty() ? "" : absl::StrCat(" of ", shard_.header.seeds.size());
      progress_.Show(absl::StrCat(Escaped(args_.title), args_.title.empty() ? "" : ": ", tally_.size(), of, " seeds, ",
                                  tally_.violations().size(), " with violations"));
    };
    start_ = net_real::Now();
    return sweep;
  }

  bool HasEnoughFailures() const {
    const uint64_t failures_max = args_.failures_max.value_or(IsCampaign() ? kCampaignFailuresMax : 0);
    return failures_max != 0 && failures_ >= failures_max;
  }

  bool GoesOn() const {
    const bool late = args_.wall != 0 && net_real::Now() - start_ >= args_.wall;
    return !HasEnoughFailures() && !late && Interrupted() == 0 && !unwritten_.has_value();
  }

  void Take(const SeedResult& result, bool killed) {
    if (IsCampaign() && killed) return;  // the seed stays missing, so the next attempt runs it
    if (IsCampaign() && !unwritten_.has_value()) unwritten_ = writer_.Add(result);
    tally_.Add(result);
    if (result.run.verdict == sim::Verdict::kOk || result.left_out) return;
    if (result.run.verdict == sim::Verdict::kViolation) ++failures_;
    std::error_code error;
    // A page of this seed can only be left from results that were deleted.
    if (IsCampaign()) std::filesystem::remove(FailurePath(args_.out, result.seed, ".html"), error);
    if (quiet_) return;
    progress_.Clear();
    if (!context_.json || IsCampaign()) PrintFailure(context_.json ? stderr : stdout, shard_.header, result);
  }

  const Context& context_;
  RunArgs args_;
  std::optional<v1::Plan> given_;
  ResultFile shard_;
  Tally tally_;
  uint64_t dropped_ = 0;
  uint64_t failures_ = 0;  // of this attempt
  ResultWriter writer_;
  std::optional<Failure> unwritten_;
  ProgressLine progress_;
  Time start_ = 0;
  Duration wall_ = 0;
  bool quiet_ = false;
};

}  // namespace

void AddSweepFlags(CLI::App& verb, RunArgs& args) {
  verb.add_option("--seeds", args.seeds, "Half-open range, decimal or 0x")->type_name("A..B");
  verb.add_option("--out", args.out, "Keep results and pages of failures here; the same command resumes")->type_name("DIR");
  verb.add_option("--shard", args.shard, "Run only the seeds with remainder I when divided by N")->type_name("I/N");
  AddPlanFlags(verb, args.sim);
  AddCheckerFlags(verb, args.sim);
  AddHangFlag(verb, args.sim);
  AddJobsFlag(verb, args.jobs);
}

std::optional<Failure> CheckCampaign(const Context& context, const RunArgs& args, std::set<std::string>& warned) {
  return SweepRun(context, args).Check(warned);
}

std::optional<Failure> RunCampaign(const Context& context, const RunArgs& args) { return SweepRun(context, args).RunQuietly(); }

void AddSimRunVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  CLI::App* verb = sim.add_subcommand("run", "Run a range of seeds");
  auto args = std::make_shared<RunArgs>();
  args->sim = defaults;
  AddSweepFlags(*verb, *args);
  AddDuration(*verb, "--for", &args->wall, "Start no more seeds after this wall-clock time; 0s: no limit", /*may_be_zero=*/true);
  verb->add_flag("--details", args->details, "Print all totals: speed, weakened faults, excuses and probes");
  verb->add_flag("--stop-on-first", args->stop_on_first, "Stop at the first seed with a violation");
  verb->add_option("--max-failures", args->failures_max, "Stop after N violations; 0: never (default: 100 with --out, else 0)")
      ->type_name("N");
  verb->callback([args, &context] { context.run = [args, &context] { return SweepRun(context, *args).Run(); }; });
}

}  // namespace bramah::lab
