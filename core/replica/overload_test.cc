// When an overloaded master ends the session of a silent client [D-106].
#include <gtest/gtest.h>

#include <vector>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

class MasterOverload : public testing::Test {
 protected:
  bool Lives() const { return server_.view().cell->HasSession(SessionId(session_)); }

  // Sixteen other sessions reconnect a second before their leases end.
  void ReturnLate(bool with_proof) {
    std::vector<v1::Hello> hellos(16);
    for (size_t i = 0; i < hellos.size(); ++i) {
      const v1::CreateSession create = LoneServer::CreateOf(2 + i);
      hellos[i].set_principal("me");
      hellos[i].set_session(server_.Create(server_.Connect(), create).session());
      hellos[i].set_nonce_high(create.nonce_high());
      hellos[i].set_nonce_low(with_proof ? create.nonce_low() : 12'345);
    }
    server_.Run(kTestLease - kSecond);
    for (const v1::Hello& hello : hellos) server_.Connect(hello);
  }

  LoneServer server_;
  ConnId conn_ = server_.Connect();
  uint64_t session_ = server_.Create(conn_, 1);
};

TEST_F(MasterOverload, ALateKeepAliveStillRenewsTheLease) {
  server_.RunOverloaded(3 * kTestLease);
  server_.KeepAlive(conn_, session_, 1);
  const auto replies = server_.Take<v1::KeepAliveReply>(conn_);
  ASSERT_EQ(replies.size(), 1U);
  EXPECT_EQ(replies[0].lease_ns(), kTestLease);
}

TEST_F(MasterOverload, ADeadClientGainsOnlyTheTimeOfTheOverload) {
  server_.RunOverloaded(5 * kSecond);
  server_.Run(kTestLease);
  EXPECT_TRUE(Lives());
  server_.Run(kMillisecond);
  EXPECT_FALSE(Lives());
}

TEST_F(MasterOverload, EndlessOverloadAddsFortyFiveSeconds) {
  server_.RunOverloaded(kTestLease + 45 * kSecond);
  EXPECT_TRUE(Lives());
  server_.RunOverloaded(kSecond / 10);
  EXPECT_FALSE(Lives());
}

TEST_F(MasterOverload, RepeatedPausesCountAsOne) {
  for (Duration passed = 4 * kSecond; passed <= 20 * kSecond; passed += 4 * kSecond) {
    server_.StandStill(3 * kSecond);
    server_.Run(kSecond);
    EXPECT_EQ(Lives(), passed <= kTestLease + 3 * kSecond) << passed;
  }
}

TEST_F(MasterOverload, AProxysQueueKeepsOnlySessionsThatMayWaitInIt) {
  const ConnId other = server_.Connect();
  const uint64_t direct = server_.Create(other, 2);
  server_.KeepAlive(other, direct, 1);
  v1::Hello hello;
  hello.set_proxy("p1");
  const ConnId proxy = server_.Connect(hello);
  server_.Run(5 * kSecond);
  v1::Relay relay;
  relay.mutable_renewal()->set_waited_ns(5 * kSecond);
  server_.Send(proxy, relay);
  server_.Run(kTestLease);
  EXPECT_FALSE(server_.view().cell->HasSession(SessionId(direct)));
  EXPECT_TRUE(Lives());
  server_.Run(kMillisecond);
  EXPECT_FALSE(Lives());
}

TEST_F(MasterOverload, ACrowdThatReturnsLateKeepsThoseBehindIt) {
  ReturnLate(/*with_proof=*/true);
  server_.Run(kTestLease);
  EXPECT_TRUE(Lives());
  server_.Run(kMillisecond);
  EXPECT_FALSE(Lives());
}

TEST_F(MasterOverload, GuessedSessionsMakeNoCrowd) {
  ReturnLate(/*with_proof=*/false);
  server_.Run(kSecond + kMillisecond);
  EXPECT_FALSE(Lives());
}

}  // namespace
}  // namespace bramah::replica
