// Election and commit quorums of other sizes than a majority, in cells of five.
#include <cstdint>
#include <set>

#include "core/raft/testing/test_cluster.h"
#include "gtest/gtest.h"

namespace bramah::raft {
namespace {

// The replicas that are left out if only the first `count` take part.
std::set<uint32_t> AllButTheFirst(uint32_t count) {
  std::set<uint32_t> others;
  for (uint32_t id = count + 1; id <= 5; ++id) others.insert(id);
  return others;
}

TEST(QuorumSizesTest, PreVotesAndElectionsNeedTheElectionQuorum) {
  for (const bool pre_vote : {true, false}) {
    for (uint32_t quorum = 1; quorum <= 5; ++quorum) {
      for (uint32_t present = 1; present <= 5; ++present) {
        SCOPED_TRACE(testing::Message() << present << " voters for a quorum of " << quorum << ", pre-vote " << pre_vote);
        TestCluster cluster(5, {.pre_vote = pre_vote, .election_quorum = quorum});
        cluster.Campaign(1, TestCluster::Without(AllButTheFirst(present)));
        EXPECT_EQ(cluster.raft(1).role() == Role::kLeader, present >= quorum);
        EXPECT_EQ(cluster.raft(1).term(), Term(present >= quorum || !pre_vote ? 1 : 0));
      }
    }
  }
}

TEST(QuorumSizesTest, CommitsRoundsTheLeaseAndTheLeadershipNeedTheCommitQuorum) {
  for (uint32_t quorum = 1; quorum <= 5; ++quorum) {
    for (uint32_t present = 1; present <= 5; ++present) {
      SCOPED_TRACE(testing::Message() << present << " voters for a quorum of " << quorum);
      const auto arrives = TestCluster::Without(AllButTheFirst(present));
      TestCluster cluster(5, {.commit_quorum = quorum});
      cluster.Campaign(1);
      const Raft& leader = cluster.raft(1);
      const LogIndex proposed = cluster.Propose(1, "x");
      cluster.Run(arrives);
      EXPECT_EQ(leader.commit() == proposed, present >= quorum);

      const uint64_t confirmed = leader.ConfirmedRound();
      cluster.Advance(TestCluster::kElectionMin);
      cluster.Heartbeat(1, arrives);
      EXPECT_EQ(leader.ConfirmedRound() > confirmed, present >= quorum);
      EXPECT_EQ(leader.AuthorityUntil() > cluster.now(), present >= quorum);

      cluster.Advance(TestCluster::kElectionMin);
      cluster.Do(1, [](Raft& raft, Context& ctx) { raft.OnHeartbeatTimer(ctx); });
      EXPECT_EQ(leader.role() == Role::kLeader, present >= quorum);
    }
  }
}

TEST(QuorumSizesTest, ALeaderLacksACommittedEntryOnlyIfTheQuorumsNeedNotMeet) {
  for (const uint32_t election_quorum : {3U, 4U}) {
    TestCluster cluster(5, {.election_quorum = election_quorum, .commit_quorum = 2});
    cluster.Campaign(1);
    const LogIndex proposed = cluster.Propose(1, "x");
    cluster.Run(TestCluster::Without({3, 4, 5}));
    ASSERT_EQ(cluster.raft(1).commit(), proposed);
    cluster.Campaign(3, TestCluster::Without({1}));
    EXPECT_EQ(cluster.raft(3).role() == Role::kLeader, election_quorum == 3);
  }
}

// The leader's disk hangs, and it reaches only a bare commit quorum, so it cannot commit. All its followers reach each other.
TEST(QuorumSizesTest, AStalledLeaderStepsDownOnlyIfTheOthersAreBothQuorums) {
  struct Case {
    uint32_t election_quorum;
    uint32_t commit_quorum;
    Role role;
  };
  for (const Case& each : {Case{4, 3, Role::kFollower}, Case{5, 3, Role::kLeader}, Case{3, 5, Role::kLeader}}) {
    TestCluster cluster(5, {.election_quorum = each.election_quorum, .commit_quorum = each.commit_quorum});
    cluster.Campaign(1);
    cluster.HoldDisk(1, true);
    cluster.Propose(1, "x");
    for (int beat = 0; beat <= 20; ++beat) {
      cluster.Advance(TestCluster::kElectionMin / 2);
      cluster.Do(1, [](Raft& raft, Context& ctx) { raft.OnHeartbeatTimer(ctx); });
      cluster.Run(
          [&](const Envelope& message) { return message.from != ReplicaId(1) || message.to.value() <= each.commit_quorum; });
    }
    EXPECT_EQ(cluster.raft(1).role(), each.role) << each.election_quorum << " " << each.commit_quorum;
  }
}

}  // namespace
}  // namespace bramah::raft
