#include "cli/admin/member_change.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

v1::Configuration Members(v1::Seat second) {
  v1::Configuration members;
  members.add_members()->set_seat(v1::SEAT_VOTER);
  members.add_members()->set_seat(second);
  return members;
}

v1::Outcome Answer(v1::Code code) {
  v1::Outcome answer;
  answer.set_code(code);
  return answer;
}

TEST(MemberChange, IsAskedForAgainWhileANewMasterWritesDownTheMembers) {
  EXPECT_TRUE(IsRefusedForNow(Answer(v1::MEMBERS_CHANGING), Members(v1::SEAT_VOTER)));
}

TEST(MemberChange, IsRefusedWhileAnotherIsUnderWay) {
  EXPECT_FALSE(IsRefusedForNow(Answer(v1::MEMBERS_CHANGING), Members(v1::SEAT_LEARNER)));
  EXPECT_FALSE(IsRefusedForNow(Answer(v1::MEMBERS_CHANGING), Members(v1::SEAT_LEAVING)));
}

TEST(MemberChange, IsRefusedForGoodForAnyOtherReason) {
  EXPECT_FALSE(IsRefusedForNow(Answer(v1::ENDPOINT_TAKEN), Members(v1::SEAT_VOTER)));
}

}  // namespace
}  // namespace bramah::cli
