#include "cli/server/event_log.h"

#include <vector>

#include "core/wire/wire.pb.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

CoreEvent EventOf(CoreEvent::Kind kind, uint64_t session = 0) {
  CoreEvent event;
  event.kind = kind;
  event.session = SessionId(session);
  return event;
}

class EventLogTest : public testing::Test {
 protected:
  std::vector<std::string> lines_;
  Time now_ = 100 * kSecond;
  EventLog log_{[this] { return now_; }, [this](const std::string& line, const CoreEvent&) { lines_.push_back(line); }};
};

TEST_F(EventLogTest, ACrowdOfEndingSessionsIsTwentyLinesAndACount) {
  for (uint64_t session = 1; session <= 800; ++session) log_.Add(EventOf(CoreEvent::kSessionClosing, session));
  EXPECT_EQ(lines_.size(), 20u);
  log_.Add(EventOf(CoreEvent::kBecameLeader));  // other kinds have lines of their own
  EXPECT_EQ(lines_.size(), 21u);
  now_ += kSecond;
  log_.Add(EventOf(CoreEvent::kApplied));  // no line itself
  ASSERT_EQ(lines_.size(), 22u);
  EXPECT_EQ(lines_.back(), "780 more like this: session 0000000000000320 is closing");
  log_.Add(EventOf(CoreEvent::kSessionClosing, 1));
  EXPECT_EQ(lines_.size(), 23u);
}

TEST_F(EventLogTest, WhatWasLeftOutIsToldAtTheEnd) {
  std::vector<std::string> lines;
  {
    EventLog log([this] { return now_; }, [&lines](const std::string& line, const CoreEvent&) { lines.push_back(line); });
    for (uint64_t i = 0; i < 21; ++i) log.Add(EventOf(CoreEvent::kSnapshotTaken));
  }
  EXPECT_EQ(lines.back(), "1 more like this: snapshot at 0");
}

TEST(LineOfTest, ReportsAMembershipChangeOnlyIfOneWasRequested) {
  CoreEvent disk_recorded = EventOf(CoreEvent::kMembersChanged);
  disk_recorded.index = LogIndex(3);
  EXPECT_EQ(LineOf(disk_recorded), "appended configuration entry 3");
  CoreEvent request = EventOf(CoreEvent::kOperatorAction);
  request.command = v1::CHANGE_MEMBERS;
  request.text = "ann";
  EXPECT_EQ(LineOf(request), "principal 'ann' requested a membership change");
}

TEST(LineOfTest, SaysWhyASessionEnds) {
  CoreEvent event = EventOf(CoreEvent::kSessionClosing, 5);
  event.reason = v1::END_NO_KEEPALIVE;
  EXPECT_EQ(LineOf(event), "session 0000000000000005 is closing: its lease expired without a KeepAlive from its client");
  event.reason = v1::END_TAKEN_OVER;
  EXPECT_EQ(LineOf(event), "session 0000000000000005 is closing: its restarted client took over");
}

TEST(LineOfTest, ProgramsReadTheSameInFields) {
  CoreEvent event = EventOf(CoreEvent::kSessionClosing, 5);
  event.reason = v1::END_NO_KEEPALIVE;
  EXPECT_EQ(JsonOf(event).dump(), R"({"kind":"SessionClosing","session":"0000000000000005","reason":"END_NO_KEEPALIVE"})");
  event = EventOf(CoreEvent::kPeerRefused);
  event.replica = ReplicaId(2);
  event.code = v1::MIXED_CELLS;
  EXPECT_EQ(JsonOf(event).dump(), R"({"kind":"PeerRefused","other_replica":2,"code":"MIXED_CELLS"})");
}

TEST(LineOfTest, SaysHowLongTheProcessStoodStill) {
  CoreEvent event = EventOf(CoreEvent::kStoodStill);
  event.time = 16 * kSecond;
  EXPECT_EQ(LineOf(event), "this process was paused for 16s; the pause does not expire any session");
}

}  // namespace
}  // namespace bramah::cli
