#include "core/admission/door.h"

#include "gtest/gtest.h"

namespace bramah::admission {
namespace {

enum Kind { kNew, kKnown, kAsking };

v1::Hello HelloOf(Kind kind, const std::string& principal) {
  v1::Hello hello;
  hello.set_role(v1::Hello::CLIENT);
  hello.set_principal(principal);
  if (kind != kAsking) hello.set_nonce_high(5);
  if (kind == kKnown) hello.set_session(9);
  return hello;
}

Limits Small(size_t clients, size_t spare) {
  Limits limits;
  limits.clients = clients;
  limits.spare = spare;
  return limits;
}

class DoorTest : public testing::Test {
 protected:
  DoorTest() : door_(3, Small(8, 2)) {}

  // How many of `count` more come in; each of a principal of its own unless one is named.
  int Come(int count, Kind kind, const std::string& principal = "") {
    int entered = 0;
    for (int i = 0; i < count; ++i) {
      const std::string who = principal.empty() ? "p" + std::to_string(next_) : principal;
      const auto refusal = door_.Enter(ConnId(next_++), HelloOf(kind, who), sessions_);
      if (refusal.has_value()) {
        reason_ = refusal->reason();
        EXPECT_EQ(refusal->code(), v1::LIMIT_REACHED);
      } else {
        ++entered;
      }
    }
    return entered;
  }

  Door door_;
  uint64_t next_ = 2;
  uint64_t sessions_ = 0;
  std::string reason_;
};

TEST_F(DoorTest, WhoCameInEarlyGetsNoSessionWhenThereAreEnough) {
  EXPECT_EQ(Come(2, kNew), 2);
  EXPECT_FALSE(door_.AskForSession(ConnId(2), 7).has_value());
  door_.HasSession(ConnId(2));
  EXPECT_TRUE(door_.AskForSession(ConnId(3), 8).has_value());
  EXPECT_FALSE(door_.AskForSession(ConnId(2), 8).has_value()) << "it repeats itself";
}

TEST_F(DoorTest, TellsWhoComesTooLateWhyAndWhatToDo) {
  EXPECT_EQ(Come(20, kNew), 8);
  EXPECT_EQ(reason_, "replica 3 has no room for more than 8 clients; let programs share sessions");
  EXPECT_EQ(door_.refused_full(), 12u);
  door_.Leave(ConnId(2));
  door_.Leave(ConnId(2));
  EXPECT_EQ(Come(20, kNew), 1);
}

TEST_F(DoorTest, KeepsAPlaceForEverySessionThatIsElsewhere) {
  sessions_ = 6;  // of clients that were connected to the former master
  EXPECT_EQ(Come(20, kNew), 2);
  EXPECT_EQ(Come(6, kKnown), 6);
  EXPECT_EQ(Come(1, kNew), 0);
}

TEST_F(DoorTest, ASessionThatIsMadeHereIsNotExpectedOnceMore) {
  for (int i = 1; i <= 8; ++i) {
    ASSERT_EQ(Come(1, kNew), 1) << i;
    sessions_ = i;
    door_.HasSession(ConnId(next_ - 1));
    door_.HasSession(ConnId(next_ - 1));
  }
  EXPECT_EQ(Come(1, kNew), 0);
  door_.Leave(ConnId(2));
  EXPECT_EQ(Come(1, kNew), 0);  // its client may come back as long as the session lives
  --sessions_;
  EXPECT_EQ(Come(1, kNew), 1);
}

TEST_F(DoorTest, AFullReplicaCanBeAskedHowItIs) {
  EXPECT_EQ(Come(8, kNew), 8);
  EXPECT_EQ(Come(9, kAsking), 2);
}

TEST_F(DoorTest, OnePrincipalHasHalfOfThePlaces) {
  EXPECT_EQ(Come(8, kNew, "fleet"), 4);
  EXPECT_EQ(reason_, "replica 3 has no room for more than 4 clients of one principal; let programs share sessions");
  EXPECT_EQ(door_.refused_principal(), 4u);
  EXPECT_EQ(Come(8, kNew, "ann"), 4);
}

// They had their places under a former master, and others may have been faster here.
TEST_F(DoorTest, SessionsOfOnePrincipalAreAllLetIn) {
  sessions_ = 4;
  EXPECT_EQ(Come(4, kNew, "fleet"), 4);
  EXPECT_EQ(Come(4, kKnown, "fleet"), 4);
}

TEST_F(DoorTest, ReplicasAlwaysComeInAndTakeNoPlace) {
  EXPECT_EQ(Come(8, kNew), 8);
  v1::Hello peer;
  peer.set_role(v1::Hello::PEER);
  EXPECT_FALSE(door_.Enter(ConnId(100), peer, 0).has_value());
  door_.Leave(ConnId(100));
  EXPECT_EQ(door_.clients(), 8u);
}

TEST(LimitsTest, TheReasonNamesTheLimitOfOpenFilesWhereThatIsTheCause) {
  Door door(1, {.clients = 752, .few_descriptors = true});
  std::string reason;
  for (uint64_t i = 0; i < 800 && reason.empty(); ++i) {
    const auto refusal = door.Enter(ConnId(2 * i + 2), HelloOf(kNew, std::to_string(i)), 0);
    if (refusal.has_value()) reason = refusal->reason();
  }
  EXPECT_EQ(reason, "replica 1 has no room for more than 752 clients; raise its limit of open files (ulimit -n)");
}

}  // namespace
}  // namespace bramah::admission
