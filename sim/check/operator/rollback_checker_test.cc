#include "sim/check/operator/rollback_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class RollbackCheckerTest : public ScriptedSteps {
 protected:
  // The master of `epoch` has begun with the entry `first`, and renews the session after the entry `applied`.
  std::string Renew(uint64_t epoch, uint64_t first, uint64_t applied, bool accepted = true) {
    server_.epoch = Epoch(epoch);
    CoreEvent& begins = out().Event(CoreEvent::kApplied);
    begins.command = v1::NEW_EPOCH;
    begins.index = LogIndex(first);
    checker_.AfterReplicaStep(OfReplica(0));
    v1::KeepAliveReply renewal;
    renewal.set_session(session_);
    renewal.set_epoch(epoch);
    renewal.set_applied_index(applied);
    if (accepted) ++client_.lease_end;
    checker_.AfterClientStep(OfClient(0, Arrival(1, renewal)), /*forked=*/true);
    return Reported();
  }

  RollbackChecker checker_;
};

TEST_F(RollbackCheckerTest, ASessionMayNotGoOnInAnEpochThatBeginsWithAnEntryThatItHasSeen) {
  EXPECT_EQ(Renew(1, 2, 3), "");
  EXPECT_EQ(Renew(1, 2, 9), "");
  EXPECT_EQ(Renew(2, 9, 30, /*accepted=*/false), "");
  EXPECT_EQ(Renew(3, 10, 10), "");
  EXPECT_EQ(Renew(4, 10, 30), "operator.rollback");
}

TEST_F(RollbackCheckerTest, ANewSessionWithTheIdOfAFormerOneHasSeenNothing) {
  EXPECT_EQ(Renew(1, 2, 3), "");
  EXPECT_EQ(Renew(1, 2, 9), "");
  out().Event(CoreEvent::kSessionOpened);
  checker_.AfterClientStep(OfClient(0), /*forked=*/true);
  EXPECT_EQ(Renew(2, 5, 6), "");
  EXPECT_EQ(Renew(2, 5, 7), "");
}

TEST_F(RollbackCheckerTest, OnlyAForkEndsASessionForThatReason) {
  for (const bool forked : {true, false}) {
    out().Event(CoreEvent::kSessionEnded).reason = v1::END_ROLLED_BACK;
    checker_.AfterClientStep(OfClient(0), forked);
    EXPECT_EQ(Reported(), forked ? "" : "operator.rollback");
  }
}

TEST_F(RollbackCheckerTest, AnEntryThatTheNextEpochLacksJustifiesTheEndWithoutAFork) {
  EXPECT_EQ(Renew(1, 9, 9), "");
  for (const uint64_t epoch : {2, 3}) {
    EXPECT_EQ(Renew(epoch, 10, 10, /*accepted=*/false), "");
    out().Event(CoreEvent::kSessionEnded).reason = v1::END_ROLLED_BACK;
    checker_.AfterClientStep(OfClient(0), /*forked=*/false);
    EXPECT_EQ(Reported(), epoch == 2 ? "operator.rollback" : "");
  }
}

}  // namespace
}  // namespace bramah::sim
