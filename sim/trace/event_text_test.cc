#include "sim/trace/event_text.h"

#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(EventTextTest, MakesRawPositionsAndTimesReadable) {
  EXPECT_EQ(ReadableText("generation 281474976710672, until 2500000000 ns, 7 times"), "generation 1.16, until 2.5s, 7 times");
  EXPECT_EQ(ReadableText("digest 12345678901234567890 is wrong"), "digest 12345678901234567890 is wrong");
}

TEST(EventTextTest, RatesHaveNoTrailingZeros) {
  EXPECT_EQ(DriftText(100'000), "10 % fast");
  EXPECT_EQ(DriftText(-50), "0.005 % slow");
}

}  // namespace
}  // namespace bramah::sim
