// history.reply and history.linearizable, with one history for each incarnation of the cell. A call belongs to the incarnation of
// its session, however late it is answered.
#ifndef BRAMAH_SIM_CHECK_DATA_HISTORY_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_HISTORY_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/by_client.h"
#include "sim/check/data/saved_files.h"
#include "sim/check/reporter.h"
#include "sim/history/history.h"

namespace bramah::sim {

class HistoryChecker {
 public:
  // Without `reads` only the calls that made log entries are judged; no wrong clock excuses those. `ignored`: ids of checkers.
  HistoryChecker(bool reads, std::vector<std::string> ignored, Reporter* reporter)
      : reads_(reads), ignored_(std::move(ignored)), reporter_(reporter) {}

  // The first incarnation may have this node from the start.
  void MayBeFoundedWith(const std::string& path) { Of(1).MayBeFoundedWith(path); }
  // A later one starts with these.
  void Restored(uint32_t incarnation, const std::vector<SavedFile>& files);
  // The entry at `position` has left the cell with this generation_floor().
  void AfterEntry(Position position, uint64_t floor);
  void Called(uint32_t incarnation, uint32_t client, CallId call, const v1::Command& command, std::string_view path);
  void Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome);
  void Stopped(uint32_t client);
  // Judges the histories of incarnation `first` and later ones, which take no more answers.
  void Judge(Time at, uint32_t first = 0);

  // False if a search has reached its limit.
  bool complete() const { return complete_; }
  // As HistoryVerdict::sums_unjudged.
  uint64_t sums_unjudged() const { return sums_unjudged_; }

 private:
  History& Of(uint32_t incarnation) { return histories_.try_emplace(incarnation, reads_).first->second; }
  // A history counts the generations of each node from 1, so the floor above which the node began is taken off. cell.generation
  // checks that floor.
  uint64_t FloorOf(uint32_t incarnation, uint64_t instance) const;
  v1::Outcome CountedFromOne(uint32_t incarnation, v1::Outcome outcome) const;
  v1::Command CountedFromOne(uint32_t incarnation, uint32_t client, v1::Command command);
  void Report(const std::string& checker, Time at, const std::string& message);

  bool reads_;
  std::vector<std::string> ignored_;
  Reporter* reporter_;
  std::map<uint32_t, History> histories_;    // by incarnation
  ByClient<CallId, uint32_t> incarnations_;  // of unanswered calls
  std::map<uint32_t, std::map<Position, uint64_t>> floors_;  // by incarnation, and by the entry after which each holds
  bool complete_ = true;
  uint64_t sums_unjudged_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_HISTORY_CHECKER_H_
