// Endpoints of several cells in one list: nobody may use one cell now and another one later.
#include "core/client/session/survey.h"

#include <gtest/gtest.h>

#include <string>

#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

constexpr uint64_t kOne = 0x1111;
constexpr uint64_t kTwo = 0x2222;

ClientConfig Local() {
  ClientConfig config = DefaultConfig();
  config.cell = "local";
  return config;
}

void Up(Harness& h, ConnId conn, const std::string& cell, uint64_t id) {
  const v1::Hello hello = Harness::HelloOf(cell, id);
  h.Step(ConnUp{conn, &hello});
}

// The stream is up, to a replica of cell kOne.
CallId Begin(Harness& h, uint64_t id = kOne) {
  const CallId open = h.Call(v1::OPEN_SESSION);
  Up(h, h.conn(), "demo", id);
  return open;
}

ConnId AnyGreeting(const Harness& h) { return h.greetings.empty() ? ConnId() : h.greetings.begin()->first; }

const EndpointCell& EntryOf(const Harness& h, const std::string& endpoint) {
  for (const EndpointCell& entry : *h.client.view().endpoints) {
    if (entry.endpoint == endpoint) return entry;
  }
  static const EndpointCell none;
  return none;
}

TEST(Survey, EveryEndpointIsGreetedBeforeASessionIsMade) {
  Harness h;
  Begin(h);
  ASSERT_EQ(h.greetings.size(), 2u);
  for (const auto& [conn, greeting] : h.greetings) {
    EXPECT_NE(greeting.endpoint, h.dials[0].endpoint);
    EXPECT_EQ(greeting.hello.nonce_high(), 0u) << "what proves whose session it is goes only where that is used";
    EXPECT_EQ(greeting.hello.role(), v1::Hello::CLIENT);
  }
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  Up(h, AnyGreeting(h), "demo", kOne);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  Up(h, AnyGreeting(h), "demo", kOne);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 1);
  EXPECT_TRUE(h.greetings.empty()) << "they are closed";
}

TEST(Survey, TwoCellsOfOneNameAreRefusedAndNamed) {
  Harness h;
  const CallId open = Begin(h);
  const CallId waiting = h.Open("/f");
  const std::string stranger = h.greetings.begin()->second.endpoint;
  Up(h, AnyGreeting(h), "demo", kTwo);
  EXPECT_EQ(h.CodeOf(open), v1::MIXED_CELLS);
  EXPECT_EQ(h.CodeOf(waiting), v1::MIXED_CELLS);
  EXPECT_EQ(h.CodeOf(h.Open("/f")), v1::MIXED_CELLS);
  EXPECT_EQ(h.client.view().state, SessionState::kNone);
  EXPECT_EQ(EntryOf(h, h.dials[0].endpoint).cell_id, kOne);
  EXPECT_EQ(EntryOf(h, stranger).cell_id, kTwo);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  EXPECT_TRUE(h.greetings.empty());
  h.Run(100 * kSecond);
  EXPECT_EQ(h.dials.size(), 1u) << "nobody asks on";
}

TEST(Survey, TwoNamesAreTwoCellsToWhoNamesNone) {
  Harness h(Local());
  const CallId open = Begin(h, 0);
  Up(h, AnyGreeting(h), "other", 0);
  EXPECT_EQ(h.CodeOf(open), v1::MIXED_CELLS);
}

TEST(Survey, WhereACertificateProvesTheCellNobodyElseIsAsked) {
  Harness h;
  const CallId open = h.Call(v1::OPEN_SESSION);
  v1::Hello hello = Harness::HelloOf();
  const Proven proven{ReplicaId(hello.member()), ""};
  h.Step(ConnUp{h.conn(), &hello, &proven});
  EXPECT_TRUE(h.greetings.empty());
  h.Deliver(h.Created());
  EXPECT_EQ(h.CodeOf(open), v1::OK);
}

TEST(Survey, WhoNamesHisCellPassesOverTheOthers) {
  Harness h;
  const CallId open = h.Call(v1::OPEN_SESSION);
  Up(h, h.conn(), "other", kTwo);
  EXPECT_EQ(h.closes.back().why, CloseReason::kForeign);
  Up(h, AnyGreeting(h), "demo", kOne);
  Up(h, AnyGreeting(h), "demo", kOne);
  h.AwaitDial();
  Up(h, h.conn(), "demo", kOne);
  h.Deliver(h.Created());
  EXPECT_EQ(h.CodeOf(open), v1::OK);
}

TEST(Survey, ANewListIsLookedAtWithEachSession) {
  Harness h;
  Begin(h);
  Up(h, AnyGreeting(h), "demo", kTwo);
  const CallId again = h.Call(v1::OPEN_SESSION);
  EXPECT_FALSE(h.Answered(again));
  Up(h, h.conn(), "demo", kTwo);
  while (!h.greetings.empty()) Up(h, AnyGreeting(h), "demo", kTwo);
  h.Deliver(h.Created());
  EXPECT_EQ(h.CodeOf(again), v1::OK);
}

TEST(Survey, WhoIsDeadCostsAShortWhileOnce) {
  Harness h;
  Begin(h);
  h.Step(ConnDown{AnyGreeting(h), CloseReason::kUnreachable});
  h.greetings.erase(h.greetings.begin());
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  h.Run(h.config.stall / 8 - 1);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  h.Run(1);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 1);
  EXPECT_TRUE(h.greetings.empty());
  int silent = 0;
  for (const EndpointCell& entry : *h.client.view().endpoints) silent += entry.silent;
  EXPECT_EQ(silent, 2);
}

TEST(Survey, OthersMayTakeTwiceAsLongAsTheFirstServer) {
  Harness h;
  const Duration round_trip = h.config.stall / 10;
  h.Call(v1::OPEN_SESSION);
  h.Run(round_trip);
  Up(h, h.conn(), "demo", kOne);
  h.Run(2 * round_trip - 1);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 0);
  h.Run(1);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 1);
}

TEST(Survey, ServersThatKnowNoIdAreOfAnyCellOfTheirName) {
  Harness h;
  Begin(h, 0);
  Up(h, AnyGreeting(h), "demo", kOne);
  Up(h, AnyGreeting(h), "demo", 0);
  EXPECT_EQ(h.Count<v1::CreateSession>(), 1);
}

TEST(Survey, ASingleEndpointIsUsedAtOnce) {
  ClientConfig config = DefaultConfig();
  config.endpoints = {"a:1"};
  Harness h(config);
  Begin(h);
  EXPECT_TRUE(h.greetings.empty());
  EXPECT_EQ(h.Count<v1::CreateSession>(), 1);
}

TEST(Survey, WhoIsHeardTooLateStillCountsWhileThereIsNoSession) {
  Harness h;
  const CallId open = Begin(h);
  h.Run(h.config.stall / 8);
  ASSERT_EQ(h.Count<v1::CreateSession>(), 1);
  h.Step(ConnDown{h.conn(), CloseReason::kPeerClosed});
  h.AwaitDial();
  Up(h, h.conn(), "demo", kTwo);
  EXPECT_EQ(h.CodeOf(open), v1::MIXED_CELLS);
}

// ---- a session has one cell

void OpenAtOne(Harness& h) {
  Begin(h);
  while (!h.greetings.empty()) Up(h, AnyGreeting(h), "demo", kOne);
  h.Deliver(h.Created());
  ASSERT_EQ(h.client.view().state, SessionState::kActive);
}

TEST(Survey, AReplicaOfAnotherCellCannotEndASession) {
  Harness h;
  OpenAtOne(h);
  const int keep_alives = h.Count<v1::KeepAlive>();
  h.Step(ConnDown{h.conn(), CloseReason::kPeerClosed});
  h.AwaitDial();
  EXPECT_EQ(h.dials.back().hello.cell_id(), kOne);
  Up(h, h.conn(), "demo", kTwo);
  EXPECT_EQ(h.closes.back().why, CloseReason::kForeign);
  EXPECT_EQ(h.Count<v1::KeepAlive>(), keep_alives) << "it is not asked";
  h.Deliver(h.Kept(0, 0, v1::SESSION_EXPIRED));
  EXPECT_EQ(h.client.view().state, SessionState::kActive);
  h.AwaitDial();
  Up(h, h.conn(), "demo", kOne);
  EXPECT_GT(h.Count<v1::KeepAlive>(), keep_alives);
}

TEST(Survey, AHintToAnotherCellIsOnlyAWrongHint) {
  Harness opening;
  const CallId open = Begin(opening);
  while (!opening.greetings.empty()) Up(opening, AnyGreeting(opening), "demo", kOne);
  v1::CreateSessionReply elsewhere = opening.Created();
  elsewhere.set_code(v1::NOT_MASTER);
  elsewhere.mutable_located()->set_endpoint("x:9");
  opening.Deliver(elsewhere);
  ASSERT_EQ(opening.dials.back().endpoint, "x:9");
  const int asked = opening.Count<v1::CreateSession>();
  Up(opening, opening.conn(), "demo", kTwo);
  EXPECT_EQ(opening.closes.back().why, CloseReason::kForeign);
  EXPECT_EQ(opening.Count<v1::CreateSession>(), asked);
  EXPECT_FALSE(opening.Answered(open)) << "the list is not mixed";
  opening.AwaitDial();
  EXPECT_NE(opening.dials.back().endpoint, "x:9");

  Harness active;
  OpenAtOne(active);
  active.ReplyNotMaster("x:9");
  Up(active, active.conn(), "demo", kTwo);
  EXPECT_EQ(active.closes.back().why, CloseReason::kForeign);
}

// The master of the last session was found by a hint, and may be somebody else by now.
TEST(Survey, WhoeverWasFoundByAHintIsJudgedByTheList) {
  Harness h;
  OpenAtOne(h);
  h.ReplyNotMaster("x:9");
  Up(h, h.conn(), "demo", kOne);
  h.Call(v1::END_SESSION);
  h.Reply(h.Last<v1::Request>(), v1::OK);
  const int created = h.Count<v1::CreateSession>();
  h.Call(v1::OPEN_SESSION);
  ASSERT_EQ(h.dials.back().endpoint, "x:9");
  Up(h, h.conn(), "demo", kTwo);
  while (!h.greetings.empty()) Up(h, AnyGreeting(h), "demo", kOne);
  EXPECT_EQ(h.closes.back().why, CloseReason::kForeign);
  EXPECT_EQ(h.Count<v1::CreateSession>(), created);
}

// ---- stale reads

v1::Command StaleRead() {
  v1::Command read;
  read.set_kind(v1::GET_CONTENTS);
  read.set_path("/f");
  read.set_stale(true);
  return read;
}

TEST(Survey, AStaleReadOfTwoCellsIsRefused) {
  Harness h;
  const CallId read = h.Call(StaleRead());
  Up(h, h.conn(), "demo", kOne);
  EXPECT_EQ(h.Count<v1::Request>(), 0);
  Up(h, AnyGreeting(h), "demo", kTwo);
  EXPECT_EQ(h.CodeOf(read), v1::MIXED_CELLS);
}

// What one cell has applied says nothing of another: else a cell that was made anew could never be read.
TEST(Survey, AStaleReadOfANewCellDoesNotWaitForWhatTheOldOneHadSeen) {
  ClientConfig config = DefaultConfig();
  config.endpoints = {"a:1"};
  Harness h(config);
  h.Call(StaleRead());
  Up(h, h.conn(), "demo", kOne);
  v1::Reply reply;
  reply.set_id(h.Last<v1::Request>().id());
  reply.set_applied_index(900);
  h.Deliver(reply);
  h.Call(StaleRead());
  if (h.dials.size() == 1) h.AwaitDial();
  Up(h, h.conn(), "demo", kOne);
  EXPECT_EQ(h.Last<v1::Request>().applied_at_least(), 900u);
  h.Reconnect();
  h.Step(ConnDown{h.conn(), CloseReason::kPeerClosed});
  h.AwaitDial();
  Up(h, h.conn(), "demo", kTwo);
  EXPECT_EQ(h.Last<v1::Request>().applied_at_least(), 0u);
}

}  // namespace
}  // namespace bramah::client
