#include "core/admin/recovery.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace bramah::admin {
namespace {

// Replicas of the cell 7, which has the members 1 to 3. They reach nobody.
class RecoveryAdviceTest : public testing::Test {
 protected:
  v1::StatusReply& Answers(uint32_t id, uint64_t last_term, uint64_t last_index) {
    v1::StatusReply& answer = answers_.emplace_back();
    answer.set_member(id);
    answer.set_disk_low(id);
    answer.set_cell_id(last_index == 0 ? 0 : 7);
    answer.set_last_term(last_term);
    answer.set_last_index(last_index);
    for (uint32_t number = 1; number <= 3; ++number) {
      v1::Member& member = *answer.mutable_configuration()->add_members();
      member.set_id(number);
      member.set_disk_low(number);
    }
    return answer;
  }
  // `cell_id` is 0 before the first master of the restored cell.
  void AnswersRestored(uint32_t id, uint64_t origin, uint64_t cell_id, uint64_t last_index = 50) {
    v1::StatusReply& answer = Answers(id, 4, last_index);
    answer.set_cell_id(cell_id);
    answer.mutable_configuration()->set_origin(origin);
    answer.mutable_configuration()->add_replaces(7);
  }
  // Returns the advice, and forgets the answers.
  std::string Advised() {
    const std::vector<v1::StatusReply> answers = std::exchange(answers_, {});
    const Advice advice = Advise(answers);
    if (advice.kind == Advice::kNone) return "nothing";
    const std::string latest = std::to_string(answers[advice.latest].member());
    if (advice.kind == Advice::kRestore) return "restore " + latest + (advice.complete ? "" : ", which may lack writes");
    std::string text = "keep " + latest + ", empty";
    for (const size_t outdated : advice.outdated) text += " " + std::to_string(answers[outdated].member());
    return text;
  }

  std::vector<v1::StatusReply> answers_;
};

TEST_F(RecoveryAdviceTest, TheLatestLogIsTheOneOfTheHighestTerm) {
  Answers(1, 3, 90);
  Answers(2, 4, 51);
  Answers(3, 4, 50);
  EXPECT_EQ(Advised(), "restore 2");
}

TEST_F(RecoveryAdviceTest, OnlyAMajorityOnItsOwnDisksMakesALogComplete) {
  Answers(1, 4, 50);
  EXPECT_EQ(Advised(), "restore 1, which may lack writes");
  Answers(1, 4, 50);
  Answers(2, 0, 0).set_disk_low(99);
  EXPECT_EQ(Advised(), "restore 1, which may lack writes");
}

TEST_F(RecoveryAdviceTest, ACellThatCanElectAMasterGetsNoAdvice) {
  for (const uint64_t index_of_voter : {50, 51}) {
    Answers(1, 4, 50).add_reaches(2);
    Answers(2, 4, index_of_voter).set_standing(v1::STANDING_DISPLACED);
    EXPECT_EQ(Advised(), index_of_voter == 50 ? "nothing" : "restore 2");
  }
  Answers(1, 4, 50).set_hears_leader(true);
  EXPECT_EQ(Advised(), "nothing");
}

TEST_F(RecoveryAdviceTest, NothingIsAdvisedOnTooLittleKnowledge) {
  Answers(1, 0, 0);
  EXPECT_EQ(Advised(), "nothing") << "no log";
  Answers(1, 4, 50);
  Answers(2, 0, 60);
  EXPECT_EQ(Advised(), "nothing") << "release 0.7";
  Answers(1, 4, 50).set_standing(v1::STANDING_REPLACED);
  EXPECT_EQ(Advised(), "nothing") << "a restore runs elsewhere";
  Answers(1, 4, 50);
  Answers(2, 4, 50).set_cell_id(8);
  EXPECT_EQ(Advised(), "nothing") << "an unrelated cell";
}

TEST_F(RecoveryAdviceTest, OfSeveralRestoresTheLatestThatHasServedIsKept) {
  AnswersRestored(1, /*origin=*/100, /*cell_id=*/0);
  AnswersRestored(2, /*origin=*/200, /*cell_id=*/0);
  Answers(3, 4, 50);
  EXPECT_EQ(Advised(), "keep 2, empty 1 3");
  AnswersRestored(1, 100, /*cell_id=*/8, /*last_index=*/52);
  AnswersRestored(2, 200, /*cell_id=*/0);
  EXPECT_EQ(Advised(), "keep 1, empty 2");
  AnswersRestored(1, 100, /*cell_id=*/8, /*last_index=*/90);
  AnswersRestored(2, 200, /*cell_id=*/9);
  EXPECT_EQ(Advised(), "keep 2, empty 1");
}

TEST_F(RecoveryAdviceTest, ARestoreThatNeverServedGivesWayToAnOldCellThatHasGoneOn) {
  AnswersRestored(1, 100, /*cell_id=*/0);
  Answers(2, 5, 60);
  EXPECT_EQ(Advised(), "keep 2, empty 1");
}

}  // namespace
}  // namespace bramah::admin
