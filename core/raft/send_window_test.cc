#include "core/raft/send_window.h"

#include <gtest/gtest.h>

namespace bramah::raft {
namespace {

constexpr Duration kDelayMax = 60 * kMillisecond;

class SendWindowTest : public testing::Test {
 protected:
  // Fills the window, and acknowledges everything after `delay`. Returns the bytes that it took.
  uint64_t RoundTrip(Duration delay) {
    const uint64_t start = position_;
    while (window_.open()) {
      const uint64_t bytes = window_.message_bytes();
      window_.Sent(now_, position_ += bytes, bytes, 1);
    }
    window_.Acknowledged(now_ += delay, position_, kDelayMax);
    return position_ - start;
  }

  SendWindow window_;
  Time now_ = 0;
  uint64_t position_ = 0;
};

TEST_F(SendWindowTest, GrowsOnAFastLinkHoweverLong) {
  EXPECT_EQ(RoundTrip(kSecond), SendWindow::kLimitMin);
  for (int trip = 0; trip < 12; ++trip) RoundTrip(kSecond);
  EXPECT_EQ(RoundTrip(kSecond), SendWindow::kLimitMax);
}

TEST_F(SendWindowTest, HalvesWhenDataQueues) {
  for (int trip = 0; trip < 12; ++trip) RoundTrip(kMillisecond);
  RoundTrip(2 * kDelayMax);
  EXPECT_EQ(RoundTrip(2 * kDelayMax), SendWindow::kLimitMax / 2);
  for (int trip = 0; trip < 12; ++trip) RoundTrip(2 * kDelayMax);
  EXPECT_EQ(RoundTrip(2 * kDelayMax), SendWindow::kLimitMin);
}

TEST_F(SendWindowTest, DoesNotGrowWhileItIsHardlyUsed) {
  for (int message = 0; message < 1000; ++message) {
    window_.Sent(now_, position_ += 100, 100, 1);
    window_.Acknowledged(now_ += kMillisecond, position_, kDelayMax);
  }
  EXPECT_EQ(RoundTrip(kMillisecond), SendWindow::kLimitMin);
}

TEST_F(SendWindowTest, OnlyALaterRoundShowsALoss) {
  window_.Sent(0, 10, 10, 5);
  EXPECT_FALSE(window_.SentBefore(5));
  EXPECT_TRUE(window_.SentBefore(6));
  window_.Forget();
  EXPECT_FALSE(window_.SentBefore(6));
}

}  // namespace
}  // namespace bramah::raft
