// Where checkers report, and the only place where a report is dropped: for an excuse in force, or because the user ignores
// its checker. The first report that remains is the violation of the run; later ones may be its consequences.
#ifndef BRAMAH_SIM_CHECK_REPORTER_H_
#define BRAMAH_SIM_CHECK_REPORTER_H_

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "sim/check/cases.h"
#include "sim/check/checker_ids.h"
#include "sim/check/excuses.h"
#include "sim/check/violation.h"

namespace bramah::sim {

class Reporter {
 public:
  // `ignored`: ids of checkers. `refused`: ids of excuses that are never granted.
  explicit Reporter(std::vector<std::string> ignored = {}, std::vector<std::string> refused = {});

  bool failed() const { return first_.has_value(); }
  const std::optional<Violation>& first() const { return first_; }
  // `subjects`: the processes whose excuses may explain it, beside those of the cell.
  // `checker`: an id, or an id with a clause, as in "cause.halt/corruption". A clause names one of the checker's rules, so that a
  // test can expect it and an excuse can cover it alone.
  void Report(std::string_view checker, Time at, std::string message, std::initializer_list<Subject> subjects = {},
              std::vector<Witness> witnesses = {});

  // Records that something has passed its deadline, but may yet finish. That fails no run. Only the first record is kept, and
  // none while a report of the checker would be dropped.
  void Slow(std::string_view checker, Time at, std::string message);
  const std::optional<Violation>& slow() const { return slow_; }

  // Counts cases that a checker has compared with its rule, whatever it found.
  void Judged(CheckerIndex checker, uint64_t count = 1) {
    if (!muted_[checker.value].empty()) return NotJudged(checker, muted_[checker.value], count);
    cases_.judged[checker.value] += count;
  }
  // The only way to skip a case. `reason` completes "not judged, because", and is the same text in every run.
  void NotJudged(CheckerIndex checker, std::string_view reason, uint64_t count = 1) { cases_.Skip(checker.value, reason, count); }
  // Counts one case that depends on the whole period from `since` to `at`, and reports `violation` unless it is empty. An excuse
  // that the cell had at any time of that period applies.
  void JudgePeriod(CheckerIndex checker, Time since, Time at, std::string violation);
  // Whether an excuse of the cell that ended at or after `since` covers a violation of `checker`. Counts that as a use.
  bool UsesFormerExcuse(std::string_view checker, Time since);
  const Cases& cases() const { return cases_; }

  // The excuse is in force until it is revoked. No effect if it already is. `at` never decreases in these three.
  void Grant(Excuse excuse, Subject subject, Time at);
  void Revoke(Excuse excuse, Subject subject, Time at);
  Excused ExcusedUntil(Time at) const;
  // The excuse does not cover this checker, whatever the table says. `checker` outlives the reporter.
  void Except(Excuse excuse, std::string_view checker);

 private:
  bool Applies(Excuse excuse, std::string_view checker) const;
  void CountTime(Time at);
  void FindMuted();

  std::vector<std::string> ignored_;
  std::vector<std::string> refused_;
  std::vector<std::pair<Excuse, Subject>> grants_;  // in force
  std::vector<std::pair<Excuse, Time>> revoked_;    // the cell's former grants, and when each ended
  std::vector<std::pair<Excuse, std::string_view>> exceptions_;
  Excused excused_;
  Cases cases_;
  std::array<std::string, kCheckerCount> muted_;  // Why a report of the checker might be dropped now, or empty.
  Time counted_until_ = 0;
  std::optional<Violation> first_;
  std::optional<Violation> slow_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_REPORTER_H_
