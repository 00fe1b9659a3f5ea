#include "core/admin/download.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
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
  EXPECT_EQ(download.Repeat().applied_at_least(), 5U);
  EXPECT_EQ(download.Take(v1::SnapshotChunk()), Download::Next::kWait);
  EXPECT_EQ(download.Take(ChunkAt(7, 0)), Download::Next::kContinue);
  EXPECT_EQ(download.Take(ChunkAt(7, 6)), Download::Next::kIgnore);
  EXPECT_EQ(download.Take(ChunkAt(8, 3)), Download::Next::kIgnore);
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
  EXPECT_EQ(download.Repeat().last_index(), 8U);
  EXPECT_EQ(download.Repeat().offset(), 3U);
}

// A replica that answers in order, with chunks of three bytes. Something may happen to it before one response.
struct Transfer {
  enum class Mishap { kNone, kNewState, kNotReady };
  std::string state = std::string(299, 'a') + "z";
  uint64_t index = 7;
  std::string received;
  size_t responses = 0;
  size_t round_trips = 0;
  size_t most_in_flight = 0;

  v1::SnapshotChunk Answer(const v1::SnapshotRequest& request) const {
    v1::SnapshotChunk chunk = ChunkAt(index, request.last_index() == index ? request.offset() : 0);
    chunk.set_total(state.size());
    chunk.set_data(state.substr(chunk.offset(), 3));
    return chunk;
  }

  void Run(Mishap mishap, size_t at) {
    Download download(5);
    std::deque<v1::SnapshotRequest> sent{download.Repeat()};
    while (!sent.empty()) {
      ++round_trips;
      most_in_flight = std::max(most_in_flight, sent.size());
      bool waits = false;
      for (const v1::SnapshotRequest& request : std::exchange(sent, {})) {
        const Mishap now = responses++ == at ? mishap : Mishap::kNone;
        if (now == Mishap::kNewState) state = std::string(250, 'b'), ++index;
        const v1::SnapshotChunk chunk = now == Mishap::kNotReady ? v1::SnapshotChunk() : Answer(request);
        const Download::Next next = download.Take(chunk);
        waits = waits || next == Download::Next::kWait;
        if (next == Download::Next::kWait) continue;
        if (next != Download::Next::kIgnore) received = received.substr(0, chunk.offset()) + chunk.data();
        if (next == Download::Next::kDone) return;
        while (const auto more = download.NextRequest()) sent.push_back(*more);
      }
      if (waits) sent.push_back(download.Repeat());
    }
  }
};

TEST(DownloadTest, KeepsSixteenChunksInFlightAndAsksForEachOnce) {
  Transfer transfer;
  transfer.Run(Transfer::Mishap::kNone, 0);
  EXPECT_EQ(transfer.received, transfer.state);
  EXPECT_EQ(transfer.responses, 100U);
  EXPECT_EQ(transfer.most_in_flight, 16U);
  EXPECT_EQ(transfer.round_trips, 8U);
}

TEST(DownloadTest, AMishapAtAnyChunkCostsOnlyTheRequestsInFlight) {
  for (const auto mishap : {Transfer::Mishap::kNewState, Transfer::Mishap::kNotReady}) {
    for (size_t at = 0; at < 100; ++at) {
      Transfer transfer;
      transfer.Run(mishap, at);
      ASSERT_EQ(transfer.received, transfer.state) << at;
      ASSERT_LE(transfer.most_in_flight, 16U) << at;
      ASSERT_LE(transfer.responses, (mishap == Transfer::Mishap::kNewState ? at + 84 : 100) + 32) << at;
    }
  }
}

}  // namespace
}  // namespace bramah::admin
