#include "sim/run/expectations.h"

#include <algorithm>
#include <deque>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/timeline_phrases.h"
#include "sim/check/checker_ids.h"
#include "sim/plan/condition.h"
#include "sim/plan/plan.h"
#include "sim/plan/trigger_names.h"
#include "sim/trace/state.h"

namespace bramah::sim {
namespace {

uint64_t FewestExpected(const v1::Expectation& expect) {
  if (expect.has_count()) return expect.count();
  return expect.has_at_least() || expect.has_at_most() ? expect.at_least() : 1;
}

uint64_t MostExpected(const v1::Expectation& expect) {
  if (expect.has_count()) return expect.count();
  return expect.has_at_most() ? expect.at_most() : UINT64_MAX;
}

std::string TimesText(uint64_t count) { return count == 1 ? "once" : absl::StrCat(count, " times"); }

// "BecameLeader at r3 from 5s until 6s"
std::string ExpectedEventText(const v1::Expectation& expect) {
  return absl::StrCat(expect.event(), expect.probe(), expect.process().empty() ? "" : " at " + expect.process(),
                      expect.since_ns() == 0 ? "" : " from " + TimeText(expect.since_ns()),
                      expect.until_ns() == 0 ? "" : " until " + TimeText(expect.until_ns()));
}

// "the plan expects c1's GET of /a to end with OK"
std::string ExpectedResultText(const v1::Operation& operation) {
  return absl::StrCat(
      "the plan expects ", operation.client(), "'s ", v1::Operation::Kind_Name(operation.kind()),
      operation.path().empty() ? "" : " of " + operation.path(),
      operation.has_expect_value() ? " to return \"" + operation.expect_value() + "\"" : " to end with " + operation.expect());
}

// Of an expectation on the whole run. Empty if the run meets it.
std::string WhyUnmet(const v1::Expectation& expect, const RunResult& result) {
  if (!expect.violation().empty()) {
    const char* const why = IsChecker(expect.violation()) ? "which did not occur" : "which is no checker";
    return result.expected.has_value() ? "" : absl::StrCat("the plan expects a violation of ", expect.violation(), ", ", why);
  }
  if (result.excused.counts[static_cast<size_t>(Excuse::kLostQuorum)].grants > 0)
    return "the cell has lost its quorum for good, and the plan expects an outage of at most " + TimeText(expect.outage_max_ns());
  if (result.longest_outage <= expect.outage_max_ns()) return "";
  return absl::StrCat(phrase::kHadNoMaster, TimeText(result.longest_outage), ", and the plan expects at most ",
                      TimeText(expect.outage_max_ns()));
}

// A bare probe may also be reached in a foreign cell.
bool IsReachedAnywhere(const v1::Expectation& expect, const RunResult& result) {
  const std::optional<ProbeId> probe = ProbeNamed(expect.probe());
  const bool is_bare = expect.process().empty() && expect.since_ns() + expect.until_ns() == 0 && FewestExpected(expect) == 1;
  return probe.has_value() && is_bare && result.probes.Reached(*probe);
}

std::optional<ProcessId> ProcessCalled(const World& world, const std::string& name) {
  if (name == kMaster) return world.FindMaster();
  if (name == kFollower) return world.FindFollower();
  for (ProcessId process = 0; process < world.processes(); ++process) {
    if (world.NameOf(process) == name) return process;
  }
  return std::nullopt;
}

}  // namespace

Expectations::Expectations(const v1::Plan& plan) : plan_(plan), occurrences_(static_cast<size_t>(plan.expect_size())) {
  for (uint32_t number = 0; number < occurrences_.size(); ++number) {
    const v1::Expectation& expect = plan.expect(static_cast<int>(number));
    if (expect.has_on()) triggers_.Add(expect.on(), {.a = number});
    if (const auto probe = ProbeNamed(expect.probe())) probes_.insert(*probe);
    if (expect.at_ns() != 0) looks_.emplace(expect.at_ns(), number);
  }
  for (const v1::Operation& operation : plan.operation()) {
    if (!operation.expect().empty() || operation.has_expect_value()) awaited_.push_back(&operation);
  }
}

void Expectations::Fail(Time at, const std::string& why) {
  if (!unmet_.has_value() || at < unmet_->at) unmet_ = Violation{"plan.expectation", at, why};
}

void Expectations::Look() {
  for (; due() <= world_->now(); looks_.erase(looks_.begin())) CheckState(looks_.begin()->second);
}

void Expectations::CheckState(uint32_t number) {
  ++occurrences_[number];
  const std::string& text = plan_.expect(static_cast<int>(number)).state();
  std::deque<v1::State> states;
  const auto find = [&](const std::string& name) -> const google::protobuf::Message* {
    const std::optional<ProcessId> process = ProcessCalled(*world_, name);
    if (!process.has_value()) return nullptr;
    const v1::State& state = states.emplace_back(StateOf(*world_, {*process}));
    if (state.replicas().empty()) return &state.clients(0);
    return &state.replicas(0);
  };
  const std::string why = Condition::Parse(text)->WhyFalse(find);
  if (!why.empty()) Fail(world_->now(), absl::StrCat("the plan expects ", text, ", but ", why));
}

void Expectations::Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) {
  if (world_->IsStranger(process)) return;
  const std::string& name = world_->NameOf(process);
  for (const auto& [what, after] : triggers_.Count(at, name, &effects, effects.probes())) {
    after == 0 ? CheckState(what.a) : void(looks_.emplace(at + after, what.a));
  }
  for (const CoreEvent& event : effects.events()) Count(at, name, EventName(event.kind));
  for (const ProbeId probe : probes_) {
    if (effects.probes().Reached(probe)) Count(at, name, ProbeName(probe));
  }
}

// The resource is no process, and has this one probe.
void Expectations::Requested(Time at, const ResourceRequest&, bool accepted) {
  if (!accepted) Count(at, "the resource", ProbeName(PROBE(kFencedOff)));
}

void Expectations::Count(Time at, const std::string& process, std::string_view sign) {
  for (size_t number = 0; number < occurrences_.size(); ++number) {
    const v1::Expectation& expect = plan_.expect(static_cast<int>(number));
    if (sign != expect.event() && sign != expect.probe()) continue;
    if (at < expect.since_ns() || (expect.until_ns() != 0 && at > expect.until_ns())) continue;
    const uint64_t most = MostExpected(expect);
    if ((!expect.process().empty() && expect.process() != process) || ++occurrences_[number] <= most) continue;
    Fail(at, absl::StrCat("the plan expects ", most == 0 ? "no " : "", ExpectedEventText(expect),
                          most == 0 ? "" : " at most " + TimesText(most), ", but ", process, " reports it",
                          most == 0 ? "" : " again"));
  }
}

void Expectations::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  CheckResult(at, world_->ApplicationOf(process).OperationDecidedBy(call, outcome.code()), outcome.code(), outcome.contents());
}

void Expectations::Ordered(Time at, ProcessId, const Application::Order& order) {
  CheckResult(at, order.operation, order.code, "");
}

void Expectations::CheckResult(Time at, const v1::Operation* operation, v1::Code code, const std::string& contents) {
  constexpr size_t kShownMax = 80;
  if (std::erase(awaited_, operation) == 0) return;
  if (v1::Code_Name(code) != (operation->expect().empty() ? "OK" : operation->expect())) {
    Fail(at, absl::StrCat(ExpectedResultText(*operation), ", but it ends with ", v1::Code_Name(code)));
  } else if (operation->has_expect_value() && contents != operation->expect_value()) {
    Fail(at, absl::StrCat(ExpectedResultText(*operation), ", but it returns \"", contents.substr(0, kShownMax), "\""));
  }
}

void Expectations::CheckAtEnd(uint32_t number, const RunResult& result) {
  const v1::Expectation& expect = plan_.expect(static_cast<int>(number));
  const uint64_t count = occurrences_[number];
  if (std::max(expect.since_ns(), expect.until_ns()) > result.simulated && FewestExpected(expect) == 0) {
    Fail(result.simulated, absl::StrCat("the plan limits ", ExpectedEventText(expect), ", but the run ends too early to tell"));
  } else if (!expect.event().empty() || !expect.probe().empty()) {
    if (count >= FewestExpected(expect) || IsReachedAnywhere(expect, result)) return;
    Fail(expect.until_ns() == 0 ? result.simulated : std::min<Time>(expect.until_ns(), result.simulated),
         absl::StrCat("the plan expects ", ExpectedEventText(expect), " at least ", TimesText(FewestExpected(expect)),
                      ", but it ", count == 0 ? "never occurs" : "occurs " + TimesText(count)));
  } else if (!expect.state().empty()) {
    if (count > 0) return;
    const char* const moment = expect.has_on() ? "its trigger fires" : "its time";
    Fail(result.simulated, absl::StrCat("the plan expects ", expect.state(), ", but the run ends before ", moment));
  } else if (const std::string why = WhyUnmet(expect, result); !why.empty()) {
    Fail(result.simulated, why);
  }
}

void Expectations::Finish(RunResult& result) {
  for (const v1::Expectation& expect : plan_.expect()) {
    if (result.violations.empty() || result.violations.front().checker != expect.violation()) continue;
    result.expected = result.violations.front();
    result.violations.clear();
    result.verdict = Verdict::kOk;
  }
  if (result.verdict == Verdict::kViolation) return;
  // Of a run that was stopped, only what has already failed counts.
  if (result.verdict != Verdict::kOk) awaited_.clear();
  for (uint32_t number = 0; number < occurrences_.size() && result.verdict == Verdict::kOk; ++number) CheckAtEnd(number, result);
  for (const v1::Operation* operation : awaited_)
    Fail(result.simulated, ExpectedResultText(*operation) + ", but it has no result");
  if (!unmet_.has_value()) return;
  result.verdict = Verdict::kViolation;
  result.violations.push_back(*unmet_);
}

}  // namespace bramah::sim
