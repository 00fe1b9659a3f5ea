#include "sim/check/causes/premises/request_limit_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class RequestLimitCheckerTest : public ScriptedSteps {
 protected:
  RequestLimitCheckerTest() {
    const v1::Hello hello;
    checker_.AfterStep(OfReplica(0, ConnUp{ConnId(2), &hello}));
  }

  std::string Arrives(const v1::Command& command, Time delayed_until = kNever) {
    v1::Request request;
    *request.mutable_command() = command;
    server_.delays_requests_until = delayed_until;
    if (delayed_until != kNever) out().Arm(TimerId::kAdmission, delayed_until);
    checker_.AfterStep(OfReplica(0, Arrival(2, request)));
    return Reported();
  }

  std::string Proposes(uint64_t session, uint64_t seq) {
    const v1::Command write = cell::Set(session, seq, 1, "a");
    log_.Append({Term(1), 0, raft::EntryKind::kCommand, write.SerializeAsString()});
    server_.changed_from = log_.last();
    return Arrives(write);
  }

  const v1::Command read_ = cell::ReadOf(v1::GET_STAT, session_, 1);
  RequestLimitChecker checker_{&settings_};
};

TEST_F(RequestLimitCheckerTest, ARequestBeyondTheRateIsDelayedUnlessItGivesSomethingUp) {
  settings_.request_rate = 2;
  EXPECT_EQ(Arrives(read_), "");
  EXPECT_EQ(Arrives(read_), "");
  EXPECT_EQ(Arrives(read_), "cause.limit");
  EXPECT_EQ(Arrives(cell::CloseOf(session_, 1, 1)), "");
  EXPECT_EQ(Arrives(read_, kSecond), "");
  EXPECT_EQ(Arrives(read_, kSecond + 1), "cause.limit");
}

TEST_F(RequestLimitCheckerTest, ARefundCoversOnlyTheRequestsThatWaited) {
  settings_.request_rate = 1;
  EXPECT_EQ(Arrives(read_), "");
  EXPECT_EQ(Arrives(read_, kSecond), "");
  server_.delays_requests_until = kNever;
  checker_.AfterStep(OfReplica(0, ConnDown{ConnId(3)}));
  v1::Request request;
  *request.mutable_command() = read_;
  for (const char* const report : {"", "cause.limit"}) {
    checker_.AfterStep(OfReplica(kSecond, Arrival(2, request)));
    EXPECT_EQ(Reported(), report);
  }
}

TEST_F(RequestLimitCheckerTest, AStaleReplicaMayIgnoreRequestsButNotAnswerThemBeyondTheRate) {
  settings_.request_rate = 1;
  v1::Farewell farewell;
  farewell.set_code(v1::OLDER_DIRECTORY);
  checker_.AfterStep(OfReplica(0, Arrival(3, farewell)));
  for (int i = 0; i < 3; ++i) EXPECT_EQ(Arrives(read_), "");
  for (const char* const report : {"", "cause.limit"}) {
    out().Send<v1::Reply>(ConnId(2));
    EXPECT_EQ(Arrives(read_), report);
  }
}

TEST_F(RequestLimitCheckerTest, ARequestWithinTheRateIsNotDelayed) { EXPECT_EQ(Arrives(read_, kMillisecond), "cause.limit"); }

TEST_F(RequestLimitCheckerTest, AMasterProposesNoMoreWritesThanItHasPlacesFor) {
  settings_.requests_inflight_max = 2;
  EXPECT_EQ(Proposes(session_, 1), "");
  EXPECT_EQ(Proposes(session_, 2), "");
  EXPECT_EQ(Proposes(session_ + 1, 1), "cause.limit");
}

}  // namespace
}  // namespace bramah::sim
