#include "core/api/features.h"
#include "core/proxy/proxy.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace bramah::proxy {
namespace {

constexpr Duration kParkLease = 12 * kSecond;
constexpr ConnId kAnn{2};
constexpr ConnId kAnnToo{4};
constexpr ConnId kBob{6};

// Plays the master and three clients. The number of a client's session is that of its connection.
class ProxyTest : public testing::Test {
 protected:
  void SetUp() override {
    config_.cell.endpoints = {"r1:1"};
    Step(Boot{});
    Run(0);
    for (const ConnId conn : {kAnn, kAnnToo, kBob}) {
      v1::Hello hello;
      hello.set_role(v1::Hello::CLIENT);
      hello.set_principal(conn == kBob ? "bob" : "ann");
      Step(ConnUp{conn, &hello});
      KeepAlive(conn);
      v1::Relay relay = On(conn);
      v1::KeepAliveReply& reply = *relay.mutable_keep_alive_reply();
      reply.set_session(conn.value());
      reply.set_nonce(nonce_);
      reply.set_lease_ns(kParkLease);
      reply.set_parking(conn.value());
      Receive(uplink_, relay);
    }
    relayed_.clear();
    granted_.clear();
  }

  void Step(const Input& input) {
    Effects out;
    proxy_.Step(now_, input, out);
    for (const Effects::Ref ref : out.ops()) {
      if (ref.op == Effects::Op::kArm) timer_ = out.timer(ref).at;
      if (ref.op == Effects::Op::kConnect) dialled_ = out.connect(ref).conn;
      if (ref.op == Effects::Op::kClose) closed_.insert(out.close(ref).conn);
      if (ref.op != Effects::Op::kSend) continue;
      const Message message{out.send(ref).kind, out.send(ref).body};
      const auto* const kept = message.As<v1::KeepAliveReply>();
      if (kept != nullptr && kept->code() == v1::OK) granted_.push_back(now_ + kept->lease_ns());
      if (kept != nullptr && kept->code() == v1::UNAVAILABLE) told_to_wait_[kept->session()] = now_ + kept->ping_period_ns();
      if (const auto* const reply = message.As<v1::Reply>()) read_[out.send(ref).to] = reply->outcome().contents();
      const auto* const relay = message.As<v1::Relay>();
      if (relay != nullptr && relay->has_renewal()) renewing_ = true;
      if (relay != nullptr && relay->has_renewal()) waited_ = relay->renewal().waited_ns();
      if (relay != nullptr && !relay->has_renewal()) relayed_.push_back(*relay);
    }
  }
  template <class M>
  void Receive(ConnId conn, const M& body) {
    Step(Deliver{conn, {KindOf<M>::kKind, &body}});
  }
  // Time passes. Unless the master is silent, it accepts connections and grants renewals.
  void Run(Duration time) {
    for (const Time end = now_ + time;; Step(TimerFired{TimerId::kProxy})) {
      if (!silent_) Serve();
      now_ = std::min(std::max(now_, timer_), end);
      if (timer_ > end) return;
      timer_ = kNever;
    }
  }
  void Serve() {
    v1::Hello hello;
    hello.set_role(v1::Hello::SERVER);
    hello.set_features(kFeatures);
    if (dialled_ != uplink_) Step(ConnUp{uplink_ = dialled_, &hello});
    v1::Relay relay;
    v1::Renewal& renewal = *relay.mutable_renewal();
    renewal.set_epoch(1);
    renewal.set_lease_ns(kParkLease);
    renewal.set_margin_ns(5 * kSecond);
    renewal.set_cache_ns(kSecond / 2);
    if (!std::exchange(renewing_, false)) return;
    Receive(uplink_, relay);
    park_end_ = now_ + kParkLease;
  }
  static v1::Relay On(ConnId channel) {
    v1::Relay relay;
    relay.set_channel(channel.value());
    return relay;
  }
  void KeepAlive(ConnId conn, bool holds = false) {
    v1::KeepAlive request;
    request.set_holds(holds);
    request.set_session(conn.value());
    request.set_epoch(1);
    request.set_nonce(++nonce_);
    Receive(conn, request);
  }
  void Ask(ConnId conn, v1::CommandKind kind = v1::GET_CONTENTS_AT) {
    v1::Request request;
    request.set_epoch(1);
    request.mutable_command()->set_kind(kind);
    request.mutable_command()->set_session(conn.value());
    request.mutable_command()->set_path("/f");
    Receive(conn, request);
  }
  // The master answers the first request that was relayed.
  void Answer(const std::string& contents, bool may_keep) {
    v1::Relay relay = On(ConnId(relayed_.at(0).channel()));
    relay.mutable_reply()->mutable_outcome()->set_contents(contents);
    if (may_keep) *relay.mutable_reply()->mutable_question() = relayed_[0].request().command();
    relayed_.erase(relayed_.begin());
    Receive(uplink_, relay);
  }

  ProxyConfig config_;
  Proxy proxy_{&config_};
  Time now_ = 0;
  Time timer_ = kNever;
  Time park_end_ = 0;
  ConnId dialled_;
  ConnId uplink_;
  bool renewing_ = false;
  std::map<uint64_t, Time> told_to_wait_;
  bool silent_ = false;
  uint64_t nonce_ = 0;
  Duration waited_ = 0;             // as the latest renewal says
  std::vector<v1::Relay> relayed_;  // all but renewals
  std::vector<Time> granted_;       // ends of clients' leases
  std::map<ConnId, std::string> read_;
  std::set<ConnId> closed_;
};

// [C-72]
TEST_F(ProxyTest, AnswersKeepAlivesWithinItsParkLeaseAndTellsTheMasterNothing) {
  for (size_t round = 1; round <= 10; ++round) {
    for (const ConnId conn : {kAnn, kAnnToo, kBob}) KeepAlive(conn);
    Run(7 * kSecond);
    ASSERT_EQ(granted_.size(), 3 * round);
    EXPECT_LE(granted_.back(), park_end_);
    EXPECT_GE(granted_.back(), now_ + 5 * kSecond);
  }
  EXPECT_TRUE(relayed_.empty());
}

TEST_F(ProxyTest, RenewsAHolderEarlyAndByItself) {
  KeepAlive(kAnn, /*holds=*/true);
  KeepAlive(kBob);
  Run(kParkLease / 8);
  ASSERT_EQ(granted_.size(), 1u);
  EXPECT_GE(granted_[0], now_ + kParkLease * 3 / 4);
  EXPECT_TRUE(relayed_.empty());
}

TEST_F(ProxyTest, ReportsSilentClientsWhenItsPromiseHasPassed) {
  Run(kParkLease);
  EXPECT_TRUE(relayed_.empty());
  Run(1);
  ASSERT_EQ(relayed_.size(), 3u);
  EXPECT_EQ(relayed_[0].lapsed(), kAnn.value());
}

TEST_F(ProxyTest, ARecallHandsTheHeldKeepAliveToTheMaster) {
  KeepAlive(kAnn);
  v1::Relay recall = On(kAnn);
  recall.set_recalled(kAnn.value());
  Receive(uplink_, recall);
  EXPECT_EQ(relayed_.at(0).keep_alive().nonce(), nonce_);
  Run(kParkLease);
  EXPECT_TRUE(granted_.empty());
}

TEST_F(ProxyTest, WithoutAMasterItSendsClientsAwayWhileTheyHaveLeaseLeft) {
  silent_ = true;
  Run(kParkLease / 2);
  EXPECT_EQ(proxy_.clients(), 0u);
  EXPECT_TRUE(closed_.contains(kAnn));
}

TEST_F(ProxyTest, ASilentMasterIsGivenUpWithinAQuarterOfTheShortestLease) {
  v1::Relay relay = On(kBob);
  relay.mutable_keep_alive_reply()->set_lease_ns(2 * kSecond);
  Receive(uplink_, relay);
  silent_ = true;
  Run(kSecond / 2);
  EXPECT_TRUE(closed_.contains(uplink_));
}

TEST_F(ProxyTest, TheSearchForAMasterKeepsItsPaceWhenTheClientWithTheShortestLeaseReconnects) {
  v1::Relay relay = On(kBob);
  relay.mutable_keep_alive_reply()->set_lease_ns(2 * kSecond);
  Receive(uplink_, relay);
  silent_ = true;
  Run(kSecond / 2);
  Step(ConnDown{kBob});
  Run(1'500 * kMillisecond);
  EXPECT_GE((dialled_.value() - uplink_.value()) / 2, 5u) << "each try takes 250 ms, and a back-off of at most 125 ms";
}

TEST_F(ProxyTest, EqualReadsOfAPrincipalShareOneRequest) {
  for (const ConnId conn : {kAnn, kAnnToo, kBob}) Ask(conn);
  ASSERT_EQ(relayed_.size(), 2u);
  Answer("one", /*may_keep=*/true);
  EXPECT_EQ(read_, (std::map<ConnId, std::string>{{kAnn, "one"}, {kAnnToo, "one"}}));
  Ask(kBob);
  EXPECT_FALSE(read_.contains(kBob));
}

TEST_F(ProxyTest, AWaitingReadIsNotGivenAnAnswerThatMayNotBeKept) {
  Ask(kAnn);
  Ask(kAnnToo);
  Answer("older than the second read", /*may_keep=*/false);
  EXPECT_FALSE(read_.contains(kAnnToo));
  EXPECT_EQ(relayed_.at(0).channel(), kAnnToo.value());
}

TEST_F(ProxyTest, NothingIsAnsweredAfterTheCacheLease) {
  Ask(kAnn);
  Answer("one", /*may_keep=*/true);
  silent_ = true;
  Run(kSecond / 2);
  Ask(kAnnToo);
  EXPECT_FALSE(read_.contains(kAnnToo));
}

TEST_F(ProxyTest, AHeavyClientFillsOnlyTheWindowAndThenTakesTurns) {
  v1::Request write;
  write.mutable_command()->set_kind(v1::SET_CONTENTS_AT);
  write.mutable_command()->set_contents(std::string(config_.window_bytes / 2, 'x'));
  for (uint64_t id = 1; id <= 100; ++id) {
    write.set_id(id);
    Receive(kAnn, write);
  }
  Ask(kBob);
  ASSERT_EQ(relayed_.size(), 2u);
  while (renewing_) Serve();
  EXPECT_EQ(relayed_.at(3).channel(), kBob.value());
  EXPECT_EQ(relayed_.size(), 3 + admission::Backlog::kClientBytesMax / (config_.window_bytes / 2)) << "the rest was dropped";
}

TEST_F(ProxyTest, ChannelsAreOpenedAWindowAtATime) {
  v1::Hello hello;
  hello.set_role(v1::Hello::CLIENT);
  for (uint64_t number = 100; number < 1'100; ++number) {
    Step(ConnUp{ConnId(2 * number), &hello});
    KeepAlive(ConnId(2 * number));
  }
  EXPECT_LE(relayed_.size(), 128u);
  while (renewing_) Serve();
  EXPECT_EQ(relayed_.size(), 1'000u);
}

TEST_F(ProxyTest, ItReportsForHowLongClientsHaveQueuedAndLetsAShortLeaseGoFirst) {
  config_.openings_max = 1;
  while (renewing_) Serve();
  v1::Hello hello;
  hello.set_role(v1::Hello::CLIENT);
  for (const uint64_t conn : {10, 12, 14, 16}) {
    if (conn == 16) hello.set_lease_ns(3 * kSecond);
    Step(ConnUp{ConnId(conn), &hello});
    KeepAlive(ConnId(conn));
  }
  for (int round = 1; round <= 3; ++round) {
    now_ += kSecond / 10;
    Serve();
    EXPECT_EQ(waited_, round * kSecond / 10);
  }
  EXPECT_EQ(relayed_.at(1).channel(), 16U);
  Run(2 * kSecond);
  EXPECT_EQ(waited_, 0);
}

TEST_F(ProxyTest, WithoutAMasterOnlyAHolderWithAShortLeaseIsSentAwayAtOnce) {
  const auto come = [this](uint64_t conn, bool holds) {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    hello.set_lease_ns(8 * kSecond);
    Step(ConnUp{ConnId(conn), &hello});
    KeepAlive(ConnId(conn), holds);
  };
  KeepAlive(kAnn, /*holds=*/true);
  come(10, /*holds=*/true);
  come(12, /*holds=*/false);
  EXPECT_TRUE(closed_.empty());
  Step(ConnDown{uplink_});
  come(14, /*holds=*/true);
  EXPECT_EQ(closed_, (std::set{ConnId(10), ConnId(14)}));
}

// Sessions 10 to 120 queue, and the last one holds a lock. The master takes one per second.
class ProxyQueueTest : public ProxyTest {
 protected:
  void SetUp() override {
    ProxyTest::SetUp();
    config_.openings_max = 1;
    while (renewing_) Serve();
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    for (uint64_t conn = 10; conn <= 120; conn += 2) {
      Step(ConnUp{ConnId(conn), &hello});
      KeepAlive(ConnId(conn), /*holds=*/conn == 120);
    }
  }
  void TakeOne() {
    now_ += kSecond;
    Serve();
  }
};

TEST_F(ProxyQueueTest, AHolderGoesFirstAndIsNotToldToWait) {
  TakeOne();
  EXPECT_EQ(relayed_.at(1).channel(), 120U);
  EXPECT_FALSE(told_to_wait_.contains(120));
}

TEST_F(ProxyQueueTest, OthersAreToldToWaitWithoutAGapButNotUntilTheMasterGivesUp) {
  for (; now_ <= 30 * kSecond; TakeOne()) EXPECT_GT(told_to_wait_[118], now_);
  while (now_ < 45 * kSecond) TakeOne();
  EXPECT_LE(told_to_wait_[118], 38 * kSecond);
}

TEST_F(ProxyTest, ARepeatedRequestWaitsOnlyOnce) {
  v1::Request write;
  write.mutable_command()->set_kind(v1::SET_CONTENTS_AT);
  write.mutable_command()->set_contents(std::string(config_.window_bytes, 'x'));
  for (int copy = 0; copy < 4; ++copy) Receive(kAnn, write);
  while (renewing_) Serve();
  EXPECT_EQ(relayed_.size(), 2u);
}

TEST_F(ProxyTest, AnOperatorsCommandEndsOnlyThatClientsConnection) {
  Ask(kAnn, v1::CHANGE_MEMBERS);
  EXPECT_EQ(closed_, std::set{kAnn});
  EXPECT_TRUE(relayed_.at(0).close() && !relayed_[0].has_request());
}

TEST_F(ProxyTest, ItsOwnQueueingPostponesALapse) {
  Run(2 * kSecond);
  Step(TimerFired{TimerId::kContinue, kSecond});
  Run(kParkLease - kSecond - kSecond / 10);
  EXPECT_TRUE(relayed_.empty());
  Run(kSecond / 5);
  ASSERT_EQ(relayed_.size(), 3U);
  EXPECT_EQ(relayed_[0].lapsed(), kAnn.value());
}

}  // namespace
}  // namespace bramah::proxy
