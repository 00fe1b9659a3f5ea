#include "sim/check/data/history_checker.h"

#include "sim/history/linearizability.h"

namespace bramah::sim {
namespace {

// A history counts generations from 1. cell.incarnation checks what a restore adds to them, and cause.refusal the comparisons.
uint64_t ChangesIn(uint64_t generation) { return generation % cell::kGenerationsPerIncarnation; }

v1::Outcome CountedFromOne(v1::Outcome outcome) {
  outcome.set_content_generation(ChangesIn(outcome.content_generation()));
  outcome.set_acl_generation(ChangesIn(outcome.acl_generation()));
  for (v1::ChildStat& child : *outcome.mutable_children()) child.set_content_generation(ChangesIn(child.content_generation()));
  for (v1::Outcome& part : *outcome.mutable_parts()) part = CountedFromOne(part);
  return outcome;
}

v1::Command CountedFromOne(v1::Command command) {
  command.set_generation(ChangesIn(command.generation()));
  for (auto* const parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
    for (v1::Command& part : *parts) part = CountedFromOne(part);
  }
  return command;
}

}  // namespace

void HistoryChecker::Restored(uint32_t incarnation, const std::vector<SavedFile>& files) {
  for (const SavedFile& file : files) Of(incarnation).Inherit(file.node.path, CountedFromOne(file.read));
}

void HistoryChecker::Called(uint32_t incarnation, uint32_t client, CallId call, const v1::Command& command,
                            std::string_view path) {
  incarnations_.Put(client, call, incarnation);
  if (incarnation <= 1) return Of(incarnation).Called(client, call, command, path);
  Of(incarnation).Called(client, call, CountedFromOne(command), path);
}

void HistoryChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const uint32_t incarnation = incarnations_.Take(client, call).value_or(0);
  History& history = Of(incarnation);
  reporter_->Judged("history.reply");
  const auto anomaly =
      incarnation <= 1 ? history.Answered(client, call, outcome) : history.Answered(client, call, CountedFromOne(outcome));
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
