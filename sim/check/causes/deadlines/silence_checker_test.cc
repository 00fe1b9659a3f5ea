#include "sim/check/causes/deadlines/silence_checker.h"

#include <cstddef>
#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The stall time is 2 s. With the checker's tolerance, a client's silence may last 2.35 s.
class SilenceCheckerTest : public ScriptedSteps {
 protected:
  std::string ClientSteps(Time at, const Input& input = TimerFired{}) {
    checker_.AfterStep(OfClient(at, input));
    return Reported();
  }
  std::string ReplicaSteps(Time at, const Input& input = TimerFired{}) {
    checker_.AfterStep(OfReplica(at, input));
    return Reported();
  }

  // At time 0 the client dials the connection 1, and writes a file on it.
  void SendWrite() {
    out().Connect(ConnId(1), "r1").set_connection_number(1);
    client_.stream = ConnId(1);
    EXPECT_EQ(ClientSteps(0), "");
    *out().Send<v1::Request>(ConnId(1)).mutable_command() = cell::Set(session_, 1, 1, "a");
    const v1::Hello hello;
    EXPECT_EQ(ClientSteps(0, ConnUp{ConnId(1), &hello}), "");
  }

  // At time 0 the proxy passes a lease from the master, on the connection 1, to `client`.
  void PassOnLease(ConnId client, Duration lease) {
    v1::Relay relay;
    relay.set_channel(client.value());
    relay.mutable_keep_alive_reply()->set_lease_ns(lease);
    out().Send<v1::KeepAliveReply>(client) = relay.keep_alive_reply();
    EXPECT_EQ(ClientSteps(0, Arrival(1, relay)), "");
  }

  // At time 0 the replica accepts the connection 2 on its ZooKeeper port.
  void AcceptZooKeeperClient() { EXPECT_EQ(ReplicaSteps(0, ConnUp{.conn = ConnId(2), .zookeeper = true}), ""); }

  SilenceChecker checker_{&settings_};
};

TEST_F(SilenceCheckerTest, AClientLeavesAConnectionThatDoesNotAnswerItsRequest) {
  SendWrite();
  EXPECT_EQ(ClientSteps(2 * kSecond), "");
  EXPECT_EQ(ClientSteps(3 * kSecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, ClosingTheConnectionEndsTheSilence) {
  SendWrite();
  out().Close(ConnId(1), CloseReason::kStalled);
  EXPECT_EQ(ClientSteps(2 * kSecond), "");
  EXPECT_EQ(ClientSteps(3 * kSecond), "");
}

TEST_F(SilenceCheckerTest, AnyMessageEndsTheSilence) {
  SendWrite();
  EXPECT_EQ(ClientSteps(kSecond, Arrival(1, v1::Ping())), "");
  EXPECT_EQ(ClientSteps(10 * kSecond), "");
}

TEST_F(SilenceCheckerTest, AClientThatHasLeftASilentConnectionMayAllowForASlowLink) {
  out().Close(ConnId(3), CloseReason::kStalled);
  SendWrite();
  EXPECT_EQ(ClientSteps(6 * kSecond), "");
  EXPECT_EQ(ClientSteps(7 * kSecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, APauseOrALateTimerBeginsTheSilenceAnew) {
  SendWrite();
  checker_.Resumed();
  EXPECT_EQ(ClientSteps(10 * kSecond), "");
  EXPECT_EQ(ClientSteps(20 * kSecond, TimerFired{TimerId::kProbe, /*late=*/kSecond}), "");
  EXPECT_EQ(ClientSteps(22 * kSecond), "");
  EXPECT_EQ(ClientSteps(23 * kSecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, AProxyLeavesASilentMasterWithinAQuarterOfTheShortestLease) {
  settings_.proxies = 1;
  PassOnLease(ConnId(2), 12 * kSecond);
  PassOnLease(ConnId(4), 4 * kSecond);
  out().Send<v1::Relay>(ConnId(1)).mutable_renewal();
  EXPECT_EQ(ClientSteps(0), "");
  EXPECT_EQ(ClientSteps(kSecond), "");
  EXPECT_EQ(ClientSteps(1'500 * kMillisecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, TheRestOfALeaseThatAProxyPromisesDoesNotShortenItsWait) {
  settings_.proxies = 1;
  PassOnLease(ConnId(2), 8 * kSecond);
  out().Send<v1::KeepAliveReply>(ConnId(2)).set_lease_ns(4 * kSecond);
  out().Send<v1::Relay>(ConnId(1)).mutable_renewal();
  EXPECT_EQ(ClientSteps(0), "");
  EXPECT_EQ(ClientSteps(2 * kSecond), "");
  EXPECT_EQ(ClientSteps(2'500 * kMillisecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, AReplicaLeavesAZooKeeperClientThatSendsNoHandshake) {
  AcceptZooKeeperClient();
  EXPECT_EQ(ReplicaSteps(10 * kSecond), "");
  EXPECT_EQ(ReplicaSteps(12 * kSecond), "cause.timeout");
}

TEST_F(SilenceCheckerTest, AReplicaMayKeepAZooKeeperClientThatHasSpoken) {
  AcceptZooKeeperClient();
  EXPECT_EQ(ReplicaSteps(kSecond, Arrival(2, v1::ZkSegment())), "");
  EXPECT_EQ(ReplicaSteps(12 * kSecond), "");
}

}  // namespace
}  // namespace bramah::sim
