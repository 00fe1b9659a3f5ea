#include "core/client/session/cache_lease.h"

#include <gtest/gtest.h>

#include "core/base/keyed.h"

namespace bramah::client {
namespace {

constexpr Duration kGranted = 300 * kMillisecond;

TEST(ClientCacheLease, CountsFromTheQuestion) {
  CacheLease lease;
  lease.Asked(1'000, 1, 5'000);
  lease.Answered(1, kGranted, 0, 2'000);
  EXPECT_EQ(lease.end(), 1'000 + kGranted);
  EXPECT_EQ(lease.ask_at(), 1'000 + kGranted / 2);
}

// [L7] Whatever the two clocks do within their bound, the client stops before the master's authority ends.
TEST(ClientCacheLease, EndsBeforeTheAuthorityOfWhoGrantedIt) {
  constexpr int64_t kRho = 1'000;
  for (uint64_t i = 0; i < 1'000; ++i) {
    const Duration flight = Between(Draw(7, 1, i, 0), 0, kSecond);
    const Duration granted = Between(Draw(7, 1, i, 1), 1, 10 * kSecond);
    CacheLease lease;
    lease.Asked(0, 1, 0);
    lease.Answered(1, granted, kRho, 0);
    // The slowest clock of a client, the fastest of a master; real time begins with the question.
    const double trusted = static_cast<double>(lease.end()) / (1 - 1e-6 * kRho);
    const double authority = static_cast<double>(flight) + static_cast<double>(granted) / (1 + 1e-6 * kRho);
    EXPECT_LE(trusted, authority + 1e-3) << flight << " " << granted;
  }
}

TEST(ClientCacheLease, ARefusalChangesNothingButWhenToAskAgain) {
  CacheLease lease;
  lease.Asked(1'000, 1, 5'000);
  EXPECT_EQ(lease.ask_at(), 5'000);
  lease.Answered(1, 0, 0, 2'000);
  EXPECT_EQ(lease.ask_at(), 2'000);
  EXPECT_EQ(lease.end(), INT64_MIN);
}

TEST(ClientCacheLease, OnlyTheAnswerToTheLatestQuestionCounts) {
  CacheLease lease;
  lease.Answered(0, kGranted, 0, 0);
  lease.Asked(1'000, 1, 0);
  lease.Asked(2'000, 2, 0);
  lease.Answered(1, kGranted, 0, 0);
  EXPECT_EQ(lease.end(), INT64_MIN);
  lease.Answered(2, kGranted, 0, 0);
  lease.Answered(2, 2 * kGranted, 0, 0);
  EXPECT_EQ(lease.end(), 2'000 + kGranted);
}

TEST(ClientCacheLease, WhatIsNoGrantIsIgnored) {
  CacheLease lease;
  lease.Asked(1'000, 1, 0);
  lease.Answered(1, -1, 0, 0);
  lease.Answered(1, INT64_MAX, 0, 0);
  lease.Answered(1, kGranted, kMillion, 0);
  EXPECT_EQ(lease.end(), INT64_MIN);
}

TEST(ClientCacheLease, AnAnswerNeverTakesBackWhatWasGranted) {
  CacheLease lease;
  lease.Asked(1'000, 1, 0);
  lease.Answered(1, kGranted, 0, 0);
  lease.Asked(1'001, 2, 0);
  lease.Answered(2, 1, 0, 0);
  EXPECT_EQ(lease.end(), 1'000 + kGranted);
}

}  // namespace
}  // namespace bramah::client
