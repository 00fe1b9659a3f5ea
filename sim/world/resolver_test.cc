#include "sim/world/resolver.h"

#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(ResolverTest, ADialWaitsForASlowAnswerOnlyIfNoAddressIsKnown) {
  Resolver resolver;
  EXPECT_EQ(resolver.Dial(0, ConnId(1), "r1", {"r1"}, kSecond).wait, kSecond);
  const Resolver::Route next = resolver.Dial(kSecond, ConnId(3), "r1", {}, kSecond);
  EXPECT_EQ(next.wait, AddressBook::kPatience);
  EXPECT_EQ(next.address, "r1");
}

// The book takes an equal greeting from another address for a move.
TEST(ResolverTest, CountsTheDialsInARowThatMissAReachedAddress) {
  Resolver resolver;
  resolver.Dial(0, ConnId(1), "r1", {"r1"}, 0);
  resolver.Greeted(0, ConnId(1), v1::Hello());
  ASSERT_TRUE(resolver.Knows("r1"));
  resolver.Dial(1, ConnId(3), "r1", {"r2"}, 0);
  EXPECT_EQ(resolver.MissesOf("r1"), 0);
  resolver.Dial(1, ConnId(3), "r1", {"r2"}, 0);
  EXPECT_EQ(resolver.MissesOf("r1"), 1);
  resolver.Greeted(1, ConnId(3), v1::Hello());
  resolver.Dial(2, ConnId(5), "r1", {"r2"}, 0);
  EXPECT_EQ(resolver.MissesOf("r1"), 2);
  for (int turn = 0; turn < 2; ++turn) resolver.Dial(3, ConnId(7), "r1", {"r1"}, 0);
  EXPECT_EQ(resolver.MissesOf("r1"), 0);
}

TEST(ResolverTest, ANameHasASuccessorOnlyAfterAMinuteAtAnotherServer) {
  Resolver resolver;
  uint64_t conn = 1;
  const auto reach = [&](Time now, const std::string& address) {
    const auto dial = [&] { return resolver.Dial(now, ConnId(conn += 2), "r1", {address}, 0).address == address; };
    EXPECT_TRUE(dial() || dial());
    resolver.Greeted(now, ConnId(conn), v1::Hello());
    return resolver.HasSuccessor("r1");
  };
  EXPECT_FALSE(reach(0, "r1"));
  EXPECT_FALSE(reach(kSecond, "r2"));
  EXPECT_FALSE(reach(2 * kSecond, "r1"));
  EXPECT_FALSE(reach(3 * kSecond, "r2"));
  EXPECT_FALSE(reach(62 * kSecond, "r2"));
  EXPECT_TRUE(reach(63 * kSecond, "r2"));
}

}  // namespace
}  // namespace bramah::sim
