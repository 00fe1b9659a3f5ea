// What the clients of a master hear when a later leader deposes it.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "core/entry/entry.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// The successor's entries have the same indexes as the master's own, but could hold any commands. Only the successor can tell a
// client what became of its write.
TEST(DeposedMaster, DoesNotTakeItsSuccessorsEntriesForItsOwn) {
  SettledServer server;
  const ConnId writer = server.Connect();
  v1::Request open = server.RequestOf(server.Create(writer, /*nonce=*/1), v1::OPEN);
  open.mutable_command()->set_handle(1);
  open.mutable_command()->set_path("/f");
  open.mutable_command()->set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
  server.FallSilent();
  server.Send(writer, open);
  const ServerView& view = server.view();
  ASSERT_EQ(view.log->last(), view.commit.Next());

  // One message deposes the master, replaces its entry, and commits the replacement.
  const raft::Entry& own = view.log->At(view.log->last());
  const raft::Entry replacement(view.term.Next(), own.cluster_time(), own.kind(), own.payload());
  v1::AppendRequest append = server.AppendAfter(view.commit, replacement.term());
  append.add_entries(std::string(replacement.bytes().view()));
  append.set_commit(view.log->last().value());
  server.Send(server.Connect(server.PeerHello(2)), append);

  EXPECT_EQ(view.applied.value(), append.commit());
  const std::vector<v1::Reply> replies = server.Take<v1::Reply>(writer);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].outcome().code(), v1::NOT_MASTER);
}

// [D-10]
TEST(DeposedMaster, AnswersTheHeldKeepAlivesOfAllSessions) {
  SettledServer server;
  std::vector<ConnId> clients;
  for (uint64_t nonce = 1; nonce <= 3; ++nonce) {
    const ConnId conn = server.Connect();
    const uint64_t session = server.Create(conn, nonce);
    server.KeepAlive(conn, session, /*nonce=*/1);
    server.Take<v1::KeepAliveReply>(conn);
    server.KeepAlive(conn, session, /*nonce=*/2);
    ASSERT_TRUE(server.Take<v1::KeepAliveReply>(conn).empty());
    clients.push_back(conn);
  }
  server.Depose();
  for (const ConnId conn : clients) {
    const std::vector<v1::KeepAliveReply> replies = server.Take<v1::KeepAliveReply>(conn);
    ASSERT_EQ(replies.size(), 1u);
    EXPECT_EQ(replies[0].code(), v1::NOT_MASTER);
  }
}

}  // namespace
}  // namespace bramah::replica
