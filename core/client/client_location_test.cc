// Finding the master and noticing that a stream is dead: what is dialled, when, and with which greeting.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "core/api/features.h"
#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

// [C-62]
TEST(ClientLocation, GreetsWithSessionEpochAndARisingConnectionNumber) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  ASSERT_EQ(h.dials.size(), 1u);
  EXPECT_EQ(h.dials[0].hello.role(), v1::Hello::CLIENT);
  EXPECT_EQ(h.dials[0].hello.version(), 1u);
  EXPECT_EQ(h.dials[0].hello.cell(), "demo");
  EXPECT_EQ(h.dials[0].hello.session(), 0u);
  h.Accept();
  h.Deliver(h.Created());
  h.Reconnect();
  ASSERT_EQ(h.dials.size(), 2u);
  EXPECT_EQ(h.dials[1].hello.session(), h.session);
  EXPECT_EQ(h.dials[1].hello.epoch(), h.epoch);
  EXPECT_GT(h.dials[1].hello.connection_number(), h.dials[0].hello.connection_number());
  EXPECT_NE(h.dials[1].conn, h.dials[0].conn);
  EXPECT_NE(h.dials[1].endpoint, h.dials[0].endpoint);
}

TEST(ClientLocation, NothingIsDialledBeforeThereIsSomethingToSay) {
  Harness h;
  h.Run(100 * kSecond);
  EXPECT_TRUE(h.dials.empty());
}

TEST(ClientLocation, GoesThroughTheListWithBackOffWhileNobodyAnswers) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  std::set<std::string> tried;
  for (int attempt = 0; attempt < 6; ++attempt) {
    tried.insert(h.dials.back().endpoint);
    const Time refused = h.now;
    h.Step(ConnDown{h.conn(), CloseReason::kUnreachable});
    h.AwaitDial();
    EXPECT_GE(h.now - refused, h.config.retry_min / 2);
  }
  EXPECT_EQ(tried.size(), 3u);
}

TEST(ClientLocation, ADialThatHangsMakesWayAndTheNextMayTakeTwiceAsLong) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  for (size_t dial = 0; dial < 6; ++dial) {
    const Time end = h.now + std::min(h.config.stall, h.config.stall / 8 << dial);
    h.RunTo(end - kMillisecond - 1);
    EXPECT_EQ(h.client.view().stream, h.dials.at(dial).conn);
    h.RunTo(end);
    EXPECT_NE(h.client.view().stream, h.dials.at(dial).conn);
    h.AwaitDial();
  }
}

TEST(ClientLocation, ALongSearchWaitsForAFarMasterThoughANearReplicaAnswersAtOnce) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  const Time began = h.now;
  for (bool is_long = false; !is_long;) {
    h.Accept();
    v1::CreateSessionReply refusal;
    refusal.set_code(v1::NOT_MASTER);
    h.Deliver(refusal);
    h.AwaitDial();
    is_long = h.now - began > 5 * h.config.stall;
    EXPECT_NEAR(h.timers.at(TimerId::kConnect) - h.now, is_long ? h.config.stall : h.config.stall / 8, kMillisecond);
  }
}

TEST(ClientLocation, AFarMasterThatANearReplicaNamesHasTwoRoundTripsToAccept) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  h.AwaitDial();
  h.Step(ConnDown{h.dials.front().conn, CloseReason::kUnreachable});
  const std::string master = h.dials.back().endpoint;
  h.Run(400 * kMillisecond);
  h.Accept();
  h.Deliver(h.Created());
  h.Reconnect(2);
  h.ReplyNotMaster(master);
  ASSERT_EQ(h.dials.back().endpoint, master);
  EXPECT_NEAR(h.timers.at(TimerId::kConnect) - h.now, 800 * kMillisecond, 4 * kMillisecond);
}

class SilentStream : public testing::Test {
 protected:
  SilentStream() {
    h_.OpenSession();
    h_.Open("/f");
  }
  // From now on the stream is silent. Returns how long the client stays.
  Duration Silence() {
    const Time began = h_.now;
    const size_t closed = h_.closes.size();
    h_.lives = false;
    while (h_.closes.size() == closed && h_.now < began + kLease) h_.Run(kMillisecond);
    return h_.now - began;
  }
  // The next endpoint leads back to the master, or to its successor.
  void FindMaster() {
    if (h_.conn() == h_.closes.back().conn) h_.AwaitDial();
    h_.Accept(2);
    h_.Deliver(h_.Kept());
  }
  Harness h_;
};

TEST_F(SilentStream, WhoWaitsForAnAnswerLeavesASilentStreamSooner) { EXPECT_EQ(Silence(), h_.config.stall / 4); }

TEST_F(SilentStream, WhoFoundTheSameMasterAgainWaitsLongerTheNextTime) {
  Silence();
  FindMaster();
  EXPECT_EQ(Silence(), h_.config.stall / 2);
  FindMaster();
  EXPECT_EQ(Silence(), h_.config.stall);
  FindMaster();
  EXPECT_EQ(Silence(), h_.config.stall);
}

TEST_F(SilentStream, WaitsLongerAfterTwoSilentStreamsInARow) {
  for (const int haste : {4, 4, 2, 1}) {
    EXPECT_EQ(Silence(), h_.config.stall / haste);
    if (h_.conn() == h_.closes.back().conn) h_.AwaitDial();
    h_.Accept(2);
  }
}

TEST_F(SilentStream, AnotherMasterMakesItHastyAgain) {
  Silence();
  FindMaster();
  Silence();
  ++h_.epoch;
  FindMaster();
  EXPECT_EQ(Silence(), h_.config.stall / 4);
}

TEST(ClientLocation, FollowsTheHintOfAReplicaThatIsNotMaster) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  h.Accept();
  v1::CreateSessionReply reply = h.Created();
  reply.set_code(v1::NOT_MASTER);
  reply.mutable_located()->set_endpoint("x:9");
  h.Deliver(reply);
  ASSERT_EQ(h.dials.size(), 2u);
  EXPECT_EQ(h.dials[1].endpoint, "x:9");
  ASSERT_EQ(h.closes.size(), 1u);
  EXPECT_EQ(h.closes[0].conn, h.dials[0].conn);
  EXPECT_TRUE(h.probes.Reached(PROBE(kClientRedirected)));
  h.Accept(4);
  EXPECT_EQ(h.Last<v1::CreateSession>().nonce_high(), h.Created().nonce_high());
  h.Deliver(h.Created());
  EXPECT_EQ(h.client.view().master, ReplicaId(4));
}

TEST(ClientLocation, AnswersOfEveryKindRedirect) {
  Harness keep_alive;
  keep_alive.OpenSession();
  keep_alive.ReplyNotMaster("x:9");
  EXPECT_EQ(keep_alive.dials.back().endpoint, "x:9");

  Harness call;
  call.OpenSession();
  const CallId open = call.Open("/f");
  v1::Reply reply = call.Replied(call.Last<v1::Request>(), v1::NOT_MASTER);
  reply.mutable_located()->set_endpoint("x:9");
  call.Deliver(reply);
  EXPECT_EQ(call.dials.back().endpoint, "x:9");
  EXPECT_FALSE(call.Answered(open)) << "a protocol answer is not the application's";
}

TEST(ClientLocation, TwoReplicasThatPointAtEachOtherDoNotHoldTheClient) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  std::set<std::string> tried;
  for (int turn = 0; turn < 12; ++turn) {
    tried.insert(h.dials.back().endpoint);
    h.Accept();
    v1::CreateSessionReply reply = h.Created();
    reply.set_code(v1::NOT_MASTER);
    reply.mutable_located()->set_endpoint(h.dials.back().endpoint == "a:1" ? "b:1" : "a:1");
    const size_t dials = h.dials.size();
    h.Deliver(reply);
    if (h.dials.size() == dials) h.AwaitDial();
  }
  EXPECT_EQ(tried.size(), 3u);
}

// [C-02]
TEST(ClientLocation, StrangersAreTurnedAway) {
  const auto refuses = [](const std::string& configured, const v1::Hello* hello) {
    ClientConfig config = DefaultConfig();
    config.cell = configured;
    Harness h(config);
    h.Call(v1::OPEN_SESSION);
    h.Step(ConnUp{h.conn(), hello});
    h.AnswerGreetings();
    EXPECT_EQ(h.Count<v1::CreateSession>(), h.closes.empty() ? 1 : 0);
    return !h.closes.empty() && h.closes[0].why == CloseReason::kForeign;
  };
  v1::Hello hello;
  hello.set_version(1);
  hello.set_cell("demo");
  hello.set_role(v1::Hello::SERVER);
  hello.set_features(kBaseline & ~uint64_t{v1::FEATURE_ANY_REPLICA});
  EXPECT_TRUE(refuses("demo", &hello));
  hello.set_proxy("p");  // which announces no baseline
  EXPECT_FALSE(refuses("demo", &hello));
  hello.clear_proxy();
  hello.set_features(kBaseline);
  EXPECT_FALSE(refuses("demo", &hello));
  EXPECT_FALSE(refuses("local", &hello));
  EXPECT_TRUE(refuses("other", &hello));
  EXPECT_TRUE(refuses("demo", nullptr));
  hello.set_role(v1::Hello::PEER);
  EXPECT_TRUE(refuses("demo", &hello));
  hello.set_role(v1::Hello::SERVER);
  hello.set_version(2);
  EXPECT_TRUE(refuses("demo", &hello));
}

// [C-02]
TEST(ClientLocation, LocalMeansOneCellForTheLifeOfASession) {
  ClientConfig config = DefaultConfig();
  config.cell = "local";
  Harness h(config);
  h.OpenSession();
  h.Step(ConnDown{h.conn(), CloseReason::kPeerClosed});
  h.AwaitDial();
  h.Accept(1, "elsewhere");
  ASSERT_FALSE(h.closes.empty());
  EXPECT_EQ(h.closes.back().why, CloseReason::kForeign);
}

TEST(ClientLocation, AQuietStreamIsAskedAndAnyByteIsAnAnswer) {
  Harness h;
  h.OpenSession();
  h.Lock();
  for (int second = 0; second < 6; ++second) {
    h.Run(kSecond);
    EXPECT_GE(h.Count<v1::Ping>(), second + 1);
    v1::Ping pong;
    pong.set_number(h.Last<v1::Ping>().number());
    pong.set_reply(true);
    h.Deliver(pong);
  }
  EXPECT_TRUE(h.closes.empty());
}

TEST(ClientLocation, AHolderPingsAsRarelyAsTheMasterAsksUntilItsKeepAliveIsOverdue) {
  for (const Duration period : {2 * kSecond, INT64_MAX}) {
    Harness h;
    h.OpenSession();
    h.Lock();
    v1::KeepAliveReply reply = h.Kept();
    reply.set_ping_period_ns(period);
    h.Deliver(reply);
    h.Run(std::min(period, h.client.view().lease_end - kLease * 3 / 4 - h.now) - 1);
    EXPECT_EQ(h.Count<v1::Ping>(), 0);
    h.Run(1);
    EXPECT_EQ(h.Count<v1::Ping>(), 1);
  }
}

TEST(ClientLocation, AStreamThatBringsOnlyTheLeaseIsAskedWhenTheKeepAliveIsOverdue) {
  Harness h;
  h.OpenSession();
  h.OpenHandle();
  const int asked = h.Count<v1::Ping>();
  const Time overdue = h.client.view().lease_end - kLease / 3;
  h.lives = false;
  h.RunTo(overdue - 1);
  EXPECT_EQ(h.Count<v1::Ping>(), asked);
  h.RunTo(overdue);
  EXPECT_EQ(h.Count<v1::Ping>(), asked + 1);
  h.RunTo(overdue + h.config.stall / 2 - 1);
  EXPECT_TRUE(h.closes.empty());
  h.Run(1);
  ASSERT_EQ(h.closes.size(), 1u);
  EXPECT_EQ(h.closes[0].why, CloseReason::kStalled);
}

TEST(ClientLocation, WhoCallsOnAStreamThatWasQuietForLongSoonKnowsThatItIsDead) {
  Harness h;
  h.OpenSession();
  h.lives = false;
  h.Run(kLease / 2);
  h.Open("/f");
  h.Run(h.config.stall / 8 + h.config.stall / 32 - 1);
  EXPECT_TRUE(h.closes.empty());
  h.Run(1);
  EXPECT_EQ(h.closes.size(), 1u);
}

TEST(ClientLocation, WhoIsAnsweredAtOnceAsksNothingMore) {
  Harness h;
  h.OpenSession();
  h.Run(kLease / 2);
  h.OpenHandle();
  h.Run(h.config.stall / 2);
  EXPECT_EQ(h.Count<v1::Ping>(), 0);
}

TEST(ClientLocation, ASilentStreamIsAbandonedAndTheKeepAliveKeepsItsNonce) {
  Harness h;
  h.OpenSession();
  h.Lock();
  const uint64_t nonce = h.Last<v1::KeepAlive>().nonce();
  h.lives = false;
  h.Run(h.config.stall - 1);
  EXPECT_TRUE(h.closes.empty());
  h.Run(1);
  ASSERT_EQ(h.closes.size(), 1u);
  EXPECT_EQ(h.closes[0].why, CloseReason::kStalled);
  if (h.dials.size() == 1) h.AwaitDial();
  h.Accept(2);
  EXPECT_EQ(h.Last<v1::KeepAlive>().nonce(), nonce);
  EXPECT_EQ(h.Count<v1::KeepAlive>(), 3) << "one of them asked for an early renewal";
}

void TellToWait(Harness& h, Duration time) {
  v1::KeepAliveReply notice;
  notice.set_code(v1::UNAVAILABLE);
  notice.set_session(h.client.view().session.value());
  notice.set_ping_period_ns(time);
  h.Deliver(notice);
}

TEST(ClientLocation, WaitsInAProxysQueueWithoutAWordUntilTheNoticesEnd) {
  for (const Duration asked : {8 * kSecond, kNever}) {
    Harness h;
    h.OpenSession();
    h.lives = false;
    const auto sent = h.Count<v1::KeepAlive>() + h.Count<v1::Ping>();
    for (int notice = 0; notice < 6; ++notice) {
      TellToWait(h, asked);
      h.Run(4 * kSecond);
    }
    EXPECT_EQ(h.client.view().state, SessionState::kJeopardy) << "a notice is no lease";
    EXPECT_EQ(h.Count<v1::KeepAlive>() + h.Count<v1::Ping>(), sent);
    EXPECT_TRUE(h.closes.empty());
    h.Run(4 * kSecond + h.config.stall);
    EXPECT_FALSE(h.closes.empty());
  }
}

// [D-122]
TEST(ClientLocation, RepeatsAQueuedKeepAliveAfterTheTimeThatTheProxyAsksFor) {
  Harness h;
  h.OpenSession();
  const v1::KeepAlive queued = h.Last<v1::KeepAlive>();
  const int sent = h.Count<v1::KeepAlive>();
  h.Run(6 * kSecond);
  TellToWait(h, 5 * kSecond);
  h.Run(5 * kSecond - kMillisecond);
  EXPECT_EQ(h.Count<v1::KeepAlive>(), sent);
  h.Run(kMillisecond);
  EXPECT_EQ(h.Count<v1::KeepAlive>(), sent + 1);
  EXPECT_EQ(h.Last<v1::KeepAlive>().nonce(), queued.nonce());
}

TEST(ClientLocation, AHolderDoesNotWaitInAProxysQueue) {
  Harness h;
  h.OpenSession();
  h.Lock();
  h.Run(2 * kSecond);
  const auto sent = h.Count<v1::KeepAlive>();
  TellToWait(h, 8 * kSecond);
  h.Run(2 * kSecond);
  EXPECT_GT(h.Count<v1::KeepAlive>(), sent);
}

TEST(ClientLocation, AQuickPingCorrectsTheRoundTripOfASlowHandshake) {
  Harness h;
  h.OpenSession();
  h.Step(ConnDown{h.conn()});
  for (int dial = 0; dial < 4; ++dial) h.AwaitDial();
  h.Run(kSecond * 3 / 2);
  h.Accept();
  h.Deliver(h.Kept(0));
  h.Lock();
  h.Run(3 * kSecond);
  const size_t closed = h.closes.size();
  h.lives = false;
  h.Run(h.config.stall);
  EXPECT_GT(h.closes.size(), closed);
}

TEST(ClientLocation, TheOldStreamHasNothingMoreToSay) {
  Harness h;
  h.OpenSession();
  const ConnId old = h.conn();
  h.Reconnect(2);
  const Time end = h.client.view().lease_end;
  h.Deliver(old, h.Kept(kSecond));
  EXPECT_EQ(h.client.view().lease_end, end);
  EXPECT_TRUE(h.probes.Reached(PROBE(kStaleStreamDropped)));
  h.Step(ConnDown{old, CloseReason::kPeerClosed});
  h.Deliver(h.Kept(kSecond));
  EXPECT_GT(h.client.view().lease_end, end);
}

TEST(ClientLocation, AnswersTheServersPing) {
  Harness h;
  h.OpenSession();
  v1::Ping ping;
  ping.set_number(77);
  h.Deliver(ping);
  EXPECT_EQ(h.Last<v1::Ping>().number(), 77u);
  EXPECT_TRUE(h.Last<v1::Ping>().reply());
}

TEST(ClientLocation, AStreamThatLivesButNeverAnswersIsLeftWhileOpening) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  h.Accept();
  for (int half = 0; half < 40 && h.closes.empty(); ++half) {
    h.Run(kSecond / 2);
    v1::Ping pong;
    pong.set_reply(true);
    h.Deliver(pong);
  }
  ASSERT_EQ(h.closes.size(), 1u);
}

TEST(ClientLocation, PassesOverProxiesOnlyWhileACallWaitsThatTheyDoNotRelay) {
  for (const v1::CommandKind kind : {v1::GET_MEMBERS, v1::NEW_SECRET, v1::GET_STAT_AT}) {
    ClientConfig config = DefaultConfig();
    config.proxies = {"p:1", "p:2"};
    Harness h(config);
    h.OpenSession();
    ASSERT_TRUE(h.dials.back().endpoint.starts_with("p:"));
    v1::Command command;
    command.set_kind(kind);
    command.set_path("/f");
    h.Call(command);
    h.Step(ConnDown{h.conn()});
    h.AwaitDial();
    EXPECT_EQ(h.dials.back().endpoint.starts_with("p:"), kind == v1::GET_STAT_AT);
  }
}

TEST(ClientLocation, WhoIsTurnedAwayKeepsTheReasonAndTriesTheNext) {
  Harness h;
  const CallId open = h.Call(v1::OPEN_SESSION);
  EXPECT_EQ(h.dials[0].hello.features() & v1::FEATURE_FAREWELL, uint64_t{v1::FEATURE_FAREWELL});
  const v1::Hello hello = Harness::HelloOf();
  h.Step(ConnUp{h.conn(), &hello});
  v1::Farewell farewell;  // at once, before anything was asked
  farewell.set_code(v1::LIMIT_REACHED);
  farewell.set_reason("100 of 100 connections are taken; end some");
  const Time refused = h.now;
  h.Deliver(farewell);
  ASSERT_NE(h.client.view().refusal, nullptr);
  EXPECT_EQ(h.client.view().refusal->endpoint, h.dials[0].endpoint);
  EXPECT_EQ(h.client.view().refusal->code, v1::LIMIT_REACHED);
  EXPECT_EQ(h.client.view().refusal->reason, farewell.reason());
  EXPECT_EQ(h.client.view().refusal->times, 1u);
  EXPECT_FALSE(h.Answered(open));
  h.AwaitDial();
  EXPECT_GE(h.now - refused, h.config.retry_min / 2);
  EXPECT_NE(h.dials[1].endpoint, h.dials[0].endpoint);
  h.Accept();
  EXPECT_NE(h.client.view().refusal, nullptr) << "nothing has come of it yet";
  h.Deliver(h.Created());
  EXPECT_EQ(h.CodeOf(open), v1::OK);
  EXPECT_EQ(h.client.view().refusal, nullptr);
}

TEST(ClientLocation, ADialThatFailsMayTellWhy) {
  Harness h;
  h.Call(v1::OPEN_SESSION);
  v1::Farewell unknown;
  unknown.set_code(v1::CERTIFICATE_REFUSED);
  unknown.set_reason("the peer's certificate has expired; renew it");
  const std::string dialled = h.dials.back().endpoint;
  h.Step(ConnDown{h.conn(), CloseReason::kUnreachable, &unknown});
  ASSERT_NE(h.client.view().refusal, nullptr);
  EXPECT_EQ(h.client.view().refusal->endpoint, dialled);
  EXPECT_EQ(h.client.view().refusal->code, v1::CERTIFICATE_REFUSED);
  h.AwaitDial();
  h.Step(ConnDown{h.conn(), CloseReason::kUnreachable, &unknown});
  EXPECT_EQ(h.client.view().refusal->times, 2u);
}

TEST(ClientLocation, LeavesTheReplicaWhenTheSessionHasEnded) {
  Harness h;
  h.OpenSession();
  h.Call(v1::END_SESSION);
  h.Reply(h.Last<v1::Request>(), v1::OK);
  ASSERT_EQ(h.closes.size(), 1u);
  EXPECT_EQ(h.closes[0].why, CloseReason::kShutdown);
  h.Run(100 * kSecond);
  EXPECT_EQ(h.dials.size(), 1u);
}

}  // namespace
}  // namespace bramah::client
