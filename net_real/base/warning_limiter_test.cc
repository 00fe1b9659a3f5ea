#include "net_real/base/warning_limiter.h"

#include <string>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(WarningLimiterTest, AdmitsEachTextOnceAMinuteAndAHundredInAll) {
  WarningLimiter limiter;
  EXPECT_TRUE(limiter.Admits(0, "a"));
  EXPECT_FALSE(limiter.Admits(60 * kSecond, "a"));
  EXPECT_TRUE(limiter.Admits(61 * kSecond, "a"));
  int admitted = 0;
  for (int i = 0; i < 500; ++i) admitted += limiter.Admits(62 * kSecond, std::to_string(i)) ? 1 : 0;
  EXPECT_EQ(admitted, 99);
}

}  // namespace
}  // namespace bramah::net_real
