#include "bramah/fault_plans.h"

#include <cstdio>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/keyed.h"
#include "core/base/time_text.h"
#include "lab/campaign/figures.h"
#include "lab/commands/knobs.h"
#include "lab/commands/options/generator_options.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/property_judge.h"
#include "lab/commands/run_page.h"
#include "lab/commands/shrink_in_workers.h"
#include "lab/service/use_service.h"
#include "net_real/base/input.h"
#include "sim/check/checker_ids.h"
#include "sim/plan/families.h"
#include "sim/plan/marks.h"
#include "sim/world/world.h"
#include "ui/terminal/shell_word.h"

namespace bramah {

struct FaultPlan::Data {
  absl::StatusOr<v1::Plan> plan;
  sim::RunOptions run;
  const char* source = "plan shape";
  std::vector<std::string> left_out = {};
};

struct FaultPlanAccess {
  static const auto& DataOf(const FaultPlan& plan) {
    static const FaultPlan::Data kEmpty{absl::InvalidArgumentError("it is empty; use FaultPlan::Generate or Parse"), {}, "plan"};
    return plan.data_ == nullptr ? kEmpty : *plan.data_;
  }
};

namespace {

constexpr Duration kPropertyShrinkBudget = 20'000 * kSecond;

uint32_t FamilyBit(Faults faults) {
  switch (faults) {
    case Faults::kCrashes: return sim::Family::kCrashes;
    case Faults::kPartitions: return sim::Family::kPartitions;
    case Faults::kClockSkew: return sim::Family::kClockSkew;
    case Faults::kMessageLoss: return sim::Family::kMessageLoss;
    case Faults::kDisks: return sim::Family::kDisks;
    case Faults::kOperators: return sim::Family::kOperators;
  }
  return 0;
}

// Also completes `options` by the values of `set` that the generator has to know.
absl::StatusOr<v1::Plan> MakePlanWith(const std::vector<std::string>& set, uint32_t families, uint64_t seed,
                                      sim::PlanOptions& options) {
  constexpr int kDrawsMax = 100;
  std::vector<sim::Override> overrides;
  for (const std::string& text : set) {
    const absl::StatusOr<lab::FieldSetting> setting = lab::ParseSetting(text);
    if (!setting.ok()) return setting.status();
    lab::AddOverrides(setting->overrides, overrides);
  }
  if (absl::Status status = lab::MoveSizesToOptions(overrides, options); !status.ok()) return status;
  lab::CopyQuorumsToOptions(overrides, options);
  absl::Status unfit;
  for (int draw = 0; draw < kDrawsMax; ++draw, seed = Scramble(seed + 1)) {
    absl::StatusOr<v1::Plan> plan = sim::MakePlanOf(families, seed, options);
    if (plan.ok()) unfit = sim::ApplyOverrides(overrides, *plan);
    if (!plan.ok() || unfit.ok()) return plan;
  }
  return unfit;
}

absl::Status StatusOfService(const SimulatedService* service) {
  const std::string problem = service == nullptr ? "" : lab::ProblemOfService(*service);
  return problem.empty() ? absl::OkStatus() : absl::InvalidArgumentError(problem);
}

// Collects the names of Injected::plans_with for one run.
class InjectionWatch : public sim::Observer {
 public:
  const std::set<std::string>& names() const { return names_; }

  void Attached(const sim::World& world) override {
    loses_messages_ = world.plan().network().loss_ppm() > 0;
    for (const v1::Clock& clock : world.plan().clock()) {
      if (clock.drift_ppm() != 0) names_.insert("clock drift");
    }
  }
  void TookEffect(Time, uint32_t, const v1::Fault& fault) override {
    if (fault.kind() != v1::Fault::CALM) names_.insert(v1::Fault::Kind_Name(fault.kind()));
  }
  void WritesDamaged(Time, sim::ProcessId, bool lost, bool torn) override {
    if (lost) names_.insert("lost writes");
    if (torn) names_.insert("torn writes");
  }
  void Fared(Time, sim::MessageId, sim::MessageFate fate) override {
    if (fate == sim::MessageFate::kLost && loses_messages_) names_.insert("lost messages");
    if (fate == sim::MessageFate::kConnectionBroke) names_.insert("broken connections");
  }

 private:
  std::set<std::string> names_;
  bool loses_messages_ = false;  // otherwise a lost message belongs to a stream that a cut has ended
};

// Returns the commands that run the GoogleTest `test` of this program on the plan in the file `path`.
lab::PageCommands CommandsOfTest(const std::string& path, const std::string& test) {
  std::error_code error;
  const std::string program = std::filesystem::read_symlink("/proc/self/exe", error);
  const std::string plan = "BRAMAH_PROPERTY_PLAN=" + ui::Quoted(path);
  const std::string command = ui::QuotedLine({program, "--gtest_filter=" + test});
  return {plan + " " + command, {{plan + " BRAMAH_PROPERTY_REPLAY='", "' " + command}}};
}

// Returns how to repeat the failure of `checker` with the plan in `file`. `test`: as for ShrinkAndSave, or empty.
lab::PageCommands RepeatCommands(const Property& property, bool has_service, const std::string& checker, const std::string& file,
                                 const std::string& test) {
  const std::string path = std::filesystem::path(file).filename();  // Bazel moves the file out of its sandbox
  if (!test.empty()) return CommandsOfTest(path, test);
  // Only this program knows the property.
  if (property.check != nullptr && checker == "service.promise")
    return {absl::StrCat("CheckProperty(plan.WithFile(\"", path, "\"), property)"), std::nullopt};
  lab::SimArgs args;
  args.run.refused_excuses = property.refused_excuses;
  args.run.ignored = lab::PropertyJudge(property).Join({}).ignored;
  if (has_service) args.program = "YOUR_SIMULATION";
  return lab::PageCommands::OfReplay(lab::ReplayLine(args, path));
}

// Returns the page of a failing plan, and sets `figures` to their text unless the run ends its process.
std::string PageOfFailure(const v1::Plan& plan, const Property& property, const sim::RunOptions& run,
                          const lab::PageCommands& repro, std::string& figures) {
  lab::PropertyJudge judge(property, /*explains=*/true);
  lab::SimArgs args;
  args.run = judge.Join(run);
  if (plan.trace_hash().empty()) return lab::MakeRunPage(plan, args, repro).html;
  sim::RunResult result = sim::RunPlan(plan, args.run);
  if (property.checkers.has_value()) result.ignored = {"the checkers that the property does not name"};
  nlohmann::ordered_json json;
  lab::Figures::Of(result).AddTo(json);
  figures = lab::FiguresText(json);
  const std::optional<sim::Violation> cause = judge.Cause();
  if (!cause.has_value()) return lab::RenderRunPage(plan, args.run, repro);
  figures = absl::StrCat("the property fails from ", TimeText(cause->at), " on\n", figures);
  return lab::RenderPageOfCause(plan, args.run, repro, *cause);
}

// Why the property cannot be checked on the plan; empty if it can.
std::string ProblemOfCheck(const FaultPlan& plan, const Property& property) {
  const auto& data = FaultPlanAccess::DataOf(plan);
  if (!data.plan.ok()) return absl::StrCat("invalid ", data.source, ": ", data.plan.status().message());
  const bool asks = absl::c_any_of(data.plan->operation(), [](const auto& item) { return item.kind() == v1::Operation::ASK; });
  if ((data.plan->needs_service() || asks) && data.run.application == nullptr) {
    return "the plan needs a service; pass it to FaultPlan::Parse as the second argument";
  }
  if (const absl::Status marks = sim::CheckMarks(*data.plan, data.run.marks); !marks.ok())
    return absl::StrCat("invalid ", data.source, ": ", marks.message());
  if (data.plan->other_cells() > 0 && data.run.application_elsewhere == nullptr) {
    return "the plan has several cells; pass the service that uses them to FaultPlan::Parse";
  }
  for (const std::string& id : property.refused_excuses) {
    if (!sim::FindExcuse(id).has_value()) return "unknown excuse '" + id + "'; see 'bramah sim list excuses'";
  }
  for (const std::string& id : property.checkers.value_or(std::vector<std::string>())) {
    if (!sim::IsChecker(id)) return "unknown checker '" + id + "'; see 'bramah sim checkers'";
  }
  return "";
}

}  // namespace

FaultPlan FaultPlan::Generate(uint64_t seed, const PlanShape& shape) {
  sim::PlanOptions options;
  if (shape.replicas != 0) options.replicas = static_cast<uint32_t>(shape.replicas);
  if (shape.clients != 0) options.clients = static_cast<uint32_t>(shape.clients);
  options.duration = absl::ToInt64Nanoseconds(shape.duration);
  options.exact_duration = true;
  options.clocks_lie = shape.wrong_clocks;
  options.profile = shape.profile;
  uint32_t families = shape.wrong_clocks ? sim::Family::kClockSkew : 0;
  for (const Faults faults : shape.faults) families |= FamilyBit(faults);
  sim::RunOptions run;
  if (shape.service != nullptr) lab::UseService(*shape.service, options, run);
  const absl::Status usable = StatusOfService(shape.service);
  absl::StatusOr<v1::Plan> made = usable.ok() ? MakePlanWith(shape.set, families, seed, options) : usable;
  FaultPlan plan;
  plan.data_ = std::make_shared<const Data>(Data{std::move(made), std::move(run), "plan shape", sim::LeftOutBy(options)});
  return plan;
}

FaultPlan FaultPlan::Parse(const std::string& text, const SimulatedService* service) {
  sim::PlanOptions unused;
  sim::RunOptions run;
  if (service != nullptr) lab::UseService(*service, unused, run);
  const absl::Status usable = StatusOfService(service);
  FaultPlan plan;
  plan.data_ = std::make_shared<const Data>(Data{usable.ok() ? lab::ParseWrittenPlan(text) : usable, std::move(run), "plan"});
  return plan;
}

FaultPlan FaultPlan::WithFile(const std::string& path) const {
  std::string text;
  const std::optional<ui::Failure> failure = net_real::ReadTextFile(path, lab::kPlanBytesMax, &text);
  Data data{lab::ParseWrittenPlan(text), FaultPlanAccess::DataOf(*this).run, "plan"};
  if (failure.has_value()) data.plan = absl::NotFoundError(failure->cause + "; " + failure->remedy);
  FaultPlan plan;
  plan.data_ = std::make_shared<const Data>(std::move(data));
  return plan;
}

std::string FaultPlan::text() const { return data_ != nullptr && data_->plan.ok() ? lab::PlanFileText(*data_->plan) : ""; }

std::string Injected::Text() const {
  const std::string faults = absl::StrJoin(plans_with, ", ", absl::PairFormatter(" in "));
  std::string text = absl::StrCat("injected in ", lab::CountWithNoun(static_cast<uint64_t>(plans), "plan"), ": ",
                                  faults.empty() ? "no faults" : faults);
  for (const std::string& sentence : left_out) absl::StrAppend(&text, "\nnote: ", sentence);
  return text;
}

std::string CheckProperty(const FaultPlan& plan, const Property& property) {
  Injected unused;
  return CheckProperty(plan, property, unused);
}

std::string CheckProperty(const FaultPlan& plan, const Property& property, Injected& injected) {
  if (std::string problem = ProblemOfCheck(plan, property); !problem.empty()) return problem;
  const auto& data = FaultPlanAccess::DataOf(plan);
  lab::PropertyJudge judge(property);
  InjectionWatch watch;
  sim::RunOptions options = judge.Join(data.run);
  options.observers.push_back(&watch);
  const sim::RunResult result = sim::RunPlan(*data.plan, options);
  ++injected.plans;
  for (const std::string& name : watch.names()) ++injected.plans_with[name];
  injected.left_out.insert(data.left_out.begin(), data.left_out.end());
  return result.violations.empty() ? "" : result.violations.front().checker + ": " + result.violations.front().message;
}

int ReplayProperty(const FaultPlan& plan, const Property& property, const std::string& path, const std::string& options,
                   const std::string& test) {
  lab::PropertyJudge judge(property);
  lab::SimArgs args;
  args.run = judge.Join(FaultPlanAccess::DataOf(plan).run);
  args.page_commands = CommandsOfTest(path, test);
  const std::vector<std::string> words = absl::StrSplit(options, ' ', absl::SkipEmpty());
  std::vector<const char*> argv = {"BRAMAH_PROPERTY_REPLAY", "replay", path.c_str()};
  for (const std::string& word : words) argv.push_back(word.c_str());
  const int code = lab::RunSimulatorCommand(static_cast<int>(argv.size()), argv.data(), args);
  std::fflush(stdout);
  return code;
}

std::string ShrinkAndSave(const FaultPlan& plan, const Property& property, const std::string& stem) {
  return ShrinkAndSave(plan, property, stem, "");
}

std::string ShrinkAndSave(const FaultPlan& plan, const Property& property, const std::string& stem, const std::string& test) {
  if (std::string problem = ProblemOfCheck(plan, property); !problem.empty()) return problem;
  const auto& data = FaultPlanAccess::DataOf(plan);
  lab::PropertyJudge judge(property);
  sim::ShrinkOptions options;
  options.run = judge.Join(data.run);
  options.budget = kPropertyShrinkBudget;
  std::error_code ignored;
  if (std::filesystem::is_regular_file(std::filesystem::symlink_status(stem + ".html", ignored)))
    std::filesystem::remove(stem + ".html", ignored);  // it shows an earlier plan
  if (!lab::WriteSimFile(stem + ".plan", plan.text()).has_value())  // the second write reports a failure
    std::fprintf(stderr, "a failing plan is saved as %s.plan; shrinking it\n", stem.c_str());
  const std::optional<sim::ShrinkResult> shrunk = lab::ShrinkInWorkers(*data.plan, options, lab::SimArgs().hang_after);
  if (!shrunk.has_value()) return "the plan did not fail again, so the property or the service is not deterministic";
  const bool has_service = data.run.application != nullptr;
  const lab::PageCommands repro = RepeatCommands(property, has_service, shrunk->checker, stem + ".plan", test);
  std::string figures;
  std::optional<ui::Failure> failure = lab::WriteSimFile(stem + ".plan", lab::PlanFileText(shrunk->plan));
  if (!failure.has_value())
    failure = lab::WriteSimFile(stem + ".html", PageOfFailure(shrunk->plan, property, data.run, repro, figures));
  const std::string saved =
      "saved: " + stem + ".plan and .html\nto repeat the failure, in the folder of the plan:\n    " + repro.repro;
  const std::string files = failure.has_value() ? failure->cause + "; " + failure->remedy : saved;
  const std::string why = sim::WhyIncomplete(shrunk->end);
  return absl::StrCat(shrunk->checker, ": ", shrunk->plan.comment(), "\nthe plan was shrunk from ", shrunk->items_before, " to ",
                      shrunk->items_after, " items", why.empty() ? "" : ", but not fully: ", why, "\n", figures, files);
}

}  // namespace bramah
