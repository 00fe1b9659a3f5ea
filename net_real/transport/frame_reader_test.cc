#include "net_real/transport/frame_reader.h"

#include <algorithm>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

std::string EncodedPing(uint64_t number) {
  v1::Ping ping;
  ping.set_number(number);
  std::string frame;
  EncodeFrame(MessageKind::kPing, ping, &frame);
  return frame;
}

class FrameReaderTest : public testing::Test {
 protected:
  void SetUp() override { reader_.Trust(Sender::kClient); }

  // Whether the bytes are good.
  bool Read(std::string_view bytes) {
    const std::string_view fault = reader_.Read(bytes, [this](const Message& message) {
      pings_.push_back(message.As<v1::Ping>()->number());
      return pings_.back() != stop_at_;
    });
    return fault.empty();
  }

  MessageSlots slots_;
  FrameReader reader_{&slots_};
  std::vector<uint64_t> pings_;
  uint64_t stop_at_ = 0;
};

TEST_F(FrameReaderTest, PiecesOfAnySizeGiveTheSameMessages) {
  const std::string bytes = EncodedPing(1) + EncodedPing(200) + EncodedPing(70'000);
  for (size_t size = 1; size <= bytes.size(); ++size) {
    pings_.clear();
    for (size_t at = 0; at < bytes.size(); at += size) ASSERT_TRUE(Read(std::string_view(bytes).substr(at, size)));
    EXPECT_EQ(pings_, (std::vector<uint64_t>{1, 200, 70'000})) << size;
    EXPECT_FALSE(reader_.unfinished());
  }
}

TEST_F(FrameReaderTest, AFrameThatHasBegunIsUnfinished) {
  const std::string bytes = EncodedPing(1) + EncodedPing(2);
  ASSERT_TRUE(Read(std::string_view(bytes).substr(0, bytes.size() - 1)));
  EXPECT_TRUE(reader_.unfinished());
  ASSERT_TRUE(Read(std::string_view(bytes).substr(bytes.size() - 1)));
  EXPECT_FALSE(reader_.unfinished());
}

TEST_F(FrameReaderTest, SaysWhichMessagesAreFollowedByAWholeOne) {
  const std::string bytes = EncodedPing(1) + EncodedPing(2) + EncodedPing(3);
  std::vector<bool> followed;
  const auto take = [&](const Message&) {
    followed.push_back(reader_.followed());
    return true;
  };
  EXPECT_EQ(reader_.Read(std::string_view(bytes).substr(0, bytes.size() - 1), take), "");
  EXPECT_EQ(followed, (std::vector<bool>{true, false}));
  EXPECT_EQ(reader_.Read(std::string_view(bytes).substr(bytes.size() - 1), take), "");
  EXPECT_EQ(followed, (std::vector<bool>{true, false, false}));
}

TEST_F(FrameReaderTest, SaysWhenBytesAreNoFrames) {
  EXPECT_FALSE(Read(EncodedPing(1) + "GET / HTTP/1.1\r\n\r\n"));
  EXPECT_EQ(pings_, std::vector<uint64_t>{1});
}

TEST_F(FrameReaderTest, WhoIsTrustedWithinAReadMaySayMoreInTheSame) {
  std::string bytes;
  EncodeFrame(MessageKind::kHello, v1::Hello(), &bytes);
  std::vector<MessageKind> kinds;
  FrameReader reader(&slots_);
  const auto take = [&](const Message& message) {
    kinds.push_back(message.kind);
    reader.Trust(Sender::kClient);
    return true;
  };
  EXPECT_EQ(reader.Read(bytes + EncodedPing(1), take), "");
  EXPECT_EQ(kinds, (std::vector<MessageKind>{MessageKind::kHello, MessageKind::kPing}));
  EXPECT_NE(FrameReader(&slots_).Read(EncodedPing(1), take), "");
  EXPECT_EQ(kinds.size(), 2u);
}

TEST_F(FrameReaderTest, EndsWhereItsUserSaysSo) {
  stop_at_ = 2;
  EXPECT_TRUE(Read(EncodedPing(1) + EncodedPing(2) + EncodedPing(3)));
  EXPECT_EQ(pings_, (std::vector<uint64_t>{1, 2}));
}

}  // namespace
}  // namespace bramah::net_real
