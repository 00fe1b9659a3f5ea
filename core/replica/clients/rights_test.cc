#include "core/replica/clients/rights.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "core/api/command_kinds.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

// A cell whose only operator is ann, on a replica whose superuser is root.
class RightsTest : public testing::Test {
 protected:
  static void Found(ServerConfig& config) {
    config.operators = {"ann"};
    config.superuser = "root";
  }

  // A valid command of this kind, as far as operators' commands go. It concerns the session `other`.
  v1::Outcome Try(const std::string& principal, v1::CommandKind kind, uint64_t other = 0) {
    const ConnId conn = server_.Connect(principal);
    v1::Command command;
    command.set_kind(kind);
    command.set_session(server_.Create(conn, ++nonces_));
    command.set_seq(1);
    command.set_first_outstanding(1);
    command.set_other(other);
    command.set_successor(1);
    if (kind == v1::CHANGE_MEMBERS) command.mutable_change()->set_leaves(9);
    return server_.Call(conn, command).outcome();
  }
  uint64_t SessionOf(const std::string& principal) { return server_.Create(server_.Connect(principal), ++nonces_); }
  auto Logged(CoreEvent::Kind kind, v1::CommandKind command) const {
    return std::count_if(server_.events().begin(), server_.events().end(),
                         [&](const CoreEvent& event) { return event.kind == kind && event.command == command; });
  }

  LoneServer server_{1, true, Found};
  uint64_t nonces_ = 0;
};

TEST_F(RightsTest, EveryOperatorsCommandIsDeniedToOthersAndLogged) {
  std::set<v1::CommandKind> tried;
  for (int number = v1::CommandKind_MIN; number <= v1::CommandKind_MAX; ++number) {
    if (!v1::CommandKind_IsValid(number)) continue;
    const auto kind = static_cast<v1::CommandKind>(number);
    if (RowOf(kind).right < Right::kOperate || kind == v1::GET_SESSIONS) continue;
    SCOPED_TRACE(v1::CommandKind_Name(kind));
    tried.insert(kind);
    EXPECT_EQ(Try("bob", kind, SessionOf("carol")).code(), v1::PERMISSION_DENIED);
    EXPECT_EQ(Logged(CoreEvent::kOperatorDenied, kind), 1);
    EXPECT_NE(Try("ann", kind, SessionOf("carol")).code(), v1::PERMISSION_DENIED);
    EXPECT_NE(Try("root", kind, SessionOf("carol")).code(), v1::PERMISSION_DENIED);
    EXPECT_EQ(Logged(CoreEvent::kOperatorAction, kind), 2);
  }
  EXPECT_EQ(tried, (std::set{v1::NEW_SECRET, v1::CHANGE_MEMBERS, v1::HAND_OVER, v1::EVICT_SESSION}));
}

TEST_F(RightsTest, AUserSeesAndEndsItsOwnSessions) {
  SessionOf("carol");
  const uint64_t own = SessionOf("bob");
  const v1::Outcome listed = Try("bob", v1::GET_SESSIONS);
  EXPECT_EQ(listed.sessions_size(), 2);
  for (const v1::SessionState& session : listed.sessions()) EXPECT_EQ(session.principal(), "bob");
  EXPECT_EQ(Try("ann", v1::GET_SESSIONS).sessions_size(), 4);
  EXPECT_EQ(Try("bob", v1::EVICT_SESSION, own + 1000).code(), v1::PERMISSION_DENIED);
  EXPECT_EQ(Try("bob", v1::EVICT_SESSION, own).code(), v1::OK);
}

TEST_F(RightsTest, OnlyAnOperatorGetsABackup) {
  for (const std::string principal : {"ann", "bob", ""}) {
    const ConnId conn = server_.Connect(principal);
    server_.Send(conn, v1::SnapshotRequest());
    EXPECT_EQ(server_.Take<v1::SnapshotChunk>(conn).size(), principal == "ann" ? 1U : 0U) << principal;
    EXPECT_EQ(server_.HasClosed(conn), principal != "ann") << principal;
  }
  EXPECT_EQ(Logged(CoreEvent::kOperatorAction, v1::NONE), 1);
  EXPECT_EQ(Logged(CoreEvent::kOperatorDenied, v1::NONE), 2);
}

TEST_F(RightsTest, FramesOfReplicasHaveNoEffectFromAClient) {
  const Term term = server_.view().term;
  const auto send = [&](auto frame) {
    frame.set_term(term.value() + 1);
    server_.Send(server_.Connect("ann"), frame);
    EXPECT_EQ(server_.view().term, term) << frame.GetTypeName();
    EXPECT_EQ(server_.view().phase, Phase::kServing) << frame.GetTypeName();
  };
  send(v1::VoteRequest());
  send(v1::VoteReply());
  send(v1::AppendRequest());
  send(v1::AppendReply());
  send(v1::SnapshotChunk());
  send(v1::SnapshotReply());
  send(v1::TimeoutNow());
}

}  // namespace
}  // namespace bramah::replica
