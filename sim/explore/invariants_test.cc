#include "sim/explore/invariants.h"

#include <array>
#include <string_view>

#include "gtest/gtest.h"

namespace bramah::sim::explore {
namespace {

// r1 leads term 2, and has committed the entries of terms 1 and 2 with r2. r3 has only the first.
class InvariantsTest : public testing::Test {
 protected:
  InvariantsTest() {
    for (Summary* replica : {&r1_, &r2_, &r3_}) {
      replica->durable = {.term = 2, .vote = 1, .log = {replica == &r3_ ? 0x1U : 0x21U}, .voters = {0b1110, 0b1110}};
      static_cast<Persistent&>(*replica) = replica->durable;
    }
    r1_.role = Role::kLeader;
    before_ = r1_;
    r1_.commit = r1_.match[2] = 2;
  }

  std::string_view OfState() const { return CheckState(cluster_, {0x21}).value_or(Finding()).checker; }
  std::string_view OfStep() const { return CheckStep(cluster_, 1, before_).value_or(Finding()).checker; }
  template <class M>
  std::string_view OfMessage(const M& message, const Summary& sender) const {
    return CheckMessage(2, 1, {KindOf<M>::kKind, &message}, sender, sender.durable).value_or(Finding()).checker;
  }

  Summary r1_, r2_, r3_, before_;
  const std::array<const Summary*, 3> cluster_ = {&r1_, &r2_, &r3_};
};

TEST_F(InvariantsTest, HoldInASoundCluster) {
  EXPECT_EQ(OfState(), "");
  EXPECT_EQ(OfStep(), "");
}

TEST_F(InvariantsTest, ATermHasOneLeader) {
  r2_.role = Role::kLeader;
  EXPECT_EQ(OfState(), "raft.election_safety");
}

TEST_F(InvariantsTest, ALeaderNeedsDurableVotes) {
  before_.role = Role::kCandidate;
  r3_.durable.vote = 3;
  EXPECT_EQ(OfStep(), "");
  r2_.durable.vote = 0;
  EXPECT_EQ(OfStep(), "raft.election_safety");
}

TEST_F(InvariantsTest, ACommitNeedsTheDisksOfBothJointMajorities) {
  before_.voters.coming = 0b11100;
  EXPECT_EQ(OfStep(), "raft.durable_before_ack");
}

TEST_F(InvariantsTest, ALeaderOnlyAppends) {
  before_.log = {0x11};
  EXPECT_EQ(OfStep(), "raft.leader_append_only");
}

TEST_F(InvariantsTest, TheCommitIndexRisesWithinTheLog) {
  before_.commit = 2;
  for (const uint32_t commit : {1, 3}) {
    r1_.commit = commit;
    EXPECT_EQ(OfStep(), "raft.commit_monotonic");
  }
}

TEST_F(InvariantsTest, MembersChangeOneCommittedStepAtATime) {
  r1_.configured_at = 4;
  EXPECT_EQ(OfStep(), "");
  before_.configured_at = 3;
  EXPECT_EQ(OfStep(), "raft.member_change");
}

TEST_F(InvariantsTest, CommittedEntriesAgree) {
  r3_.log = {0x111};
  r3_.commit = 3;
  EXPECT_EQ(CommittedAfter({0x21}, r3_).digits, 0x21U);
  EXPECT_EQ(OfState(), "raft.state_machine_safety");
}

TEST_F(InvariantsTest, OnlyADeposedLeaderMayLackACommittedEntry) {
  r3_.role = Role::kLeader;
  r3_.term = 1;
  EXPECT_EQ(OfState(), "");
  r3_.term = 3;
  EXPECT_EQ(OfState(), "raft.leader_completeness");
}

TEST_F(InvariantsTest, NoReplicaCanWinWithoutACommittedEntry) {
  r3_.durable.log = {0x31};
  EXPECT_EQ(OfState(), "raft.electable");
}

TEST_F(InvariantsTest, AMatchIsOnTheFollowersDisk) {
  r1_.match[3] = 2;
  EXPECT_EQ(OfState(), "raft.true_match");
}

TEST_F(InvariantsTest, LogsThatShareAnEntryShareItsPrefix) {
  r3_.log = {0x22};
  EXPECT_EQ(OfState(), "raft.log_matching");
}

TEST_F(InvariantsTest, AMessageClaimsOnlyWhatIsDurable) {
  v1::VoteReply vote;
  vote.set_granted(true);
  v1::AppendReply append;
  append.set_success(true);
  append.set_match_index(2);
  v1::SnapshotReply snapshot;
  snapshot.set_installed(true);
  snapshot.set_last_index(2);
  for (const std::string_view expected : {"", "raft.durable_before_ack"}) {
    EXPECT_EQ(OfMessage(vote, r2_), expected);
    EXPECT_EQ(OfMessage(append, r2_), expected);
    EXPECT_EQ(OfMessage(snapshot, r2_), expected);
    r2_.durable = {.term = 2, .log = {0x1}};
  }
  EXPECT_EQ(OfMessage(v1::VoteRequest(), r2_), "raft.durable_before_ack");
}

TEST_F(InvariantsTest, WhoHandsOverStopsLeading) {
  EXPECT_EQ(OfMessage(v1::TimeoutNow(), r2_), "");
  EXPECT_EQ(OfMessage(v1::TimeoutNow(), r1_), "raft.transfer");
}

}  // namespace
}  // namespace bramah::sim::explore
