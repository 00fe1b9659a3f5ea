// The window of unanswered requests, and when a request is sent again [D-129].
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

class ClientSending : public testing::Test {
 protected:
  static constexpr size_t kLargeBytes = 256 << 10;

  ClientSending() { h_.OpenSession(); }

  void Write(int files, size_t bytes) {
    for (int i = 0; i < files; ++i) {
      v1::Command write;
      write.set_kind(v1::SET_CONTENTS_AT);
      write.set_path("/f" + std::to_string(h_.calls));
      write.set_contents(std::string(bytes, 'x'));
      h_.Call(write);
    }
  }
  std::vector<v1::Request> Writes() const { return h_.Requests(v1::SET_CONTENTS_AT); }
  size_t Unanswered() const { return Writes().size() - answered_; }
  void AnswerNext(bool crowded = false) {
    v1::Reply reply = h_.Replied(Writes().at(answered_++), v1::OK);
    reply.set_crowded(crowded);
    h_.Deliver(reply);
  }

  Harness h_;
  size_t answered_ = 0;
};

TEST_F(ClientSending, ABurstGoesOutInOrderThroughAWindowThatGrowsToItsLimit) {
  Write(40, kLargeBytes);
  EXPECT_EQ(Unanswered(), 1U);
  size_t most = 0;
  for (; Unanswered() > 0; AnswerNext()) most = std::max(most, Unanswered());
  EXPECT_EQ(most * kLargeBytes, h_.config.window_bytes);
  ASSERT_EQ(answered_, 40U);
  EXPECT_TRUE(std::ranges::is_sorted(Writes(), {}, &v1::Request::id));
}

TEST_F(ClientSending, TheWindowStaysSmallWhileResponsesAreLateOrTheMasterIsCrowded) {
  Write(20, kLargeBytes);
  for (int i = 0; i < 10; ++i) {
    const bool is_late = i < 5;
    h_.Run(is_late ? 600 * kMillisecond : 0);
    AnswerNext(/*crowded=*/!is_late);
    EXPECT_EQ(Unanswered(), 1U) << i;
  }
}

TEST_F(ClientSending, SmallWritesNeedNoWindow) {
  Write(500, 100);
  EXPECT_EQ(Unanswered(), 500U);
}

TEST_F(ClientSending, AReleasePassesTheWritesThatWait) {
  const HandleId lock = h_.Lock();
  Write(3, kLargeBytes);
  h_.Call(v1::RELEASE, lock);
  EXPECT_EQ(h_.Requests(v1::RELEASE).size(), 1U);
  EXPECT_EQ(Unanswered(), 1U);
}

TEST_F(ClientSending, OnlyARequestThatTheMasterDoesNotHaveIsSentAgain) {
  Write(2, 10);
  h_.waiting = {Writes()[0].id(), Writes()[1].id()};
  h_.Run(3 * kSecond);
  EXPECT_EQ(Writes().size(), 2U);
  h_.waiting.pop_back();
  h_.Run(kSecond);
  ASSERT_EQ(Writes().size(), 3U);
  EXPECT_EQ(Writes()[2].id(), Writes()[1].id());
}

}  // namespace
}  // namespace bramah::client
