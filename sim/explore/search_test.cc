#include "sim/explore/search.h"

#include <algorithm>
#include <set>
#include <utility>

#include "gtest/gtest.h"
#include "sim/explore/replica.h"

namespace bramah::sim::explore {
namespace {

TEST(Search, EachScenarioCompletesAndReachesItsSubject) {
  const std::pair<Bounds, Milestone> cases[] = {
      {{.terms = 2}, kTruncated},
      {{.disk = DiskMode::kUnsynced, .terms = 1}, kCommitted},
      {{.scenario = Scenario::kTransfer, .terms = 1, .messages = 2, .duplicates = true}, kCommitted},
      {{Scenario::kSnapshot, DiskMode::kUnsynced, /*terms=*/1}, kInstalled},
      {{Scenario::kTransfer}, kTransferred},
      {{.scenario = Scenario::kMembership, .terms = 1, .entries = 5}, kReplaced}};
  for (const auto& [bounds, milestone] : cases) {
    const SearchResult result = Search(bounds);
    EXPECT_EQ(result.end, SearchResult::kComplete) << kMilestoneNames[milestone];
    EXPECT_EQ(result.unexpanded, 0U);
    EXPECT_TRUE(result.milestones >> milestone & 1) << kMilestoneNames[milestone];
  }
}

// A timeout, two round trips for the votes, and an append.
TEST(Search, FindsTheShortestWayToAFalseAcknowledgement) {
  const Bounds bounds{.disk = DiskMode::kLying};
  const SearchResult result = Search(bounds);
  ASSERT_EQ(result.end, SearchResult::kViolation);
  EXPECT_EQ(result.counterexample.size(), 6U);
  Execution execution(bounds);
  for (const Step step : result.counterexample) execution.Take(step);
  EXPECT_EQ(execution.finding().value().checker, "raft.durable_before_ack");
}

TEST(Search, HasCheckedExactlyTheDepthAtWhichItStops) {
  const auto until = [](uint32_t depth) {
    return Search({.disk = DiskMode::kLying}, {.proceed = [depth](const SearchProgress& now) { return now.depth < depth; }}).end;
  };
  EXPECT_EQ(until(5), SearchResult::kStopped);
  EXPECT_EQ(until(6), SearchResult::kViolation);
}

TEST(Search, SymmetryLosesNoStateOfAReplica) {
  for (const Bounds& bounds : {Bounds{.terms = 2, .entries = 2}, Bounds{Scenario::kSnapshot, DiskMode::kInstant, 1},
                               Bounds{Scenario::kMembership, DiskMode::kInstant, 1, 5}}) {
    std::set<uint64_t> keys[2];
    for (const bool symmetry : {false, true}) {
      const auto collect = [&](const Replica& replica, const StepResult&) {
        uint64_t least = UINT64_MAX;
        for (const Renaming& names : kRenamings) least = std::min(least, replica.Key(names));
        keys[symmetry].insert(least);
      };
      ASSERT_EQ(Search(bounds, {.observer = collect, .symmetry = symmetry}).end, SearchResult::kComplete);
    }
    EXPECT_TRUE(keys[0] == keys[1]) << NameOf(bounds.scenario);
  }
}

}  // namespace
}  // namespace bramah::sim::explore
