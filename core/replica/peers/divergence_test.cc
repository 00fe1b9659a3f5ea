#include "core/replica/peers/divergence.h"

#include <gtest/gtest.h>

#include "core/raft/testing/test_cluster.h"
#include "core/replica/peers/peers.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

class DivergenceTest : public testing::Test {
 protected:
  DivergenceTest() {
    cluster_.Campaign(1);
    cluster_.Propose(1, "acknowledged");
    cluster_.Heartbeat(1);
  }

  // A heartbeat of `term` from a leader whose entry at the commit index has `prev_term`.
  bool AdmitsAppend(uint64_t term, uint64_t prev_term) {
    v1::AppendRequest append;
    append.set_term(term);
    append.set_prev_index(raft_.commit().value());
    append.set_prev_term(prev_term);
    return Admits({MessageKind::kAppendRequest, &append});
  }
  bool AdmitsSnapshot() {
    const v1::SnapshotChunk chunk;
    return Admits({MessageKind::kSnapshotChunk, &chunk});
  }
  bool Admits(const Message& message) { return divergence_.Admits(raft_.log(), raft_.commit(), Term(5), message); }

  raft::TestCluster cluster_{3};
  raft::Raft& raft_ = cluster_.raft(1);
  Divergence divergence_;
};

TEST_F(DivergenceTest, AConflictBarsSnapshotsUntilALeaderHasTheCommittedEntry) {
  EXPECT_TRUE(AdmitsSnapshot());
  EXPECT_FALSE(AdmitsAppend(6, 3));
  EXPECT_EQ(divergence_.conflict(), raft_.commit());
  EXPECT_FALSE(AdmitsSnapshot());
  EXPECT_TRUE(AdmitsAppend(7, 1));
  EXPECT_TRUE(AdmitsSnapshot());
}

TEST_F(DivergenceTest, ADeposedLeaderIsNoEvidence) {
  EXPECT_TRUE(AdmitsAppend(4, 3));
  EXPECT_FALSE(divergence_.conflict());
}

// An older copy that has written enough can tell only by the fingerprint that it must stop [D-101].
TEST_F(DivergenceTest, ADivergedLeaderIsRemindedOfItsLastAgreedEntryWithTheFingerprint) {
  const ReplicaId leader(2);
  v1::Configuration configuration;
  configuration.add_members()->set_id(leader.value());
  configuration.mutable_members(0)->set_endpoint("r2:1");
  const ServerConfig config;
  Peers peers;
  Effects out;
  peers.Dial(0, configuration, 1, Site(&config), v1::Hello(), kSecond, out);
  v1::Hello hello;
  hello.set_boot(2);
  hello.set_disk_low(9);
  peers.Up(peers.ConnOf(leader), hello);
  const LogIndex agreed = raft_.commit();
  const uint64_t fingerprint = FingerprintAt(raft_.log(), agreed);
  peers.Held(leader, /*boot=*/1, hello.disk_low(), agreed, fingerprint);
  peers.KeepIfAgreed(leader, raft_.log());
  peers.Held(leader, /*boot=*/1, hello.disk_low(), agreed.Next(), /*fingerprint=*/3);
  out.Clear();
  peers.Remind(leader, v1::StateDigest(), out, /*conflict=*/agreed);
  ASSERT_EQ(out.ops().size(), 1u);
  const auto& reminder = dynamic_cast<const v1::StateDigest&>(*out.send(out.ops()[0]).body);
  EXPECT_EQ(reminder.you_held(), agreed.value());
  EXPECT_EQ(reminder.your_fingerprint(), fingerprint);
}

TEST(DivergedLeader, IsNotFollowedButToldWhatItOnceHeld) {
  LoneServer server(3);
  server.Follow();
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  const ReplicaId leader(3);
  const ConnId conn = server.ConnectPeer(leader);
  v1::StateDigest state;
  state.set_held(server.view().commit.value());
  state.set_held_fingerprint(FingerprintAt(*server.view().log, server.view().commit));
  for (int i = 0; i < 2; ++i) server.Send(conn, state);  // a report is compared with the log when the next one comes
  server.Take<v1::StateDigest>(server.Dialled(leader));
  v1::AppendRequest append;
  append.set_term(server.view().term.value() + 1);
  append.set_prev_index(state.held());
  append.set_prev_term(append.term());
  server.Send(conn, append);
  EXPECT_NE(server.view().leader, leader);
  const auto reminders = server.Take<v1::StateDigest>(server.Dialled(leader));
  ASSERT_EQ(reminders.size(), 1u);
  EXPECT_EQ(reminders[0].you_held(), state.held());
}

}  // namespace
}  // namespace bramah::replica
