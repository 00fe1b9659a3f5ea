#include "core/admin/download.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::admin {
namespace {

// Three of nine bytes.
v1::SnapshotChunk ChunkAt(uint64_t index, uint64_t offset) {
  v1::SnapshotChunk chunk;
  chunk.set_last_index(index);
  chunk.set_offset(offset);
  chunk.set_total(9);
  chunk.set_data("abc");
  return chunk;
}

TEST(DownloadTest, TakesOnlyTheChunkThatContinuesTheState) {
  Download download(5);
  EXPECT_EQ(download.request().applied_at_least(), 5U);
  EXPECT_EQ(download.Take(v1::SnapshotChunk()), Download::Next::kWait);
  EXPECT_EQ(download.Take(ChunkAt(7, 0)), Download::Next::kContinue);
  EXPECT_EQ(download.Take(ChunkAt(7, 6)), Download::Next::kWait);
  EXPECT_EQ(download.Take(ChunkAt(8, 3)), Download::Next::kWait);
  EXPECT_EQ(download.Take(ChunkAt(7, 3)), Download::Next::kContinue);
  EXPECT_EQ(download.Take(ChunkAt(7, 6)), Download::Next::kDone);
}

TEST(DownloadTest, ComesOnlyFromAListedMemberOfTheSameIncarnation) {
  v1::Configuration cell;
  cell.set_incarnation(1);
  v1::Member& member = *cell.add_members();
  member.set_id(2);
  member.set_disk_low(7);
  const auto accepts = [&cell](uint32_t id, uint32_t incarnation, uint64_t disk) {
    v1::Hello server;
    server.set_member(id);
    server.set_incarnation(incarnation);
    server.set_disk_low(disk);
    return IsListedMember(cell, server);
  };
  EXPECT_TRUE(accepts(2, 1, 7));
  EXPECT_TRUE(accepts(2, 0, 7));
  EXPECT_FALSE(accepts(3, 1, 7));
  EXPECT_FALSE(accepts(2, 2, 7));
  EXPECT_FALSE(accepts(2, 1, 8));
  member.clear_disk_low();
  EXPECT_TRUE(accepts(2, 1, 8));
}

TEST(DownloadTest, StartsOverWithANewerState) {
  Download download(5);
  download.Take(ChunkAt(7, 0));
  download.Take(ChunkAt(7, 3));
  EXPECT_EQ(download.Take(ChunkAt(8, 0)), Download::Next::kContinue);
  EXPECT_EQ(download.request().last_index(), 8U);
  EXPECT_EQ(download.request().offset(), 3U);
}

}  // namespace
}  // namespace bramah::admin
