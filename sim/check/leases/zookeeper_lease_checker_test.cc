#include "sim/check/leases/zookeeper_lease_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/check/leases/testing/step_script.h"

namespace bramah::sim {
namespace {

using testing::HasSubstr;

// Session 7, with a timeout of 1,000, was opened at 100 by a leader that has no proof of its authority.
class ZooKeeperLeaseCheckerTest : public testing::Test, protected StepScript {
 public:
  void AfterStep(const LocalStep& step, Time elected_at) {
    if (const auto* segment = step.Received<v1::ZkSegment>()) checker_.Received(step.local, step.received.conn, *segment);
    step.ForEachEffect([&](const Transmission& sent) { checker_.Sent(step, sent.conn, *sent.As<v1::ZkSegment>(), &leader_); },
                       [&](const CoreEvent&) { checker_.Expires(step, SessionId(7), 1'000, elected_at); });
  }

 protected:
  ZooKeeperLeaseCheckerTest() {
    checker_.set_margin(kNever);
    EXPECT_EQ(Exchange(100, {4, 0}, {16, 0, 1, 0, 7}), "");
  }
  std::string SendEvent(Time now) {
    Send<v1::ZkSegment>(Bytes({4, 99}));
    return Play(now, *this, 0);
  }
  // Of 32-bit numbers below 256.
  static std::string Bytes(const std::vector<int>& numbers) {
    std::string text = "data: '";
    for (const int number : numbers) absl::StrAppend(&text, R"(\0\0\0\x)", absl::Hex(number, absl::kZeroPad2));
    return text + "'";
  }
  std::string Exchange(Time now, const std::vector<int>& received, const std::vector<int>& sent) {
    Receive<v1::ZkSegment>(Bytes(received));
    Send<v1::ZkSegment>(Bytes(sent));
    return Play(now, *this, 0);
  }
  std::string Expire(Time now, Time elected_at = 0) {
    Happen(CoreEvent::kSessionClosing);
    return Play(now, *this, elected_at);
  }

  static constexpr int kSetData = 5;
  static constexpr int kGetData = 4;
  LeaderLeaseChecker leader_{kHalvingSettings, ReplicaId(1), Term(1), 0};
  ZooKeeperLeaseChecker checker_{LeaseSettings()};
};

TEST_F(ZooKeeperLeaseCheckerTest, TheTimeoutCountsFromTheLatestRequestThatWasAnswered) {
  EXPECT_EQ(Exchange(200, {8, 1}, {}), "");
  EXPECT_EQ(Exchange(300, {kSetData}, {}), "");
  EXPECT_EQ(Exchange(400, {8, 2, kSetData}, {4, 1}), "");
  EXPECT_THAT(Expire(1'299), HasSubstr("before its timeout"));
  EXPECT_EQ(Expire(1'300), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, ANewMasterWaitsAFullTimeout) {
  checker_.set_margin(0);
  EXPECT_THAT(Expire(2'999, /*elected_at=*/2'000), HasSubstr("before its timeout"));
  EXPECT_EQ(Expire(3'000, /*elected_at=*/2'000), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, ANewMasterWaitsForWhatItsPredecessorMayHaveSent) {
  checker_.set_margin(500);
  checker_.TakeOver(Position(7));
  EXPECT_THAT(Expire(3'332, /*elected_at=*/2'000), HasSubstr("before its timeout"));
  EXPECT_EQ(Expire(3'333, /*elected_at=*/2'000), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, AHandshakeThatWaitedForTheElectionOpensASessionWithoutAPredecessor) {
  checker_.set_margin(500);
  checker_.TakeOver(Position(6));
  EXPECT_THAT(Expire(2'999, /*elected_at=*/2'000), HasSubstr("before its timeout"));
  EXPECT_EQ(Expire(3'000, /*elected_at=*/2'000), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, AnEventPromisesFiveSixthsOfTheTimeout) {
  EXPECT_EQ(SendEvent(500), "");
  EXPECT_THAT(Expire(1'332), HasSubstr("before its timeout"));
  EXPECT_EQ(Expire(1'333), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, ASilentClientGetsNoEvent) {
  EXPECT_EQ(SendEvent(100 + kMillisecond / 2), "");  // the handshake named 1 ms
  EXPECT_THAT(SendEvent(101 + kMillisecond / 2), HasSubstr("has been silent"));
}

TEST_F(ZooKeeperLeaseCheckerTest, SendingNeedsARecentMajority) {
  checker_.set_margin(1'000);
  EXPECT_THAT(SendEvent(5'000), HasSubstr("last confirmed"));
  Receive<v1::ZkSegment>(R"(data: '\0\0\0\10\0\0\0\1\377\377\377\365')");  // closeSession
  EXPECT_EQ(SendEvent(5'001), "");
}

TEST_F(ZooKeeperLeaseCheckerTest, AReadNeedsAuthority) {
  EXPECT_THAT(Exchange(200, {8, 1, kGetData}, {4, 1}), HasSubstr("without proof"));
}

TEST_F(ZooKeeperLeaseCheckerTest, OnlyAHindranceExplainsAReadThatWaitsForMoreThanASecond) {
  const auto read_takes = [this](Time arrival, Duration delay) {
    EXPECT_EQ(Exchange(arrival, {8, 1, kGetData}, {}), "");
    return Exchange(arrival + delay, {}, {4, 1});
  };
  EXPECT_THAT(read_takes(200, kSecond + 1), HasSubstr("delays a ZooKeeper read"));
  // This leader never has proof of its authority, so that report is left when the delay passes.
  EXPECT_THAT(read_takes(2 * kSecond, kSecond), HasSubstr("without proof"));
  checker_.Begin(5 * kSecond, /*may_read_at_once=*/false);
  EXPECT_THAT(read_takes(4 * kSecond, 2 * kSecond), HasSubstr("without proof"));
}

}  // namespace
}  // namespace bramah::sim
