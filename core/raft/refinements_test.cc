// Each refinement of elections, on and off.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>

#include "core/raft/testing/test_cluster.h"
#include "gtest/gtest.h"

namespace bramah::raft {
namespace {

TEST(RefinementsTest, WithoutThePromiseThereIsNoLeaderLease) {
  for (const bool promise : {true, false}) {
    TestCluster cluster(3, {.promise = promise});
    cluster.Campaign(1);
    ASSERT_EQ(cluster.raft(1).role(), Role::kLeader);
    EXPECT_GT(cluster.raft(1).ConfirmedRound(), 0U);
    EXPECT_EQ(cluster.raft(1).AuthorityUntil() != 0, promise);
  }
}

TEST(RefinementsTest, WithoutThePromiseAReplicaThatWasCutOffDeposesTheLeader) {
  for (const bool promise : {true, false}) {
    TestCluster cluster(3, {.promise = promise});
    cluster.Campaign(1);
    for (int beat = 0; beat < 8; ++beat) {
      cluster.Advance(TestCluster::kElectionMin / 3);
      cluster.Heartbeat(1, TestCluster::Without({3}));
    }
    cluster.Do(3, [](Raft& raft, Context& ctx) { raft.OnElectionTimer(ctx); });
    cluster.Run();
    EXPECT_EQ(cluster.raft(promise ? 1 : 3).role(), Role::kLeader);
  }
}

TEST(RefinementsTest, WithoutPreVoteALoneCandidateBeginsATerm) {
  for (const bool pre_vote : {true, false}) {
    TestCluster cluster(3, {.pre_vote = pre_vote});
    cluster.Campaign(1, TestCluster::Without({1}));
    EXPECT_EQ(cluster.raft(1).term(), Term(pre_vote ? 0 : 1));
  }
}

TEST(RefinementsTest, WithoutTurnsEachHeartbeatDrawsATimeoutFromTheRange) {
  for (const bool turns : {true, false}) {
    TestCluster cluster(3, {.turns = turns, .timeout_range = 5 * kMillisecond});
    cluster.Campaign(1);
    std::set<Duration> timeouts;
    for (int beat = 0; beat < 10; ++beat) {
      v1::AppendRequest heartbeat;
      heartbeat.set_term(cluster.raft(1).term().value());
      cluster.Do(2, [&](Raft& raft, Context& ctx) {
        raft.OnMessage(ctx, ReplicaId(1), ConnId(1), {MessageKind::kAppendRequest, &heartbeat});
        for (const Effects::Ref ref : ctx.out.ops()) {
          if (ref.op == Effects::Op::kArm) timeouts.insert(ctx.out.timer(ref).at - ctx.now);
        }
      });
    }
    ASSERT_EQ(timeouts.size(), turns ? 1U : 10U);
    EXPECT_GE(*timeouts.begin(), TestCluster::kElectionMin);
    EXPECT_EQ(*timeouts.rbegin() <= TestCluster::kElectionMin + 5 * kMillisecond, !turns);
  }
}

TEST(RefinementsTest, TheTimeoutAfterAVoteGrowsUntilThereIsALeader) {
  for (const bool backoff : {true, false}) {
    TestCluster cluster(3, {.pre_vote = false, .timeout_range = 0, .backoff = backoff});
    const auto campaign = [&cluster](uint32_t id) {
      Duration timeout = 0;
      cluster.Advance(4 * TestCluster::kElectionMin);
      cluster.Do(id, [&timeout](Raft& raft, Context& ctx) {
        raft.OnElectionTimer(ctx);
        for (const Effects::Ref ref : ctx.out.ops()) {
          if (ref.op == Effects::Op::kArm) timeout = ctx.out.timer(ref).at - ctx.now;
        }
      });
      return timeout / TestCluster::kElectionMin;
    };
    for (const int factor : {1, 1, 2, 4, 4}) EXPECT_EQ(campaign(1), backoff ? factor : 1);
    cluster.Run();
    ASSERT_EQ(cluster.raft(1).role(), Role::kLeader);
    EXPECT_EQ(campaign(2), 1);
  }
}

//
TEST(RefinementsTest, ALeaderWithAStalledDiskStepsDownOnlyIfOthersCouldLead) {
  struct Case {
    uint32_t size;
    std::set<uint32_t> cut_from_r3;
    bool r3_hangs;
    Role role;
  };
  for (const Case& each : {Case{3, {1}, false, Role::kFollower}, Case{3, {1, 2}, false, Role::kLeader}, Case{3, {}, true, Role::kLeader},
                           Case{3, {}, false, Role::kFollower}, Case{2, {}, false, Role::kLeader}}) {
    TestCluster cluster(each.size);
    cluster.Campaign(1);
    cluster.HoldDisk(1, true);
    if (each.r3_hangs) cluster.HoldDisk(3, true);
    cluster.Propose(1, "x");
    const auto arrives = [&each](const Envelope& message) {
      const uint32_t from = message.from.value();
      const uint32_t to = message.to.value();
      return !(from == 3 && each.cut_from_r3.contains(to)) && !(to == 3 && each.cut_from_r3.contains(from));
    };
    for (int beat = 0; beat <= 20; ++beat) {
      ASSERT_TRUE(beat > 17 || cluster.raft(1).role() == Role::kLeader) << beat;
      cluster.Advance(TestCluster::kElectionMin / 2);
      cluster.Do(1, [](Raft& raft, Context& ctx) { raft.OnHeartbeatTimer(ctx); });
      cluster.Run(arrives);
    }
    EXPECT_EQ(cluster.raft(1).role(), each.role) << each.size << " " << each.cut_from_r3.size() << " " << each.r3_hangs;
  }
}

// Lets the leader r1 send heartbeats for so many minimum election timeouts.
void Lead(TestCluster& cluster, int timeouts, const std::function<bool(const Envelope&)>& arrives = nullptr) {
  for (int beat = 0; beat < 4 * timeouts; ++beat) {
    cluster.Advance(TestCluster::kElectionMin / 4);
    cluster.Do(1, [](Raft& raft, Context& ctx) { raft.OnHeartbeatTimer(ctx); });
    cluster.Run(arrives);
  }
}

//
TEST(RefinementsTest, ALeaderWhoseDiskIsSlowButWorksStays) {
  TestCluster cluster(3);
  cluster.Campaign(1);
  for (int batch = 0; batch < 3; ++batch) {
    cluster.HoldDisk(1, true);
    cluster.Propose(1, "x");
    Lead(cluster, 7);
    cluster.HoldDisk(1, false);
  }
  EXPECT_EQ(cluster.raft(1).role(), Role::kLeader);
}

//
TEST(RefinementsTest, FollowersThatWaitForTheirDisksRenewTheLeaseAndAcknowledgeNothing) {
  TestCluster cluster(3);
  cluster.Campaign(1);
  for (const uint32_t id : {2, 3}) cluster.HoldDisk(id, true);
  const LogIndex proposed = cluster.Propose(1, "x");
  Lead(cluster, 20);
  EXPECT_GT(cluster.raft(1).AuthorityUntil(), cluster.now());
  EXPECT_LT(cluster.raft(1).commit(), proposed);
  EXPECT_TRUE(cluster.raft(1).AwaitsFollowers(cluster.now(), TestCluster::kElectionMin));
  cluster.HoldDisk(2, false);
  Lead(cluster, 1);
  EXPECT_EQ(cluster.raft(1).commit(), proposed);
}

//
TEST(RefinementsTest, ALeaderThatCannotCommitYieldsToAHealthyMajority) {
  TestCluster cluster(5);
  cluster.Campaign(1);
  cluster.HoldDisk(2, true);
  cluster.Propose(1, "x");
  const auto arrives = [](const Envelope& message) {
    return std::min(message.from, message.to) != ReplicaId(1) || std::max(message.from, message.to) <= ReplicaId(3);
  };
  Lead(cluster, 7, arrives);
  EXPECT_EQ(cluster.raft(1).role(), Role::kLeader);
  Lead(cluster, 3, arrives);
  EXPECT_EQ(cluster.raft(1).role(), Role::kFollower);
}

//
TEST(RefinementsTest, AFollowerGetsNoMoreEntriesOnlyWhileACommitWaitsLongForTheLeadersDisk) {
  for (const bool r3_answers : {false, true}) {
    TestCluster cluster(3);
    cluster.Campaign(1);
    cluster.HoldDisk(1, true);
    const auto arrives = TestCluster::Without(r3_answers ? std::set<uint32_t>() : std::set<uint32_t>{3});
    std::vector<LogIndex> proposed;
    for (int beat = 0; beat < 8; ++beat) {
      proposed.push_back(cluster.Propose(1, "x"));
      cluster.Heartbeat(1, arrives);
      cluster.Advance(TestCluster::kElectionMin * 2 / 5);
    }
    EXPECT_EQ(cluster.raft(2).log().last(), r3_answers ? proposed.back() : proposed[2]);
    cluster.HoldDisk(1, false);
    cluster.Heartbeat(1, arrives);
    EXPECT_EQ(cluster.raft(1).commit(), proposed.back());
  }
}

// [ST-20]
TEST(RefinementsTest, AFollowerTakesNoEntriesWhileItsBacklogIsFull) {
  TestCluster cluster(3);
  cluster.Campaign(1);
  const Log& log = cluster.raft(2).log();
  const LogIndex before = log.last();
  v1::AppendRequest request;
  request.set_term(log.last_term().value());
  request.set_prev_index(before.value());
  request.set_prev_term(log.last_term().value());
  request.set_round(1'000);
  const Entry large(log.last_term(), log.last_time(), EntryKind::kCommand, std::string(8 << 20, 'x'));
  for (int i = 0; i < 5; ++i) request.add_entries(std::string(large.bytes().view()));
  cluster.HoldDisk(2, true);
  cluster.Do(2, [&](Raft& raft, Context& ctx) {
    raft.OnMessage(ctx, ReplicaId(1), ConnId(2'005), {MessageKind::kAppendRequest, &request});
  });
  EXPECT_EQ(log.last(), before + 4);
}

TEST(RefinementsTest, OvertakenHeartbeatsOfASilentLeaderRenewNoPromise) {
  TestCluster cluster(3);
  cluster.Campaign(1);
  cluster.Do(1, [](Raft& raft, Context& ctx) { raft.StartRound(ctx); });
  const auto late = cluster.TakeQueue();
  cluster.Heartbeat(1);
  cluster.Advance(2 * TestCluster::kElectionMin);
  ASSERT_EQ(late.size(), 2U);
  for (const Envelope& heartbeat : late) cluster.Deliver(heartbeat);
  cluster.Do(2, [](Raft& raft, Context& ctx) { raft.OnElectionTimer(ctx); });
  cluster.Run(TestCluster::Without({1}));
  EXPECT_EQ(cluster.raft(2).role(), Role::kLeader);
}

}  // namespace
}  // namespace bramah::raft
