#include "lab/commands/run_page.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/version/version.h"
#include "lab/campaign/figures.h"
#include "lab/campaign/seed_result.h"
#include "lab/campaign/worker_pool.h"
#include "lab/commands/plan_file.h"
#include "lab/commands/progress_line.h"
#include "sim/base/check_handler.h"
#include "sim/record/focus.h"
#include "sim/record/record.h"
#include "sim/record/recording_json.h"

namespace bramah::lab {
namespace {

constexpr size_t kPageBytesMax = 5'000'000;
constexpr size_t kPageItemsMax = 100'000;
constexpr size_t kPagePlanBytesMax = 4'000'000;  // plans compress to about a tenth

std::string RenderRecording(const sim::Recording& recording, const v1::Plan& plan, const PageCommands& repro) {
  const std::string plan_text = PlanFileText(plan);
  for (size_t items = kPageItemsMax;; items /= 2) {
    nlohmann::ordered_json data = sim::RecordingJson(recording, items);
    Figures::Of(recording.result).AddTo(data);
    data["version"] = Version();
    data["repro"] = repro.repro;
    data["with_options"] = repro.with_options.has_value() ? nlohmann::ordered_json(*repro.with_options) : nullptr;
    data["trace_hash"] = absl::StrCat(absl::Hex(recording.result.trace_hash, absl::kZeroPad16));
    const bool has_plan = plan_text.size() <= kPagePlanBytesMax && items > kPageItemsMax / 64;
    data["plan"] = has_plan ? plan_text : "";
    if (!has_plan) data["left_out"].push_back("The plan is too large for this page.");
    std::string page = RenderSimPage(std::move(data));
    if (page.size() <= kPageBytesMax || items == 0) return page;
  }
}

// Ends the run as a failed assertion does, when a step is about to begin.
struct StepInterrupter : sim::Observer {
  void Stepping(sim::ProcessId, const sim::Node&, const Input&) override { Interrupt(); }
  void ServiceStepping(sim::ProcessId, const sim::ServiceInput&) override { Interrupt(); }
  void Interrupt() const {
    if (armed) throw sim::CheckFailed{{__FILE__, __LINE__, "interrupted"}};
  }
  bool armed = false;
};

// Shows `fatal` as the violation of a run that was stopped just before it.
std::string RenderFatal(sim::Recording recording, const sim::RunResult& fatal, const v1::Plan& plan, const PageCommands& repro) {
  recording.result.note = fatal.violations.empty() ? fatal.note : "The picture ends before the step that did not return.";
  recording.result.violations = fatal.violations;
  for (sim::Violation& violation : recording.result.violations) violation.at = recording.result.simulated;
  recording.focus = sim::FocusOf(recording);
  return RenderRecording(recording, plan, repro);
}

}  // namespace

std::string RenderRunPage(const v1::Plan& plan, const sim::RunOptions& options, const PageCommands& repro,
                          std::optional<Time> around) {
  return RenderRecording(sim::RecordRun(plan, options, around), plan, repro);
}

std::string RenderPageOfCause(const v1::Plan& plan, const sim::RunOptions& options, const PageCommands& repro,
                              const sim::Violation& cause) {
  sim::Recording recording = sim::RecordRun(plan, options, cause.at);
  recording.result.violations = {cause};
  recording.focus = sim::FocusOf(recording);
  return RenderRecording(recording, plan, repro);
}

RunPage MakeRunPage(const v1::Plan& plan, const SimArgs& args, const PageCommands& repro, std::optional<Time> around) {
  // Records the events before number `stop`, and with `into_it` that one up to its first step.
  const auto record_until = [&](uint64_t stop, bool into_it, JobProgress& progress) {
    constexpr uint64_t kShowEvery = 1 << 16;
    ProgressLine line;
    sim::RunOptions options = args.run;
    StepInterrupter interrupter;
    options.observers.push_back(&interrupter);
    options.proceed = [&](uint64_t number) {
      progress.store(number, std::memory_order_relaxed);
      if (number % kShowEvery == 0) line.Show("recording: " + std::to_string(number) + " events");
      interrupter.armed = number == stop;
      return number < stop || (into_it && number == stop);
    };
    sim::Recording recording = sim::RecordRun(plan, options, around);
    progress = kUnwatched;  // rendering a long run takes its time
    return recording;
  };
  WorkerEnd end;
  const auto whole = [&](JobProgress& progress) {
    return RenderRecording(record_until(UINT64_MAX, /*into_it=*/false, progress), plan, repro);
  };
  if (std::optional<std::string> html = RunIsolated(whole, args.hang_after, end)) return {std::move(*html), std::nullopt};

  const sim::RunResult fatal = ResultOfEnd(end);
  const uint64_t stop = end.progress;
  // An event that fails before its first step is fatal again.
  for (const bool into_it : {true, false}) {
    const auto until_fatal = [&](JobProgress& progress) {
      return RenderFatal(record_until(stop, into_it, progress), fatal, plan, repro);
    };
    if (std::optional<std::string> html = RunIsolated(until_fatal, args.hang_after, end)) return {std::move(*html), fatal};
  }
  return {RenderFatal({}, fatal, plan, repro), fatal};
}

}  // namespace bramah::lab
