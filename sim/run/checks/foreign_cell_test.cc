#include "sim/run/checks/foreign_cell.h"

#include <gtest/gtest.h>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

TEST(ForeignCellTest, ReportsAVoteThatIsNotOnItsReplicasDisk) {
  const v1::Plan plan =
      ParsePlan(R"(version: 1 duration_ns: 1000 replicas: 3 fault { kind: STRANGER from: "r1" to: "r2" })").value();
  const World world(plan, nullptr, nullptr);
  Reporter reporter;
  ForeignCell cell(world, &reporter);
  const Claim vote{Claim::kVote, Term(2), LogIndex()};
  cell.MessageLeft(0, 0, vote);
  EXPECT_FALSE(reporter.failed()) << "r1 is not of that cell";
  cell.MessageLeft(0, world.processes(), vote);
  EXPECT_EQ(reporter.first().value_or(Violation()).checker, "raft.durable_before_ack");
}

}  // namespace
}  // namespace bramah::sim
