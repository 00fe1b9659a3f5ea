// `bramah bench` on real cells: what it tells, what it leaves behind, how it ends when it cannot go on. Speed is not looked at.
#include <csignal>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

const std::vector<std::string> kAll = {"puts", "reads", "cached-reads", "locks", "hand-overs", "events", "sessions"};

class BenchTest : public CellTest {
 protected:
  // What the cell has at its top, beside the files of its users.
  std::string Listing() { return Run({"ls", "/ls/local"}).out; }
  bool HasDirectory() { return Listing().starts_with("bench-"); }
};

TEST_F(BenchTest, EveryWorkloadIsMeasuredAndNothingIsLeft) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  std::vector<std::string> args = {"bench", "-o",     "json", "--duration", "50ms", "--files",         "5",
                                   "--size", "1000",  "--in-flight", "7",   "--sessions", "3", "--idle-sessions", "20"};
  args.insert(args.end(), kAll.rbegin(), kAll.rend());
  const Finished run = Run(args);
  ASSERT_EQ(run.code, 0) << run.err;
  EXPECT_EQ(run.err, "");
  const json told = json::parse(run.out);
  EXPECT_EQ(told["cell"], "demo");
  EXPECT_EQ(told["in_flight"], 7);
  EXPECT_EQ(told["sessions"], 3);
  EXPECT_EQ(told["files"], 5);
  EXPECT_EQ(told["content_length"], 1000);
  ASSERT_EQ(told["workloads"].size(), kAll.size());
  for (size_t i = 0; i < kAll.size(); ++i) {
    const json& workload = told["workloads"][i];
    EXPECT_EQ(workload["workload"], kAll[i]);
    EXPECT_GT(workload["operations"], 0) << workload;
    EXPECT_GT(workload["operations_per_second"], 0) << workload;
    EXPECT_EQ(workload["errors"], 0) << workload;
    EXPECT_GT(workload["p50_ns"], 0) << workload;
    EXPECT_LE(workload["p50_ns"], workload["p99_ns"]) << workload;
    EXPECT_LE(workload["p99_ns"], workload["longest_ns"]) << workload;
    EXPECT_LE(workload["longest_ns"], workload["elapsed_ns"]) << workload;
  }
  EXPECT_EQ(told["workloads"].back()["operations"], 20);
  EXPECT_EQ(Listing(), "");
}

TEST_F(BenchTest, TheWorkloadsOfAFleetAreMeasuredAndNothingIsLeft) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const Finished run = Run({"bench", "mixed", "blocking-puts", "blocking-reads", "blocking-hits", "--duration", "1ms",
                            "--files", "3", "--in-flight", "12", "-o", "json"});
  ASSERT_EQ(run.code, 0) << run.err;
  const json workloads = json::parse(run.out)["workloads"];
  ASSERT_EQ(workloads.size(), 4U);
  for (const json& workload : workloads) EXPECT_GE(workload["operations"], 12) << workload;
  EXPECT_EQ(Listing(), "");
}

TEST_F(BenchTest, TheSmallestLoadIsOneOperationInOneSession) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const Finished run = Run({"bench", "--duration", "1ms", "--files", "1", "--size", "0", "--in-flight", "1", "--sessions", "1"});
  ASSERT_EQ(run.code, 0) << run.err;
  EXPECT_EQ(run.out.find("cell demo: in flight 1, sessions 1, files 1, size 0\nWORKLOAD "), 0u) << run.out;
  for (const std::string& workload : kAll) EXPECT_EQ(CountLines(run.out, workload + " "), workload == "sessions" ? 0u : 1u);
}

TEST_F(BenchTest, AnInterruptTellsWhatWasMeasuredAndLeavesNothing) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "/ls/local/precious", "x"}).code, 0);
  const auto bench = Start({"bench", "puts", "reads", "--duration", "1h"});
  ASSERT_TRUE(WaitFor([&] { return HasDirectory(); }));
  const std::string directory = Listing().substr(0, Listing().find('/'));
  const std::string file = "/ls/local/" + directory + "/7";
  ASSERT_TRUE(WaitFor([&] { return Run({"cat", file}).out.starts_with("y"); })) << "is written in the end";
  for (const std::string& path : {"/ls/local/" + directory, file}) {
    EXPECT_EQ(json::parse(Run({"stat", path, "-o", "json"}).out)["ephemeral"], true) << "what is left of a killed one goes, too";
  }
  bench->process().Signal(SIGINT);
  const Finished run = bench->Wait();
  EXPECT_EQ(run.code, 128 + SIGINT);
  EXPECT_EQ(CountLines(run.out, "puts "), 1u) << run.out;
  EXPECT_EQ(CountLines(run.out, "reads "), 0u) << run.out;
  EXPECT_EQ(Listing(), "precious\n");
}

TEST_F(BenchTest, ACellThatGoesAwayEndsItWithinTheTimeout) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const auto bench = Start({"bench", "puts", "reads", "--duration", "1h", "--timeout", "500ms"});
  ASSERT_TRUE(WaitFor([&] { return HasDirectory(); }));
  cell_.reset();
  const Finished run = bench->Wait();
  EXPECT_EQ(run.code, 69);
  EXPECT_EQ(run.err.find("bramah: unavailable: no master answered at "), 0u) << run.err;
  EXPECT_EQ(CountLines(run.err, "bramah: "), 1u) << run.err;
  EXPECT_EQ(CountLines(run.out, "reads "), 0u) << run.out;
}

TEST_F(BenchTest, WorksOnlyWhereItMay) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"create", "--dir", "/ls/local/open"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/local", "--write", "nobody", "--force", "--no-recursive"}).code, 0);
  const Finished refused = Run({"bench", "puts"});
  EXPECT_EQ(refused.code, 77);
  EXPECT_EQ(refused.err.find("bramah: permission_denied: /ls/local denies this operation "), 0u) << refused.err;
  const Finished below = Run({"bench", "puts", "--duration", "1ms", "--below", "/ls/demo/open"});
  EXPECT_EQ(below.code, 0) << below.err;
  EXPECT_EQ(Run({"bench", "--below", "/ls/local/none"}).code, 75);
  EXPECT_EQ(Run({"bench", "--below", "/ls/other"}).code, 69);
  EXPECT_EQ(Run({"ls", "/ls/local/open"}).out, "");
}

TEST_F(BenchTest, AReplicaWithoutRoomSaysSo) {
  cell_ = std::make_unique<Background>(
      std::vector<std::string>{"/bin/sh", "-c", "ulimit -n 200; exec \"$0\" cell up -n 1", BramahPath()},
      Environment{{"TMPDIR", scratch_}});
  ASSERT_TRUE(WaitFor([&] { return !LineAfter(cell_->out(), "master: ").empty(); })) << cell_->err();
  environment_ = {{"BRAMAH_ENDPOINTS", LineAfter(cell_->out(), "export BRAMAH_ENDPOINTS=")}};
  const Finished run = Run({"bench", "sessions", "--idle-sessions", "300", "--timeout", "500ms", "-o", "json"});
  EXPECT_EQ(run.code, 69);
  const std::string cause = json::parse(run.err)["error"]["message"];
  EXPECT_NE(cause.find(" has no room for more than "), std::string::npos) << cause;
  const json told = json::parse(run.out)["workloads"][0];
  EXPECT_GT(told["operations"], 0);
  EXPECT_GT(told["errors"], 0);
}

}  // namespace
}  // namespace bramah::cli
