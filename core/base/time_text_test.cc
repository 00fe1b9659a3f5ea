#include "core/base/time_text.h"

#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST(TimeTextTest, WritesSecondsWithoutTrailingZeros) {
  EXPECT_EQ(TimeText(0), "0s");
  EXPECT_EQ(TimeText(10 * kSecond), "10s");
  EXPECT_EQ(TimeText(17'250'000'001), "17.25s");
  EXPECT_EQ(TimeText(909'318'520), "0.909s");
  EXPECT_EQ(TimeText(-50 * kMillisecond), "-0.05s");
}

TEST(TimeTextTest, NeverShowsASmallDifferenceAsZero) {
  EXPECT_EQ(TimeText(318'520), "0.000318s");
  EXPECT_EQ(TimeText(1), "0.000000001s");
}

TEST(TimeTextTest, NamesAnUnboundedTime) {
  EXPECT_EQ(TimeText(kNever), "eternity");
  EXPECT_EQ(TimeText(kNever - kSecond), "eternity");
}

}  // namespace
}  // namespace bramah
