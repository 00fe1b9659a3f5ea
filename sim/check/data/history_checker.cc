#include "sim/check/data/history_checker.h"

#include <iterator>

#include "sim/base/incarnation.h"
#include "sim/history/linearizability.h"

namespace bramah::sim {

void HistoryChecker::Restored(uint32_t incarnation, const std::vector<SavedFile>& files) {
  if (!files.empty()) floors_[incarnation][Position()] = files.front().node.content_generation - 1;
  for (const SavedFile& file : files) Of(incarnation).Inherit(file.node.path, CountedFromOne(incarnation, file.read));
}

void HistoryChecker::AfterEntry(Position position, uint64_t floor) {
  if (floor != FloorOf(IncarnationOf(position), UINT64_MAX)) floors_[IncarnationOf(position)][position] = floor;
}

uint64_t HistoryChecker::FloorOf(uint32_t incarnation, uint64_t instance) const {
  const auto floors = floors_.find(incarnation);
  if (floors == floors_.end()) return 0;
  const auto later = floors->second.lower_bound(Position(instance));
  return later == floors->second.begin() ? 0 : std::prev(later)->second;
}

v1::Outcome HistoryChecker::CountedFromOne(uint32_t incarnation, v1::Outcome outcome) const {
  const uint64_t floor = FloorOf(incarnation, outcome.instance());
  if (outcome.content_generation() != 0) outcome.set_content_generation(outcome.content_generation() - floor);
  if (outcome.acl_generation() != 0) outcome.set_acl_generation(outcome.acl_generation() - floor);
  for (v1::ChildStat& child : *outcome.mutable_children()) {
    child.set_content_generation(child.content_generation() - FloorOf(incarnation, child.instance()));
  }
  for (v1::Outcome& part : *outcome.mutable_parts()) part = CountedFromOne(incarnation, part);
  return outcome;
}

// A comparison says nothing here if its node is not known yet, or if it is with an earlier node. state.model judges those.
v1::Command HistoryChecker::CountedFromOne(uint32_t incarnation, uint32_t client, v1::Command command) {
  const uint64_t instance = Of(incarnation).InstanceOf(client, HandleId(command.handle()));
  const uint64_t floor = FloorOf(incarnation, instance);
  command.set_compare(command.compare() && instance != 0 && command.generation() > floor);
  command.set_generation(command.compare() ? command.generation() - floor : 0);
  for (auto* const parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
    for (v1::Command& part : *parts) part = CountedFromOne(incarnation, client, part);
  }
  return command;
}

void HistoryChecker::Called(uint32_t incarnation, uint32_t client, CallId call, const v1::Command& command,
                            std::string_view path) {
  incarnations_.Put(client, call, incarnation);
  if (!command.compare() && command.kind() != v1::BATCH) return Of(incarnation).Called(client, call, command, path);
  Of(incarnation).Called(client, call, CountedFromOne(incarnation, client, command), path);
}

void HistoryChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const uint32_t incarnation = incarnations_.Take(client, call).value_or(0);
  History& history = Of(incarnation);
  reporter_->Judged("history.reply");
  const auto anomaly = floors_.contains(incarnation) ? history.Answered(client, call, CountedFromOne(incarnation, outcome))
                                                     : history.Answered(client, call, outcome);
  if (anomaly.has_value()) Report("history.reply", at, *anomaly);
}

void HistoryChecker::Stopped(uint32_t client) {
  incarnations_.Forget(client);
  for (auto& [incarnation, history] : histories_) history.Stopped(client);
}

void HistoryChecker::Judge(Time at, uint32_t first) {
  for (auto next = histories_.lower_bound(first); next != histories_.end(); next = histories_.erase(next)) {
    next->second.Close();
    const HistoryVerdict verdict = JudgeHistory(next->second, kSearchSteps, ignored_);
    reporter_->Judged("history.linearizable", next->second.operations().size() - verdict.sums_unjudged);
    reporter_->NotJudged("history.linearizable", "too many Adds have an unknown outcome", verdict.sums_unjudged);
    if (verdict.kind == HistoryVerdict::kBad) Report(verdict.checker, at, verdict.message);
    complete_ = complete_ && verdict.kind != HistoryVerdict::kInconclusive;
    sums_unjudged_ += verdict.sums_unjudged;
  }
}

void HistoryChecker::Report(const std::string& checker, Time at, const std::string& message) {
  reporter_->Report(reads_ ? checker + "/read" : checker, at, message, {Subject::AnyClient()});
}

}  // namespace bramah::sim
