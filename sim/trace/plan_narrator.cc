#include "sim/trace/plan_narrator.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/short_text.h"
#include "sim/base/timeline_phrases.h"
#include "sim/plan/plan.h"
#include "sim/plan/trigger_names.h"
#include "sim/trace/event_text.h"

namespace bramah::sim {
namespace {

constexpr int kSmallItemsMax = 24;
// Of a plan that was saved for its failure. If it was shrunk, each of its items is a cause.
constexpr int kSavedItemsMax = 48;

// Describes the settings that weaken the cell or its surroundings.
std::vector<std::string> UnusualSettings(const v1::Plan& plan) {
  std::vector<std::string> settings;
  const auto add = [&settings](bool set, const auto&... words) {
    if (set) settings.push_back(absl::StrCat(words...));
  };
  const v1::Knobs& knobs = plan.knobs();
  add(knobs.no_pre_vote(), "replicas campaign without a pre-vote");
  add(knobs.no_vote_promise(), "replicas vote although they hear a leader");
  add(knobs.no_turns(), "replicas draw their first election timeout instead of taking turns");
  add(knobs.no_backoff(), "election timeouts do not grow");
  add(knobs.no_overload_control(), "overload control is off");
  add(knobs.durability() != v1::Knobs::ALWAYS, "replicas acknowledge entries before they sync them");
  add(plan.no_fencing(), "the resource ignores fencing tokens");
  const v1::Network& network = plan.network();
  add(network.loss_ppm() > 0, PercentText(network.loss_ppm()), " of messages are lost");
  add(network.duplicate_ppm() > 0, PercentText(network.duplicate_ppm()), " of messages arrive twice");
  add(network.late_ppm() > 0, PercentText(network.late_ppm()), " of messages are late by up to ",
      TimeText(network.late_max_ns()));
  add(network.break_ppm() > 0, PercentText(network.break_ppm()), " of messages break their connection");
  for (const v1::Release& release : plan.release()) add(true, release.process(), " starts as an earlier release");
  for (const v1::Program& program : plan.program()) add(true, program.client(), " runs ", v1::Program::Kind_Name(program.kind()));
  return settings;
}

// Says which processes are in each region and which in none, and how far apart the regions are.
std::vector<std::string> RegionSettings(const World& world) {
  std::vector<std::string> settings;
  const RegionMap& regions = world.links().regions();
  for (const v1::Region& region : world.plan().region()) {
    const std::vector<ProcessId> processes = regions.ProcessesIn(region.name());
    settings.push_back(
        absl::StrCat("the region ", region.name(), " has ", processes.empty() ? "no process" : NamesText(world, processes)));
  }
  const std::vector<ProcessId> nowhere = regions.ProcessesIn("");
  if (!nowhere.empty())
    settings.push_back(absl::StrCat("no region has ", NamesText(world, nowhere), ", so no link delays their messages"));
  for (const v1::Link& link : world.plan().network().link()) {
    const std::string where = link.from() == link.to() ? "inside " + link.from() : "between " + link.from() + " and " + link.to();
    settings.push_back(absl::StrCat("messages ", where, " take ", TimeText(link.delay_ns()), " longer"));
  }
  return settings;
}

// "LOCK /l for 5s, shared"
std::string OperationText(v1::Operation operation) {
  std::string text = v1::Operation::Kind_Name(operation.kind());
  if (!operation.path().empty()) absl::StrAppend(&text, " ", operation.path());
  if (operation.hold_ns() > 0) absl::StrAppend(&text, " for ", TimeText(operation.hold_ns()));
  for (const char* told : {"kind", "client", "path", "hold_ns", "at_ns", "on"})
    v1::Operation::GetReflection()->ClearField(&operation, v1::Operation::descriptor()->FindFieldByName(told));
  return operation.ByteSizeLong() == 0 ? text : absl::StrCat(text, ", ", ShortText(operation));
}

// "2 clients begin SET every 0.2s on average"
std::string WorkloadText(const v1::Workload& workload) {
  std::string text = absl::StrCat(workload.clients(), workload.clients() == 1 ? " client begins " : " clients begin ",
                                  v1::Operation::Kind_Name(workload.kind()));
  if (workload.in_flight() > 0) {
    absl::StrAppend(&text, " whenever fewer than ", workload.in_flight(), " are under way");
  } else {
    absl::StrAppend(&text, " every ", TimeText(MeanDistanceOf(workload)), " on average");
  }
  if (workload.since_ns() > 0) absl::StrAppend(&text, ", from ", TimeText(workload.since_ns()));
  if (workload.until_ns() > 0) absl::StrAppend(&text, ", until ", TimeText(workload.until_ns()));
  return text;
}

}  // namespace

bool IsSmall(const v1::Plan& plan) {
  const int items = plan.fault_size() + plan.operation_size() + plan.workload_size() + plan.clock_size();
  return items <= (plan.expect_checker().empty() ? kSmallItemsMax : kSavedItemsMax);
}

bool IsPlanItem(std::string_view line) {
  return line.starts_with(phrase::kFault) || line.starts_with(phrase::kClock) || line.starts_with(phrase::kSetting) ||
         line.starts_with(phrase::kWorkload) || line.starts_with(phrase::kOperation) || line.starts_with(phrase::kExpected);
}

PlanNarrator::PlanNarrator(Narrator::Tell tell, const v1::Plan& written) : tell_(std::move(tell)) {
  if (!IsSmall(written)) return;
  for (const v1::Workload& workload : written.workload()) workloads_.push_back(WorkloadText(workload));
  for (const v1::Operation& operation : written.operation()) operations_.insert(operation.SerializeAsString());
}

void PlanNarrator::Attached(const World& world) {
  world_ = &world;
  for (const std::string& setting : UnusualSettings(world.plan())) tell_(0, phrase::kSetting + setting);
  for (const std::string& setting : RegionSettings(world)) tell_(0, phrase::kSetting + setting);
  for (const std::string& workload : workloads_) tell_(0, phrase::kWorkload + workload);
  for (const v1::Clock& clock : world.plan().clock()) {
    if (clock.drift_ppm() != 0) tell_(0, absl::StrCat(phrase::kClock, clock.process(), " runs ", DriftText(clock.drift_ppm())));
  }
  for (const v1::Expectation& expect : world.plan().expect()) {
    if (const auto probe = ProbeNamed(expect.probe())) expected_.push_back(*probe);
  }
}

void PlanNarrator::Due(Time at, ProcessId process, const v1::Operation& operation, bool running) {
  if (!operations_.contains(operation.SerializeAsString())) return;
  const char* const verb = running ? " begins " : " is down and skips ";
  tell_(at, absl::StrCat(phrase::kOperation, world_->NameOf(process), verb, OperationText(operation)));
}

void PlanNarrator::Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects&) {
  if (!expected_.empty()) TellProbes(at, "at " + world_->NameOf(process) + ", ");
}

void PlanNarrator::TellProbes(Time at, const std::string& where) {
  const auto reached = [this](ProbeId probe) { return world_->probes().Reached(probe); };
  for (const ProbeId probe : expected_) {
    if (reached(probe)) tell_(at, phrase::kExpected + where + std::string(ProbeMeaning(probe)));
  }
  std::erase_if(expected_, reached);
}

}  // namespace bramah::sim
