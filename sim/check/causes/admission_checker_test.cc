#include "sim/check/causes/admission_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class AdmissionCheckerTest : public ScriptedSteps {
 protected:
  // OK: the client is admitted.
  std::string Connect(bool to_proxy, v1::Code code) {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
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
}

}  // namespace
}  // namespace bramah::sim
