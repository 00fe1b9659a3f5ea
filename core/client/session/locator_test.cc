#include "core/client/session/locator.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace bramah::client {
namespace {

ClientConfig ThreeEndpoints() {
  ClientConfig config;
  config.endpoints = {"a:1", "b:1", "c:1"};
  return config;
}

TEST(Locator, StartsAnywhereInTheListAndGoesRound) {
  const ClientConfig config = ThreeEndpoints();
  std::set<std::string> first;
  for (uint64_t seed = 0; seed < 32; ++seed) {
    Locator locator(&config);
    locator.Seed(seed);
    first.insert(locator.endpoint());
    std::set<std::string> seen = {locator.endpoint()};
    for (int turn = 0; turn < 2; ++turn) {
      locator.Fail(0);
      seen.insert(locator.endpoint());
    }
    EXPECT_EQ(seen.size(), 3u);
  }
  EXPECT_EQ(first.size(), 3u);
}

TEST(Locator, DoesNotReturnAtOnceToAHintedReplicaThatIsNotMaster) {
  const ClientConfig config = ThreeEndpoints();
  for (uint64_t seed = 0; seed < 8; ++seed) {
    for (const std::string& hint : config.endpoints) {
      Locator locator(&config);
      locator.Seed(seed);
      if (!locator.NotMaster(0, hint)) continue;
      EXPECT_FALSE(locator.NotMaster(0, ""));
      EXPECT_NE(locator.endpoint(), hint);
      std::set<std::string> seen;
      for (int turn = 0; turn < 3; ++turn) {
        locator.Fail(0);
        seen.insert(locator.endpoint());
      }
      EXPECT_EQ(seen.size(), 3u);
    }
  }
}

TEST(Locator, BacksOffDoublingWithJitterUpToTheMaximum) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  Duration full = config.retry_min;
  for (int failure = 0; failure < 40; ++failure) {
    locator.Fail(1'000);
    const Duration wait = locator.dial_at() - 1'000;
    EXPECT_GE(wait, full / 2);
    EXPECT_LE(wait, full);
    full = std::min(2 * full, config.retry_max);
  }
  locator.Succeed();
  locator.Fail(1'000);
  EXPECT_LE(locator.dial_at() - 1'000, config.retry_min);
}

TEST(Locator, JitterDiffersBetweenClients) {
  const ClientConfig config = ThreeEndpoints();
  std::set<Time> waits;
  for (uint64_t seed = 0; seed < 16; ++seed) {
    Locator locator(&config);
    locator.Seed(seed);
    locator.Fail(0);
    waits.insert(locator.dial_at());
  }
  EXPECT_GT(waits.size(), 12u);
}

TEST(Locator, FollowsAHintAtOnceButNotASecondOne) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  const std::string first = locator.endpoint();
  EXPECT_TRUE(locator.NotMaster(1'000, "x:1"));
  EXPECT_EQ(locator.endpoint(), "x:1");
  EXPECT_EQ(locator.dial_at(), 1'000);
  EXPECT_FALSE(locator.NotMaster(1'000, "y:1"));
  EXPECT_NE(locator.endpoint(), "y:1");
  EXPECT_NE(locator.endpoint(), first);
  EXPECT_GT(locator.dial_at(), 1'000);
  EXPECT_TRUE(locator.NotMaster(2'000, "y:1"));  // this one is the list's word, not a hint's
}

// Two deposed masters that name each other are left behind [CL-03].
TEST(Locator, EveryEndpointIsTriedAlthoughHintsPointInACircle) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  std::set<std::string> tried;
  for (int turn = 0; turn < 12; ++turn) {
    tried.insert(locator.endpoint());
    locator.NotMaster(turn, locator.endpoint() == "a:1" ? "b:1" : "a:1");
  }
  EXPECT_EQ(tried, (std::set<std::string>{"a:1", "b:1", "c:1"}));
}

TEST(Locator, TriesAllMembersFirstAndThenOneAfterEachOtherEndpoint) {
  ClientConfig config;
  config.endpoints = {"m1", "x1", "x2", "m2", "x3", "x4", "x5", "m3"};
  const std::set<std::string> members = {"m1", "m2", "m3"};
  for (uint64_t seed = 0; seed < 16; ++seed) {
    Locator locator(&config);
    locator.Seed(seed);
    locator.Learn({members.begin(), members.end()});
    std::set<std::string> tried;
    const auto next_is_member = [&] {
      locator.Fail(0);
      return members.contains(*tried.insert(locator.endpoint()).first);
    };
    for (size_t turn = 0; turn < members.size(); ++turn) next_is_member();
    EXPECT_EQ(tried, members);
    for (size_t turn = 0; turn < config.endpoints.size(); ++turn) {
      if (next_is_member()) continue;
      EXPECT_TRUE(next_is_member());
    }
    EXPECT_EQ(tried.size(), config.endpoints.size()) << "the cell may have moved to any of them";
  }
}

TEST(Locator, ANewSessionSoonTriesBothARecordedMemberAndAnotherEndpoint) {
  ClientConfig config;
  config.endpoints = {"m1", "x1", "x2", "m2", "x3", "m3"};
  const std::set<std::string> members = {"m1", "m2", "m3"};
  Locator locator(&config);
  std::set<std::string> others;
  for (int opening = 0; opening < 32; ++opening) {
    locator.StartFrom({members.begin(), members.end()});
    locator.Fail(0);
    EXPECT_TRUE(members.contains(locator.endpoint()));
    locator.Fail(0);
    others.insert(locator.endpoint());
  }
  EXPECT_EQ(others, (std::set<std::string>{"x1", "x2", "x3"}));
}

TEST(Locator, AHintThatProvedRightMayBeFollowedByAnother) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  locator.NotMaster(0, "x:1");
  locator.Succeed();
  EXPECT_TRUE(locator.NotMaster(0, "y:1"));
}

TEST(Locator, UselessHintsCountAsNone) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  EXPECT_FALSE(locator.NotMaster(0, ""));
  EXPECT_FALSE(locator.NotMaster(0, locator.endpoint()));
  EXPECT_FALSE(locator.NotMaster(0, std::string(10'000, 'x')));
}

TEST(Locator, WithoutEndpointsThereIsNothingToDial) {
  const ClientConfig config;
  Locator locator(&config);
  locator.Seed(1);
  locator.Fail(0);
  EXPECT_TRUE(locator.endpoint().empty());
}

TEST(Locator, StaysWithALoadBalancerWhileTheMastersEndpointIsOutOfReach) {
  ClientConfig config;
  config.endpoints = {"balancer:1"};
  Locator locator(&config);
  locator.Seed(1);
  int inner_tries = 0;
  for (int turn = 0; turn < 90; ++turn) {
    if (locator.endpoint() == "inner:1") {
      ++inner_tries;
      locator.Fail(0);
    } else {
      locator.Greeted();
      locator.NotMaster(0, "inner:1");
    }
    EXPECT_LE(locator.dial_at(), 2 * config.retry_min);
  }
  EXPECT_GE(inner_tries, 2) << "it may become reachable";
  EXPECT_LE(inner_tries, 10);
}

TEST(Locator, BacksOffFromABusyMasterAlthoughOthersAnswerQuickly) {
  const ClientConfig config = ThreeEndpoints();
  Locator locator(&config);
  locator.Seed(1);
  const std::string master = locator.endpoint();
  locator.Fail(0);
  for (int timeouts = 0; timeouts < 6; ++timeouts) {
    if (locator.endpoint() != master) locator.NotMaster(0, master);
    EXPECT_EQ(locator.timeouts(), timeouts);
    locator.TimedOut();
    locator.Fail(0);
  }
  EXPECT_GE(locator.dial_at(), config.stall / 2);
  EXPECT_LE(locator.dial_at(), config.stall);
  locator.NotMaster(0, "");  // it is the master no longer
  while (locator.endpoint() != master) locator.Fail(0);
  EXPECT_EQ(locator.timeouts(), 0);
}

}  // namespace
}  // namespace bramah::client
