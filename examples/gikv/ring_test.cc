#include "ring.h"

#include <gtest/gtest.h>

namespace gikv {
namespace {

Ring FirstRing(const std::vector<int>& workers) { return WithWorkers(Ring(), workers); }

TEST(Ring, AnyOneWorkerMayBeSilentButNotTwo) {
  const Ring ring = WithWorkers(FirstRing({1, 2, 3}), {2, 3, 4});
  EXPECT_EQ(ring.number(), 2u);
  EXPECT_TRUE(KnowEverything(ring, {2, 3, 4}));
  EXPECT_TRUE(KnowEverything(ring, {1, 3, 4}));
  EXPECT_FALSE(KnowEverything(ring, {3, 4}));
  EXPECT_FALSE(KnowEverything(ring, {3, 4, 9}));
}

TEST(Ring, TheSurvivorOfTwoWorkersWaitsForNobody) {
  const Ring alone = WithWorkers(FirstRing({1, 2}), {2});
  EXPECT_TRUE(KnowEverything(alone, {2}));
  EXPECT_TRUE(KnowEverything(WithWorkers(alone, {2, 3}), {2, 3}));
}

TEST(Ring, WhoWasAloneIsNeededUntilTheRingHasSettled) {
  const Ring ring = WithWorkers(WithWorkers(Settled(FirstRing({1})), {1, 2}), {1, 2, 3});
  EXPECT_FALSE(IsSettled(ring));
  EXPECT_FALSE(KnowEverything(ring, {2, 3}));
  EXPECT_TRUE(KnowEverything(Settled(ring), {2, 3}));
}

TEST(Ring, WhoLeavesIsASourceUntilTheRingHasSettled) {
  const Ring ring = WithWorkers(WithWorkers(FirstRing({1, 2, 3}), {2, 3}), {3});
  EXPECT_FALSE(IsSettled(ring));
  EXPECT_EQ(SourcesOf(ring), std::set({1, 2, 3}));
  EXPECT_TRUE(IsSettled(Settled(ring)));
  EXPECT_EQ(SourcesOf(Settled(ring)), std::set({3}));
  EXPECT_EQ(Settled(ring).number(), ring.number());
}

TEST(Ring, AllOthersAreNeededWhenAWorkerIsForgotten) {
  const Ring ring = Forgetting(Forgetting(WithWorkers(FirstRing({1, 2, 3, 4, 5}), {3, 4, 5}), 1), 2);
  EXPECT_FALSE(IsSettled(ring));
  EXPECT_TRUE(KnowEverything(ring, {3, 4, 5}));
  EXPECT_FALSE(KnowEverything(ring, {3, 4}));
}

}  // namespace
}  // namespace gikv
