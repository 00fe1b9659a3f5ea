#include "core/admission/overload.h"

#include <gtest/gtest.h>

namespace bramah::admission {
namespace {

constexpr Duration kLeaseLength = 12 * kSecond;

TEST(Overload, CreditsTheLongestWaitAsFarAsItFallsIntoTheLease) {
  Overload overload;
  overload.Report(Scope::kAll, 4 * kSecond, 3 * kSecond);
  overload.Report(Scope::kAll, 5 * kSecond, 49 * kMillisecond);
  overload.Report(Scope::kAll, 8 * kSecond, kSecond);
  overload.Report(Scope::kAll, 8 * kSecond, kSecond / 2);
  EXPECT_EQ(overload.total(), 4 * kSecond);
  for (const auto& [end, credit] : {std::pair(12, 3), {14, 2}, {17, 1}, {19, 1}, {20, 0}})
    EXPECT_EQ(overload.Postponed(end * kSecond, kLeaseLength), (end + credit) * kSecond);
}

TEST(Overload, ShortWaitsDoNotAddUp) {
  Overload overload;
  for (int second = 1; second <= 1'000; ++second) overload.Report(Scope::kAll, second * kSecond, kSecond);
  EXPECT_EQ(overload.Postponed(kLeaseLength, kLeaseLength), kLeaseLength + kSecond);
}

TEST(Overload, NoReportCountsForMoreThanTheBound) {
  Overload overload;
  overload.Report(Scope::kUnplaced, 100 * kSecond, INT64_MIN);
  overload.Report(Scope::kUnplaced, 100 * kSecond, INT64_MAX);
  EXPECT_EQ(overload.LongestSince(Scope::kUnplaced, 0), 45 * kSecond);
}

TEST(Overload, AWaitCountsOnlyInItsScope) {
  Overload overload;
  overload.Report(Scope::kZooKeeper, 5 * kSecond, kSecond);
  EXPECT_EQ(overload.Postponed(kLeaseLength, kLeaseLength, Scope::kZooKeeper), kLeaseLength + kSecond);
  EXPECT_EQ(overload.Postponed(kLeaseLength, kLeaseLength, Scope::kNative, Scope::kUnplaced), kLeaseLength);
}

TEST(Overload, LateSessionsShowAQueueIfTheyAreManyOrTheProcessIsBusy) {
  const auto credit = [](int sessions, Duration apart, Duration left, Duration late = 0) {
    Overload overload;
    overload.Report(Scope::kAll, 0, late);
    for (int i = 0; i < 100; ++i)
      overload.OnReconnect(Scope::kNative, i * apart, SessionId(1 + i % sessions), i * apart + left, kLeaseLength);
    return overload.LongestSince(Scope::kNative, -kLeaseLength);
  };
  EXPECT_EQ(credit(16, 0, kSecond), 11 * kSecond);
  EXPECT_EQ(credit(15, 0, kSecond), 0);
  EXPECT_EQ(credit(1, 0, kSecond, kSecond / 10), 11 * kSecond);
  EXPECT_EQ(credit(100, kSecond, kSecond), 0);
  EXPECT_EQ(credit(100, 0, 3 * kSecond), 0);
}

}  // namespace
}  // namespace bramah::admission
