// Requests of a client with a live session that no correct library sends. A client must not speak for the master, for another
// session or for a replica.
#include <gtest/gtest.h>

#include <cstdint>

#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

class ImproperRequest : public testing::Test {
 protected:
  v1::Code CodeOf(const v1::Request& request) { return server_.Ask(conn_, request).outcome().code(); }

  // Returns a claim that the server once held another entry at its commit index. If true, its directory would be stale.
  v1::StateDigest FalseReminder() const {
    v1::StateDigest reminder;
    reminder.set_you_held(server_.view().commit.value());
    reminder.set_your_fingerprint(2);
    return reminder;
  }

  SettledServer server_;
  ConnId conn_ = server_.Connect();
  uint64_t session_ = server_.Create(conn_, /*nonce=*/1);
  v1::Request request_ = server_.RequestOf(session_, v1::END_SESSION);  // Each test gives this proper request one flaw.
};

TEST_F(ImproperRequest, SucceedsWithoutItsFlaw) { EXPECT_EQ(CodeOf(request_), v1::OK); }

TEST_F(ImproperRequest, WithACommandThatOnlyAMasterProposesIsMalformed) {
  for (const v1::CommandKind kind : {v1::NEW_EPOCH, v1::CREATE_SESSION, v1::EXPIRE_SESSION, v1::CLOSE_SESSION, v1::SET_LEASE_MAX,
                                     v1::SET_FEATURES, v1::EXPIRE_LOCK_DELAYS, v1::RESERVE, v1::ZOOKEEPER}) {
    request_.mutable_command()->set_kind(kind);
    EXPECT_EQ(CodeOf(request_), v1::MALFORMED) << v1::CommandKind_Name(kind);
  }
}

TEST_F(ImproperRequest, WithoutASequenceNumberIsMalformed) {
  request_.mutable_command()->set_seq(0);
  EXPECT_EQ(CodeOf(request_), v1::MALFORMED);
}

TEST_F(ImproperRequest, WithAFieldThatOnlyAMasterSetsIsMalformed) {
  request_.mutable_command()->set_trusted_ns(1);
  EXPECT_EQ(CodeOf(request_), v1::MALFORMED);
}

TEST_F(ImproperRequest, ThatWritesAsAStaleReadIsMalformed) {
  request_.set_stale(true);
  EXPECT_EQ(CodeOf(request_), v1::MALFORMED);
}

TEST_F(ImproperRequest, OfAnEarlierEpochIsRefused) {
  request_.set_epoch(request_.epoch() - 1);
  EXPECT_EQ(CodeOf(request_), v1::WRONG_EPOCH);
}

TEST_F(ImproperRequest, OfALaterEpochIsSentToAnotherMaster) {
  request_.set_epoch(request_.epoch() + 1);
  EXPECT_EQ(CodeOf(request_), v1::NOT_MASTER);
}

TEST_F(ImproperRequest, InTheSessionOfAnotherClientGetsNoResponse) {
  const uint64_t other = server_.Create(server_.Connect(), /*nonce=*/2);
  server_.Send(conn_, server_.RequestOf(other, v1::GET_MEMBERS));
  EXPECT_TRUE(server_.Take<v1::Reply>(conn_).empty());
  EXPECT_EQ(CodeOf(server_.RequestOf(session_, v1::GET_MEMBERS)), v1::OK);
}

TEST_F(ImproperRequest, CannotStopTheMasterAsAMemberCould) {
  server_.Send(conn_, FalseReminder());
  EXPECT_EQ(server_.view().role, Role::kLeader);
  server_.Send(server_.Connect(server_.PeerHello(2)), FalseReminder());
  EXPECT_NE(server_.view().role, Role::kLeader);
}

}  // namespace
}  // namespace bramah::replica
