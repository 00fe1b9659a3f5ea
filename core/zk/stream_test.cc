#include "core/zk/stream.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "core/zk/protocol.h"

namespace bramah::zk {
namespace {

TEST(ZkStream, ARequestLargerThanTheWindowArrivesWhole) {
  const std::string request(2 * kWindowBytes, 'x');
  std::string frame;
  JuteWriter(&frame).Text(request);
  Stream stream(1, kWindowBytes);
  uint64_t allowed = kWindowBytes;
  while (stream.received() < frame.size()) {
    ASSERT_GT(allowed, stream.received()) << "the sender waits for room in the window";
    stream.Receive(0, {.data = std::string_view(frame).substr(stream.received(), allowed - stream.received())});
    stream.Flush(0, /*close=*/false, [&allowed](const Segment& segment) { allowed += segment.consumed; });
  }
  EXPECT_TRUE(stream.Peek() == request);
}

}  // namespace
}  // namespace bramah::zk
