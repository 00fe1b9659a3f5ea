// How much a leader may propose while a member is behind.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "core/raft/testing/test_cluster.h"

namespace bramah::raft {
namespace {

class RaftCatchingUp : public testing::Test {
 protected:
  static constexpr uint64_t kTrickleBytes = 4 << 20;

  // Replica 3 has received a snapshot, and has not installed it yet.
  RaftCatchingUp() {
    cluster_.Campaign(1);
    cluster_.Propose(1, "entry");
    cluster_.Run(TestCluster::Without({3}));
    const Raft& leader = cluster_.raft(1);
    Snapshot snapshot;
    snapshot.meta = {leader.commit(), leader.term(), 0, leader.EncodedConfigurationAt(leader.commit())};
    snapshot.state = Blob("the state");
    cluster_.Do(1, [&](Raft& raft, Context&) { raft.Compact(snapshot); });
    for (int round = 0; round < 3; ++round) cluster_.Heartbeat(1);
  }
  uint64_t Room() { return cluster_.raft(1).RoomLeftByLaggards(cluster_.now()); }

  TestCluster cluster_{3};
};

TEST_F(RaftCatchingUp, WritesUseUpTheRoomAndTimeGivesItBack) {
  EXPECT_EQ(Room(), kTrickleBytes);
  for (int i = 0; i < 16; ++i) cluster_.Propose(1, std::string(kTrickleBytes / 16, 'x'));
  cluster_.Run();
  EXPECT_EQ(Room(), 0U);
  cluster_.Advance(kSecond / 4);
  EXPECT_EQ(Room(), kTrickleBytes / 4);
}

TEST_F(RaftCatchingUp, AMemberThatHasCaughtUpSlowsNothing) {
  cluster_.Do(3, [](Raft& raft, Context& ctx) { raft.Install(ctx); });
  cluster_.Run();
  cluster_.Heartbeat(1);
  EXPECT_EQ(Room(), UINT64_MAX);
}

TEST_F(RaftCatchingUp, AMemberThatDoesNotAnswerSlowsNothing) {
  cluster_.Advance(3 * TestCluster::kElectionMin);
  EXPECT_EQ(Room(), UINT64_MAX);
}

}  // namespace
}  // namespace bramah::raft
