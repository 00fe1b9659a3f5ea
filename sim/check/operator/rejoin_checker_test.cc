#include "sim/check/operator/rejoin_checker.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::sim {
namespace {

// r3 has lost its disk, and r5 has left the cell.
class RejoinCheckerTest : public testing::Test {
 protected:
  RejoinCheckerTest() {
    own_.set_member(3);
    own_.set_disk_low(2);
    master_.set_member(1);
    master_.set_phase("serving");
    master_.set_configuration_committed(true);
    master_.mutable_configuration()->set_latest_member(5);
    v1::Member& member = *master_.mutable_configuration()->add_members();
    member.set_id(3);
    member.set_disk_low(1);
  }
  std::string ReportOf(std::optional<uint32_t> chosen) const {
    Reporter reporter;
    CheckRejoin(0, master_.configuration(), own_, master_, chosen, reporter);
    return reporter.first().value_or(Violation()).message;
  }

  v1::StatusReply own_;
  v1::StatusReply master_;
};

TEST_F(RejoinCheckerTest, ALostReplicaHasToTakeAnUnusedId) {
  EXPECT_EQ(ReportOf(6), "");
  EXPECT_EQ(ReportOf(5), "r3 takes the id 5, which the cell has used");
  EXPECT_EQ(ReportOf(std::nullopt), "r3 keeps its id, although the master r1 has no place for it");
}

TEST_F(RejoinCheckerTest, AVoterOnItsDiskHasToStay) {
  own_.set_disk_low(1);
  EXPECT_EQ(ReportOf(std::nullopt), "");
  EXPECT_EQ(ReportOf(6), "r3 gives up its place as a voter");
}

TEST_F(RejoinCheckerTest, OnlyAMasterMayBeBelieved) {
  master_.clear_phase();
  EXPECT_EQ(ReportOf(std::nullopt), "");
  EXPECT_EQ(ReportOf(6), "r3 takes an id on the word of r1, which no master has committed");
}

TEST_F(RejoinCheckerTest, AHaltedReplicaHasToLeaveItsIdExactlyWhenAMasterAnswers) {
  const auto report_of = [this](std::optional<uint32_t> chosen, HaltReason why = HaltReason::kCorruptLog) {
    Reporter reporter;
    CheckRejoinAfterHalt(0, 6, why, master_, chosen, reporter);
    return reporter.first().value_or(Violation()).message;
  };
  EXPECT_EQ(report_of(9), "");
  EXPECT_EQ(report_of(9, HaltReason::kDiskFailure), "r6 gives up a directory that is not at fault");
  EXPECT_EQ(report_of(std::nullopt, HaltReason::kDiskFailure), "");
  EXPECT_EQ(report_of(6), "r6 takes the id 6, which the cell has used");
  EXPECT_EQ(report_of(std::nullopt), "r6 keeps its id, although the master r1 has no place for it");
  master_.clear_phase();
  EXPECT_EQ(report_of(std::nullopt), "");
  EXPECT_EQ(report_of(9), "r6 takes an id on the word of r1, which no master has committed");
}

}  // namespace
}  // namespace bramah::sim
