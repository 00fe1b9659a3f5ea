#include "lab/commands/property_judge.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "sim/check/checker_ids.h"
#include "sim/world/world.h"

namespace bramah::lab {

sim::RunOptions PropertyJudge::Join(sim::RunOptions options) {
  for (const sim::CheckerInfo& checker : sim::kCheckers) {
    const bool is_wanted = !property_.checkers.has_value() || absl::c_linear_search(*property_.checkers, checker.id);
    // These two ids report the user's own conditions, so they always count.
    const bool is_own = checker.id == "service.promise" || checker.id == "plan.expectation";
    if (!is_wanted && !is_own && sim::MayBeIgnored(checker.id)) options.ignored.emplace_back(checker.id);
  }
  options.refused_excuses = property_.refused_excuses;
  if (property_.check == nullptr) return options;
  options.observers = {&clients_, &calls_, &availability_, this};
  options.judge = [this, judge_service = options.judge] {
    const std::string broken = judge_service == nullptr ? "" : judge_service();
    return broken.empty() ? Judge() : broken;
  };
  return options;
}

void PropertyJudge::Attached(const sim::World& world) {
  world_ = &world;
  replicas_ = world.replicas();
  recording_ = {};
  moments_.clear();
  failure_.clear();
}

void PropertyJudge::Stepped(Time at, sim::ProcessId, const sim::Node&, const Input&, const Effects&) {
  if (explains_) AddMoment(at);
}

void PropertyJudge::AddMoment(Time at) {
  if (!moments_.empty() && moments_.back().at == at) moments_.pop_back();
  moments_.push_back({at, availability_.LongestOutage(at), availability_.SlowestCall(at), availability_.elections()});
}

std::string PropertyJudge::Judge() {
  clients_.Finish(world_->now());
  AddMoment(world_->now());
  failure_ = property_.check(HistoryUntil(moments_.back()));
  return failure_;
}

RunHistory PropertyJudge::HistoryUntil(const Moment& moment) const {
  const auto end = [&moment](Time to) { return to > moment.at ? absl::InfiniteDuration() : absl::Nanoseconds(to); };
  RunHistory history;
  for (const sim::RecordedBelief& belief : recording_.beliefs) {
    if (belief.from > moment.at) continue;
    history.holds.push_back({NumberOf(belief.client), belief.path, belief.shared, belief.permit, belief.generation.value(),
                             absl::Nanoseconds(belief.from), end(belief.to)});
  }
  for (const sim::RecordedCall& call : recording_.calls) {
    if (call.from > moment.at) continue;
    const bool answered = call.code.has_value() && call.to <= moment.at;
    history.calls.push_back({NumberOf(call.client), v1::CommandKind_Name(call.kind), call.path,
                             answered ? v1::Code_Name(*call.code) : "", absl::Nanoseconds(call.from), end(call.to)});
  }
  history.longest_outage = absl::Nanoseconds(moment.longest_outage);
  history.slowest_call = absl::Nanoseconds(moment.slowest_call);
  history.elections = moment.elections;
  return history;
}

// A property may also fail on an early history that is cut in the middle of a call, and hold again later. The search therefore
// begins at the end of the run. It goes back in strides that double until a history does not fail alike, and bisects the last
// stride.
Time PropertyJudge::TimeOfFailure() const {
  const auto precedes_failure = [this](const Moment& moment) { return property_.check(HistoryUntil(moment)) != failure_; };
  auto failing = moments_.end() - 1;  // The earliest moment that is known to fail.
  ptrdiff_t stride = 1;
  while (failing - moments_.begin() >= stride && !precedes_failure(*(failing - stride))) {
    failing -= stride;
    stride *= 2;
  }
  const auto stride_start = failing - std::min(stride, failing - moments_.begin());
  return std::partition_point(stride_start, failing, precedes_failure)->at;
}

std::optional<sim::Violation> PropertyJudge::Cause() const {
  if (failure_.empty()) return std::nullopt;
  const Time at = TimeOfFailure();
  sim::Violation cause{"service.promise", at, failure_};
  const auto add = [&](sim::ProcessId client, const std::string& what, const std::string& path) {
    cause.witnesses.push_back({at, sim::Subject::Client(static_cast<uint32_t>(NumberOf(client))), what, path});
  };
  for (const sim::RecordedBelief& belief : recording_.beliefs) {
    if (belief.from == at) add(belief.client, "begins to hold " + belief.path, belief.path);
  }
  for (const sim::RecordedCall& call : recording_.calls) {
    const std::string name = absl::StrCat(v1::CommandKind_Name(call.kind), " ", call.path);
    if (call.to == at && call.code.has_value()) {
      add(call.client, absl::StrCat("gets ", v1::Code_Name(*call.code), " for ", name), call.path);
    }
    // The start of a call is a witness only if there is no other so far.
    if (call.from == at && cause.witnesses.empty()) add(call.client, "calls " + name, call.path);
  }
  return cause;
}

}  // namespace bramah::lab
