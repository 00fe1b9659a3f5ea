// Clients that look for the master are told when it is known, and not before.
#include <gtest/gtest.h>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr Duration kElectionMin = kSecond;  // of a LoneServer

// One of three replicas, which has just heard from its leader r3.
class PostponedMessagesTest : public testing::Test {
 protected:
  PostponedMessagesTest() { Hear(); }
  void Hear() {
    v1::AppendRequest append;
    append.set_term(5);
    server_.Send(leader_, append);
  }
  void Ask() { server_.Send(client_, LoneServer::CreateOf(1)); }
  // What the client is told of the master; empty: it is told nothing.
  std::string Told() {
    const auto replies = server_.Take<v1::CreateSessionReply>(client_);
    if (replies.empty()) return "";
    EXPECT_EQ(replies.size(), 1u);
    EXPECT_EQ(replies[0].code(), v1::NOT_MASTER);
    return replies[0].located().endpoint().empty() ? "nobody" : replies[0].located().endpoint();
  }

  LoneServer server_{3};
  ConnId leader_ = server_.ConnectPeer(ReplicaId(3));
  ConnId client_ = server_.Connect();
};

TEST_F(PostponedMessagesTest, AreToldAtOnceWhoTheMasterIs) {
  Ask();
  EXPECT_EQ(Told(), "r3:1");
}

TEST_F(PostponedMessagesTest, AreNotSentToAMasterThatMayHaveDied) {
  server_.Run(kElectionMin / 2);
  Ask();
  EXPECT_EQ(Told(), "");
  Hear();
  EXPECT_EQ(Told(), "r3:1");
}

TEST_F(PostponedMessagesTest, GoElsewhereWhenNobodyIsElected) {
  server_.Run(kElectionMin / 2);
  Ask();
  server_.Run(2 * kElectionMin);
  EXPECT_EQ(Told(), "");
  server_.Run(2 * kElectionMin);
  EXPECT_EQ(Told(), "nobody");
}

TEST(PostponedMessagesWithShortLease, GoElsewhereBeforeTheLeaseIsUsedUp) {
  LoneServer server(3, /*clock_trusted=*/true, [](ServerConfig& config) { config.bootstrap.set_lease_ns(2 * kElectionMin); });
  const ConnId client = server.Connect();
  server.Send(client, LoneServer::CreateOf(1));
  EXPECT_TRUE(server.Take<v1::CreateSessionReply>(client).empty());
  server.Run(kElectionMin);
  server.Connect();  // The wait is checked at each step.
  EXPECT_EQ(server.Take<v1::CreateSessionReply>(client).size(), 1u);
}

TEST_F(PostponedMessagesTest, AClientThatSendsOnlyRequestsGoesElsewhereToo) {
  server_.Run(kElectionMin / 2);
  v1::Request request;
  request.set_id(7);
  server_.Send(client_, request);
  EXPECT_TRUE(server_.Take<v1::Reply>(client_).empty());
  server_.Run(4 * kElectionMin);
  const auto replies = server_.Take<v1::Reply>(client_);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].id(), 7u);
  EXPECT_EQ(replies[0].outcome().code(), v1::NOT_MASTER);
}

TEST_F(PostponedMessagesTest, GetTheirSessionWhenThisReplicaBecomesMaster) {
  server_.Run(kElectionMin / 2);
  Ask();
  server_.Follow();
  server_.RunUntil([this] { return server_.view().phase == Phase::kServing; });
  const auto replies = server_.Take<v1::CreateSessionReply>(client_);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].code(), v1::OK);
}

TEST_F(PostponedMessagesTest, WhoHasGoneIsForgotten) {
  server_.Run(kElectionMin / 2);
  Ask();
  server_.HangUp(client_);
  Hear();
  EXPECT_EQ(Told(), "");
}

TEST_F(PostponedMessagesTest, AreNotKeptWaitingByASpare) {
  LoneServer spare(3, true, [](ServerConfig& config) { config.bootstrap.clear_members(); });
  const ConnId client = spare.Connect();
  spare.Send(client, LoneServer::CreateOf(1));
  const auto replies = spare.Take<v1::CreateSessionReply>(client);
  ASSERT_EQ(replies.size(), 1U);
  EXPECT_EQ(replies[0].code(), v1::NOT_MASTER);
}

}  // namespace
}  // namespace bramah::replica
