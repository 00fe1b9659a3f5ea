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

// Returns how often the event or probe has to occur. Without any bound in the plan, that is once.
uint64_t FewestExpected(const v1::Expectation& expect) {
  if (expect.has_count()) return expect.count();
  return expect.has_at_least() || expect.has_at_most() ? expect.at_least() : 1;
}

// Returns how often the event or probe may occur.
uint64_t MostExpected(const v1::Expectation& expect) {
  if (expect.has_count()) return expect.count();
  return expect.has_at_most() ? expect.at_most() : UINT64_MAX;
}

std::string TimesText(uint64_t count) { return count == 1 ? "once" : absl::StrCat(count, " times"); }

// Returns a text such as "BecameLeader at r3 from 5s until 6s".
std::string ExpectedEventText(const v1::Expectation& expect) {
  return absl::StrCat(expect.event(), expect.probe(), expect.mark(), expect.process().empty() ? "" : " at " + expect.process(),
                      expect.since_ns() == 0 ? "" : " from " + TimeText(expect.since_ns()),
                      expect.until_ns() == 0 ? "" : " until " + TimeText(expect.until_ns()));
}

// Returns the message for an occurrence at `process` that exceeds MostExpected.
std::string ExcessEventText(const v1::Expectation& expect, const std::string& process) {
  const uint64_t most = MostExpected(expect);
  if (most == 0) return absl::StrCat("the plan expects no ", ExpectedEventText(expect), ", but ", process, " reports it");
  return absl::StrCat("the plan expects ", ExpectedEventText(expect), " at most ", TimesText(most), ", but ", process,
                      " reports it again");
}

// Returns a text such as "the plan expects c1's GET of /a to end with OK".
std::string ExpectedResultText(const v1::Operation& operation) {
  const std::string path = operation.path().empty() ? "" : " of " + operation.path();
  const std::string result =
      operation.has_expect_value() ? " to return \"" + operation.expect_value() + "\"" : " to end with " + operation.expect();
  return absl::StrCat("the plan expects ", operation.client(), "'s ", v1::Operation::Kind_Name(operation.kind()), path, result);
}

// Returns why the run does not meet an expected violation or a bound on outages. Empty if it does.
std::string WhyUnmet(const v1::Expectation& expect, const RunResult& result) {
  if (!expect.violation().empty()) {
    if (result.expected.has_value()) return "";
    const char* const why = IsChecker(expect.violation()) ? "which did not occur" : "which is no checker";
    return absl::StrCat("the plan expects a violation of ", expect.violation(), ", ", why);
  }
  const bool lost_quorum = result.excused.counts[static_cast<size_t>(Excuse::kLostQuorum)].grants > 0;
  if (lost_quorum) {
    return "the cell has lost its quorum for good, and the plan expects an outage of at most " + TimeText(expect.outage_max_ns());
  }
  if (result.longest_outage <= expect.outage_max_ns()) return "";
  return absl::StrCat(phrase::kHadNoMaster, TimeText(result.longest_outage), ", and the plan expects at most ",
                      TimeText(expect.outage_max_ns()));
}

// Returns true if the plan only expects a probe to be reached, at any process and time, and the run has reached it. That includes
// a foreign cell, whose steps Count does not see.
bool IsReachedAnywhere(const v1::Expectation& expect, const RunResult& result) {
  const std::optional<ProbeId> probe = ProbeNamed(expect.probe());
  const bool is_bare = expect.process().empty() && expect.since_ns() + expect.until_ns() == 0 && FewestExpected(expect) == 1;
  return probe.has_value() && is_bare && result.probes.Reached(*probe);
}

// Returns the process that a name in a condition stands for now, or nothing if there is none.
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
  while (due() <= world_->now()) {
    CheckState(looks_.begin()->second);
    looks_.erase(looks_.begin());
  }
}

void Expectations::CheckState(uint32_t number) {
  ++occurrences_[number];
  const std::string& text = plan_.expect(static_cast<int>(number)).state();
  std::deque<v1::State> states;  // Owns the messages that `find` returns. A deque does not move them when it grows.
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

void Expectations::CheckStates(Time at, const std::vector<Triggers::Fired>& fired) {
  for (const auto& [what, after] : fired) {
    const uint32_t number = what.a;
    if (after == 0) {
      CheckState(number);
    } else {
      looks_.emplace(at + after, number);
    }
  }
}

void Expectations::ServiceStepped(Time at, ProcessId process, const ServiceStep&) {
  if (plan_.service_steps()) CheckStates(at, triggers_.Count(at, world_->NameOf(process), {.step = true}));
}

void Expectations::Marked(Time at, ProcessId process, std::string_view mark) {
  CheckStates(at, triggers_.Count(at, world_->NameOf(process), {.mark = mark}));
  Count(at, world_->NameOf(process), mark, /*is_mark=*/true);
}

void Expectations::Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) {
  if (world_->IsStranger(process)) return;
  const std::string& name = world_->NameOf(process);
  CheckStates(at, triggers_.Count(at, name, &effects, effects.probes()));
  for (const CoreEvent& event : effects.events()) Count(at, name, EventName(event.kind));
  for (const ProbeId probe : probes_) {
    if (effects.probes().Reached(probe)) Count(at, name, ProbeName(probe));
  }
}

// The fenced resource is no process and takes no steps, so its only probe is counted here.
void Expectations::Requested(Time at, const ResourceRequest&, bool accepted) {
  if (!accepted) Count(at, "the resource", ProbeName(PROBE(kFencedOff)));
}

void Expectations::Count(Time at, const std::string& process, std::string_view name, bool is_mark) {
  for (size_t number = 0; number < occurrences_.size(); ++number) {
    const v1::Expectation& expect = plan_.expect(static_cast<int>(number));
    if (is_mark ? name != expect.mark() : name != expect.event() && name != expect.probe()) continue;
    if (at < expect.since_ns() || (expect.until_ns() != 0 && at > expect.until_ns())) continue;
    if (!expect.process().empty() && expect.process() != process) continue;
    ++occurrences_[number];
    if (occurrences_[number] > MostExpected(expect)) Fail(at, ExcessEventText(expect, process));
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
  const bool was_awaited = std::erase(awaited_, operation) > 0;
  if (!was_awaited) return;
  const std::string expected_code = operation->expect().empty() ? "OK" : operation->expect();
  if (v1::Code_Name(code) != expected_code) {
    Fail(at, absl::StrCat(ExpectedResultText(*operation), ", but it ends with ", v1::Code_Name(code)));
  } else if (operation->has_expect_value() && contents != operation->expect_value()) {
    Fail(at, absl::StrCat(ExpectedResultText(*operation), ", but it returns \"", contents.substr(0, kShownMax), "\""));
  }
}

void Expectations::CheckAtEnd(uint32_t number, const RunResult& result) {
  const v1::Expectation& expect = plan_.expect(static_cast<int>(number));
  const uint64_t count = occurrences_[number];
  const bool period_outlasts_run = std::max(expect.since_ns(), expect.until_ns()) > result.simulated;
  if (period_outlasts_run && FewestExpected(expect) == 0) {
    Fail(result.simulated, absl::StrCat("the plan limits ", ExpectedEventText(expect), ", but the run ends too early to tell"));
  } else if (!expect.event().empty() || !expect.probe().empty() || !expect.mark().empty()) {
    if (count >= FewestExpected(expect) || IsReachedAnywhere(expect, result)) return;
    const Time period_end = expect.until_ns() == 0 ? result.simulated : std::min<Time>(expect.until_ns(), result.simulated);
    const std::string found = count == 0 ? "never occurs" : "occurs " + TimesText(count);
    Fail(period_end, absl::StrCat("the plan expects ", ExpectedEventText(expect), " at least ", TimesText(FewestExpected(expect)),
                                  ", but it ", found));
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
  // In an inconclusive run, only what has already failed counts.
  if (result.verdict == Verdict::kOk) {
    for (uint32_t number = 0; number < occurrences_.size(); ++number) CheckAtEnd(number, result);
    for (const v1::Operation* operation : awaited_) {
      Fail(result.simulated, ExpectedResultText(*operation) + ", but it has no result");
    }
  }
  if (!unmet_.has_value()) return;
  result.verdict = Verdict::kViolation;
  result.violations.push_back(*unmet_);
}

}  // namespace bramah::sim
