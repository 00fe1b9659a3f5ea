#include "sim/run/checks/load_checker.h"

#include <functional>
#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

// Shows a checker of its own a sound run with scaled-down limits, of which a test falsifies a part.
class LoadCheckerTest : public testing::Test, public Observer {
 protected:
  // Returns what that checker reports, as "id/clause".
  std::string Reported() {
    const v1::Plan plan = ParsePlan(R"(version: 1 duration_ns: 5000000000 replicas: 3 clients: 1
        knobs { limits_divisor: 128 } disk { bytes_per_second: 100000000 }
        network { delay_min_ns: 100000 delay_max_ns: 1000000 reorder: false }
        workload { kind: SET clients: 1 prefix: "f" paths: 400 bytes: 2000 every_ns: 3000000 at_path: true })")
                              .value();
    RunOptions options;
    options.observers = {this};
    EXPECT_EQ(RunPlan(Expand(plan), options).verdict, Verdict::kOk);
    return reporter_.failed() ? reporter_.first()->checker + "/" + reporter_.first()->clause : "";
  }

  void Attached(const World& world) override {
    checker_.emplace(world, &reporter_);
    if (queued_.has_value()) checker_->Queued(0, /*from=*/3, /*to=*/0, *queued_);
  }
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    if (node.server_view() == nullptr) return;
    replica::ServerView view = *node.server_view();
    ProcessStep step{{{&reporter_, {}, at}, at, /*doubted=*/false, ReplicaId(), input, effects}, at, process + 1, &view, nullptr};
    const bool is_seen = falsify_(process, step, view);
    if (is_seen) checker_->AfterReplicaStep(process, step);
    checker_->DiskOperation(at, process, {.kind = FileOp::kZeroFill});
  }

  std::optional<QueuedMessage> queued_;
  // Returns whether the checker sees the step.
  std::function<bool(ProcessId, const ProcessStep&, replica::ServerView&)> falsify_ = [](auto&&...) { return true; };
  Reporter reporter_;
  std::optional<LoadChecker> checker_;
};

TEST_F(LoadCheckerTest, ASoundRunPasses) { EXPECT_EQ(Reported(), ""); }

TEST_F(LoadCheckerTest, AConnectionMustNotOverflow) {
  queued_ = {.overflows = true};
  EXPECT_EQ(Reported(), "resource.memory/connection");
}

TEST_F(LoadCheckerTest, AKeepAliveMustNotWaitForMostOfTheLease) {
  queued_ = {.kind = MessageKind::kKeepAlive, .bytes = 30, .bytes_per_second = 10'000, .waits = 9 * kSecond};
  EXPECT_EQ(Reported(), "cause.holder/own_traffic");
}

TEST_F(LoadCheckerTest, AKeepAliveMayWaitOnALinkThatIsTooSlow) {
  queued_ = {.kind = MessageKind::kKeepAlive, .bytes = 30, .bytes_per_second = 10, .waits = 9 * kSecond};
  EXPECT_EQ(Reported(), "");
}

TEST_F(LoadCheckerTest, ADirectoryMustNotBeFarLargerThanItsState) {
  falsify_ = [](auto&&...) { return false; };
  EXPECT_EQ(Reported(), "resource.disk/directory");
}

TEST_F(LoadCheckerTest, AStartMustNotReadAllSegmentsAtOnce) {
  falsify_ = [this](ProcessId process, const ProcessStep& step, const replica::ServerView& view) {
    const FileOp read{.kind = FileOp::kRead, .length = 200'000};
    Effects reads;
    reads.Disk(Lane::kBulk, 1, {read, read, read});
    checker_->AfterReplicaStep(process, {{{&reporter_, {}, 0}, 0, false, ReplicaId(), step.input, reads}, 0, 1, &view, nullptr});
    return true;
  };
  EXPECT_EQ(Reported(), "resource.memory/start");
}

TEST_F(LoadCheckerTest, ARequestThatWaitsMustNotArriveAgain) {
  falsify_ = [this](ProcessId process, const ProcessStep& step, const replica::ServerView&) {
    if (step.Received<v1::Request>() != nullptr) checker_->AfterReplicaStep(process, step);
    return true;
  };
  EXPECT_EQ(Reported(), "cause.feature/retransmission");
}

TEST_F(LoadCheckerTest, AMemberMustNotStayBehind) {
  const raft::Log compacted;
  falsify_ = [&compacted](ProcessId, const ProcessStep&, replica::ServerView& view) {
    view.log = &compacted;
    view.commit = view.commit + 1'000;
    return true;
  };
  EXPECT_EQ(Reported(), "resource.log_lag/member");
}

}  // namespace
}  // namespace bramah::sim
