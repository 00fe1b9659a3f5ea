// Members that change: learners, joint majorities, removal of the leader, and the published mistakes [Diss §4].
#include "core/raft/members.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "core/raft/quorum.h"
#include "core/raft/testing/test_cluster.h"

namespace bramah::raft {
namespace {

// "1 2 3+ 4- 5?": voters, joining, leaving, learners.
std::string Seats(const v1::Configuration& configuration) {
  std::string seats;
  for (const v1::Member& member : configuration.members()) {
    seats += (seats.empty() ? "" : " ") + std::to_string(member.id()) + std::string(1, " ?+-"[member.seat()]);
    if (seats.back() == ' ') seats.pop_back();
  }
  return seats;
}

v1::Member Named(uint32_t id) {
  v1::Member member;
  member.set_id(id);
  member.set_endpoint("r" + std::to_string(id));
  return member;
}

class Membership : public testing::Test {
 protected:
  // Replica 1 leads 2 and 3, and has committed in its term.
  Membership() {
    cluster_.Campaign(1);
    cluster_.Heartbeat(1);
  }
  const v1::Configuration& At(uint32_t id) { return cluster_.raft(id).configuration(); }
  void Add(uint32_t id, uint32_t replaces = 0, uint32_t leader = 1) {
    cluster_.Do(leader, [&](Raft& raft, Context& ctx) {
      raft.ChangeMembers(ctx, WithLearner(raft.configuration(), Named(id), ReplicaId(replaces)));
    });
  }
  void Remove(uint32_t id, uint32_t leader = 1) {
    cluster_.Do(leader, [&](Raft& raft, Context& ctx) { raft.ChangeMembers(ctx, WithLeaving(raft.configuration(), ReplicaId(id))); });
  }
  // Everybody hears everybody, a few times.
  void Calm(uint32_t leader = 1, const std::function<bool(const Envelope&)>& keep = nullptr) {
    for (int i = 0; i < 4; ++i) cluster_.Heartbeat(leader, keep);
  }
  bool MayChange(uint32_t leader = 1) { return cluster_.raft(leader).MayChangeMembers(); }

  TestCluster cluster_{3};
};

TEST(Members, AMajorityOfTheFormerAndOneOfTheComingVotersDecide) {
  v1::Configuration configuration;
  for (uint32_t id = 1; id <= 3; ++id) *configuration.add_members() = Named(id);
  configuration = WithLearner(configuration, Named(4), ReplicaId(1));
  EXPECT_EQ(Seats(configuration), "1 2 3 4?");
  const auto decide = [&](std::vector<uint32_t> ids) {
    const auto agrees = [&](ReplicaId id) { return std::count(ids.begin(), ids.end(), id.value()) != 0; };
    return ReachedByQuorum<int>(configuration, kMajority, agrees) == 1;
  };
  EXPECT_FALSE(decide({1, 4})) << "a learner counts for nothing";
  configuration = WithJoining(configuration, ReplicaId(4));
  EXPECT_EQ(Seats(configuration), "1- 2 3 4+");
  EXPECT_FALSE(decide({1, 2})) << "1 does not count for the coming ones";
  EXPECT_FALSE(decide({3, 4})) << "4 did not count for the former ones";
  EXPECT_TRUE(decide({2, 3}));
  EXPECT_TRUE(decide({1, 2, 4}));
  configuration = Settled(configuration);
  EXPECT_EQ(Seats(configuration), "2 3 4");
  EXPECT_EQ(configuration.members(2).replaces(), 0u);
}

TEST_F(Membership, ANewMemberCatchesUpAndThenVotes) {
  for (int i = 0; i < 100; ++i) cluster_.Propose(1, "x");
  cluster_.AddStranger(4);
  Add(4);
  EXPECT_EQ(Seats(At(1)), "1 2 3 4?");
  Calm(1);
  EXPECT_EQ(Seats(At(1)), "1 2 3 4");
  EXPECT_EQ(Seats(At(4)), "1 2 3 4");
  EXPECT_EQ(cluster_.raft(4).log().last(), cluster_.raft(1).log().last());
  EXPECT_TRUE(MayChange());
}

// A wrong address, or a machine that is not there: nothing waits for it, and it can be taken back.
TEST_F(Membership, WhoIsNeverReachedCountsForNothing) {
  cluster_.AddStranger(4);
  Add(4);
  Calm(1, TestCluster::Without({4}));
  EXPECT_EQ(Seats(At(1)), "1 2 3 4?");
  const LogIndex written = cluster_.Propose(1, "x");
  cluster_.Run(TestCluster::Without({3, 4}));
  EXPECT_EQ(cluster_.raft(1).commit(), written);
  ASSERT_TRUE(MayChange());
  Remove(4);
  EXPECT_EQ(Seats(At(1)), "1 2 3");
}

// Else whatever needs its word would wait for it.
TEST_F(Membership, WhoFallsBehindStaysALearnerThatNeitherStandsNorIsAsked) {
  cluster_.AddStranger(4);
  Add(4);
  Calm(1, [&](const Envelope& envelope) {
    if (envelope.from == ReplicaId(4)) cluster_.Advance(TestCluster::kElectionMin + 1);
    return true;
  });
  ASSERT_EQ(Seats(At(4)), "1 2 3 4?");
  cluster_.Campaign(4, TestCluster::Without({1}));
  EXPECT_EQ(cluster_.raft(4).role(), Role::kFollower);
  cluster_.Advance(3 * TestCluster::kElectionMin);
  cluster_.Do(2, [](Raft& raft, Context& ctx) { raft.OnElectionTimer(ctx); });
  for (const Envelope& envelope : cluster_.TakeQueue()) EXPECT_NE(envelope.to, ReplicaId(4));
}

TEST_F(Membership, OneTakesThePlaceOfAnother) {
  cluster_.AddStranger(4);
  Add(4, /*replaces=*/3);
  Calm(1, TestCluster::Without({3}));
  EXPECT_EQ(Seats(At(1)), "1 2 4") << "whoever is replaced may be dead";
  EXPECT_EQ(Seats(At(2)), "1 2 4");
}

TEST_F(Membership, ALeaderThatLeavesLeadsUntilTheOthersAreWithoutIt) {
  Remove(1);
  EXPECT_EQ(Seats(At(1)), "1- 2 3");
  cluster_.Run(TestCluster::Without({3}));
  EXPECT_EQ(Seats(At(1)), "1- 2 3") << "its own vote does not count among those who stay";
  Calm();
  EXPECT_EQ(Seats(At(1)), "2 3");
  EXPECT_EQ(Seats(At(3)), "2 3");
  EXPECT_EQ(cluster_.raft(1).commit(), cluster_.raft(1).log().last());
  cluster_.Campaign(1);
  EXPECT_NE(cluster_.raft(1).role(), Role::kCandidate);
}

// Of two servers one is removed, and only it knows: the other cannot be elected without it.
TEST_F(Membership, WhoeverLeavesStandsForElectionUntilThatIsCommitted) {
  Remove(3);
  Calm();
  Remove(1);
  cluster_.Run([&](const Envelope&) { return Seats(At(1)) == "1- 2"; });
  ASSERT_EQ(Seats(At(1)), "2");
  ASSERT_EQ(Seats(At(2)), "1- 2");
  cluster_.Crash(1);
  cluster_.Boot(1);
  cluster_.Campaign(2);
  EXPECT_NE(cluster_.raft(2).role(), Role::kLeader) << "its log is the shorter one";
  cluster_.Campaign(1);
  ASSERT_EQ(cluster_.raft(1).role(), Role::kLeader);
  Calm(1);
  EXPECT_EQ(Seats(At(2)), "2");
  EXPECT_EQ(cluster_.raft(1).commit(), cluster_.raft(1).log().last());
}

TEST_F(Membership, TheNextLeaderEndsWhatTheLastOneBegan) {
  cluster_.AddStranger(4);
  Add(4, /*replaces=*/1);
  Calm(1, [&](const Envelope& envelope) {
    // The last entry that leaves replica 1 is the one by which 4 joins.
    return Seats(At(1)) != "2 3 4" || envelope.from != ReplicaId(1);
  });
  ASSERT_EQ(Seats(At(2)), "1- 2 3 4+");
  cluster_.Crash(1);
  cluster_.Campaign(2);
  ASSERT_EQ(cluster_.raft(2).role(), Role::kLeader);
  Calm(2);
  EXPECT_EQ(Seats(At(2)), "2 3 4");
  EXPECT_EQ(Seats(At(4)), "2 3 4");
}

TEST_F(Membership, AChangeThatIsReplacedInTheLogIsForgotten) {
  cluster_.AddStranger(4);
  Add(4);
  cluster_.TakeQueue();  // nobody hears of it
  ASSERT_EQ(Seats(At(1)), "1 2 3 4?");
  cluster_.Campaign(2, TestCluster::Without({1}));
  ASSERT_EQ(cluster_.raft(2).role(), Role::kLeader);
  Calm(2);
  EXPECT_EQ(Seats(At(1)), "1 2 3");
}

TEST_F(Membership, MembersOutliveARestart) {
  cluster_.AddStranger(4);
  Add(4, /*replaces=*/3);
  Calm();
  cluster_.Crash(1);
  cluster_.Boot(1);
  cluster_.Crash(4);
  cluster_.Boot(4);
  EXPECT_EQ(Seats(At(1)), "1 2 4") << "not those of the bootstrap";
  EXPECT_EQ(Seats(At(4)), "1 2 4");
}

// Two changes at once could lead to two majorities that share nobody.
TEST_F(Membership, AChangeWaitsForTheOneBefore) {
  Remove(3);
  EXPECT_FALSE(MayChange());
  cluster_.Run(TestCluster::Without({2, 3}));
  EXPECT_FALSE(MayChange());
  Calm();
  EXPECT_TRUE(MayChange());
}

// The race of the single-server change: a leader that has committed nothing in its term may not know of the change before its own.
TEST_F(Membership, AChangeWaitsForAnEntryOfTheLeadersTerm) {
  cluster_.Campaign(2, [](const Envelope& envelope) { return envelope.kind != MessageKind::kAppendReply; });
  ASSERT_EQ(cluster_.raft(2).role(), Role::kLeader);
  EXPECT_FALSE(MayChange(2));
  Calm(2);
  EXPECT_TRUE(MayChange(2));
}

}  // namespace
}  // namespace bramah::raft
