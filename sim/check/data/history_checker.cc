#include "sim/check/data/history_checker.h"

#include "sim/history/linearizability.h"

namespace bramah::sim {

void HistoryChecker::Restored(uint32_t incarnation, const std::vector<SavedFile>& files) {
  for (const SavedFile& file : files) Of(incarnation).Inherit(file.node.path, file.read);
}

void HistoryChecker::Called(uint32_t incarnation, uint32_t client, CallId call, const v1::Command& command,
                            std::string_view path) {
  incarnations_.Put(client, call, incarnation);
  Of(incarnation).Called(client, call, command, path);
}

void HistoryChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  History& history = Of(incarnations_.Take(client, call).value_or(0));
  reporter_->Judged("history.reply");
  if (const auto anomaly = history.Answered(client, call, outcome)) Report("history.reply", at, *anomaly);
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
    reporter_->NotJudged("history.linearizable", verdict.sums_unjudged);
    if (verdict.kind == HistoryVerdict::kBad) Report(verdict.checker, at, verdict.message);
    complete_ = complete_ && verdict.kind != HistoryVerdict::kInconclusive;
    sums_unjudged_ += verdict.sums_unjudged;
  }
}

void HistoryChecker::Report(const std::string& checker, Time at, const std::string& message) {
  reporter_->Report(reads_ ? checker + "/read" : checker, at, message, {Subject::AnyClient()});
}

}  // namespace bramah::sim
