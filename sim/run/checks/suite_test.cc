#include "sim/run/checks/suite.h"

#include <gtest/gtest.h>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

TEST(CheckerSuiteTest, ReportsAVoteThatIsNotOnItsReplicasDiskInEitherCell) {
  const v1::Plan plan =
      ParsePlan(R"(version: 1 duration_ns: 1000 replicas: 3 fault { kind: STRANGER from: "r1" to: "r2" })").value();
  const RunOptions options;
  for (const bool foreign : {false, true}) {
    Nodes nodes(plan);
    CheckerSuite suite(plan, options, nodes);
    World world(plan, nullptr, &suite);
    suite.Attach(world, nullptr);
    suite.MessageLeft(0, foreign ? world.processes() : 0, {Claim::kVote, Term(2), LogIndex()});
    EXPECT_EQ(suite.reporter()->first().value_or(Violation()).checker, "raft.durable_before_ack") << "foreign: " << foreign;
  }
}

TEST(CheckerSuiteTest, ReportsAnOperationOnAFileThatItsReplicaHasRemoved) {
  const v1::Plan plan = ParsePlan("version: 1 duration_ns: 1000 replicas: 3").value();
  const RunOptions options;
  Nodes nodes(plan);
  CheckerSuite suite(plan, options, nodes);
  World world(plan, nullptr, &suite);
  suite.Attach(world, nullptr);
  suite.FileMissed(0, 0, {.kind = FileOp::kSyncData, .file = {FileKind::kSegment, 1}});
  EXPECT_EQ(suite.reporter()->first().value_or(Violation()).checker, "cause.halt");
}

}  // namespace
}  // namespace bramah::sim
