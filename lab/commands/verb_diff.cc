// `sim diff`: finds the first step at which two runs differ, and prints it with the earlier steps that caused it. Each of the two
// sides is a seed, a plan file or a trace file. With --vary, both sides run the same seed or plan, each with one value of a knob.
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "bramah/internal/version/version.h"
#include "lab/commands/diff_input.h"
#include "lab/commands/knobs.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/progress_line.h"
#include "lab/commands/verbs.h"
#include "sim/diff/trace_diff.h"
#include "sim/trace/part_text.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/shell_word.h"

namespace bramah::lab {
namespace {

struct DiffArgs {
  SimArgs sim;           // The options of both runs. `sim.subject` is the first seed, plan or trace.
  std::string second;    // The second seed, plan or trace. Empty with --vary.
  std::string vary;      // The text of --vary, or empty.
  std::string run_flag;  // The name of a given option that affects only runs, for an error message. Empty if there is none.
};

// A side of the comparison: a trace file, or a run of a seed or plan.
struct DiffSide {
  // Returns the source of the side's trace.
  DiffInput& input() { return file.is_trace() ? file : run; }

  std::string label;         // "A" or "B".
  std::string subject = {};  // The seed or file as the user wrote it.
  std::string name = {};     // The subject, and the side's value of --vary if there is one.
  SimArgs args = {};         // The arguments of the side's run.
  DiffInput file = {};       // The subject's file. It is not opened for a seed, nor for side B of --vary.
  DiffInput run = {};        // The run, which is started unless `file` is a trace.
  sim::TraceReader trace{[this] { return input().Read(); }};
};
using DiffSides = std::array<DiffSide, 2>;

// Gives `side` its subject and the `shared` arguments, and opens the subject unless that is a seed.
std::optional<Failure> OpenDiffSide(const SimArgs& shared, const std::string& subject, DiffSide& side) {
  side.subject = subject;
  side.name = subject;
  side.args = shared;
  side.args.subject = subject;
  if (IsSeed(subject)) return std::nullopt;
  if (auto failure = side.file.Open(subject)) return failure;
  side.args.subject = side.file.plan_path();
  return std::nullopt;
}

// Gives each side its value of --vary.
std::optional<Failure> VaryDiffSides(const DiffArgs& args, DiffSides& sides) {
  const absl::StatusOr<std::vector<FieldSetting>> values = ParseVariation(args.vary);
  if (!values.ok()) {
    return UsageFailure("--vary: " + std::string(values.status().message()), "see '" + args.sim.program + " list knobs'");
  }
  if (values->size() != sides.size()) return UsageFailure("--vary has more than two values", "compare two at a time");
  for (size_t i = 0; i < sides.size(); ++i) {
    const FieldSetting& value = (*values)[i];
    AddOverrides(value.overrides, sides[i].args.overrides);
    sides[i].name += " with " + value.text();
  }
  return std::nullopt;
}

// Opens the files, and sets the name and the arguments of each side. `plan_file` keeps the file of --plan readable for both.
std::optional<Failure> OpenDiffSides(const DiffArgs& args, DiffInput& plan_file, DiffSides& sides) {
  const bool varies = !args.vary.empty();
  const bool has_second = !args.second.empty();
  if (varies == has_second) {
    return UsageFailure("sim diff compares two things", "pass two seeds, plans or traces, or one and --vary NAME=A,B");
  }
  SimArgs shared = args.sim;
  if (!shared.plan_file.empty()) {
    if (auto failure = plan_file.Open(shared.plan_file)) return failure;
    shared.plan_file = plan_file.plan_path();
  }
  auto& [a, b] = sides;
  if (auto failure = OpenDiffSide(shared, shared.subject, a)) return failure;
  if (varies) {
    // Side B uses the file that side A has opened, because a pipe can be read only once.
    b.subject = a.subject;
    b.name = a.name;
    b.args = a.args;
  } else if (auto failure = OpenDiffSide(shared, args.second, b)) {
    return failure;
  }
  const bool has_only_traces = a.file.is_trace() && (varies || b.file.is_trace());
  if (has_only_traces && !args.run_flag.empty()) {
    return UsageFailure(args.run_flag + " has no effect on a trace", "leave it out, or pass a seed or plan");
  }
  return varies ? VaryDiffSides(args, sides) : std::nullopt;
}

// Starts the run of `side`. Afterwards the side's arguments name the files as the user did, so that they can be printed.
std::optional<Failure> StartDiffRun(const Context& context, const DiffArgs& args, DiffSide& side) {
  const std::string& subject = side.subject;
  // If a plan file is compared with a seed, the options that only a seed can take apply to the seed alone.
  const bool other_is_seed = args.vary.empty() && (IsSeed(args.sim.subject) || IsSeed(args.second));
  if (!IsSeed(subject) && other_is_seed) {
    side.args.shaping.clear();
    side.args.plan_file.clear();
  }
  if (auto failure = PassSizesToGenerator(side.args)) return failure;
  v1::Plan plan;
  if (auto failure = LoadPlan(context, side.args, plan)) {
    if (IsSeed(subject)) return failure;
    // The message may name the copy of a plan that came through a pipe.
    absl::StrReplaceAll({{side.args.subject, subject}}, &failure->cause);
    if (failure->code == "bad_plan") failure->cause = "neither a trace nor a plan: " + failure->cause;
    return failure;
  }
  side.args.subject = subject;
  if (!side.args.plan_file.empty()) side.args.plan_file = args.sim.plan_file;
  sim::RunOptions options = side.args.run;
  options.version = Version();
  return side.run.Start(plan, options);
}

// Returns why the trace of `side` could not be compared to its end, or nothing if it was sound as far as it was read.
std::optional<Failure> FailureOfDiffSide(DiffSide& side) {
  if (side.input().failure().has_value()) return side.input().failure();
  const sim::TraceEnd end = side.trace.end();
  const bool is_sound = end == sim::TraceEnd::kNotYet || end == sim::TraceEnd::kWhole || end == sim::TraceEnd::kUnmarked;
  if (is_sound) return std::nullopt;
  const std::string after = absl::StrCat(" after step ", side.trace.steps(), ", and nothing differs before that");
  if (!side.file.is_trace()) {
    return Failure{net_real::kExitInternal, "internal", "the run of " + side.name + " broke off" + after,
                   "see why with: " + ReproLine(side.args)};
  }
  const auto bad = [&side](const char* code, const std::string& what, const char* remedy) {
    return Failure{net_real::kExitBadData, code, side.name + what, remedy};
  };
  constexpr char kAgain[] = "write it again with 'sim replay --trace'";
  if (end == sim::TraceEnd::kTruncated) return bad("truncated_trace", " is truncated" + after, kAgain);
  if (end == sim::TraceEnd::kDamaged) return bad("bad_trace", " has a missing or damaged line" + after, kAgain);
  if (end == sim::TraceEnd::kTooNew) return bad("bad_trace", " has an unknown format version", "use the release that wrote it");
  return bad("bad_trace", " does not begin with the header of a trace", "pass a file that 'sim replay --trace' wrote");
}

// Returns the options of `sim replay` that show the state after the step that differs, or at the end of a run that lacks it.
std::string StateFlags(const sim::TraceDiff& diff, size_t side) {
  const std::optional<sim::TracedStep>& step = diff.sides[side].step;
  if (!step.has_value()) return absl::StrCat("--until ", diff.equal_steps, " --state all");
  return absl::StrCat("--until ", step->number, " --state ", Quoted(step->process));
}

nlohmann::ordered_json TracedStepJson(const sim::TracedStep& step) {
  return {{"step", step.number}, {"at_ns", step.at}, {"process", step.process}, {"input", step.input}, {"effects", step.effects}};
}

void PrintDiffJson(const sim::TraceDiff& diff, const DiffSides& sides) {
  nlohmann::ordered_json json = {{"equal", diff.equal()}, {"equal_steps", diff.equal_steps}, {"part", diff.part}};
  for (size_t i = 0; i < sides.size(); ++i) {
    const sim::TraceDiff::Side& found = diff.sides[i];
    nlohmann::ordered_json causes = nlohmann::ordered_json::array();
    for (const sim::StepCause& cause : found.causes) {
      causes.push_back(TracedStepJson(cause.step));
      causes.back().update({{"effect", cause.effect + 1}, {"certain", cause.certain}});
    }
    const bool has_state = !diff.equal() && !sides[i].file.is_trace();
    json["sides"].push_back({{"name", sides[i].name},
                             {"plan_hash", sides[i].trace.plan_hash()},
                             {"may_be_truncated", sides[i].trace.end() == sim::TraceEnd::kUnmarked},
                             {"step", found.step.has_value() ? TracedStepJson(*found.step) : nullptr},
                             {"causes", causes},
                             {"state", has_state ? ReproLine(sides[i].args) + " " + StateFlags(diff, i) : ""}});
  }
  json["version"] = Version();
  PrintIndentedJson(json);
}

std::string StepHeading(const sim::TracedStep& step) {
  return Escaped(absl::StrCat("step ", step.number, " at ", sim::ExactTimeText(step.at), ", ", sim::Shortened(step.process), ": ",
                              sim::Shortened(step.input)));
}

// Prints `step` with its effects. A star marks each effect that `other`, the other side's step, lacks.
void PrintDiffStep(const std::string& label, const sim::TracedStep& step, const std::optional<sim::TracedStep>& other) {
  absl::PrintF("%s: %s\n", label, StepHeading(step));
  for (const std::string& effect : step.effects) {
    const bool other_lacks_it = other.has_value() && !absl::c_linear_search(other->effects, effect);
    absl::PrintF("   %s %s\n", other_lacks_it ? "*" : " ", Escaped(sim::Shortened(effect)));
  }
}

// Returns two lines for each cause: the earlier step, and the effect by which it led to the later one.
std::string CausesText(const std::vector<sim::StepCause>& causes) {
  if (causes.empty()) return "   no earlier step was found; calls, faults and delays come from the plan and its seed\n";
  std::string text;
  for (const sim::StepCause& cause : causes) {
    absl::StrAppend(&text, "   ", StepHeading(cause.step), "\n     ", Escaped(sim::Shortened(cause.step.effects[cause.effect])),
                    cause.certain ? "" : " (or an equal message of an earlier step)", "\n");
  }
  return text;
}

// Prints the names of the sides and the step at which they differ, with a caret below the first character that differs.
void PrintPlaceOfDifference(const sim::TraceDiff& diff, const DiffSides& sides) {
  const auto& [a, b] = diff.sides;
  const std::string plans = sides[0].trace.plan_hash() == sides[1].trace.plan_hash() ? "one plan" : "different plans";
  absl::PrintF("A: %s\nB: %s\nthese runs of %s first differ at step %d", Escaped(sides[0].name), Escaped(sides[1].name), plans,
               diff.equal_steps + 1);
  if (a.step && b.step) {
    const size_t column = Escaped(a.excerpt.substr(0, diff.column)).size();
    absl::PrintF(", in its %s:\n   A: %s\n   B: %s\n      %s^\n\n", diff.part, Escaped(a.excerpt), Escaped(b.excerpt),
                 std::string(column, ' '));
  } else {
    absl::PrintF(": %s ends before it\n\n", a.step ? "B" : "A");
  }
}

// Prints the whole report for traces that are not equal: the place, both steps, their causes, and commands that show more.
void PrintDifference(const sim::TraceDiff& diff, const DiffSides& sides) {
  const auto& [a, b] = diff.sides;
  PrintPlaceOfDifference(diff, sides);
  if (a.step) PrintDiffStep("A", *a.step, b.step);
  if (b.step) PrintDiffStep("B", *b.step, a.step);
  if (a.step && b.step && CausesText(a.causes) == CausesText(b.causes)) {
    absl::PrintF("\ncauses in both, the nearest first:\n%s", CausesText(a.causes));
  } else {
    if (a.step) absl::PrintF("\ncauses in A, the nearest first:\n%s", CausesText(a.causes));
    if (b.step) absl::PrintF("\ncauses in B, the nearest first:\n%s", CausesText(b.causes));
  }
  absl::PrintF("\nto see the state there:\n");
  for (size_t i = 0; i < sides.size(); ++i) {
    const std::string command = sides[i].file.is_trace() ? "replay its seed or plan with" : ReproLine(sides[i].args);
    absl::PrintF("   %s: %s %s\n", sides[i].label, command, StateFlags(diff, i));
  }
}

int RunDiff(const Context& context, const DiffArgs& args) {
  DiffInput plan_file;
  DiffSides sides = {{{"A"}, {"B"}}};
  if (auto failure = OpenDiffSides(args, plan_file, sides)) return Report(context, *failure);
  for (DiffSide& side : sides) {
    if (side.file.is_trace()) continue;
    if (auto failure = StartDiffRun(context, args, side)) return Report(context, *failure);
  }
  ProgressLine line;
  const sim::TraceDiff diff = sim::DiffTraces(sides[0].trace, sides[1].trace,
                                              [&line](uint64_t steps) { line.Show(absl::StrCat(steps, " steps, all equal")); });
  line.Clear();
  for (DiffSide& side : sides) {
    if (auto failure = FailureOfDiffSide(side)) return Report(context, *failure);
  }
  if (context.json) {
    PrintDiffJson(diff, sides);
  } else if (diff.equal()) {
    absl::PrintF("equal: %d steps\n", diff.equal_steps);
  } else {
    PrintDifference(diff, sides);
  }
  for (const DiffSide& side : sides) {
    if (diff.equal() || side.trace.end() != sim::TraceEnd::kUnmarked) continue;
    Warn(context, side.name + " may be truncated, because its release does not mark the last step", "write it again to be sure");
  }
  return diff.equal() ? net_real::kExitOk : 1;
}

}  // namespace

void AddSimDiffVerb(CLI::App& sim, Context& context, const SimArgs& defaults) {
  auto args = std::make_shared<DiffArgs>();
  args->sim = defaults;
  CLI::App* verb = sim.add_subcommand("diff", "Find the first step at which two runs or traces differ, and its causes");
  verb->add_option("first", args->sim.subject, "A seed, a plan file, or a file of 'replay --trace'")
      ->required()
      ->type_name("SEED|PLAN");
  verb->add_option("second", args->second, "Another of these, unless --vary is given")->type_name("SEED|PLAN");
  // The options that are added from here on affect only runs.
  const size_t first_run_option = OwnOptions(*verb).size();
  verb->add_option("--vary", args->vary, "Compare one seed or plan under two values of a field")->type_name("NAME=A,B");
  AddPlanFlags(*verb, args->sim);
  AddCheckerFlags(*verb, args->sim);
  verb->callback([verb, first_run_option, args, &context] {
    const std::vector<CLI::Option*> options = OwnOptions(*verb);
    for (size_t i = first_run_option; i < options.size(); ++i) {
      if (options[i]->count() > 0) args->run_flag = options[i]->get_name();
    }
    context.run = [args, &context] { return RunDiff(context, *args); };
  });
}

}  // namespace bramah::lab
