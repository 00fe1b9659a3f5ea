#include "sim/check/causes/admission_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class AdmissionCheckerTest : public ScriptedSteps {
 protected:
  // OK: the client is admitted.
  std::string Connect(bool to_proxy, v1::Code code, uint64_t session = 0) {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    hello.set_nonce_low(1);
    hello.set_session(session);
    conn_ = conn_ + 2;
    if (code != v1::OK) {
      out().Send<v1::Farewell>(conn_).set_code(code);
      out().Close(conn_, CloseReason::kForeign);
    }
    const ConnUp up{conn_, &hello};
    checker_.AfterStep(to_proxy ? OfClient(0, up) : OfReplica(0, up));
    return Reported();
  }

  AdmissionChecker checker_{&settings_};
  ConnId conn_;
};

TEST_F(AdmissionCheckerTest, AProxyIsUnavailableOnlyWithoutAMaster) {
  EXPECT_EQ(Connect(true, v1::UNAVAILABLE), "");
  v1::Relay relay;
  relay.mutable_renewal()->set_epoch(1);
  checker_.AfterStep(OfClient(0, Arrival(1, relay)));
  EXPECT_EQ(Connect(true, v1::UNAVAILABLE), "cause.refusal");
}

TEST_F(AdmissionCheckerTest, AReplicaIsFullOnlyAtItsLimit) {
  settings_.clients_max = 2;
  EXPECT_EQ(Connect(false, v1::LIMIT_REACHED), "cause.refusal");
  Connect(false, v1::OK);
  EXPECT_EQ(Connect(false, v1::LIMIT_REACHED), "");
  EXPECT_EQ(Connect(false, v1::MIXED_CELLS), "cause.refusal");
  EXPECT_EQ(Connect(false, v1::OK), "cause.limit");
}

TEST_F(AdmissionCheckerTest, ALiveSessionKeepsItsPlace) {
  settings_.clients_max = 2;
  server_.sessions = 2;
  checker_.AfterStep(OfReplica(0));
  EXPECT_EQ(Connect(false, v1::OK), "cause.limit");
  EXPECT_EQ(Connect(false, v1::LIMIT_REACHED, session_), "cause.refusal");
  EXPECT_EQ(Connect(false, v1::OK, session_), "");
}

TEST_F(AdmissionCheckerTest, ASessionThatIsHandedOutFreesItsPlaceOnlyAfterThatStep) {
  settings_.clients_max = 4;
  server_.sessions = 3;
  checker_.AfterStep(OfReplica(0));
  ASSERT_EQ(Connect(false, v1::OK), "");
  out().Send<v1::CreateSessionReply>(conn_);
  EXPECT_EQ(Connect(false, v1::LIMIT_REACHED), "");
  EXPECT_EQ(Connect(false, v1::LIMIT_REACHED), "cause.refusal");
}

TEST_F(AdmissionCheckerTest, AProxyKeepsToItsLimitAndSendsClientsAwayWithoutAMaster) {
  settings_.proxy_clients_max = 1;
  EXPECT_EQ(Connect(true, v1::OK), "");
  EXPECT_EQ(Connect(true, v1::OK), "cause.limit");
  checker_.AfterStep(OfClient(3 * kSecond, TimerFired{TimerId::kProxy}));
  EXPECT_EQ(Reported(), "cause.timeout");
}

TEST_F(AdmissionCheckerTest, TheCellKeepsToItsLimitsOfSessionsAndHandles) {
  const v1::Command open = cell::OpenPath(session_, 1, 1, "/f", cell::kFile);
  cell_.Do(open);
  const auto check = [&](uint32_t sessions, uint32_t handles) {
    const CoreEvent event;
    AdmissionChecker::CheckQuotas({0, ReplicaId(1), open, event, {}, out()}, cell_.cell(), {sessions, handles}, &reporter_);
    return Reported();
  };
  EXPECT_EQ(check(1, 1), "");
  EXPECT_EQ(check(0, 1), "cause.limit");
  EXPECT_EQ(check(1, 0), "cause.limit");
}

TEST_F(AdmissionCheckerTest, AProxyWithoutAMasterKeepsNoHolderWithAShortLease) {
  const auto keeps = [this](uint64_t conn, Duration lease, bool holds) {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    hello.set_lease_ns(lease);
    checker_.AfterStep(OfClient(0, ConnUp{ConnId(conn), &hello}));
    v1::KeepAlive alive;
    alive.set_holds(holds);
    checker_.AfterStep(OfClient(0, Arrival(conn, alive)));
    return Reported();
  };
  EXPECT_EQ(keeps(2, 8 * kSecond, /*holds=*/false), "");
  EXPECT_EQ(keeps(4, 9 * kSecond, /*holds=*/true), "");
  EXPECT_EQ(keeps(6, 8 * kSecond, /*holds=*/true), "cause.timeout");
}

}  // namespace
}  // namespace bramah::sim
