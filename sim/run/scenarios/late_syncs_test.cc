// Cells that sync their logs later than they confirm entries.
#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

constexpr char kLosesMachine[] = R"(
  version: 1 seed: 1 duration_ns: 8000000000 replicas: 3 clients: 1
  knobs { durability: EVERY_SECOND }
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 lost_ppm: 1000000 }
  fault { kind: CRASH_MACHINE process: "r3" at_ns: 3000000000 for_ns: 500000000 }
)";

class LateSyncs : public RunTrace {
 protected:
  int Recoveries(const std::string& process) const {
    int count = 0;
    for (const Told& told : told_) count += told.process == process && told.Is("Recovered");
    return count;
  }
};

TEST_F(LateSyncs, WhoseMachineWentDownCountsNoMore) {
  Run(kLosesMachine);
  EXPECT_EQ(Recoveries("r3"), 1);
}

TEST_F(LateSyncs, ACellLosesNoMoreMachinesThanItCanSpare) {
  Run(std::string(kLosesMachine) + "fault { kind: CRASH_MACHINE process: \"r2\" at_ns: 5000000000 for_ns: 500000000 }");
  EXPECT_EQ(Recoveries("r2"), 2) << "only its process";
}

TEST_F(LateSyncs, WhoIsStoppedInTimeComesBack) {
  Run(std::string(kLosesMachine) + "fault { kind: TRANSFER process: \"r3\" at_ns: 2900000000 }");
  EXPECT_EQ(Recoveries("r3"), 2);
}

TEST(LateSyncsRun, BreakWhatAlwaysPromises) {
  absl::StatusOr<v1::Plan> plan = ParsePlan(kLosesMachine);
  ASSERT_TRUE(plan.ok()) << plan.status();
  plan->set_held_to_always(true);
  const RunResult result = RunPlan(*plan, {});
  ASSERT_EQ(result.verdict, Verdict::kViolation);
  EXPECT_EQ(result.violations.at(0).checker, "raft.durable_before_ack");
}

}  // namespace
}  // namespace bramah::sim
