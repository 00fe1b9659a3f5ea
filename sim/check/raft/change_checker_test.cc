#include "sim/check/raft/change_checker.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/check/testing/fake_replica.h"

namespace bramah::sim {
namespace {

// r1 leads the voters 1 to 3 and the learner 4.
class ChangeCheckerTest : public testing::Test {
 protected:
  using Seats = std::vector<std::pair<uint32_t, v1::Seat>>;

  ChangeCheckerTest() {
    leader_.Lead(1, kR1);
    Configure({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_VOTER}, {4, v1::SEAT_LEARNER}}, CoreEvent::kBecameLeader);
  }
  void Configure(const Seats& seats, CoreEvent::Kind kind = CoreEvent::kMembersChanged) {
    members_.Clear();
    members_.set_election_min_ns(kSecond);
    for (const auto& [id, seat] : seats) {
      v1::Member& member = *members_.add_members();
      member.set_id(id);
      member.set_seat(seat);
    }
    if (commits_) leader_.view().commit = leader_.log().last();
    leader_.Append(1, members_.SerializeAsString());
    leader_.view().configuration = &members_;
    leader_.view().configured_at = leader_.log().last();
    Effects effects;
    effects.Event(kind).index = leader_.log().last();
    Step(0, effects);
  }
  void Step(Time at, const Effects& effects = Effects()) { checker_.AfterStep(at, kR1, leader_.Step(), effects); }
  void CatchUp(uint32_t id) {
    FakeReplica follower;
    follower.Install(leader_.log().last().value(), 1);
    checker_.AfterStep(0, ReplicaId(id), follower.Step(), Effects());
  }
  void TransferTo(uint32_t id) {
    Effects effects;
    effects.Event(CoreEvent::kTransferred).replica = ReplicaId(id);
    Step(0, effects);
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  const Seats promotion_ = {{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_VOTER}, {4, v1::SEAT_JOINING}};
  const Seats removal_ = {{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_LEAVING}, {4, v1::SEAT_LEARNER}};
  Reporter reporter_;
  ChangeChecker checker_{4, &reporter_};
  FakeReplica leader_;
  v1::Configuration members_;
  bool commits_ = true;  // its log, before it proposes a configuration
};

TEST_F(ChangeCheckerTest, CorrectChangesAndTransfersPass) {
  checker_.Delivered(0, kR2, kR1);
  Configure(removal_);
  CatchUp(4);
  Configure(promotion_);
  CatchUp(2);
  TransferTo(2);
  EXPECT_EQ(Fired(), "");
}

TEST_F(ChangeCheckerTest, AConfigurationWaitsUntilThePreviousOneIsCommitted) {
  CatchUp(4);
  commits_ = false;
  Configure(promotion_);
  EXPECT_EQ(Fired(), "raft.member_change");
}

TEST_F(ChangeCheckerTest, AnIdIsNeverFreed) {
  Configure({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_VOTER}});
  EXPECT_EQ(Fired(), "raft.member_change");
}

TEST_F(ChangeCheckerTest, AnEmptyLearnerGetsNoVote) {
  Configure(promotion_);
  EXPECT_EQ(Fired(), "raft.member_change");
}

TEST_F(ChangeCheckerTest, TheOnlyFollowerThatRespondsIsNotRemoved) {
  checker_.Delivered(0, ReplicaId(3), kR1);
  Configure(removal_);
  EXPECT_EQ(Fired(), "raft.member_change");
}

TEST_F(ChangeCheckerTest, ASuccessorHasTheWholeLog) {
  TransferTo(2);
  EXPECT_EQ(Fired(), "raft.transfer");
}

TEST_F(ChangeCheckerTest, ATransferEnds) {
  leader_.view().hands_over = true;
  Step(0);
  Step(3 * kSecond);
  Step(3 * kSecond + 1);
  Step(3 * kSecond + 1);  // as after a pause
  EXPECT_EQ(Fired(), "");
  Step(3 * kSecond + 2);
  EXPECT_EQ(Fired(), "raft.transfer");
}

TEST_F(ChangeCheckerTest, NoCacheLeaseIsGrantedDuringATransfer) {
  leader_.view().hands_over = true;
  Step(0);
  Effects effects;
  effects.Send<v1::Ping>(ConnId(1)).set_cache_ns(1);
  Step(1, effects);
  EXPECT_EQ(Fired(), "raft.transfer");
}

TEST_F(ChangeCheckerTest, OnlyASuccessorCampaignsAsOne) {
  Effects effects;
  auto& request = effects.Send<v1::VoteRequest>(ConnId(1));
  request.set_term(2);
  request.set_transferred(true);
  Step(0, effects);
  EXPECT_EQ(Fired(), "raft.transfer");
}

TEST_F(ChangeCheckerTest, AFollowerOfALiveLeaderGrantsNoPreVote) {
  Effects following;
  following.Send<v1::AppendReply>(ConnId(1)).set_round(1);
  Effects granting;
  auto& vote = granting.Send<v1::VoteReply>(ConnId(1));
  vote.set_pre_vote(true);
  vote.set_granted(true);
  Step(0, following);
  Step(kSecond, granting);
  EXPECT_EQ(Fired(), "");
  Step(kSecond, following);
  Step(kSecond + 1, granting);
  EXPECT_EQ(Fired(), "raft.pre_vote");
}

}  // namespace
}  // namespace bramah::sim
