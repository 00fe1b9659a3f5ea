#include "sim/run/checks/holder_checker.h"

#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

// Shows a checker of its own a run in which c1 holds a lock, and falsifies what c1 does.
class HolderCheckerTest : public testing::Test, public Observer {
 protected:
  // The replica is paused at 10 s. Returns the report of that checker; the run's own has none.
  std::string RunWithPause(Duration length) {
    const v1::Plan plan = ParsePlan(R"(version: 1 duration_ns: 20000000000 replicas: 1 clients: 1
        network { delay_min_ns: 100000 delay_max_ns: 1000000 }
        operation { kind: LOCK client: "c1" path: "/l" at_ns: 5000000000 hold_ns: 14000000000 }
        fault { kind: PAUSE process: "r1" at_ns: 10000000000 for_ns: )" +
                                    std::to_string(length) + "}")
                              .value();
    RunOptions options;
    options.observers = {this};
    EXPECT_EQ(RunPlan(plan, options).verdict, Verdict::kOk);
    EXPECT_GT(reporter_.cases().judged[CheckerIndex("cause.holder").value], 0u);
    return reporter_.failed() ? reporter_.first()->message : "";
  }

  void Attached(const World& world) override {
    world_ = &world;
    checker_.emplace(world, &reporter_);
  }
  void Struck(Time at, const Strike&) override { checker_->DisturbAll(at); }
  void Resumed(Time at, ProcessId process) override {
    checker_->Disturb(at, process);
    resumed_ = true;
  }
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    const Time local = world_->ClockOf(process).ToLocal(at);
    ProcessStep step{
        {{&reporter_, {}, at}, local, /*doubted=*/false, ReplicaId(), input, effects}, at, 1, node.server_view(), nullptr};
    if (step.server != nullptr) return checker_->AfterStep(process, step);
    const Time former_end = shown_.lease_end;
    shown_ = *node.client_view();
    shown_.lease_end -= shorter_;
    if (stops_ && resumed_ && former_end < shown_.lease_end) {
      stops_ = false;
      checker_->ServiceDid(at, process, HolderChecker::kStopsCommand);
    }
    step.client = &shown_;
    checker_->AfterStep(process, step);
  }

  Duration shorter_ = 0;  // The lease seems to end so much sooner.
  bool stops_ = false;    // The command is stopped just before the first renewal after the pause.
  bool resumed_ = false;
  const World* world_ = nullptr;
  client::ClientView shown_;
  Reporter reporter_;
  std::optional<HolderChecker> checker_;
};

TEST_F(HolderCheckerTest, AcceptsAHolderThatOutlastsItsOutage) { EXPECT_EQ(RunWithPause(4'500 * kMillisecond), ""); }

TEST_F(HolderCheckerTest, ReportsALateRenewal) {
  shorter_ = 3 * kSecond;
  EXPECT_THAT(RunWithPause(kSecond), testing::HasSubstr("is renewed with only"));
}

TEST_F(HolderCheckerTest, ReportsACommandThatAShortOutageHasStopped) {
  stops_ = true;
  EXPECT_THAT(RunWithPause(4 * kSecond), testing::HasSubstr("stops its command after an outage of only"));
}

TEST_F(HolderCheckerTest, AcceptsACommandThatALongOutageHasStopped) {
  stops_ = true;
  EXPECT_EQ(RunWithPause(5 * kSecond), "");
  EXPECT_FALSE(stops_);
}

TEST(HolderCheckerMasterTest, ANewMasterDisturbsHoldersOnlyInItsFirstStep) {
  const v1::Plan plan = ParsePlan("version: 1 duration_ns: 1000 replicas: 2 clients: 1").value();
  const World world(plan, nullptr, nullptr);
  Reporter reporter;
  HolderChecker checker(world, &reporter);
  const Input input = TimerFired{};
  const Effects effects;
  const LocalStep local{{&reporter, {}, 0}, 0, /*doubted=*/false, ReplicaId(), input, effects};

  replica::ServerView master;
  master.phase = replica::Phase::kServing;
  master.epoch = Epoch(2);
  master.authority_until = kSecond;
  const auto step_master = [&] { checker.AfterStep(/*process=*/1, {local, 0, 2, &master, nullptr}); };
  const std::vector<client::HeldLock> locks(1);
  client::ClientView holder;
  holder.state = client::SessionState::kActive;
  holder.held = &locks;
  const auto renew_holder = [&] {
    holder.lease_end += kSecond;
    checker.AfterStep(/*process=*/2, {local, 0, 1, nullptr, &holder});
  };

  step_master();
  renew_holder();
  renew_holder();
  step_master();
  renew_holder();
  // Only the first two renewals follow a disturbance.
  const Cases::Reasons& skipped = reporter.cases().reasons.at(CheckerIndex("cause.holder").value);
  EXPECT_EQ(skipped.at("the holder was disturbed since its renewal before last"), 2u);
}

}  // namespace
}  // namespace bramah::sim
