// Only a heartbeat makes up for a lost message. So a master sends one to each connected follower, whatever is in flight to it.
#include <gtest/gtest.h>

#include <cstdint>

#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// The master of a cell of three. The tests keep r3 from answering.
class HeartbeatOfMaster : public testing::Test {
 protected:
  static constexpr ReplicaId kSilent{3};

  static void CompactOften(ServerConfig& config) { config.snapshot_after_entries = 20; }

  // Each session takes one entry.
  void AppendEntries(uint64_t count) {
    for (uint64_t nonce = 1; nonce <= count; ++nonce) ASSERT_NE(server_.Create(server_.Connect(), nonce), 0u);
  }

  FollowerView SilentFollower() const { return server_.view().Followers().at(1); }

  // Lets the server dial r3 again, and answers with the handshake alone.
  void Reconnect() {
    server_.Run(kSecond);
    server_.FallSilent(kSilent);
    v1::Hello hello = server_.PeerHello(kSilent.value());
    hello.set_role(v1::Hello::SERVER);
    server_.AnswerDial(kSilent, hello, /*proven=*/nullptr);
  }

  // Returns how many messages of a leader were sent to `member` since the last call.
  size_t TakeMessagesTo(ReplicaId member) {
    const ConnId conn = server_.Dialled(member);
    return server_.Take<v1::AppendRequest>(conn).size() + server_.Take<v1::SnapshotChunk>(conn).size();
  }

  void ExpectHeartbeats() {
    for (const ReplicaId member : {ReplicaId(2), kSilent}) {
      TakeMessagesTo(member);
      for (int beat = 0; beat < 3; ++beat) {
        server_.Run(ServerConfig().heartbeat);
        EXPECT_GE(TakeMessagesTo(member), 1u) << "r" << member.value() << ", beat " << beat;
      }
    }
  }

  SettledServer server_{3, CompactOften};
};

TEST_F(HeartbeatOfMaster, GoesToIdleFollowers) { ExpectHeartbeats(); }

TEST_F(HeartbeatOfMaster, GoesOutWhileEntriesAreInFlight) {
  server_.FallSilent(kSilent);
  AppendEntries(10);
  ASSERT_EQ(SilentFollower().state, FollowerView::kReplicate);
  ASSERT_GT(SilentFollower().unacknowledged, 0u);
  ExpectHeartbeats();
}

TEST_F(HeartbeatOfMaster, GoesOutWhileAProbeIsInFlight) {
  server_.FallSilent(kSilent);
  AppendEntries(2);
  v1::AppendReply refusal;  // The entries were lost on the way.
  refusal.set_term(server_.view().term.value());
  refusal.set_hint_term(server_.view().term.value());
  refusal.set_hint_index(SilentFollower().match.value());
  server_.Send(server_.Dialled(kSilent), refusal);
  ASSERT_EQ(SilentFollower().state, FollowerView::kProbe);
  ExpectHeartbeats();
}

TEST_F(HeartbeatOfMaster, GoesOutWhileSnapshotChunksAreInFlight) {
  server_.HangUp(server_.Dialled(kSilent));
  AppendEntries(50);
  Reconnect();
  server_.Run(ServerConfig().heartbeat);
  ASSERT_EQ(SilentFollower().state, FollowerView::kSnapshot);
  ASSERT_GT(SilentFollower().unacknowledged, 0u);
  ExpectHeartbeats();
}

}  // namespace
}  // namespace bramah::replica
