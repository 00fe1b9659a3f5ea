#include "sim/record/record.h"

#include <algorithm>
#include <string>

#include "sim/record/call_recorder.h"
#include "sim/record/cell_recorder.h"
#include "sim/record/client_recorder.h"
#include "sim/record/fault_recorder.h"
#include "sim/record/focus.h"
#include "sim/record/outage_recorder.h"
#include "sim/record/replica_recorder.h"
#include "sim/record/service_recorder.h"
#include "sim/record/step_recorder.h"
#include "sim/trace/plan_narrator.h"

namespace bramah::sim {
namespace {

void RecordInto(const v1::Plan& plan, RunOptions options, Recording& recording) {
  recording.small_plan = IsSmall(plan);
  recording.of_service = options.application != nullptr;
  StepRecorder steps(&recording);
  ReplicaRecorder replicas(&recording);
  ClientRecorder clients(&recording);
  CellRecorder cell(&recording);
  FaultRecorder faults(&recording);
  CallRecorder calls(&recording);
  ServiceRecorder services(&recording);
  OutageRecorder outage(&recording.outage);
  // The steps come first: the others use their number. The caller's observers come last, because they may end the run.
  options.observers.insert(options.observers.begin(), {&steps, &replicas, &clients, &cell, &faults, &calls, &services, &outage});
  options.timeline = [&recording](Time at, const std::string& line) { recording.story.push_back({at, line}); };
  recording.result = RunPlan(plan, options);
  // The page explains an expected violation like any other.
  if (const auto& expected = recording.result.expected) recording.result.violations.push_back(*expected);
  replicas.Finish(recording.result.simulated);
  clients.Finish(recording.result.simulated);
  outage.CatchUp(recording.result.simulated);
  recording.focus = FocusOf(recording);
}

}  // namespace

Recording RecordRun(const v1::Plan& plan, RunOptions options, std::optional<Time> around) {
  options.trace = nullptr;
  options.timeline_has_calls = false;
  Recording first;
  RecordInto(plan, options, first);
  const Time cursor = std::min(around.value_or(first.focus.cursor), first.result.simulated);
  const auto is_before = [cursor](const RecordedStep& step) { return step.at <= cursor; };
  const size_t before =
      static_cast<size_t>(std::partition_point(first.steps.begin(), first.steps.end(), is_before) - first.steps.begin());
  const size_t end = std::min<size_t>(first.steps.size(), before + kDetailedSteps / 2);
  first = Recording();

  Recording recording;
  recording.first_detailed = static_cast<uint32_t>(end - std::min<size_t>(end, kDetailedSteps));
  recording.detailed_max = kDetailedSteps;
  RecordInto(plan, options, recording);
  if (around.has_value() && !recording.details.empty()) {
    recording.focus.cursor = cursor;
    recording.focus.from = recording.steps[recording.first_detailed].at;
    recording.focus.to = std::max(cursor, recording.steps[recording.first_detailed + recording.details.size() - 1].at);
  }
  return recording;
}

}  // namespace bramah::sim
