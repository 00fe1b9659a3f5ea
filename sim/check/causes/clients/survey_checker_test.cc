#include "sim/check/causes/clients/survey_checker.h"

#include <string>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The client has reached the cell 7 at r1, and greets r2 to see whose it is.
class SurveyCheckerTest : public ScriptedSteps {
 protected:
  SurveyCheckerTest() {
    settings_.stall = 2 * kSecond;
    client_.record = &record_;
    out().Connect(ConnId(1), "r1").set_connection_number(1);
    checker_.AfterStep(OfClient(0));
    out().Connect(ConnId(3), "r2");
    Greet(0, 1, 7);
  }

  void Greet(Time at, uint64_t conn, uint64_t cell_id) {
    v1::Hello hello;
    hello.set_cell_id(cell_id);
    checker_.AfterStep(OfClient(at, ConnUp{ConnId(conn), &hello}));
  }

  std::string AskForSessionAfterGreeting(Time at, uint64_t cell_id) {
    out().Send<v1::CreateSession>(ConnId(1));
    Greet(at, 3, cell_id);
    return Reported();
  }

  v1::CellRecord record_;
  SurveyChecker checker_{&settings_};
};

TEST_F(SurveyCheckerTest, AcceptsOneCell) { EXPECT_EQ(AskForSessionAfterGreeting(1, 7), ""); }

TEST_F(SurveyCheckerTest, ReportsTwoCells) { EXPECT_EQ(AskForSessionAfterGreeting(1, 8), "cause.refusal"); }

TEST_F(SurveyCheckerTest, IgnoresAGreetingAfterTheSurvey) { EXPECT_EQ(AskForSessionAfterGreeting(kSecond, 8), ""); }

TEST_F(SurveyCheckerTest, IgnoresWhatAnotherProgramOfTheMachineDials) {
  constexpr uint64_t kForeign = (uint64_t{1} << 50) + 1;
  out().Connect(ConnId(kForeign), "r3:zk");
  checker_.AfterStep(OfClient(0));
  Greet(0, kForeign, 8);
  EXPECT_EQ(AskForSessionAfterGreeting(1, 7), "");
}

TEST_F(SurveyCheckerTest, LetsAClientWithARecordIgnoreAnotherCell) {
  record_.set_name("demo");
  EXPECT_EQ(AskForSessionAfterGreeting(1, 8), "");
}

}  // namespace
}  // namespace bramah::sim
