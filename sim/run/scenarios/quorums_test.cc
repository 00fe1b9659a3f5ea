// Whole runs of five replicas with safe and unsafe sizes of the quorums [R-38].
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "sim/check/checker_ids.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::StartsWith;

// Returns the violation with its checker, or nothing if the run is ok.
std::string ReportOfRun(const v1::Plan& plan, const RunOptions& options = {}) {
  const RunResult result = RunPlan(plan, options);
  if (result.verdict == Verdict::kOk) return "";
  return result.violations.empty() ? result.note : result.violations[0].checker + ": " + result.violations[0].message;
}

v1::Plan DrawnWithQuorums(uint64_t seed, uint32_t election, uint32_t commit) {
  PlanOptions options;
  options.election_quorum = election;
  options.commit_quorum = commit;
  return MakePlan(seed, options).value();
}

// Returns the first violation in the first seeds.
std::string FirstReportWithQuorums(uint32_t election, uint32_t commit, uint64_t seeds) {
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const std::string report = ReportOfRun(DrawnWithQuorums(seed, election, commit));
    if (!report.empty()) return report;
  }
  return "";
}

// The master r1 and one follower are cut off with c1, who writes. Then c2 reads on the other side.
v1::Plan PartitionWithElectionQuorum(uint32_t election) {
  constexpr char kPartition[] = R"(
    version: 1 duration_ns: 12000000000 replicas: 5 clients: 2
    knobs { commit_quorum: 2 }
    network { delay_min_ns: 100000 delay_max_ns: 1000000 }
    operation { kind: TRANSFER client: "c1" successor: 1 at_ns: 1000000000 }
    operation { kind: SET client: "c1" path: "/f" at_ns: 2000000000 expect: "OK" }
    operation { kind: GET client: "c2" path: "/f" at_ns: 2500000000 }
    fault { kind: CUT from: ["r1", "r2", "c1"] to: ["r3", "r4", "r5", "c2"] both_ways: true at_ns: 3000000000 for_ns: 8000000000 }
    operation { kind: SET client: "c1" path: "/f" at_ns: 3010000000 expect: "OK" }
    operation { kind: GET client: "c2" path: "/f" at_ns: 4000000000 }
  )";
  v1::Plan plan = ParsePlan(kPartition).value();
  plan.mutable_knobs()->set_election_quorum(election);
  return plan;
}

TEST(QuorumRuns, QuorumsThatMeetPassTheSwarm) {
  EXPECT_EQ(FirstReportWithQuorums(4, 2, /*seeds=*/8), "");
  EXPECT_EQ(FirstReportWithQuorums(5, 1, /*seeds=*/2), "");
  EXPECT_EQ(FirstReportWithQuorums(3, 4, /*seeds=*/2), "");
}

TEST(QuorumRuns, TheSwarmLosesACommittedEntryIfTheQuorumsNeedNotMeet) {
  std::string report;
  for (uint64_t seed = 0; seed < 60 && !report.starts_with("raft.leader_completeness"); ++seed) {
    report = ReportOfRun(DrawnWithQuorums(seed, /*election=*/3, /*commit=*/2));
  }
  EXPECT_THAT(report, StartsWith("raft.leader_completeness"));
}

TEST(QuorumRuns, TheSwarmFindsTwoLeadersOfATermIfElectionQuorumsNeedNotMeet) {
  EXPECT_THAT(FirstReportWithQuorums(2, 4, /*seeds=*/20), HasSubstr("are both leaders of term"));
}

TEST(QuorumRuns, AMinorityThatCommitsIsSafeOnlyIfTheRestCannotElect) {
  EXPECT_EQ(ReportOfRun(PartitionWithElectionQuorum(4)), "");
  EXPECT_THAT(ReportOfRun(PartitionWithElectionQuorum(3)),
              ContainsRegex("^raft.leader_completeness: .* is stored by r1 r2, and r[345] was elected by r3 r4 r5$"));
}

TEST(QuorumRuns, WithoutTheCheckersOfReplicasTheClientsShowTheLoss) {
  RunOptions options;
  options.ignored = {"state.digest"};
  for (const auto& checker : kCheckers) {
    if (std::string(checker.id).starts_with("raft.")) options.ignored.emplace_back(checker.id);
  }
  EXPECT_THAT(ReportOfRun(PartitionWithElectionQuorum(3), options), StartsWith("cause.session"));
  options.ignored.insert(options.ignored.end(), {"cause.session", "liveness.drain"});
  EXPECT_THAT(ReportOfRun(PartitionWithElectionQuorum(3), options), StartsWith("history.linearizable"));
}

}  // namespace
}  // namespace bramah::sim
