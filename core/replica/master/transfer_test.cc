// A master that is about to be stopped leaves nobody waiting [R-11, D-70].
#include <gtest/gtest.h>

#include <vector>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

class ServerTransfer : public testing::Test {
 protected:
  ServerTransfer() {
    server_.Follow();
    server_.RunUntil([this] { return server_.view().phase == Phase::kServing; });
    client_ = server_.Connect();
    session_ = server_.Create(client_, 1);
  }
  void KeepAlive(bool caches = false) {
    v1::KeepAlive keep;
    keep.set_session(session_);
    keep.set_epoch(server_.view().epoch.value());
    keep.set_nonce(++nonce_);
    keep.set_caches(caches);
    server_.Send(client_, keep);
  }
  Duration AskForCache() {
    v1::Ping ping;
    ping.set_number(1);
    ping.set_session(session_);
    ping.set_epoch(server_.view().epoch.value());
    server_.Send(client_, ping);
    return server_.Take<v1::Ping>(client_).at(0).cache_ns();
  }
  void Write() {
    v1::Request request;
    request.set_epoch(server_.view().epoch.value());
    request.set_id(7);
    v1::Command& open = *request.mutable_command();
    open.set_kind(v1::OPEN);
    open.set_session(session_);
    open.set_seq(1);
    open.set_handle(1);
    open.set_path("/f");
    open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    server_.Send(client_, request);
  }
  // Which replicas were asked to lead.
  std::vector<uint32_t> Successors() {
    std::vector<uint32_t> asked;
    for (const uint32_t id : {2, 3}) {
      if (!server_.Take<v1::TimeoutNow>(server_.Dialled(ReplicaId(id))).empty()) asked.push_back(id);
    }
    return asked;
  }

  LoneServer server_{3};
  ConnId client_;
  uint64_t session_ = 0;
  uint64_t nonce_ = 0;
};

TEST_F(ServerTransfer, SendsClientsToItsSuccessor) {
  KeepAlive();
  KeepAlive();
  server_.Take<v1::KeepAliveReply>(client_);
  server_.MakeRoom();
  EXPECT_EQ(Successors(), std::vector<uint32_t>{2});
  EXPECT_EQ(server_.view().role, Role::kFollower);
  const auto replies = server_.Take<v1::KeepAliveReply>(client_);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].code(), v1::NOT_MASTER);
  EXPECT_EQ(replies[0].located().endpoint(), "r2:1");
  EXPECT_TRUE(server_.view().transferring) << "its vote may be needed";
  v1::AppendRequest append;
  append.set_term(server_.view().term.value() + 1);
  server_.Send(server_.ConnectPeer(ReplicaId(2)), append);
  EXPECT_FALSE(server_.view().transferring);
}

TEST_F(ServerTransfer, AnswersWhatIsUnderWayFirst) {
  server_.FallSilent();
  Write();
  server_.MakeRoom();
  EXPECT_TRUE(Successors().empty());
  EXPECT_TRUE(server_.Take<v1::Reply>(client_).empty());
  server_.Follow();
  server_.RunUntil([this] { return server_.view().role == Role::kFollower; });
  const auto replies = server_.Take<v1::Reply>(client_);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].outcome().code(), v1::OK);
}

TEST_F(ServerTransfer, WaitsUntilNobodyAnswersFromHisCacheAndServesMeanwhile) {
  KeepAlive(/*caches=*/true);
  const Time until = server_.now() + AskForCache();
  ASSERT_GT(until, server_.now());
  server_.MakeRoom();
  EXPECT_EQ(AskForCache(), 0);
  Write();
  EXPECT_EQ(server_.Take<v1::Reply>(client_).size(), 1u);
  server_.RunTo(until - 1);
  EXPECT_TRUE(Successors().empty());
  server_.RunUntil([this] { return server_.view().role == Role::kFollower; });
  EXPECT_FALSE(Successors().empty());
}

TEST_F(ServerTransfer, HasNothingToDoWhereNobodyElseCouldLead) {
  for (const uint32_t id : {2, 3}) server_.HangUp(server_.Dialled(ReplicaId(id)));
  server_.MakeRoom();
  EXPECT_FALSE(server_.view().transferring);
  EXPECT_EQ(server_.view().role, Role::kLeader);
  LoneServer alone;
  alone.MakeRoom();
  EXPECT_FALSE(alone.view().transferring);
}

TEST_F(ServerTransfer, EndsWhenTheOthersStopAsWell) {
  server_.FallSilent();
  Write();
  server_.MakeRoom();
  EXPECT_TRUE(server_.view().transferring);
  server_.HangUp(server_.Dialled(ReplicaId(2)));
  server_.HangUp(server_.Dialled(ReplicaId(3)));
  EXPECT_FALSE(server_.view().transferring);
}

}  // namespace
}  // namespace bramah::replica
