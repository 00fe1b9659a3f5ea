#include "cli/daemon/health.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(HealthTest, ADaemonIsStuckAfterFiveSecondsAndTwoTimeouts) {
  EXPECT_EQ(WhyStuck(25 * kSecond, 10 * kSecond), "");
  EXPECT_NE(WhyStuck(25 * kSecond + 1, 10 * kSecond), "");
}

}  // namespace
}  // namespace bramah::cli
