#include "sim/check/cause.h"

#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(CauseTest, IsTheSameForOtherProcessesPathsAndNumbers) {
  EXPECT_EQ(CauseOf({"lock.delay", 1, "c3 got /l0, 250 ms early"}), "cN got PATH, N ms early");
  EXPECT_EQ(CauseOf({"state.digest", 1, "r1 r2 r3 have 00ab34cd56ef7890"}),
            CauseOf({"state.digest", 2, "r4 have ffffffffffffffff"}));
}

TEST(CauseTest, IsTheSameForWholeAndFractionalTimes) {
  EXPECT_EQ(CauseOf({"lock.delay", 1, "2s early, at 0.25s"}), "Ns early, at Ns");
}

TEST(CauseTest, OfLivenessIsTheObstacle) {
  EXPECT_EQ(CauseOf({"liveness.progress", 1, "300 ms after the last fault: no master"}), "no master");
  EXPECT_EQ(CauseOf({"liveness.progress", 1, "in a calm: no master"}), "no master");
  EXPECT_NE(CauseOf({"liveness.progress", 1, "r1 halted: bad log"}),
            CauseOf({"liveness.progress", 1, "r1 halted: bad identity"}));
}

}  // namespace
}  // namespace bramah::sim
