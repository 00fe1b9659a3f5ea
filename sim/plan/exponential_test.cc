#include "sim/plan/exponential.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

TEST(ExponentialTest, IsTheMeanTimesTheNegativeLogarithmOfTheDraw) {
  struct Case {
    uint64_t draw;
    Duration expected;
  };
  // The values are ln 2, ln 10, ln 1000 and ln (10 / 9), times 10^9.
  for (const Case& each :
       {Case{uint64_t{1} << 63, 693'147'181}, Case{UINT64_MAX / 10, 2'302'585'093}, Case{UINT64_MAX / 1'000, 6'907'755'279},
        Case{UINT64_MAX / 10 * 9, 105'360'516}, Case{UINT64_MAX, 0}}) {
    EXPECT_LE(std::abs(Exponential(each.draw, kSecond) - each.expected), 5) << each.draw;
  }
}

TEST(ExponentialTest, TheSmallestDrawOfTheLargestMeanDoesNotOverflow) { EXPECT_EQ(Exponential(0, kTimeMax) / kTimeMax, 44); }

}  // namespace
}  // namespace bramah::sim
