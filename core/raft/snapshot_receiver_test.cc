#include "core/raft/snapshot_receiver.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::raft {
namespace {

using Received = SnapshotReceiver::Result;

// Two bytes of a state of six.
v1::SnapshotChunk ChunkOfSix(uint64_t offset, uint64_t index = 7) {
  const std::string state = "abcdef";
  RopeBuilder whole;
  whole.Add(Blob(state));
  v1::SnapshotChunk chunk;
  chunk.set_last_index(index);
  chunk.set_total(state.size());
  chunk.set_checksum(whole.Finish().checksum());
  chunk.set_offset(offset);
  chunk.set_data(state.substr(offset, 2));
  return chunk;
}

TEST(SnapshotReceiverTest, TakesChunksOutOfOrderAndTwice) {
  SnapshotReceiver receiver;
  for (const uint64_t offset : {0, 4, 0, 4}) {
    EXPECT_EQ(receiver.Take(ChunkOfSix(offset), ConnId(1)), Received::kIncomplete);
    EXPECT_EQ(receiver.received(), 2U);
  }
  ASSERT_EQ(receiver.Take(ChunkOfSix(2), ConnId(1)), Received::kComplete);
  EXPECT_EQ(receiver.complete()->meta.index, LogIndex(7));
}

TEST(SnapshotReceiverTest, NeverMixesTwoSnapshots) {
  SnapshotReceiver receiver;
  receiver.Take(ChunkOfSix(0), ConnId(1));
  receiver.Take(ChunkOfSix(2), ConnId(1));
  EXPECT_EQ(receiver.Take(ChunkOfSix(4, 8), ConnId(1)), Received::kRestart);
  EXPECT_EQ(receiver.Take(ChunkOfSix(0, 8), ConnId(1)), Received::kIncomplete);
  EXPECT_EQ(receiver.received(), 2U);
}

TEST(SnapshotReceiverTest, RejectsDamagedAndOverlongChunks) {
  SnapshotReceiver receiver;
  receiver.Take(ChunkOfSix(0), ConnId(1));
  receiver.Take(ChunkOfSix(2), ConnId(1));
  v1::SnapshotChunk last = ChunkOfSix(4);
  last.set_data("efg");
  EXPECT_EQ(receiver.Take(last, ConnId(1)), Received::kMalformed);
  last.set_data("xx");
  EXPECT_EQ(receiver.Take(last, ConnId(1)), Received::kRestart);
  EXPECT_EQ(receiver.received(), 0U);
}

}  // namespace
}  // namespace bramah::raft
