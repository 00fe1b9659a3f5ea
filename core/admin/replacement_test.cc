#include "core/admin/replacement.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::admin {
namespace {

using Verdict = Replacement::Verdict;

constexpr int64_t kDeadNs = 100;

class ReplacementTest : public testing::Test {
 protected:
  ReplacementTest() {
    AddMember(1, 0);
    AddMember(2, kDeadNs - 1);
    AddMember(3, kDeadNs);
  }
  v1::Member& AddMember(uint32_t id, int64_t silent_ns) {
    v1::MemberState& state = *cell_.add_members();
    state.set_id(id);
    state.set_silent_ns(silent_ns);
    v1::Member& member = *cell_.mutable_configuration()->add_members();
    member.set_id(id);
    member.set_endpoint("r" + std::to_string(id) + ":1");
    return member;
  }
  static Listed Spare(uint32_t id, const std::string& endpoint) {
    Listed listed{endpoint, {}};
    listed.status.set_member(id);
    listed.status.set_standing(v1::STANDING_JOINING);
    return listed;
  }
  Replacement Plan(const std::vector<Listed>& list) const { return PlanReplacement(cell_, list, kDeadNs); }

  v1::Outcome cell_;
};

// [C-68]
TEST_F(ReplacementTest, TheLowestSpareReplacesWhoWasSilentLongEnough) {
  const Replacement plan = Plan({Spare(9, "a:1"), Spare(5, "b:1")});
  EXPECT_EQ(plan.verdict, Verdict::kReplace);
  EXPECT_EQ(plan.change.leaves(), 3u);
  EXPECT_EQ(plan.change.joins().id(), 5u);
  EXPECT_EQ(plan.change.joins().endpoint(), "b:1");
  EXPECT_EQ(plan.change.silent_ns(), kDeadNs);
  EXPECT_EQ(PlanReplacement(cell_, {Spare(5, "b:1")}, kDeadNs + 1).verdict, Verdict::kNobodyDead);
}

TEST_F(ReplacementTest, OnlyAnEmptyReplicaWithANewIdIsASpare) {
  cell_.mutable_configuration()->set_latest_member(6);
  Listed of_other_cell = Spare(8, "c:1");
  of_other_cell.status.set_cell_id(1);
  EXPECT_EQ(Plan({Spare(6, "a:1"), {"b:1", {}}, of_other_cell, Spare(9, "r2:1")}).verdict, Verdict::kNoSpare);
  EXPECT_EQ(Plan({Spare(7, "r3:1")}).verdict, Verdict::kReplace) << "the address of the dead member is free";
  EXPECT_EQ(Plan({}).verdict, Verdict::kNoList);
}

TEST_F(ReplacementTest, ADeadLearnerIsWithdrawnOnlyIfItWasToReplaceAndTheListAgrees) {
  v1::Member& learner = AddMember(4, kDeadNs);
  learner.set_seat(v1::SEAT_LEARNER);
  EXPECT_EQ(Plan({Spare(5, "b:1")}).verdict, Verdict::kChanging);
  learner.set_replaces(3);
  EXPECT_EQ(Plan({Spare(4, "r4:1")}).verdict, Verdict::kChanging);
  EXPECT_EQ(Plan({}).verdict, Verdict::kNoList);
  const Replacement plan = Plan({Spare(5, "b:1")});
  EXPECT_EQ(plan.verdict, Verdict::kWithdraw);
  EXPECT_EQ(plan.change.leaves(), 4u);
  EXPECT_FALSE(plan.change.has_joins());
}

TEST_F(ReplacementTest, ALearnerThatOnlyTheWatcherReachesIsWithdrawnOnceTheMasterHasTriedItLongEnough) {
  v1::Member& learner = AddMember(4, kDeadNs);
  learner.set_seat(v1::SEAT_LEARNER);
  learner.set_replaces(3);
  cell_.mutable_members(3)->set_tried_ns(kDeadNs - 1);
  EXPECT_EQ(Plan({Spare(4, "r4:1")}).verdict, Verdict::kChanging);
  cell_.mutable_members(3)->set_tried_ns(kDeadNs);
  EXPECT_EQ(Plan({Spare(4, "r4:1")}).verdict, Verdict::kWithdraw);
}

TEST_F(ReplacementTest, ADeadMemberWithoutASpareHoldsUpNoOther) {
  AddMember(4, kDeadNs);
  EXPECT_EQ(Plan({Spare(20, "r4:1")}).change.leaves(), 4u);
}

TEST_F(ReplacementTest, AWildcardAddressIsNoSpare) {
  EXPECT_EQ(Plan({Spare(5, "0.0.0.0:1"), Spare(6, "[::]:1")}).verdict, Verdict::kNoSpare);
}

}  // namespace
}  // namespace bramah::admin
