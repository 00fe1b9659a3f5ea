#include "lab/programs/burst.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::programs {
namespace {

class BurstVerdictTest : public testing::Test {
 protected:
  // Returns a call that has already ended with `result`.
  static Pending<int> EndedWith(const absl::StatusOr<int>& result) {
    const Pending<int>::Promise promise;
    promise.Set(result);
    return Pending<int>(promise);
  }
  static bool IsOne(int value) { return value == 1; }

  // Each verdict that the burst has given; "none" stands for std::nullopt.
  std::vector<std::string> verdicts_;
  const std::shared_ptr<Burst> burst_ =
      std::make_shared<Burst>([this](const std::optional<std::string>& wrong) { verdicts_.push_back(wrong.value_or("none")); });
};

TEST_F(BurstVerdictTest, RunsAStepWhenAllEarlierCallsHaveEnded) {
  const Pending<int>::Promise slow;
  bool stepped = false;
  burst_->Gives("Read", Pending<int>(slow), &IsOne);
  burst_->Then([&stepped] { stepped = true; });
  burst_->Close();
  EXPECT_FALSE(stepped);
  EXPECT_TRUE(verdicts_.empty());
  slow.Set(1);
  EXPECT_TRUE(stepped);
  EXPECT_EQ(verdicts_, std::vector<std::string>{""});
}

TEST_F(BurstVerdictTest, ReportsTheFirstWrongResultAndSkipsLaterSteps) {
  burst_->Gives("Read", EndedWith(2), &IsOne);
  burst_->Succeeds("Write", EndedWith(absl::InternalError("broken")));
  burst_->Then([] { ADD_FAILURE() << "the step has run"; });
  burst_->Close();
  EXPECT_EQ(verdicts_, std::vector<std::string>{"Read has a wrong result: OK"});
}

TEST_F(BurstVerdictTest, ReportsASuccessThatShouldHaveFailed) {
  burst_->Fails("Remove", EndedWith(1), "not_found");
  burst_->Close();
  EXPECT_EQ(verdicts_, std::vector<std::string>{"Remove has a wrong result: OK"});
}

TEST_F(BurstVerdictTest, HasNoVerdictAfterAnUnknownOutcome) {
  burst_->Gives("Read", EndedWith(2), &IsOne);
  burst_->Succeeds("Write", EndedWith(absl::UnavailableError("no master")));
  burst_->Close();
  EXPECT_EQ(verdicts_, std::vector<std::string>{"none"});
}

}  // namespace
}  // namespace bramah::programs
