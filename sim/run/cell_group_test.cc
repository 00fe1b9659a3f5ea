#include "sim/run/cell_group.h"

#include <gtest/gtest.h>

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/run.h"

namespace bramah::sim {
namespace {

class CellGroupTest : public testing::Test {
 protected:
  struct FakeCell {
    Time NextDue() const { return events.empty() ? kNever : events.front(); }
    void RunDue(Time due) {
      events.pop_front();
      absl::StrAppend(log, name, due);
      if (due == fails_at) Report("checker", due, "broken", {{0, Subject::Replica(1), "commits"}});
    }
    void GrantWishes(Time at) { granted_at = at; }
    void SkipTo(Time until) { now = until; }
    FakeCell& checkers() { return *this; }
    const std::optional<Violation>& violation() const { return found; }
    void Report(const std::string& checker, Time at, const std::string& message, const std::vector<Witness>& witnesses) {
      found = Violation{checker, at, message, {}, witnesses};
    }

    std::string name;
    std::string* log = nullptr;
    std::deque<Time> events;
    Time fails_at = kNever;
    Time granted_at = 0;
    Time now = 0;
    std::optional<Violation> found = std::nullopt;
  };

  CellGroupTest() {
    group_.Add(first_);
    group_.Add(second_);
  }

  std::string log_;
  FakeCell first_{"a", &log_, {2, 3, 9}};
  FakeCell second_{"b", &log_, {1, 3, 4}};
  uint64_t stop_at_ = 0;
  CellGroup<FakeCell> group_{[this](uint64_t number) { return number != stop_at_; }};
};

TEST_F(CellGroupTest, RunsEventsByTimeAndThenByCell) {
  EXPECT_TRUE(group_.AdvanceAllTo(5));
  EXPECT_EQ(log_, "b1a2a3b3b4");
  EXPECT_EQ(first_.granted_at, 4);
  EXPECT_EQ(first_.now, 5);
  EXPECT_EQ(second_.now, 5);
}

TEST_F(CellGroupTest, EndsAtAViolationAndNamesItsCell) {
  second_.fails_at = 1;
  EXPECT_FALSE(group_.AdvanceAllTo(5));
  EXPECT_EQ(log_, "b1");
  EXPECT_EQ(first_.found.value().message, "in cell 2: broken");
  EXPECT_EQ(first_.found.value().witnesses.at(0).Text(), "r1 commits in cell 2");
  EXPECT_FALSE(group_.stopped());
}

TEST_F(CellGroupTest, StaysStopped) {
  stop_at_ = 3;
  EXPECT_FALSE(group_.AdvanceAllTo(5));
  EXPECT_FALSE(group_.AdvanceAllTo(5));
  EXPECT_EQ(log_, "b1a2");
  EXPECT_TRUE(group_.stopped());
}

}  // namespace
}  // namespace bramah::sim
