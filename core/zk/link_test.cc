#include "core/zk/link.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace bramah::zk {
namespace {

constexpr uint64_t kWindow = 64 << 10;

class LinkTest : public testing::Test {
 protected:
  void Acknowledge(uint64_t bytes) { link_.Receive({.consumed = bytes}, ConnId(1), out_); }

  Link link_{kWindow};
  Effects out_;
};

TEST_F(LinkTest, WithoutAWindowGrantsEverything) {
  Link unlimited;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(unlimited.Grant(1, 1 << 30), 1U << 30);
  EXPECT_EQ(unlimited.NextTurn(), 0U);
}

TEST_F(LinkTest, AnyNumberOfStreamsHaveTwoWindowsInTransitAtMost) {
  uint64_t sent = 0;
  for (uint64_t stream = 1; stream <= 10'000; ++stream) sent += link_.Grant(stream, stream % 2 == 0 ? 100'000 : 100);
  EXPECT_GT(sent, kWindow);
  EXPECT_LE(sent, 2 * kWindow);
  EXPECT_FALSE(link_.has_room());
}

TEST_F(LinkTest, APingOvertakesWaitingStreams) {
  ASSERT_EQ(link_.Grant(1, 10 * kWindow), kWindow);
  EXPECT_EQ(link_.Grant(2, kWindow), 0U);
  EXPECT_EQ(link_.Grant(3, 12), 12U);
}

TEST_F(LinkTest, BusyStreamsGetEqualShares) {
  for (uint64_t stream = 1; stream <= 4; ++stream) link_.Grant(stream, 10 * kWindow);
  std::map<uint64_t, uint64_t> sent;
  for (int round = 0; round < 100; ++round) {
    Acknowledge(kWindow / 4);
    while (const uint64_t stream = link_.NextTurn()) sent[stream] += link_.Grant(stream, 10 * kWindow);
  }
  ASSERT_EQ(sent.size(), 4U);
  for (const auto& [stream, bytes] : sent) EXPECT_NEAR(bytes, sent[1], kWindow / 8.0) << stream;
}

TEST_F(LinkTest, AcknowledgesEachQuarterOfAWindow) {
  const std::string data(kWindow / 8, 'x');
  for (int i = 0; i < 8; ++i) link_.Receive({.stream = 1, .data = data}, ConnId(1), out_);
  EXPECT_EQ(out_.ops().size(), 4U);
}

}  // namespace
}  // namespace bramah::zk
