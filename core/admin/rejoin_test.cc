#include "core/admin/rejoin.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace bramah::admin {
namespace {

constexpr uint64_t kCellId = 7;

// The replica of slot 3 is empty, and the master knows member 3 by another disk.
class RejoinTest : public testing::Test {
 protected:
  RejoinTest() {
    master_.set_phase("serving");
    master_.set_term(5);
    master_.set_cell_id(kCellId);
    master_.set_configuration_committed(true);
    cell().set_incarnation(1);
    for (const uint32_t id : {1, 2, 3}) AddMember(id).set_disk_low(id);
    own_.set_member(3);
    own_.set_disk_low(99);
    own_.set_standing(v1::STANDING_CLAIMED);
  }
  v1::Configuration& cell() { return *master_.mutable_configuration(); }
  v1::Member& AddMember(uint32_t id) {
    v1::Member& member = *cell().add_members();
    member.set_id(id);
    member.set_endpoint("pod" + std::to_string(id % kSlotsMax));
    return member;
  }
  void BeSpare(uint32_t id) {
    own_.set_member(id);
    own_.set_standing(v1::STANDING_JOINING);
  }
  void HaveLog() {
    own_.set_last_index(1);
    own_.set_term(5);
    own_.set_cell_id(kCellId);
    own_.mutable_configuration()->set_incarnation(1);
  }
  std::optional<uint32_t> Plan(uint32_t slot = 3) const {
    return PlanRejoin({slot, "pod" + std::to_string(slot)}, own_, master_);
  }

  v1::StatusReply own_;
  v1::StatusReply master_;
};

// [D-127]
TEST_F(RejoinTest, ALostReplicaTakesTheLeastUnusedIdOfItsSlot) {
  for (uint32_t latest = 3; latest < 70; ++latest) {
    cell().set_latest_member(latest);
    std::set<uint32_t> taken;
    for (uint32_t slot = 1; slot <= kSlotsMax; ++slot) {
      const uint32_t id = Plan(slot).value_or(0);
      EXPECT_TRUE(id > latest && id <= latest + kSlotsMax && id % kSlotsMax == slot % kSlotsMax) << latest << " " << slot;
      taken.insert(id);
    }
    EXPECT_EQ(taken.size(), kSlotsMax);
  }
  cell().set_latest_member(UINT32_MAX - 1);
  EXPECT_EQ(Plan(), std::nullopt);
}

TEST_F(RejoinTest, OnlyWhatAMasterHasCommittedCounts) {
  EXPECT_EQ(Plan(), 19u);
  master_.set_configuration_committed(false);
  EXPECT_EQ(Plan(), std::nullopt);
  master_.set_configuration_committed(true);
  master_.set_phase("recovering");
  EXPECT_EQ(Plan(), std::nullopt);
}

TEST_F(RejoinTest, AMemberOnItsDiskAndALateFounderStay) {
  cell().mutable_members(2)->set_disk_low(own_.disk_low());
  EXPECT_EQ(Plan(), std::nullopt);
  cell().mutable_members(2)->clear_disk_low();
  EXPECT_EQ(Plan(), std::nullopt);
  cell().mutable_members(2)->set_endpoint("elsewhere");
  EXPECT_EQ(Plan(), 19u);
}

TEST_F(RejoinTest, AFounderThatTheCellNeverHadWaitsWithItsOwnId) {
  own_.set_member(4);
  EXPECT_EQ(Plan(4), 4u);
  BeSpare(4);
  EXPECT_EQ(Plan(4), std::nullopt);
}

TEST_F(RejoinTest, ASpareChoosesAgainOnlyIfItWasPassedOver) {
  BeSpare(19);
  EXPECT_EQ(Plan(), std::nullopt);
  AddMember(20);
  EXPECT_EQ(Plan(), 35u);
  AddMember(19);
  EXPECT_EQ(Plan(), std::nullopt);
}

TEST_F(RejoinTest, ALogIsGivenUpOnlyOnTheWordOfItsOwnCell) {
  BeSpare(19);
  HaveLog();
  cell().set_latest_member(19);
  EXPECT_EQ(Plan(), 35u);
  master_.set_cell_id(kCellId + 1);
  EXPECT_EQ(Plan(), std::nullopt);
  master_.set_cell_id(kCellId);
  cell().set_incarnation(2);
  EXPECT_EQ(Plan(), std::nullopt);
}

TEST_F(RejoinTest, ALearnerWhoseEntryWasLostChoosesAgainUnderALaterMaster) {
  BeSpare(19);
  HaveLog();
  EXPECT_EQ(Plan(), std::nullopt) << "the status may be older than that entry";
  master_.set_term(6);
  EXPECT_EQ(Plan(), 35u);
}

TEST_F(RejoinTest, AHaltThatANewDirectoryWouldNotCureKeepsTheId) {
  for (const HaltReason why :
       {HaltReason::kForeignDirectory, HaltReason::kDiskFailure, HaltReason::kDivergedState, HaltReason::kMisconfigured})
    EXPECT_EQ(PlanRejoinAfterHalt({3, "pod3"}, 3, why, master_), std::nullopt) << static_cast<int>(why);
}

TEST_F(RejoinTest, AHaltedReplicaTakesANewIdOnlyIfAMasterServes) {
  const Slot slot = {3, "pod3"};
  EXPECT_EQ(PlanRejoinAfterHalt(slot, 3, HaltReason::kCorruptLog, master_), 19u);
  EXPECT_EQ(PlanRejoinAfterHalt(slot, 19, HaltReason::kStaleDirectory, master_), 35u) << "it may have been a learner";
  master_.set_phase("recovering");
  EXPECT_EQ(PlanRejoinAfterHalt(slot, 3, HaltReason::kCorruptLog, master_), std::nullopt);
}

}  // namespace
}  // namespace bramah::admin
