#include <gtest/gtest.h>

#include "sim/world/testing/two_replicas.h"

namespace bramah::sim {
namespace {

TEST_F(WorldTest, InputsWaitForABusyProcessorAndTimersSayHowLong) {
  Duration late = 0;
  const auto step = [&late](ProcessId process, Time now, const Input& input, Effects& out) {
    if (process == 1 && std::holds_alternative<ConnUp>(input)) out.Arm(TimerId::kHeartbeat, now + 10 * kMillisecond);
    if (const auto* const timer = std::get_if<TimerFired>(&input)) late = timer->late;
    Pings(3)(process, now, input, out);
  };
  v1::Plan planned = TwoReplicas();
  planned.mutable_cpu()->set_step_ns(100 * kMillisecond);
  v1::Plan faulty = TwoReplicas();
  AddFault(faulty, v1::Fault::SLOW_CPU, 0, "r2", 0).set_amount(100 * kMillisecond);
  for (const v1::Plan& plan : {planned, faulty}) {
    Run(plan, step);
    EXPECT_EQ(diary_.When("p1 up"), 100 * kMillisecond);
    EXPECT_EQ(diary_.When("p1 ping 3"), 200 * kMillisecond);
    EXPECT_EQ(diary_.When("p1 timer"), 500 * kMillisecond);
    EXPECT_EQ(late, 390 * kMillisecond);
  }
}

TEST_F(WorldTest, AThrottledProcessRunsOnlyInItsSlices) {
  v1::Plan plan = TwoReplicas();
  AddFault(plan, v1::Fault::THROTTLE, 0, "r2", kSecond).set_amount(150 * kMillisecond);
  std::vector<Duration> lateness;
  Run(plan, [&lateness](ProcessId process, Time now, const Input& input, Effects& out) {
    if (const auto* const timer = std::get_if<TimerFired>(&input)) lateness.push_back(timer->late / kMillisecond);
    if (process == 1 && lateness.size() < 3) out.Arm(TimerId::kHeartbeat, now + 30 * kMillisecond);
  });
  EXPECT_EQ(lateness, (std::vector<Duration>{0, 140, 0})) << "it runs from 150 to 200 ms, and from 350 ms";
}

TEST_F(WorldTest, AFullAcceptQueueDropsDials) {
  v1::Plan plan = TwoReplicas();
  plan.mutable_cpu()->set_step_ns(10 * kMillisecond);
  plan.mutable_cpu()->set_accept_queue(3);
  Run(plan, [](ProcessId process, Time, const Input& input, Effects& out) {
    if (process != 0 || !std::holds_alternative<Boot>(input)) return;
    for (const uint64_t conn : {11, 13, 15, 17}) out.Connect(ConnId(conn), "r2");
  });
  EXPECT_EQ(diary_.Count("p1 up"), 3);
  EXPECT_EQ(diary_.Count("p0 unreachable"), 2);
}

}  // namespace
}  // namespace bramah::sim
