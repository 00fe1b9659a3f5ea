// A replica that was removed, or whose directory is stale, takes no part in elections [D-78].
#include "core/raft/raft.h"
#include "core/raft/testing/test_cluster.h"
#include "gtest/gtest.h"

namespace bramah::raft {
namespace {

// Its clock also fails and recovers, which must not undo the exclusion.
void Exclude(TestCluster& cluster, uint32_t id) {
  cluster.Do(id, [](Raft& raft, Context& ctx) { raft.Exclude(ctx); });
  for (const bool trusted : {false, true})
    cluster.Do(id, [trusted](Raft& raft, Context& ctx) { raft.OnClockRate(ctx, trusted); });
}

TEST(RaftExclusion, ALeaderStepsDownAndNeverCampaignsAgain) {
  TestCluster cluster(3);
  cluster.Campaign(1);
  ASSERT_EQ(cluster.raft(1).role(), Role::kLeader);
  Exclude(cluster, 1);
  EXPECT_EQ(cluster.raft(1).role(), Role::kFollower);
  cluster.Campaign(1);
  EXPECT_EQ(cluster.raft(1).role(), Role::kFollower);
  cluster.Campaign(2);
  EXPECT_EQ(cluster.raft(2).role(), Role::kLeader);
}

TEST(RaftExclusion, AFollowerGivesNobodyItsVote) {
  TestCluster cluster(3);
  Exclude(cluster, 2);
  cluster.Campaign(1, TestCluster::Without({3}));
  EXPECT_NE(cluster.raft(1).role(), Role::kLeader);
  EXPECT_EQ(cluster.raft(2).vote(), ReplicaId());
}

}  // namespace
}  // namespace bramah::raft
