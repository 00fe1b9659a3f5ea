#include "sim/check/raft/traffic_checker.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::sim {
namespace {

class TrafficCheckerTest : public testing::Test {
 protected:
  static constexpr uint64_t kPart = 256 << 10;

  void SendChunk(uint64_t number, uint64_t snapshot = 1) {
    Effects effects;
    auto& chunk = effects.Send<v1::SnapshotChunk>(ConnId(1));
    chunk.set_term(1);
    chunk.set_last_index(snapshot);
    chunk.set_offset(number * kPart);
    chunk.set_data(std::string(kPart, 'x'));
    checker_.AfterStep(0, ReplicaId(1), effects);
  }
  void SendEntry(uint64_t number) {
    Effects effects;
    auto& append = effects.Send<v1::AppendRequest>(ConnId(1));
    append.set_term(1);
    append.set_prev_index(number);
    append.add_entries(std::string(kPart, 'x'));
    checker_.AfterStep(0, ReplicaId(1), effects);
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  Reporter reporter_;
  TrafficChecker checker_{&reporter_};
};

TEST_F(TrafficCheckerTest, ChunksAreRarelyRepeated) {
  for (const uint64_t number : {0, 1, 1, 2, 2, 3}) SendChunk(number);
  EXPECT_EQ(Fired(), "");
  for (const uint64_t number : {3, 3}) SendChunk(number);
  EXPECT_EQ(Fired(), "liveness.traffic");
}

TEST_F(TrafficCheckerTest, ATransferThatResumesAndThenStartsOverRepeatsOnlyItsEnd) {
  for (const uint64_t number : {5, 0, 1, 2, 3, 4, 5}) SendChunk(number);
  EXPECT_EQ(Fired(), "");
  for (const uint64_t number : {0, 1, 2}) SendChunk(number);
  EXPECT_EQ(Fired(), "liveness.traffic");
}

TEST_F(TrafficCheckerTest, EntriesAreRarelyRepeated) {
  for (const uint64_t number : {0, 1, 1, 2, 2, 3}) SendEntry(number);
  EXPECT_EQ(Fired(), "");
  for (const uint64_t number : {3, 3}) SendEntry(number);
  EXPECT_EQ(Fired(), "liveness.traffic");
}

TEST_F(TrafficCheckerTest, ASnapshotIsFollowedByEntriesBeforeAnother) {
  for (const uint64_t number : {0, 1, 2, 3}) SendChunk(number, 1);
  SendEntry(1);
  for (const uint64_t number : {0, 1, 2, 3}) SendChunk(number, 2);
  EXPECT_EQ(Fired(), "");
  for (const uint64_t number : {0, 1, 2, 3, 4}) SendChunk(number, 3);
  EXPECT_EQ(Fired(), "liveness.traffic");
}

}  // namespace
}  // namespace bramah::sim
