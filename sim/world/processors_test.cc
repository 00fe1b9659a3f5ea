#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "sim/plan/plan.h"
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
  AddFault(faulty, v1::Fault::SLOW_CPU, 0, "r1", 0).set_amount(100 * kMillisecond);
  for (const v1::Plan& plan : {planned, faulty}) {
    Run(plan, step);
    EXPECT_EQ(diary_.When("p1 up"), 100 * kMillisecond);
    EXPECT_EQ(diary_.When("p1 timer"), 200 * kMillisecond);
    EXPECT_EQ(late, 90 * kMillisecond);
    EXPECT_EQ(diary_.When("p1 ping 3"), 300 * kMillisecond);
  }
}

// At 500 ms, r1 sends a ping, creates a file and closes its connection, all in one step.
void SendWriteAndClose(ProcessId process, Time now, const Input& input, Effects& out) {
  if (process != 0) return;
  if (std::holds_alternative<Boot>(input)) out.Arm(TimerId::kHeartbeat, now + 500 * kMillisecond);
  if (!std::holds_alternative<TimerFired>(input)) return;
  Ping(kDialled, 1, out);
  out.Disk(Lane::kLog, 1, {{.kind = FileOp::kCreate, .file = {FileKind::kSegment, 1}}});
  out.Close(kDialled, CloseReason::kStalled);
}

TEST_F(WorldTest, TheEffectsOfAStepLeaveWhenItsTimeIsSpent) {
  v1::Plan plan = TwoReplicas();
  plan.mutable_cpu()->set_step_ns(10 * kMillisecond);
  Run(plan, SendWriteAndClose);
  EXPECT_EQ(diary_.When("p1 ping 1"), 511 * kMillisecond);
  EXPECT_EQ(diary_.When("p0 disk"), 511 * kMillisecond);
  EXPECT_EQ(diary_.When("p1 down"), 511 * kMillisecond);

  Run(plan, SendWriteAndClose, 505 * kMillisecond);
  ASSERT_EQ(world_->MessagesInFlight().size(), 1U);
  EXPECT_EQ(world_->MessagesInFlight()[0].place, MessageInFlight::kWaitsForProcessor);
}

TEST_F(WorldTest, ACrashDuringAStepLosesItsMessagesAndWrites) {
  v1::Plan plan = TwoReplicas();
  plan.mutable_cpu()->set_step_ns(10 * kMillisecond);
  AddFault(plan, v1::Fault::CRASH_PROCESS, 505 * kMillisecond, "r1", 0);
  for (uint64_t seed = 0; seed < 10; ++seed) {
    plan.set_seed(seed);
    Run(plan, SendWriteAndClose);
    EXPECT_EQ(diary_.Count("p1 ping 1"), 0);
    EXPECT_EQ(diary_.disk_operations, 0);
    EXPECT_EQ(diary_.When("p1 down"), 506 * kMillisecond);
  }
}

TEST_F(WorldTest, TheEndOfASlowProcessorReleasesTheEffectsThatWait) {
  v1::Plan plan = TwoReplicas();
  AddFault(plan, v1::Fault::SLOW_CPU, 400 * kMillisecond, "r1", 200 * kMillisecond).set_amount(60 * kSecond);
  Run(plan, SendWriteAndClose);
  EXPECT_EQ(diary_.When("p1 ping 1"), 601 * kMillisecond);
  EXPECT_EQ(diary_.When("p0 disk"), 601 * kMillisecond);
}

// A server with constant service time S and Poisson arrivals at load L has the mean wait S * L / (2 * (1 - L)).
TEST_F(WorldTest, TheMeanWaitForAProcessorIsThatOfAnMD1Queue) {
  constexpr Duration kService = kMillisecond;
  constexpr Duration kRoundTrip = 2 * kMillisecond;
  constexpr int64_t kArrivals = 100'000;
  for (const int64_t percent : {50, 80}) {
    v1::Plan plan = TwoReplicas();
    plan.set_clients(1);
    plan.mutable_cpu()->set_step_ns(kService);
    v1::Workload& workload = *plan.add_workload();
    workload.set_kind(v1::Operation::GET);
    workload.set_stale(true);  // Such a read needs no session.
    workload.set_clients(1);
    workload.set_poisson(true);
    workload.set_every_ns(kService * 100 / percent);
    workload.set_since_ns(kSecond);
    plan.set_duration_ns(kSecond + kArrivals * workload.every_ns());
    const v1::Plan expanded = Expand(plan);

    Duration waits = 0;
    int64_t served = 0;
    const auto step = [&](ProcessId process, Time now, const Input& input, Effects& out) {
      if (process == 2 && std::holds_alternative<Boot>(input)) out.Connect(kDialled, "r2");
      if (const auto* const call = std::get_if<Call>(&input); call != nullptr && call->command->stale()) {
        Ping(kDialled, static_cast<uint64_t>(now), out);
        out.Reply(call->call);
      }
      const auto* const deliver = std::get_if<Deliver>(&input);
      if (deliver == nullptr) return;
      const uint64_t sent_at = deliver->message.As<v1::Ping>()->number();
      if (process == 1) return Ping(deliver->conn, sent_at, out);
      waits += now - static_cast<Time>(sent_at) - kRoundTrip - kService;
      ++served;
    };
    Run(expanded, step, plan.duration_ns() + kSecond);
    EXPECT_LE(std::abs(served - kArrivals), kArrivals / 100);
    const Duration theory = kService * percent / (2 * (100 - percent));
    EXPECT_LE(std::abs(waits / served - theory), theory / 10) << percent;
    RecordProperty("mean_wait_ns_at_" + std::to_string(percent), std::to_string(waits / served));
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
