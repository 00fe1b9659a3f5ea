#include "sim/check/reporter.h"

#include <algorithm>

#include "absl/algorithm/container.h"

namespace bramah::sim {
namespace {

std::string ReasonOfExcuse(Excuse excuse) {
  return "the excuse " + std::string(KnownExcuses()[static_cast<size_t>(excuse)].id) + " is in force";
}

}  // namespace

Reporter::Reporter(std::vector<std::string> ignored, std::vector<std::string> refused)
    : ignored_(std::move(ignored)), refused_(std::move(refused)) {
  FindMuted();
}

void Reporter::Report(std::string_view checker, Time at, std::string message, std::initializer_list<Subject> subjects,
                      std::vector<Witness> witnesses) {
  const std::string_view id = checker.substr(0, checker.find('/'));
  BRAMAH_CHECK(IsChecker(id));
  if (failed() || absl::c_linear_search(ignored_, id)) return;
  const auto concerns = [subjects](Subject granted) {
    return granted == Subject::Cell() || absl::c_linear_search(subjects, granted) ||
           (granted.kind == Subject::kClient && absl::c_linear_search(subjects, Subject::AnyClient()));
  };
  for (const auto& [excuse, subject] : grants_) {
    if (!concerns(subject) || !Applies(excuse, checker)) continue;
    ++excused_.counts[static_cast<size_t>(excuse)].uses;
    return;
  }
  first_ = Violation{std::string(id), at, std::move(message), subjects, std::move(witnesses)};
  if (id != checker) first_->clause = checker.substr(id.size() + 1);
}

void Reporter::Slow(std::string_view checker, Time at, std::string message) {
  const auto is_excused = [&](const auto& grant) { return grant.second == Subject::Cell() && Applies(grant.first, checker); };
  if (slow_.has_value() || absl::c_linear_search(ignored_, checker) || absl::c_any_of(grants_, is_excused)) return;
  slow_ = Violation{std::string(checker), at, std::move(message)};
}

bool Reporter::UsesFormerExcuse(std::string_view checker, Time since) {
  for (const auto& [excuse, until] : revoked_) {
    if (until < since || !Applies(excuse, checker)) continue;
    ++excused_.counts[static_cast<size_t>(excuse)].uses;
    return true;
  }
  return false;
}

void Reporter::JudgePeriod(CheckerIndex checker, Time since, Time at, std::string violation) {
  const std::string_view id = kCheckers[checker.value].id;
  for (const auto& [excuse, until] : revoked_) {
    if (until < since || !Applies(excuse, id)) continue;
    if (!violation.empty()) ++excused_.counts[static_cast<size_t>(excuse)].uses;
    return NotJudged(checker, ReasonOfExcuse(excuse));
  }
  Judged(checker);
  if (!violation.empty()) Report(id, at, std::move(violation));
}

bool Reporter::Applies(Excuse excuse, std::string_view checker) const {
  const std::string_view id = checker.substr(0, checker.find('/'));
  return Covers(excuse, checker) && !absl::c_linear_search(exceptions_, std::pair(excuse, id));
}

void Reporter::Grant(Excuse excuse, Subject subject, Time at) {
  const auto index = static_cast<size_t>(excuse);
  if (absl::c_linear_search(grants_, std::pair(excuse, subject))) return;
  if (absl::c_linear_search(refused_, KnownExcuses()[index].id)) return;
  CountTime(at);
  grants_.emplace_back(excuse, subject);
  // A grant for a forked session only prolongs the grant of its cell.
  if (subject.kind != Subject::kForkedSession) ++excused_.counts[index].grants;
  FindMuted();
}

void Reporter::Revoke(Excuse excuse, Subject subject, Time at) {
  if (!absl::c_linear_search(grants_, std::pair(excuse, subject))) return;
  CountTime(at);
  std::erase(grants_, std::pair(excuse, subject));
  if (subject == Subject::Cell()) revoked_.emplace_back(excuse, at);
  FindMuted();
}

void Reporter::Except(Excuse excuse, std::string_view checker) {
  exceptions_.emplace_back(excuse, checker);
  FindMuted();
}

void Reporter::FindMuted() {
  for (size_t i = 0; i < kCheckerCount; ++i) {
    const std::string_view id = kCheckers[i].id;
    const auto mutes = [&](const std::pair<Excuse, Subject>& grant) {
      return grant.second.kind != Subject::kForkedSession && CoversPartOf(grant.first, id) &&
             !absl::c_linear_search(exceptions_, std::pair(grant.first, id));
    };
    const auto grant = absl::c_find_if(grants_, mutes);
    muted_[i] = grant != grants_.end() ? ReasonOfExcuse(grant->first) : "";
    if (absl::c_linear_search(ignored_, id)) muted_[i] = "the checker is ignored";
  }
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
    if (KnownExcuses()[index].of_safety) excused.safety_off = excused_.safety_off + at - counted_until_;
  }
  return excused;
}

}  // namespace bramah::sim
