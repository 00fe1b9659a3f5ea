#include "core/admission/response_windows.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bramah::admission {
namespace {

// [D-129]
class ResponseWindowsTest : public testing::Test {
 protected:
  static constexpr ConnId kClient{2};

  ResponseWindowsTest() { windows_.Enter(kClient, /*lease=*/0); }

  // Answers reads of this size until the window is closed, and returns how many.
  int Fill(size_t bytes) {
    v1::Outcome outcome;
    outcome.set_contents(std::string(bytes, 'x'));
    int count = 0;
    for (; count < 1'000 && !windows_.MustWait(kClient, v1::GET_CONTENTS); ++count)
      windows_.Answered(now_, kClient, outcome, out_);
    return count;
  }
  // The client answers all Pings, each after this time.
  void Acknowledge(Duration after) {
    for (std::vector<uint64_t> pings = TakePings(); !pings.empty(); pings = TakePings()) {
      now_ += after;
      for (const uint64_t number : pings) windows_.OnAcknowledged(now_, kClient, number, out_);
    }
  }
  std::vector<uint64_t> TakePings() {
    std::vector<uint64_t> numbers;
    for (const Effects::Ref ref : out_.ops()) numbers.push_back(static_cast<const v1::Ping*>(out_.send(ref).body)->number());
    out_.Clear();
    return numbers;
  }
  void Defer(uint64_t id) {
    v1::Request request;
    request.set_id(id);
    windows_.Defer(kClient, request);
  }

  ResponseWindows windows_{ByteWindow::kLimitMax, /*mark=*/0};
  Effects out_;
  Time now_ = 0;
};

TEST_F(ResponseWindowsTest, AFastClientGetsMoreAtATimeAndASlowOneOneResponse) {
  constexpr size_t kFile = 256 << 10;
  EXPECT_EQ(Fill(kFile), 1);
  for (int round = 0; round < 10; ++round) {
    Acknowledge(kMillisecond);
    EXPECT_LE(Fill(kFile), 16);
  }
  Acknowledge(kMillisecond);
  EXPECT_GE(Fill(kFile), 8);
  for (int round = 0; round < 10; ++round) {
    Acknowledge(kSecond);
    Fill(kFile);
  }
  Acknowledge(kSecond);
  EXPECT_EQ(Fill(kFile), 1);
}

TEST_F(ResponseWindowsTest, ShortResponsesNeverWaitAndNeedNoPing) {
  EXPECT_EQ(Fill(100), 1'000);
  EXPECT_TRUE(TakePings().empty());
  Fill(1 << 20);
  EXPECT_FALSE(windows_.MustWait(kClient, v1::GET_STAT));
  EXPECT_FALSE(windows_.MustWait(ConnId(4), v1::GET_CONTENTS));
  for (const v1::CommandKind kind : {v1::GET_CONTENTS_AT, v1::READ_DIR, v1::READ_DIR_AT, v1::GET_LOCKS, v1::GET_SESSIONS}) {
    EXPECT_TRUE(windows_.MustWait(kClient, kind)) << kind;
  }
}

TEST_F(ResponseWindowsTest, WaitingReadsGoOnInOrderEvenIfThePingWasLost) {
  Fill(1 << 20);
  out_.Clear();
  for (const uint64_t id : {7, 5, 7}) Defer(id);
  windows_.OnAcknowledged(now_, kClient, /*number=*/9, out_);
  EXPECT_FALSE(windows_.Next(kClient).has_value());
  v1::Ping list;
  windows_.ListWaiting(kClient, list, out_);
  EXPECT_EQ(list.waiting_size(), 2);
  Acknowledge(kMillisecond);
  EXPECT_EQ(windows_.Next(kClient).value_or(v1::Request()).id(), 7U);
  windows_.Leave(kClient);
  EXPECT_FALSE(windows_.Next(kClient).has_value());
}

}  // namespace
}  // namespace bramah::admission
