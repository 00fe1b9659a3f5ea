#include "sim/check/causes/fault_detection_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// r1 of three replicas has sent the digest 7 of entry 256.
class FaultDetectionCheckerTest : public ScriptedSteps {
 protected:
  FaultDetectionCheckerTest() {
    for (uint32_t id = 1; id <= 3; ++id) members_.add_members()->set_id(id);
    server_.configuration = &members_;
    out().Send<v1::StateDigest>(ConnId(1)) = StateOf(7);
    Take(TimerFired{});
  }

  static v1::StateDigest StateOf(uint64_t digest) {
    v1::StateDigest state;
    state.set_index(256);
    state.set_digest(digest);
    return state;
  }

  std::string Take(const Input& input, uint32_t from = 2, Time at = 0) {
    sender_ = ReplicaId(from);
    checker_.AfterStep(OfReplica(at, input));
    return Reported();
  }

  v1::Configuration members_;
  FaultDetectionChecker checker_;
};

TEST_F(FaultDetectionCheckerTest, AReplicaMustHaltWhenAMajorityHasAnotherState) {
  EXPECT_EQ(Take(Arrival(2, StateOf(8)), 2), "");
  EXPECT_EQ(Take(Arrival(4, StateOf(9)), 3), "");
  EXPECT_EQ(Take(Arrival(6, StateOf(8)), 4), "") << "r4 is no member";
  EXPECT_EQ(Take(Arrival(4, StateOf(8)), 3), "cause.feature/divergence_halt");
}

TEST_F(FaultDetectionCheckerTest, AGarbledInputMustBeRejected) {
  const v1::Hello hello;
  const v1::AppendReply reply;
  const v1::Relay relay;
  for (const Input& input :
       {Input(DiskDone{}), Input(ConnUp{ConnId(2), &hello}), Input(Arrival(1, reply)), Input(Arrival(2, relay))}) {
    EXPECT_EQ(Take(input), "");
    checker_.Garbled();
    EXPECT_EQ(Take(input), "cause.feature/garbled_input");
  }
}

TEST_F(FaultDetectionCheckerTest, AReportMustGoToEveryConnectedPeer) {
  out().Send<v1::VoteRequest>(ConnId(3));
  EXPECT_EQ(Take(TimerFired{}), "");
  out().Send<v1::StateDigest>(ConnId(1));
  EXPECT_EQ(Take(TimerFired{}), "cause.feature/log_report_to_all");
  out().Send<v1::StateDigest>(ConnId(1));
  EXPECT_EQ(Take(ConnDown{ConnId(3), CloseReason::kUnreachable}), "");
}

TEST_F(FaultDetectionCheckerTest, AHaltForTheDiskNeedsAFailedOperation) {
  out().Halt(HaltReason::kDiskFailure, "");
  EXPECT_EQ(Take(DiskFailed{}), "");
  out().Halt(HaltReason::kDiskFailure, "");
  EXPECT_EQ(Take(DiskDone{}), "cause.halt/corruption");
}

TEST_F(FaultDetectionCheckerTest, WhatAReplicaHoldsMustBeReportedWithinASecond) {
  const v1::AppendRequest append;
  server_.commit = server_.durable = LogIndex(300);
  EXPECT_EQ(Take(Arrival(2, append), 2, kSecond), "");
  EXPECT_EQ(Take(Arrival(2, append), 2, 2 * kSecond), "");
  EXPECT_EQ(Take(Arrival(2, append), 2, 2 * kSecond + 1), "cause.feature/log_report_deadline");
}

}  // namespace
}  // namespace bramah::sim
