#include "core/admin/procedure.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace bramah::admin {
namespace {

using Next = Procedure::Next;

v1::Outcome Coded(v1::Code code) {
  v1::Outcome outcome;
  outcome.set_code(code);
  return outcome;
}

// The response to a GET_MEMBERS.
v1::Outcome Members(const std::vector<std::pair<uint32_t, v1::Seat>>& seats, uint32_t master = 1) {
  v1::Outcome outcome;
  for (const auto& [id, seat] : seats) {
    v1::Member& member = *outcome.mutable_configuration()->add_members();
    member.set_id(id);
    member.set_seat(seat);
    v1::MemberState& state = *outcome.add_members();
    state.set_id(id);
    state.set_leads(id == master);
  }
  return outcome;
}

v1::Outcome TwoVoters(uint32_t master = 1) { return Members({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}}, master); }

Procedure Replacing(uint32_t leaves, uint32_t joins) {
  v1::MemberChange change;
  change.set_leaves(leaves);
  change.mutable_joins()->set_id(joins);
  return Procedure::ChangeMembers(change);
}

TEST(ProcedureTest, AReplacementIsDoneOnlyWhenBothOfItsHalvesShow) {
  Procedure procedure = Replacing(2, 3);
  ASSERT_EQ(procedure.Take(Coded(v1::OK)), Next::kCall);
  EXPECT_EQ(procedure.call().kind(), v1::GET_MEMBERS);
  for (int poll = 0; poll < 20; ++poll) {
    EXPECT_EQ(procedure.Take(Members({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_LEARNER}})), Next::kPoll);
  }
  EXPECT_EQ(procedure.Take(Members({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_VOTER}})), Next::kPoll);
  EXPECT_EQ(procedure.Take(Members({{1, v1::SEAT_VOTER}, {3, v1::SEAT_VOTER}})), Next::kDone);
}

TEST(ProcedureTest, AChangeThatAFailoverDiscardedIsRequestedAgain) {
  Procedure procedure = Replacing(2, 3);
  procedure.Take(Coded(v1::OK));
  for (int poll = 0; poll < 4; ++poll) ASSERT_EQ(procedure.Take(TwoVoters()), Next::kPoll);
  EXPECT_EQ(procedure.Take(TwoVoters()), Next::kCall);
  EXPECT_EQ(procedure.call().kind(), v1::CHANGE_MEMBERS);
}

TEST(ProcedureTest, WaitsForAnUncommittedEntryButNotForAnotherChange) {
  Procedure procedure = Replacing(2, 3);
  procedure.Take(Coded(v1::MEMBERS_CHANGING));
  EXPECT_EQ(procedure.Take(TwoVoters()), Next::kPoll);
  EXPECT_EQ(procedure.call().kind(), v1::CHANGE_MEMBERS);
  procedure.Take(Coded(v1::MEMBERS_CHANGING));
  EXPECT_EQ(procedure.Take(Members({{1, v1::SEAT_VOTER}, {7, v1::SEAT_LEARNER}})), Next::kRefused);
  EXPECT_EQ(procedure.refusal(), v1::MEMBERS_CHANGING);
}

TEST(ProcedureTest, ACopyOfItsOwnRequestIsNoOtherChange) {
  Procedure procedure = Replacing(2, 3);
  procedure.Take(Coded(v1::MEMBERS_CHANGING));
  EXPECT_EQ(procedure.Take(Members({{1, v1::SEAT_VOTER}, {2, v1::SEAT_VOTER}, {3, v1::SEAT_LEARNER}})), Next::kPoll);
}

TEST(ProcedureTest, ATransferIsDoneWhenTheSuccessorIsMaster) {
  for (const uint32_t successor : {0U, 2U}) {
    Procedure procedure = Procedure::Transfer(successor);
    ASSERT_EQ(procedure.Take(TwoVoters(1)), Next::kCall);
    ASSERT_EQ(procedure.call().kind(), v1::HAND_OVER);
    ASSERT_EQ(procedure.Take(Coded(v1::OK)), Next::kPoll);
    EXPECT_EQ(procedure.Take(TwoVoters(1)), Next::kPoll);
    EXPECT_EQ(procedure.Take(TwoVoters(2)), Next::kDone);
  }
}

TEST(ProcedureTest, ASessionThatEndsByItselfMeanwhileCountsAsEnded) {
  v1::Outcome listed;
  listed.add_sessions()->set_session(7);
  Procedure found = Procedure::EndSession(7);
  found.Take(listed);
  EXPECT_EQ(found.Take(Coded(v1::NOT_FOUND)), Next::kDone);
  Procedure unknown = Procedure::EndSession(6);
  unknown.Take(listed);
  EXPECT_EQ(unknown.Take(Coded(v1::NOT_FOUND)), Next::kRefused);
}

}  // namespace
}  // namespace bramah::admin
