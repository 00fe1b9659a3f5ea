#include "sim/check/reporter.h"

#include <algorithm>

#include "absl/algorithm/container.h"

namespace bramah::sim {

void Reporter::Report(std::string_view checker, Time at, std::string message, std::initializer_list<Subject> subjects) {
  BRAMAH_CHECK(IsChecker(checker));
  if (failed() || absl::c_linear_search(ignored_, checker)) return;
  for (const auto& [excuse, subject] : grants_) {
    if (!Covers(excuse, checker) || (subject != Subject::Cell() && !absl::c_linear_search(subjects, subject))) continue;
    ++excused_.counts[static_cast<size_t>(excuse)].uses;
    return;
  }
  first_ = Violation{std::string(checker), at, std::move(message)};
}

void Reporter::Grant(Excuse excuse, Subject subject, Time at) {
  const auto index = static_cast<size_t>(excuse);
  if (absl::c_linear_search(grants_, std::pair(excuse, subject)) || absl::c_linear_search(refused_, KnownExcuses()[index].id)) return;
  CountTime(at);
  grants_.emplace_back(excuse, subject);
  ++excused_.counts[index].grants;
}

void Reporter::Revoke(Excuse excuse, Subject subject, Time at) {
  CountTime(at);
  std::erase(grants_, std::pair(excuse, subject));
}

void Reporter::CountTime(Time at) {
  excused_ = ExcusedUntil(at);
  counted_until_ = at;
}

Excused Reporter::ExcusedUntil(Time at) const {
  Excused excused = excused_;
  for (const auto& [excuse, subject] : grants_) {
    const auto index = static_cast<size_t>(excuse);
    excused.counts[index].time = excused_.counts[index].time + at - counted_until_;
    // A replica that halts puts no guarantee at risk.
    if (KnownExcuses()[index].checkers != "cause.halt") excused.safety_off = excused_.safety_off + at - counted_until_;
  }
  return excused;
}

}  // namespace bramah::sim
