// A server whose clock runs at a wrong rate is no master.
#include <gtest/gtest.h>

#include <algorithm>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

bool Said(const LoneServer& server, CoreEvent::Kind kind) {
  const auto& events = server.events();
  return std::any_of(events.begin(), events.end(), [kind](const CoreEvent& event) { return event.kind == kind; });
}

TEST(ServerClock, AMasterResignsAndServesAgainWhenTheClockIsRight) {
  LoneServer server;
  server.TellOfClock(false);
  EXPECT_EQ(server.view().phase, Phase::kNone);
  EXPECT_TRUE(Said(server, CoreEvent::kClockDoubted));
  server.Run(10 * kSecond);
  EXPECT_EQ(server.view().phase, Phase::kNone);
  EXPECT_FALSE(Said(server, CoreEvent::kClockTrusted));
  server.TellOfClock(true);
  EXPECT_TRUE(Said(server, CoreEvent::kClockTrusted));
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
}

// The driver compares clocks while the log is still being read.
TEST(ServerClock, WhatIsSaidBeforeRecoveryIsOverCounts) {
  LoneServer server(1, /*clock_trusted=*/false);
  server.Run(10 * kSecond);
  EXPECT_TRUE(server.view().ready);
  EXPECT_EQ(server.view().role, Role::kFollower);
  server.TellOfClock(true);
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
}

// Its process was stopped, or the machine had no time for it.
TEST(ServerClock, AMasterThatStoodStillHoldsThatAgainstNobody) {
  LoneServer server;
  const ConnId conn = server.Connect();
  const uint64_t session = server.Create(conn, 1);
  server.StandStill(16 * kSecond);
  server.Run(kSecond);
  EXPECT_FALSE(Said(server, CoreEvent::kSessionClosing));
  EXPECT_TRUE(Said(server, CoreEvent::kStoodStill));
  server.KeepAlive(conn, session, 1);
  const auto replies = server.Take<v1::KeepAliveReply>(conn);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].code(), v1::OK);
  server.Run(2 * kTestLease);
  EXPECT_TRUE(Said(server, CoreEvent::kSessionClosing)) << "a client that is gone is given no more than a lease for it";
}

TEST(ServerClock, TheTimeBetweenTwoHeartbeatsIsNoStandstill) {
  LoneServer server(1, true, [](ServerConfig& config) { config.keepalive_margin = config.heartbeat; });
  server.Create(server.Connect(), 1);
  server.Run(2 * kTestLease);
  EXPECT_FALSE(Said(server, CoreEvent::kStoodStill));
  EXPECT_TRUE(Said(server, CoreEvent::kSessionClosing));
}

}  // namespace
}  // namespace bramah::replica
