// Leases whose length the client has chosen [D-85].
#include <gtest/gtest.h>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

v1::CreateSessionReply CreateWithLease(LoneServer& server, ConnId conn, Duration lease) {
  v1::CreateSession create = LoneServer::CreateOf(static_cast<uint64_t>(lease));
  create.set_lease_ns(lease);
  return server.Create(conn, create);
}

TEST(ChosenLease, IsGrantedAndEndsTheSessionInItsTime) {
  for (const Duration lease : {2 * kSecond, 60 * kSecond}) {
    LoneServer server;
    const v1::CreateSessionReply created = CreateWithLease(server, server.Connect(), lease);
    EXPECT_EQ(created.chosen_ns(), lease);
    EXPECT_EQ(created.lease_ns(), lease);
    server.Run(lease - kMillisecond);
    EXPECT_TRUE(server.view().cell->HasSession(SessionId(created.session())));
    server.Run(100 * kMillisecond);
    EXPECT_FALSE(server.view().cell->HasSession(SessionId(created.session())));
  }
}

TEST(ChosenLease, OutsideItsRangeIsThatOfTheCell) {
  LoneServer server;
  for (const Duration lease : {-kSecond, 2 * kSecond - 1, 60 * kSecond + 1, kNever}) {
    const v1::CreateSessionReply created = CreateWithLease(server, server.Connect(), lease);
    EXPECT_EQ(created.chosen_ns(), 0);
    EXPECT_EQ(created.lease_ns(), kTestLease);
  }
}

TEST(ChosenLease, IsRenewedAfterAnEighth) {
  LoneServer server;
  const ConnId conn = server.Connect();
  const uint64_t session = CreateWithLease(server, conn, 2 * kSecond).session();
  server.KeepAlive(conn, session, 1);
  server.Run(250 * kMillisecond);
  ASSERT_EQ(server.Take<v1::KeepAliveReply>(conn).size(), 1U);
  server.KeepAlive(conn, session, 2);
  server.Run(300 * kMillisecond);
  const auto replies = server.Take<v1::KeepAliveReply>(conn);
  ASSERT_EQ(replies.size(), 1U);
  EXPECT_EQ(replies[0].lease_ns(), 2 * kSecond);
}

}  // namespace
}  // namespace bramah::replica
