#include "sim/check/reporter.h"

#include <gtest/gtest.h>

#include <sstream>
#include <string>

namespace bramah::sim {
namespace {

constexpr Excuse kWrongClock = Excuse::kClockBeyondBound;

TEST(ReporterTest, AGrantCoversOnlyItsSubjectAndItsCheckers) {
  struct Case {
    Subject granted;
    const char* checker;
    Subject reported;
    bool excused;
  };
  for (const Case& each : {Case{Subject::Client(1), "lock.two_believers", Subject::Client(1), true},
                           Case{Subject::Client(1), "lock.two_believers", Subject::AnyClient(), true},
                           Case{Subject::Client(1), "lock.two_believers", Subject::Client(2), false},
                           Case{Subject::Client(1), "lock.two_believers", Subject::Replica(1), false},
                           Case{Subject::Cell(), "proxy.lease_order", Subject::Client(2), true},
                           Case{Subject::Cell(), "event.order/read", Subject::Client(2), true},
                           Case{Subject::Cell(), "event.order", Subject::Client(2), false},
                           Case{Subject::Cell(), "cause.feature/relay", Subject::Client(2), true},
                           Case{Subject::Cell(), "lock.delay", Subject::Cell(), true},
                           Case{Subject::Cell(), "lock.delay/pending", Subject::Cell(), false},
                           Case{Subject::Cell(), "lock.mutual_exclusion", Subject::Cell(), false}}) {
    Reporter reporter;
    reporter.Grant(kWrongClock, each.granted, 0);
    reporter.Report(each.checker, 1, "", {each.reported});
    EXPECT_EQ(reporter.failed(), !each.excused) << each.checker;
  }
}

TEST(ReporterTest, AViolationKeepsTheIdAndTheClauseApart) {
  Reporter with_clause;
  with_clause.Report("cause.halt/corruption", 1, "");
  EXPECT_EQ(with_clause.first()->checker, "cause.halt");
  EXPECT_EQ(with_clause.first()->clause, "corruption");

  Reporter without;
  without.Report("cause.halt", 1, "");
  EXPECT_EQ(without.first()->clause, "");
}

TEST(ReporterTest, APeriodIsExcusedOnlyByAGrantForTheCellThatOverlapsIt) {
  struct Case {
    Excuse excuse;
    Subject granted;
    Time since;
    bool excused;
  };
  constexpr Excuse kFork = Excuse::kUndetectableMistake;
  constexpr CheckerIndex kAge = "dns.age";
  for (const Case& each :
       {Case{kFork, Subject::Cell(), 5, true}, Case{kFork, Subject::Cell(), 20, true}, Case{kFork, Subject::Cell(), 21, false},
        Case{kFork, Subject::ForkedSession(1), 5, false}, Case{Excuse::kLossyRestore, Subject::Cell(), 5, false}}) {
    Reporter reporter;
    reporter.Grant(each.excuse, each.granted, 10);
    reporter.Revoke(each.excuse, each.granted, 20);
    reporter.JudgePeriod(kAge, each.since, 30, "too old");
    EXPECT_EQ(reporter.failed(), !each.excused) << each.since;
    EXPECT_EQ(reporter.cases().not_judged[kAge.value], each.excused ? 1U : 0U) << each.since;
    EXPECT_EQ(reporter.ExcusedUntil(30).counts[static_cast<size_t>(each.excuse)].uses, each.excused ? 1U : 0U) << each.since;
  }
}

TEST(ReporterTest, ARevokedGrantIsCountedAndExcusesNothingMore) {
  Reporter reporter;
  reporter.Grant(Excuse::kDamagedDisk, Subject::Replica(1), 0);
  reporter.Grant(kWrongClock, Subject::Cell(), 10);
  reporter.Grant(kWrongClock, Subject::Cell(), 15);
  reporter.Grant(kWrongClock, Subject::Client(1), 20);
  reporter.Report("event.order/read", 25, "");
  reporter.Revoke(kWrongClock, Subject::Cell(), 30);
  reporter.Revoke(kWrongClock, Subject::Client(1), 40);
  EXPECT_FALSE(reporter.failed());
  reporter.Report("event.order/read", 50, "");
  EXPECT_EQ(reporter.first().value_or(Violation()).checker, "event.order");
  const Excused excused = reporter.ExcusedUntil(100);
  const ExcuseCount count = excused.counts[static_cast<size_t>(kWrongClock)];
  EXPECT_EQ(count.grants, 2U);
  EXPECT_EQ(count.uses, 1U);
  EXPECT_EQ(count.time, 30);
  EXPECT_EQ(excused.safety_off, 30);
}

TEST(ReporterTest, ACaseCountsAsJudgedOnlyIfNoReportOfItsCheckerCouldBeDropped) {
  Reporter reporter({"lock.fifo"});
  const auto counts = [&reporter](CheckerIndex checker) {
    reporter.Judged(checker);
    const Cases& cases = reporter.cases();
    return std::to_string(cases.judged[checker.value]) + " " + std::to_string(cases.not_judged[checker.value]);
  };
  EXPECT_EQ(counts("lock.fifo"), "0 1");
  EXPECT_EQ(counts("event.order"), "1 0");
  reporter.Grant(kWrongClock, Subject::Client(1), 0);
  EXPECT_EQ(counts("event.order"), "1 1");
  EXPECT_EQ(counts("state.digest"), "1 0");
  reporter.Revoke(kWrongClock, Subject::Client(1), 1);
  EXPECT_EQ(counts("event.order"), "2 1");
}

TEST(ReporterTest, TheSessionOfAForkCountsAsExcusedTimeButExcusesNothingInTheRestoredCell) {
  Reporter reporter;
  reporter.Grant(Excuse::kUndetectableMistake, Subject::ForkedSession(1), 0);
  reporter.Report("lock.two_believers", 1, "", {Subject::Client(1), Subject::AnyClient()});
  EXPECT_TRUE(reporter.failed());
  EXPECT_EQ(reporter.ExcusedUntil(9).safety_off, 9);
}

TEST(ReporterTest, ExcusesNameOnlyCheckersThatExistAndNoAssertion) {
  for (size_t i = 0; i < kExcuseCount; ++i) {
    EXPECT_FALSE(Covers(static_cast<Excuse>(i), "core.check"));
    std::istringstream names{std::string(KnownExcuses()[i].checkers)};
    for (std::string name; names >> name;) EXPECT_TRUE(name.ends_with(".*") || IsChecker(name.substr(0, name.find('/')))) << name;
  }
}

}  // namespace
}  // namespace bramah::sim
