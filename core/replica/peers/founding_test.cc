#include "core/replica/peers/founding.h"

#include <gtest/gtest.h>

#include <vector>

namespace bramah::replica {
namespace {

ServerConfig FounderOf(const std::vector<uint32_t>& ids) {
  ServerConfig config;
  config.self = ReplicaId(1);
  config.founding.wait = kSecond;
  for (const uint32_t id : ids) config.bootstrap.add_members()->set_id(id);
  return config;
}

class FoundingTest : public testing::Test {
 protected:
  FoundingTest() {
    founding_.Start(0, /*claimed=*/false);
    other_.set_member(2);
  }

  ServerConfig config_ = FounderOf({1, 2, 3});
  Founding founding_{&config_};
  v1::Hello other_;
};

TEST_F(FoundingTest, ListensFirst) {
  EXPECT_EQ(founding_.standing(kSecond - 1), v1::STANDING_LISTENING);
  EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_MEMBER);
}

TEST_F(FoundingTest, CanBeForbidden) {
  config_.founding.allowed = false;
  EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_NEVER_FOUND);
}

TEST_F(FoundingTest, AClaimLastsAlsoAcrossARestart) {
  other_.set_cell_id(7);
  founding_.Hear(0, other_, /*dialled=*/ReplicaId(2));
  EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_CLAIMED);
  EXPECT_EQ(founding_.met(kSecond), ReplicaId(2));
  Founding restarted(&config_);
  restarted.Start(0, /*claimed=*/true);
  EXPECT_EQ(restarted.standing(kSecond), v1::STANDING_CLAIMED);
}

TEST_F(FoundingTest, ACellThatExpectsAnotherMemberHereClaimsNothing) {
  other_.set_cell_id(7);
  other_.set_dialled(5);
  founding_.Hear(0, other_, /*dialled=*/ReplicaId());
  EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_MEMBER);
}

TEST_F(FoundingTest, WaitsUntilTheFoundersAgreeOnMembersAndOperators) {
  ServerConfig with_operators = config_;
  with_operators.operators = {"ann"};
  for (const ServerConfig& theirs : {FounderOf({1, 2}), with_operators}) {
    other_.set_founders(FoundersHash(theirs));
    founding_.Hear(0, other_, /*dialled=*/ReplicaId(2));
    EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_OTHER_FOUNDERS);
    other_.set_founders(FoundersHash(FounderOf({3, 2, 1})));
    founding_.Hear(0, other_, /*dialled=*/ReplicaId(2));
    EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_MEMBER);
  }
}

// [D-77]
TEST_F(FoundingTest, ForgetsTheListOfAReplicaThatIsNoFounderOnceThatFallsSilent) {
  other_.set_founders(FoundersHash(FounderOf({1, 4})));
  for (const uint32_t id : {4, 2}) {
    other_.set_member(id);
    founding_.Hear(kSecond, other_, /*dialled=*/ReplicaId());
    EXPECT_EQ(founding_.standing(6 * kSecond - 1), v1::STANDING_OTHER_FOUNDERS);
    EXPECT_EQ(founding_.standing(6 * kSecond), id == 4 ? v1::STANDING_MEMBER : v1::STANDING_OTHER_FOUNDERS);
  }
}

// [D-126]
TEST_F(FoundingTest, WithAllItNeedsTheLatestGreetingOfEachMemberToBeThatOfAnUnclaimedFounder) {
  config_.founding.with_all = true;
  const auto greeting = [this](uint32_t member) {
    v1::Hello hello;
    hello.set_member(member);
    hello.set_unclaimed(true);
    hello.set_founders(FoundersHash(config_));
    return hello;
  };
  founding_.Hear(0, greeting(2), ReplicaId(2));
  EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_AWAITS_FOUNDERS);
  EXPECT_EQ(founding_.FirstAwaited(), ReplicaId(3));
  v1::Hello claimed = greeting(3);
  claimed.clear_unclaimed();
  v1::Hello spare = greeting(3);
  spare.clear_founders();
  v1::Hello successor = spare;
  successor.set_member(19);
  for (const v1::Hello& theirs : {claimed, spare, successor}) {
    founding_.Hear(0, greeting(3), ReplicaId());
    EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_MEMBER);
    founding_.Hear(0, theirs, ReplicaId(3));
    EXPECT_EQ(founding_.standing(kSecond), v1::STANDING_AWAITS_FOUNDERS) << theirs.ShortDebugString();
  }
}

}  // namespace
}  // namespace bramah::replica
