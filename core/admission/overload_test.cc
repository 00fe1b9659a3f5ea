#include "core/admission/overload.h"

#include <gtest/gtest.h>

namespace bramah::admission {
namespace {

constexpr Duration kLeaseLength = 12 * kSecond;

TEST(Overload, CountsOnlyWhatFallsIntoTheLeaseAndOverlapsOnce) {
  Overload overload;
  overload.OnTimer(2 * kSecond, kSecond);
  overload.OnTimer(3 * kSecond, kSecond);
  overload.OnTimer(5 * kSecond, 49 * kMillisecond);
  overload.OnTimer(8 * kSecond, kSecond);
  EXPECT_EQ(overload.total(), 5 * kSecond);
  for (const auto& [end, credit] : {std::pair(12, 5), {14, 4}, {17, 2}, {20, 1}, {21, 0}})
    EXPECT_EQ(overload.Postponed(end * kSecond, kLeaseLength), (end + credit) * kSecond);
}

TEST(Overload, ForgetsNothingThatCountsTowardsTheBound) {
  Overload overload;
  for (int second = 1; second <= 1'000; ++second) {
    overload.OnTimer(second * kSecond, kSecond / 10);
    ASSERT_EQ(overload.Postponed(kLeaseLength, kLeaseLength) - kLeaseLength, std::min(second * kSecond / 5, 45 * kSecond));
  }
}

TEST(Overload, OnlyManySessionsThatComeLateTogetherAreACrowd) {
  const auto total = [](int sessions, Duration apart, Duration left) {
    Overload overload;
    for (int i = 0; i < 100; ++i) overload.OnReconnect(i * apart, SessionId(1 + i % sessions), i * apart + left, kLeaseLength);
    return overload.total();
  };
  EXPECT_EQ(total(16, 0, kSecond), 4 * kSecond);
  EXPECT_EQ(total(15, 0, kSecond), 0);
  EXPECT_EQ(total(100, kSecond, kSecond), 0);
  EXPECT_EQ(total(100, 0, 3 * kSecond), 0);
}

}  // namespace
}  // namespace bramah::admission
