// How a client without a session finds the master [D-131], and leaves it.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

// The replica at "a:1" is member 1, and so on.
uint32_t MemberAt(const std::string& endpoint) { return static_cast<uint32_t>(endpoint[0] - 'a' + 1); }

// The server of `dial` answers, and names the replica at `master` unless that is empty.
void AnswerDial(Harness& h, const Harness::Dial& dial, const std::string& master, uint64_t cell_id = 1) {
  v1::Hello hello = Harness::HelloOf("demo", cell_id, MemberAt(dial.endpoint));
  if (!master.empty()) hello.mutable_located()->set_master(MemberAt(master));
  if (!master.empty()) hello.mutable_located()->set_endpoint(master);
  const Proven proven{ReplicaId(hello.member()), ""};
  h.Step(ConnUp{dial.conn, &hello, h.config.tls ? &proven : nullptr});
}

// Opens a session. Returns the dial for the stream, and those of the survey.
std::vector<Harness::Dial> BeginToOpen(Harness& h) {
  h.Call(v1::OPEN_SESSION);
  std::vector<Harness::Dial> all = h.dials;
  for (const auto& [conn, dial] : h.greetings) all.push_back(dial);
  return all;
}

// Where the client has asked for its session; none if it has not.
ConnId AskedAt(const Harness& h) {
  const auto create = std::ranges::find_if(h.sent, [](const Harness::Sent& sent) { return sent.As<v1::CreateSession>(); });
  return create == h.sent.end() ? ConnId() : create->to;
}

ClientConfig WithTls() {
  ClientConfig config = DefaultConfig();
  config.tls = true;
  return config;
}

TEST(Connecting, WhoeverIsMasterAndAnswersFirstNoSecondDialIsNeeded) {
  for (size_t master = 0; master < 3; ++master) {
    std::vector<size_t> order = {0, 1, 2};
    do {
      Harness h;
      const std::vector<Harness::Dial> dials = BeginToOpen(h);
      ASSERT_EQ(dials.size(), 3U);
      for (const size_t at : order) {
        EXPECT_FALSE(AskedAt(h));
        AnswerDial(h, dials[at], dials[master].endpoint);
      }
      EXPECT_EQ(AskedAt(h), dials[master].conn);
      EXPECT_EQ(h.dials.size(), 1U);
      EXPECT_EQ(h.closes.size() + (2 - h.greetings.size()), 2U) << "the others are closed";
    } while (std::ranges::next_permutation(order).found);
  }
}

TEST(Connecting, AHungFollowerCostsOneWaitWhicheverDialItHas) {
  for (const size_t hung : {0, 2}) {
    Harness h;
    const std::vector<Harness::Dial> dials = BeginToOpen(h);
    AnswerDial(h, dials[1], dials[1].endpoint);
    AnswerDial(h, dials[2 - hung], dials[1].endpoint);
    h.Run(h.config.stall / 8);
    EXPECT_EQ(AskedAt(h), dials[1].conn);
  }
}

TEST(Connecting, AnotherCellIsNoticedWhicheverDialItHas) {
  for (size_t stranger = 0; stranger < 3; ++stranger) {
    Harness h;
    const std::vector<Harness::Dial> dials = BeginToOpen(h);
    const size_t master = stranger == 1 ? 2 : 1;
    AnswerDial(h, dials[master], dials[master].endpoint);
    AnswerDial(h, dials[3 - master - stranger], dials[master].endpoint);
    AnswerDial(h, dials[stranger], dials[stranger].endpoint, /*cell_id=*/2);
    EXPECT_EQ(h.CodeOf(CallId(1)), v1::MIXED_CELLS);
    EXPECT_FALSE(AskedAt(h));
  }
}

TEST(Connecting, EndpointsThatWereDownAreAskedAgainWhenTheFirstComesUp) {
  Harness h;
  for (const Harness::Dial& dial : BeginToOpen(h)) h.Step(ConnDown{dial.conn, CloseReason::kUnreachable});
  h.greetings.clear();
  h.AwaitDial();
  EXPECT_TRUE(h.greetings.empty()) << "a cell that is down gets one dial at a time";
  AnswerDial(h, h.dials.back(), "");
  EXPECT_EQ(h.greetings.size(), 2U);
}

TEST(Connecting, WithReplicasThatNameNoMasterTheDrawnEndpointIsUsed) {
  Harness h;
  const std::vector<Harness::Dial> dials = BeginToOpen(h);
  for (const size_t at : {2, 1, 0}) AnswerDial(h, dials[at], "");
  EXPECT_EQ(AskedAt(h), dials[0].conn);
}

TEST(Connecting, AMasterThatDoesNotAnswerIsAskedForAtTheFollower) {
  Harness h;
  const std::vector<Harness::Dial> dials = BeginToOpen(h);
  h.Step(ConnDown{dials[1].conn, CloseReason::kUnreachable});
  for (const size_t at : {0, 2}) AnswerDial(h, dials[at], dials[1].endpoint);
  EXPECT_EQ(AskedAt(h), dials[0].conn);
}

TEST(Connecting, AClientOfAProxyStaysWithIt) {
  ClientConfig config = DefaultConfig();
  config.proxies = {"p:1"};
  Harness h(config);
  ASSERT_EQ(BeginToOpen(h).size(), 1U);
  AnswerDial(h, h.dials[0], "");
  for (const auto& [conn, dial] : std::map(h.greetings)) AnswerDial(h, dial, "a:1");
  EXPECT_EQ(AskedAt(h), h.dials[0].conn);
}

TEST(Connecting, WithTlsOneEndpointIsDialledAndItsMasterFollowedAtOnce) {
  Harness h(WithTls());
  ASSERT_EQ(BeginToOpen(h).size(), 1U);
  AnswerDial(h, h.dials[0], "d:1");
  EXPECT_FALSE(AskedAt(h));
  ASSERT_EQ(h.dials.back().endpoint, "d:1");
  AnswerDial(h, h.dials.back(), "d:1");
  EXPECT_EQ(AskedAt(h), h.dials[1].conn);
  EXPECT_TRUE(h.greetings.empty());
}

TEST(Connecting, ASlowDialGoesOnBesideTheNextAndTheFirstAnswerWins) {
  for (const size_t first : {0, 1}) {
    Harness h(WithTls());
    BeginToOpen(h);
    h.AwaitDial();
    EXPECT_TRUE(h.closes.empty());
    AnswerDial(h, h.dials[first], h.dials[first].endpoint);
    EXPECT_EQ(AskedAt(h), h.dials[first].conn);
    ASSERT_EQ(h.closes.size(), 1U);
    EXPECT_EQ(h.closes[0].conn, h.dials[1 - first].conn);
  }
}

TEST(Connecting, TheMasterThatASlowFollowerNamesIsFollowedEvenIfItWasBeingDialled) {
  Harness h(WithTls());
  BeginToOpen(h);
  h.AwaitDial();
  const std::string master = h.dials[1].endpoint;
  AnswerDial(h, h.dials[0], master);
  EXPECT_FALSE(AskedAt(h));
  EXPECT_EQ(h.dials.back().endpoint, master);
  EXPECT_EQ(h.client.view().stream, h.dials.back().conn);
}

TEST(Leaving, OnlyASessionWithoutHandlesAndCallsLeavesNothing) {
  enum Has { kNothing, kHandle, kCall, kNoStream };
  for (const Has has : {kNothing, kHandle, kCall, kNoStream}) {
    Harness h;
    h.OpenSession();
    if (has == kHandle) h.OpenHandle();
    if (has == kCall) h.Open("/f");
    if (has == kNoStream) h.Step(ConnDown{h.conn(), CloseReason::kPeerClosed});
    EXPECT_FALSE(h.client.view().LeavesNothing());
    h.Call(v1::END_SESSION);
    EXPECT_EQ(h.client.view().LeavesNothing(), has == kNothing) << has;
  }
}

}  // namespace
}  // namespace bramah::client
