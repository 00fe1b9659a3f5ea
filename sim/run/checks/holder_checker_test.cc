#include "sim/run/checks/holder_checker.h"

#include <optional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

// Shows a checker of its own a run in which c1 holds a lock, and falsifies what c1 does.
class HolderCheckerTest : public testing::Test, public Observer {
 protected:
  struct ShownNode : Node {
    void Step(Time, const Input&, Effects&) override {}
    const client::ClientView* client_view() const override { return &view; }
    client::ClientView view;
  };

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

  void Attached(const World& world) override { checker_.emplace(world, &reporter_); }
  void Struck(Time at, const Strike& strike) override { checker_->Struck(at, strike); }
  void Resumed(Time at, ProcessId process) override {
    checker_->Resumed(at, process);
    resumed_ = true;
  }
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    if (node.client_view() == nullptr) return checker_->Stepped(at, process, node, input, effects);
    const client::ClientView before = shown_.view;
    shown_.view = *node.client_view();
    shown_.view.lease_end -= shorter_;
    if (stops_ && resumed_ && before.lease_end < shown_.view.lease_end) {
      stops_ = false;
      checker_->ServiceDid(at, process, HolderChecker::kStopsCommand);
    }
    checker_->Stepped(at, process, shown_, input, effects);
  }

  Duration shorter_ = 0;  // The lease seems to end so much sooner.
  bool stops_ = false;    // The command is stopped just before the first renewal after the pause.
  bool resumed_ = false;
  ShownNode shown_;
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

}  // namespace
}  // namespace bramah::sim
