#include "core/replica/peers/standing.h"

#include <gtest/gtest.h>

#include "core/raft/testing/test_cluster.h"

namespace bramah::replica {
namespace {

// Replica 1 of three, with an empty log.
class StandingTest : public testing::Test {
 protected:
  static constexpr uint64_t kBoot = 7;

  StandingTest() {
    config_.self = ReplicaId(1);
    config_.bootstrap = raft_.configuration();
    standing_.Start(ctx_, raft_, cell_, storage::Recovered(), Site(&config_), kBoot);
    out_.Clear();
  }
  void HearOfACell() {
    v1::Hello theirs;
    theirs.set_member(2);
    theirs.set_cell_id(9);
    standing_.Hear(0, raft_, theirs, /*dialled=*/ReplicaId(2));
    standing_.Follow(ctx_, raft_, Site(&config_));
  }

  ServerConfig config_;
  raft::TestCluster cluster_{3};
  raft::Raft& raft_ = cluster_.raft(1);
  cell::Cell cell_{&config_.limits, 1};
  Effects out_;
  raft::Context ctx_{0, out_, cluster_.storage(1), {}};
  Standing standing_{&config_};
};

TEST_F(StandingTest, AnnouncesFoundersUntilItKnowsItsCell) {
  EXPECT_NE(standing_.hello().founders(), 0u);
  standing_.JoinCell(raft_, 9, out_);
  EXPECT_EQ(standing_.hello().founders(), 0u);
  EXPECT_EQ(standing_.hello().cell_id(), 9u);
  ASSERT_EQ(out_.ops().size(), 1u);
  EXPECT_EQ(out_.ops()[0].op, Effects::Op::kListen);
}

TEST_F(StandingTest, RecordsAndReportsAClaimOnce) {
  EXPECT_TRUE(standing_.MayFound(0));
  HearOfACell();
  HearOfACell();
  EXPECT_FALSE(standing_.MayFound(0));
  EXPECT_EQ(standing_.current(), v1::STANDING_CLAIMED);
  EXPECT_TRUE(ctx_.storage.HasMark(Mark::kClaimed));
  ASSERT_EQ(out_.events().size(), 1u);
  EXPECT_EQ(out_.events()[0].replica, ReplicaId(2));
}

TEST_F(StandingTest, IgnoresAClaimOnceItHasALog) {
  cluster_.Campaign(1);
  HearOfACell();
  EXPECT_TRUE(standing_.MayFound(0));
  EXPECT_EQ(standing_.current(), v1::STANDING_MEMBER);
}

TEST_F(StandingTest, IsRemovedOnlyByEvidenceAboutThisBoot) {
  standing_.JoinCell(raft_, 9, out_);
  v1::Evidence evidence;
  evidence.set_cell_id(9);
  evidence.set_removed_at(5);
  EXPECT_EQ(standing_.OnEvidence(ctx_, raft_, evidence), Finding::kNothing);
  EXPECT_FALSE(ctx_.storage.HasMark(Mark::kRemoved));
  evidence.set_boot(kBoot);
  EXPECT_EQ(standing_.OnEvidence(ctx_, raft_, evidence), Finding::kRemoved);
  standing_.Follow(ctx_, raft_, Site(&config_));
  EXPECT_EQ(standing_.current(), v1::STANDING_REMOVED);
}

TEST_F(StandingTest, ALeaderRequiresAFeatureBeforeItsEntryIsApplied) {
  cluster_.Campaign(1);
  EXPECT_TRUE(standing_.UpdateRequirements(raft_, cell_, LogIndex()));
  EXPECT_FALSE(standing_.UpdateRequirements(raft_, cell_, LogIndex()));
  v1::Command command;
  command.set_kind(v1::SET_FEATURES);
  command.set_features(v1::FEATURE_LOCKS);
  cluster_.Propose(1, command.SerializeAsString());
  EXPECT_TRUE(standing_.UpdateRequirements(raft_, cell_, LogIndex()));
  EXPECT_EQ(standing_.RequiredFeatures(cell_), uint64_t{v1::FEATURE_LOCKS});
}

TEST_F(StandingTest, SaysThatItIsUnclaimedOnlyUntilItHearsOfACell) {
  EXPECT_TRUE(standing_.hello().unclaimed());
  HearOfACell();
  EXPECT_FALSE(standing_.hello().unclaimed());
}

TEST_F(StandingTest, LacksWhatWasCommittedWhenItMetTheLeader) {
  const auto lacks_after = [this](Time at, uint64_t term, uint64_t commit) {
    v1::AppendRequest request;
    request.set_term(term);
    request.set_commit(commit);
    standing_.HearLeader(at, request);
    v1::StatusReply reply;
    standing_.Describe(/*applied=*/LogIndex(10), reply);
    return reply.lacks_entries();
  };
  EXPECT_EQ(lacks_after(0, 2, 10), 0u);
  EXPECT_EQ(lacks_after(kSecond, 2, 15), 0u) << "a follower under load is always a little behind";
  EXPECT_EQ(lacks_after(kSecond, 1, 99), 0u) << "a deposed leader";
  EXPECT_EQ(lacks_after(4 * kSecond, 2, 20), 10u) << "it has been away";
  EXPECT_EQ(lacks_after(4 * kSecond, 3, 30), 20u) << "another leader";
}

}  // namespace
}  // namespace bramah::replica
