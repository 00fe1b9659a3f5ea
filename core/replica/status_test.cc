// The status of a replica shows its true state, in each role and phase.
#include <gtest/gtest.h>

#include "core/cell/cell.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// Returns the server's status, after comparing the fields that its view has too.
v1::StatusReply CheckedStatusOf(LoneServer& server) {
  const ConnId conn = server.Connect();
  const LogIndex applied = server.view().applied;  // The step that answers may go on to apply entries.
  server.Send(conn, v1::StatusRequest());
  const v1::StatusReply status = server.Take<v1::StatusReply>(conn).at(0);
  const ServerView& view = server.view();
  EXPECT_EQ(status.member(), 1u);
  EXPECT_EQ(status.cell_id(), view.cell_id);
  EXPECT_EQ(status.term(), view.term.value());
  EXPECT_EQ(status.epoch(), view.epoch.value());
  EXPECT_EQ(status.commit_index(), view.commit.value());
  EXPECT_EQ(status.applied_index(), applied.value());
  EXPECT_EQ(status.lease_max_ns(), view.lease_max);
  EXPECT_EQ(status.standing(), view.standing);
  EXPECT_EQ(status.nobody_operates(), view.cell->NobodyOperates());
  EXPECT_EQ(status.configuration().DebugString(), view.configuration->DebugString());
  return status;
}

TEST(ReplicaStatus, OfAMasterNamesItself) {
  SettledServer server;
  const v1::StatusReply status = CheckedStatusOf(server);
  EXPECT_EQ(status.role(), "leader");
  EXPECT_EQ(status.phase(), "serving");
  EXPECT_EQ(status.master(), 1u);
  EXPECT_EQ(status.master_endpoint(), "r1:1");
}

TEST(ReplicaStatus, OfAMasterThatDoesNotServeYetSaysRecovering) {
  LoneServer server(3, /*clock_trusted=*/true, [](ServerConfig& config) { config.bootstrap.set_opens_at_ns(60 * kSecond); });
  server.Follow();
  server.RunUntil([&] { return server.view().phase == Phase::kRecovering; });
  const v1::StatusReply status = CheckedStatusOf(server);
  EXPECT_EQ(status.role(), "leader");
  EXPECT_EQ(status.phase(), "recovering");
}

TEST(ReplicaStatus, OfAFollowerNamesItsLeader) {
  SettledServer server;
  server.Depose();
  const v1::StatusReply status = CheckedStatusOf(server);
  EXPECT_EQ(status.role(), "follower");
  EXPECT_EQ(status.phase(), "none");
  EXPECT_EQ(status.master(), 2u);
  EXPECT_EQ(status.master_endpoint(), "r2:1");
  EXPECT_EQ(status.members_size(), 0);
}

TEST(ReplicaStatus, OfACandidateNamesNoMaster) {
  SettledServer server(3, [](ServerConfig& config) { config.refinements.pre_vote = false; });
  server.Depose();
  server.RunUntil([&] { return server.view().role == Role::kCandidate; });
  const v1::StatusReply status = CheckedStatusOf(server);
  EXPECT_EQ(status.role(), "candidate");
  EXPECT_EQ(status.master(), 0u);
  EXPECT_EQ(status.master_endpoint(), "");
}

TEST(ReplicaStatus, TellsAppliedEntriesFromCommittedOnes) {
  SettledServer server(3, [](ServerConfig& config) { config.step_work_max = 1; });
  server.CommitBacklog(server.Depose(), /*entries=*/20);
  const v1::StatusReply status = CheckedStatusOf(server);
  EXPECT_LT(status.applied_index(), status.commit_index());
}

TEST(ReplicaStatus, OfAMasterShowsHowFarEachMemberIsBehind) {
  SettledServer server;
  server.FallSilent(ReplicaId(3));
  const LogIndex held_by_r3 = server.view().log->last();
  ASSERT_NE(server.Create(server.Connect(), /*nonce=*/1), 0u);
  const v1::StatusReply status = CheckedStatusOf(server);
  ASSERT_EQ(status.members_size(), 3);
  for (const v1::MemberState& member : status.members()) {
    SCOPED_TRACE(member.id());
    EXPECT_EQ(member.leads(), member.id() == 1);
    EXPECT_EQ(member.behind(), member.id() == 3 ? server.view().log->last() - held_by_r3 : 0);
    EXPECT_TRUE(member.reached());
  }
}

TEST(ReplicaStatus, SaysWhoOperates) {
  SettledServer open;
  const v1::StatusReply of_open = CheckedStatusOf(open);
  EXPECT_TRUE(of_open.everyone_operates());
  EXPECT_FALSE(of_open.has_superuser());

  SettledServer guarded(1, [](ServerConfig& config) {
    config.operators = {"ann"};
    config.superuser = "root";
  });
  const v1::StatusReply of_guarded = CheckedStatusOf(guarded);
  EXPECT_FALSE(of_guarded.everyone_operates());
  EXPECT_TRUE(of_guarded.has_superuser());
}

TEST(ReplicaStatus, SaysWhenNobodyOperates) {
  SettledServer server(1);
  EXPECT_FALSE(CheckedStatusOf(server).nobody_operates());
  const ConnId conn = server.Connect();
  v1::Command command = server.RequestOf(server.Create(conn, /*nonce=*/1), v1::OPEN).command();
  command.set_handle(1);
  command.set_path("/");
  command.set_open_flags(v1::OPEN_CHANGE_ACL);
  const v1::Outcome opened = server.Call(conn, command).outcome();
  ASSERT_EQ(opened.code(), v1::OK);

  command = server.RequestOf(command.session(), v1::SET_ACL).command();
  command.set_seq(2);
  command.set_handle(1);
  command.set_check_digits(opened.check_digits());
  command.set_acl_change("nobody");
  ASSERT_EQ(server.Call(conn, command).outcome().code(), v1::OK);
  EXPECT_TRUE(CheckedStatusOf(server).nobody_operates());
}

}  // namespace
}  // namespace bramah::replica
