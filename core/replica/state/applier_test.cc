#include "core/replica/state/applier.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/raft/testing/test_cluster.h"

namespace bramah::replica {
namespace {

// The leader of three replicas, which has applied nothing.
class ApplierTest : public testing::Test {
 protected:
  ApplierTest() { cluster_.Campaign(1); }

  LogIndex Commit(const std::string& payload) {
    const LogIndex index = cluster_.Propose(1, payload);
    cluster_.Heartbeat(1);
    return index;
  }
  std::vector<v1::Command> Apply() {
    std::vector<v1::Command> commands;
    applier_.ApplyCommitted(ctx_, raft_, cell_, Peers(),
                            [&](Term, const v1::Command& command, const cell::Applied&) { commands.push_back(command); });
    return commands;
  }
  static raft::Snapshot SnapshotOf(const std::string& state) { return {{LogIndex(5), Term(1), 0, ""}, Rope(Blob(state))}; }
  bool Halted(HaltReason why) const {
    return !out_.ops().empty() && out_.ops().back().op == Effects::Op::kHalt && out_.halt(out_.ops().back()).why == why;
  }

  ServerConfig config_;
  raft::TestCluster cluster_{3};
  raft::Raft& raft_ = cluster_.raft(1);
  cell::Cell cell_{&config_.limits, 1};
  Effects out_;
  raft::Context ctx_{kSecond, out_, cluster_.storage(1), {}};
  Applier applier_{&config_};
};

TEST_F(ApplierTest, AppliesCommittedEntriesInBoundedSteps) {
  const LogIndex committed = Commit("");
  cluster_.Propose(1, "");
  config_.step_work_max = static_cast<uint32_t>(committed.value() - 1);
  Apply();
  EXPECT_EQ(applier_.applied(), committed.Prev());
  EXPECT_EQ(applier_.Settle(ctx_, raft_, cell_), ctx_.now);
  Apply();
  EXPECT_EQ(applier_.applied(), committed);
  EXPECT_EQ(applier_.Settle(ctx_, raft_, cell_), kNever);
}

TEST_F(ApplierTest, AppliesNoPartOfAMalformedCommand) {
  Apply();
  v1::Command command;
  command.set_kind(v1::RESERVE);
  Commit(command.SerializeAsString());
  Commit(command.SerializeAsString() + "\xff");
  const std::vector<v1::Command> commands = Apply();
  ASSERT_EQ(commands.size(), 2u);
  EXPECT_EQ(commands[0].kind(), v1::RESERVE);
  EXPECT_EQ(commands[1].kind(), v1::NONE);
}

TEST_F(ApplierTest, StartsAtTheIndexOfItsSnapshot) {
  std::string state;
  cell_.Save(&state);
  EXPECT_TRUE(applier_.Start(ctx_, SnapshotOf(state), cell_));
  EXPECT_EQ(applier_.applied(), LogIndex(5));
}

TEST_F(ApplierTest, HaltsOnAnInvalidSnapshot) {
  EXPECT_FALSE(applier_.Start(ctx_, SnapshotOf("garbage"), cell_));
  EXPECT_TRUE(Halted(HaltReason::kCorruptSnapshot));
}

TEST_F(ApplierTest, HaltsOnlyWhenAMajorityHasAnotherDigest) {
  while (raft_.log().last().value() < Comparison::kEvery) Commit("");
  Apply();
  applier_.Hear(ReplicaId(2), {applier_.applied(), cell_.digest() + 1});
  EXPECT_FALSE(applier_.HaltIfDiverged(raft_, out_));
  applier_.Hear(ReplicaId(3), {applier_.applied(), cell_.digest() + 1});
  EXPECT_TRUE(applier_.HaltIfDiverged(raft_, out_));
  EXPECT_TRUE(Halted(HaltReason::kDivergedState));
}

}  // namespace
}  // namespace bramah::replica
