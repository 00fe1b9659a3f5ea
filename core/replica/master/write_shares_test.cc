#include "core/replica/master/write_shares.h"

#include <gtest/gtest.h>

namespace bramah::replica {
namespace {

constexpr uint32_t kEach = 512;
constexpr uint64_t kBytes = 64 << 20;
constexpr uint64_t kPlaces = 4'096;

TEST(WriteShares, OneSessionHasItsOwnBound) {
  WriteShares shares(kEach, kBytes);
  for (uint32_t i = 0; i < kEach; ++i) {
    ASSERT_TRUE(shares.Admits(SessionId(1), 100, kPlaces - i));
    shares.Begin(SessionId(1), 100);
  }
  EXPECT_FALSE(shares.Admits(SessionId(1), 100, kPlaces - kEach));
  EXPECT_TRUE(shares.Admits(SessionId(2), 100, kPlaces - kEach));
  shares.End(SessionId(1), 100);
  EXPECT_TRUE(shares.Admits(SessionId(1), 100, kPlaces - kEach + 1));
}

// Takes as much as it can, command by command in turn.
uint64_t LeftBy(uint64_t greedy, uint64_t bytes) {
  WriteShares shares(kEach, kBytes);
  uint64_t taken = 0;
  for (bool any = true; any;) {
    any = false;
    for (uint64_t session = 1; session <= greedy; ++session) {
      if (!shares.Admits(SessionId(session), bytes, kPlaces - taken)) continue;
      shares.Begin(SessionId(session), bytes);
      ++taken;
      any = true;
    }
  }
  EXPECT_TRUE(shares.Admits(SessionId(greedy + 1), bytes, kPlaces - taken)) << greedy << " leave no room";
  return kPlaces - taken;
}

TEST(WriteShares, HoweverManyAreGreedySomebodyElseFindsRoom) {
  for (const uint64_t greedy : {1, 8, 20, 200}) EXPECT_GE(LeftBy(greedy, 1), kPlaces / (greedy + 1));
  for (const uint64_t greedy : {1, 8, 20, 200}) LeftBy(greedy, 256 << 10);
}

TEST(WriteShares, WhatEndedIsForgotten) {
  WriteShares shares(kEach, 1'000);
  shares.Begin(SessionId(1), 500);
  EXPECT_FALSE(shares.Admits(SessionId(1), 1, kPlaces));
  EXPECT_FALSE(shares.Admits(SessionId(2), 501, kPlaces));
  shares.End(SessionId(1), 500);
  EXPECT_TRUE(shares.Admits(SessionId(1), 1'000, kPlaces));
}

}  // namespace
}  // namespace bramah::replica
