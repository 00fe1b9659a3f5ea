// A written plan runs as it is written, and its summary says where it did not.
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/fault_plans.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/campaign/figures.h"
#include "lab/commands/plan_file.h"
#include "sim/shrink/shrink.h"
#include "sim/trace/summary.h"

namespace bramah::lab {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class WrittenPlanTest : public testing::Test {
 protected:
  static constexpr char kCell[] = "duration: 10s replicas: 3 clients: 1 ";
  static constexpr char kSaved[] = "version: 1 network { delay_min: 1ms delay_max: 2ms } ";

  static std::string Scenario(const std::string& name) {
    std::stringstream text;
    text << std::ifstream("testdata/plans/" + name + ".plan").rdbuf();
    return text.str();
  }

  // These return the violation, or "ok".
  std::string Run(const std::string& items) { return RunText(kCell + items); }
  std::string RunText(const std::string& text) {
    const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(text);
    if (!plan.ok()) return std::string(plan.status().message());
    timeline_.clear();
    options_.timeline_has_calls = true;
    options_.timeline = [this](Time at, const std::string& line) { absl::StrAppend(&timeline_, at / kSecond, "s ", line, "\n"); };
    result_ = sim::RunPlan(*plan, options_);
    nlohmann::ordered_json json;
    Figures::Of(result_).AddTo(json);
    summary_ = FiguresText(json);
    return result_.violations.empty() ? "ok" : result_.violations[0].checker + ": " + result_.violations[0].message;
  }

  sim::RunOptions options_;
  sim::RunResult result_;
  std::string timeline_;
  std::string summary_;
};

// Returns the parts without effect of a plan with these items, with its own seed.
std::string PartsWithoutEffect(const std::string& items) {
  const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan("duration: 6s replicas: 3 clients: 2 " + items);
  if (!plan.ok()) return std::string(plan.status().message());
  sim::Summary summary;
  sim::RunOptions options;
  options.observers = {&summary};
  EXPECT_EQ(sim::RunPlan(*plan, options).verdict, sim::Verdict::kOk);
  return absl::StrJoin(summary.WithoutEffect(*plan), "; ");
}

TEST(WithoutEffectTest, NamesWhatNeverHappensOrOnlyFails) {
  const std::string cut = "fault { kind: CUT from: 'c*' to: 'r*' both_ways: true at: 1ms } ";
  const std::string set = "operation { kind: SET client: 'c1' path: '/f0' at: 3s } ";
  const std::pair<std::string, std::string> cases[] = {
      {"fault { kind: CRASH_MACHINE process: 'master' at: 100ms }", "fault[0], CRASH_MACHINE"},
      {"operation { kind: LOCK client: 'c1' path: '/locks/l' at: 2s }", "operation[0], LOCK of /locks/l"},
      {set + "operation { kind: GET client: 'c1' path: '/f0' at: 2s }", "operation[1], GET of /f0"},
      {set + "operation { kind: GET client: 'c1' path: '/f0' at: 2s expect: 'NOT_FOUND' }", ""},
      {set + "operation { kind: LIST client: 'c1' path: '/f0' at: 4s }", "operation[1], LIST of /f0"},
      {cut + "workload { kind: SET every: 100ms }", "workload[0], SET"},
      {cut + "workload { kind: SET in_flight: 4 }", "workload[0], SET"},
      {"knobs { cell_bytes_max: 10000 } workload { kind: SET every: 200ms bytes: 50000 }", "workload[0], SET"},
      {"workload { kind: GET every: 100ms }", "workload[0], GET"},
      {"workload { kind: GET every: 100ms create_files: true since: 100ms }",
       "workload[0].create_files, which did not finish before 'since'"},
      {"workload { kind: ADD every: 100ms paths: 100 at_path: true create_files: true since: 3s }", ""},
      {"workload { kind: GET every: 100ms paths: 500 create_files: true since: 3s }"
       "fault { kind: CRASH_PROCESS process: 'c1' at: 500ms for: 100ms }",
       ""},
      {"operation { kind: LOCK client: 'c1' path: '/l' at: 2s hold: 3s } operation { kind: LOCK client: 'c2' path: '/l' at: 3s }"
       "fault { kind: STOP_CLIENT process: 'c2' at: 4s }",
       ""},
      {"operation { kind: LOCK client: 'c1' path: '/l' at: 2s hold: 3s }"
       "operation { kind: LOCK client: 'c2' path: '/l' at: 3s patience: 1s }",
       ""}};
  for (const auto& [items, parts] : cases) EXPECT_EQ(PartsWithoutEffect(items), parts) << items;
}

TEST(WithoutEffectTest, EachKindOfWorkloadCanHaveAnEffect) {
  for (int number = 1; number <= v1::Operation::Kind_MAX; ++number) {
    const auto kind = static_cast<v1::Operation::Kind>(number);
    if (!v1::Operation::Kind_IsValid(number) || (sim::IsOrder(kind) && kind != v1::Operation::TRANSFER)) continue;
    const std::string files = kind == v1::Operation::MAKE_DIRECTORY || kind == v1::Operation::EPHEMERAL ? "prefix: 'd'" : "";
    const std::string workload = absl::StrCat("workload { every: 300ms since: 3s kind: ", number, " ", files, " }");
    EXPECT_EQ(PartsWithoutEffect("workload { kind: SET every: 300ms } " + workload), "") << v1::Operation::Kind_Name(kind);
  }
}

TEST_F(WrittenPlanTest, TheCreationOfFilesIsNotMeasured) {
  EXPECT_EQ(Run("workload { kind: GET every: 100ms paths: 100 create_files: true since: 3s }"), "ok");
  EXPECT_EQ(result_.measures.counts.at("measured_since_ns"), 3 * kSecond);
  EXPECT_FALSE(result_.measures.counts.contains("write_count"));
}

TEST_F(WrittenPlanTest, WithoutFaultsThereIsNoOutageAndNoCaveat) {
  EXPECT_EQ(Run(""), "ok");
  EXPECT_THAT(summary_, testing::MatchesRegex("availability: longest outage 0s, slowest call [0-9.]+s, 1 election .whole run.\n"
                                              "cases: [0-9]+ judged by [0-9]+ checkers, 0 not judged\n"));
  EXPECT_EQ(RunText("duration: 5s replicas: 1 expect { outage_max: 1ns }"), "ok");
}

TEST_F(WrittenPlanTest, TheTimelineShowsWhyAMultiFailed) {
  std::string writes;
  for (int i = 0; i < 20; ++i) writes += R"(operation { kind: ZK_WRITE client: "c1" path: "/missing/parent" at: 3s } )";
  EXPECT_EQ(Run(writes), "ok");
  EXPECT_THAT(timeline_, HasSubstr("] answered with the code -101"));
}

TEST_F(WrittenPlanTest, AnOutageShowsAlthoughEveryCallSucceeds) {
  EXPECT_EQ(Run("fault { kind: CUT from: 'r*' to: 'r*' at: 3s for: 5s } operation { kind: SET client: 'c1' path: '/a' at: 4s }"),
            "ok");
  EXPECT_GT(result_.longest_outage, 4'700 * kMillisecond);
  EXPECT_LT(result_.longest_outage, 7 * kSecond);
  EXPECT_GT(result_.slowest_call, 4 * kSecond);
  EXPECT_GE(result_.elections, 2U);
}

TEST_F(WrittenPlanTest, APausedMasterAndADelayedFirstElectionAreOutages) {
  EXPECT_EQ(Run("fault { kind: PAUSE process: 'master' at: 3s for: 100ms }"), "ok");
  EXPECT_EQ(result_.longest_outage, 100 * kMillisecond);
  EXPECT_EQ(Run("fault { kind: CUT from: 'r*' to: 'r*' for: 5s }"), "ok");
  EXPECT_GT(result_.longest_outage, 5 * kSecond);
}

TEST_F(WrittenPlanTest, APowerLossStrikesEveryMachineUnlessThePlanWasSaved) {
  const std::string items = "knobs { durability: NO } fault { kind: CRASH_MACHINE process: 'r*' at: 5s for: 1s }";
  EXPECT_THAT(Run(items), HasSubstr("liveness."));
  EXPECT_THAT(timeline_, HasSubstr("r3's machine is down"));
  EXPECT_THAT(summary_, Not(HasSubstr("weakened")));
  EXPECT_EQ(Run(kSaved + items), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: CRASH_MACHINE crashed only the process of r3"));
}

TEST_F(WrittenPlanTest, AMachineCrashLosesSectorsUnlessThePlanWasSaved) {
  const std::string items = "fault { kind: CRASH_MACHINE process: 'r1' at: 5s for: 1s }";
  EXPECT_GT(ParseWrittenPlan(kCell + items)->disk().lost_ppm(), 0U);
  EXPECT_EQ(Run(kSaved + items), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: CRASH_MACHINE lost no unsynced sector"));
}

TEST_F(WrittenPlanTest, ALateSyncFailsUnlessThePlanWasSaved) {
  const std::string items = R"(knobs { durability: EVERY_SECOND } fault { kind: FAIL_SYNC process: "r2" at: 4s }
                               operation { kind: SET client: "c1" path: "/a" at: 5s })";
  for (const std::string& start : {std::string(), absl::StrCat(kSaved, "late_syncs_fail: true ")}) {
    EXPECT_EQ(Run(start + items), "ok");
    EXPECT_THAT(timeline_, HasSubstr("r2's disk is lost"));
  }
  EXPECT_EQ(Run(kSaved + items), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: FAIL_SYNC spared the log of r2"));
}

TEST_F(WrittenPlanTest, ADiskIsLostUnlessThePlanWasSaved) {
  const std::string items = R"(fault { kind: CRASH_PROCESS process: "r1" at: 3s for: 4s }
                               fault { kind: LOSE_DISK process: "r2" at: 4s for: 1s })";
  EXPECT_EQ(Run(items), "ok");
  EXPECT_THAT(timeline_, HasSubstr("r2's disk is lost"));
  EXPECT_EQ(Run(kSaved + items), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: LOSE_DISK left r2 its disk"));
}

TEST_F(WrittenPlanTest, TheSummaryNamesIgnoredAndExcusedCheckers) {
  options_.ignored = {"raft.election_safety"};
  EXPECT_EQ(RunText(Scenario("frozen_clock")), "ok");
  EXPECT_THAT(summary_, HasSubstr("ignored: raft.election_safety\n"));
  EXPECT_THAT(summary_, ContainsRegex("excused: clock_beyond_bound: 1 grant.*covers .*excused: a safety checker"));
}

TEST_F(WrittenPlanTest, AnUnmetExpectationIsAViolation) {
  EXPECT_THAT(Run("expect { probe: 'kFencedOff' }"), HasSubstr("plan.expectation: the plan expects kFencedOff at least once"));
  EXPECT_THAT(Run("expect { violation: 'core.check' }"), HasSubstr("plan.expectation: the plan expects a violation"));
  EXPECT_THAT(Run("expect { outage_max: 200ms } fault { kind: CRASH_MACHINE process: 'master' at: 3s }"),
              HasSubstr("plan.expectation: the cell had no master for"));
  EXPECT_THAT(Run("expect { violation: 'lock.none' }"), HasSubstr("expect[0].violation: unknown checker"));
  EXPECT_THAT(Run("expect { violation: 'lock.two_believer' }"), HasSubstr("the nearest is \"lock.two_believers\""));
}

TEST_F(WrittenPlanTest, OnlyTheExpectedViolationPasses) {
  const std::string items = "knobs { durability: NO } held_to_always: true ";
  EXPECT_EQ(Run(items + "expect { violation: 'raft.durable_before_ack' }"), "ok");
  EXPECT_THAT(summary_, HasSubstr("expected: a violation of raft.durable_before_ack"));
  EXPECT_THAT(Run(items + "expect { violation: 'core.check' }"), HasSubstr("raft.durable_before_ack: "));
}

TEST_F(WrittenPlanTest, ATwoWayCutSeparatesTheMasterFromAFollower) {
  EXPECT_EQ(Run(R"(operation { kind: TRANSFER client: "c1" successor: 1 at: 3s }
                   fault { kind: CRASH_PROCESS process: "follower" at: 4s for: 3s }
                   fault { kind: CUT from: "master" to: "follower" both_ways: true at: 5s for: 1s })"),
            "ok");
  EXPECT_THAT(timeline_, HasSubstr("4s fault: CRASH_PROCESS r2"));
  EXPECT_THAT(timeline_, HasSubstr("6s fault ends: CUT from r1 to r3\n6s fault ends: CUT from r3 to r1\n"));
}

TEST_F(WrittenPlanTest, TriggersCountMessagesAndProbesFromAGivenTime) {
  EXPECT_EQ(Run(R"(fault { kind: CRASH_MACHINE on { message: "AppendRequest" since: 4s ordinal: 3 } }
                   operation { kind: SET client: "c1" path: "/timed" at: 9s }
                   operation { kind: SET client: "c1" path: "/triggered" on { probe: "kElectionWon" since: 4s after: 3s } })"),
            "ok");
  EXPECT_THAT(timeline_, HasSubstr("4s fault: CRASH_MACHINE"));
  EXPECT_THAT(timeline_, ContainsRegex("7s c1 call [0-9]+ [A-Z_]+ /triggered begins.*9s c1 call [0-9]+ [A-Z_]+ /timed begins"));
}

TEST_F(WrittenPlanTest, ShrinkingRenamesTheProcessOfATrigger) {
  const v1::Plan plan = ParseWrittenPlan(R"(duration: 6s replicas: 3 clients: 3 expect { outage_max: 2s }
      operation { kind: SET client: "c3" path: "/a" at: 2s }
      operation { kind: LOCK client: "c3" path: "/l" on { event: "SessionOpened" process: "c3" } }
      fault { kind: PAUSE process: "r*" on { event: "LockHeld" } for: 3s })").value();
  sim::ShrinkOptions options;
  options.budget = 300 * kSecond;
  const v1::Plan shrunk = sim::Shrink(plan, "plan.expectation", options).plan;
  EXPECT_EQ(shrunk.clients(), 1U);
  EXPECT_THAT(RunText(PlanFileText(shrunk)), HasSubstr("the cell had no master for"));
}

TEST_F(WrittenPlanTest, TheScenariosMeetTheirExpectations) {
  for (const char* name : {"figure_8", "partial_partition", "partial_partition_no_pre_vote", "paused_holder",
                           "paused_holder_no_fencing", "competing_changes", "deposed_master_read", "expired_waiter",
                           "only_another_cell", "constrained_election"}) {
    for (int seed = 0; seed < 30; ++seed) EXPECT_EQ(RunText(absl::StrCat(Scenario(name), "seed: ", seed)), "ok") << name << seed;
  }
}

TEST_F(WrittenPlanTest, AnOverloadedFailoverLosesSessionsOnlyWithoutOverloadControl) {
  std::string plan = Scenario("overloaded_failover");
  EXPECT_EQ(RunText(plan), "ok");
  EXPECT_THAT(summary_, testing::Not(HasSubstr("closed by a master")));
  RunText(plan.insert(plan.find("grace:"), "no_overload_control: true "));
  EXPECT_THAT(summary_, HasSubstr("sessions closed by a master"));
}

// At a scale of 1 to 100: 10,000 clients, 0.6 ms for a connection, and queues of 512 and 4,096.
TEST_F(WrittenPlanTest, AFailoverLosesSessionsOnlyIfTheAcceptQueueOutlastsTheDialTimeout) {
  std::string plan = R"(duration: 160s replicas: 3 clients: 100
      knobs { election_min: 2s heartbeat: 400ms overload_crowd: 1 keepalive_spacing: 66ms }
      fault { kind: CRASH_PROCESS process: "master" at: 80s for: 20s })";
  for (int i = 1; i <= 100; ++i) {  // they start one after the other
    absl::StrAppend(&plan, "fault { kind: CRASH_PROCESS process: 'c", i, "' at: 1ms for: ", 5'000 + 600 * i, "ms }",
                    "operation { kind: WATCH client: 'c", i, "' path: '/f' at: ", 6'000 + 600 * i, "ms }");
  }
  plan += "cpu { step: 4ms accept: 60ms accept_batch: 1 accept_queue: ";
  EXPECT_EQ(RunText(plan + "5 }"), "ok");
  EXPECT_EQ(result_.sessions_closed, 0U);
  RunText(plan + "41 }");
  EXPECT_GT(result_.sessions_closed, 50U);
}

TEST_F(WrittenPlanTest, AnExpectationOrTriggerThatNamesNothingIsRefusedWithItsLine) {
  const std::string valid = "\nexpect { outage_max: 1s } fault { kind: PAUSE on { step: true } }\n";
  for (const char* expect : {"", "probe: 'kNone'", "violation: 'lock.none'"})
    EXPECT_THAT(Run(absl::StrCat(valid, "expect { ", expect, " }")), HasSubstr("line 3: expect[1]"));
  for (const char* on : {"", "event: 'x'", "probe: 'x'", "message: 'x'", "step: true process: 'r9'"}) {
    EXPECT_THAT(Run(absl::StrCat(valid, "fault { kind: PAUSE on { ", on, " } }")), HasSubstr("line 3: fault[1].on"));
    EXPECT_THAT(Run(absl::StrCat(valid, "operation { kind: GET client: 'c1' path: '/f' on { ", on, " } }")),
                HasSubstr("line 3: operation[0].on"));
  }
}

TEST_F(WrittenPlanTest, APartialPartitionDeposesTheMasterWithoutPreVote) {
  EXPECT_THAT(RunText(Scenario("partial_partition") + "knobs { no_pre_vote: true no_vote_promise: true }"),
              HasSubstr("plan.expectation: the plan expects no BecameCandidate"));
  EXPECT_GT(result_.longest_outage, kMillisecond);
  EXPECT_GT(result_.elections, 1U);
}

TEST_F(WrittenPlanTest, APropertyRunsAParsedPlan) {
  const FaultPlan generated = FaultPlan::Generate(3, {});
  EXPECT_EQ(FaultPlan::Parse(generated.text()).text(), generated.text());
  const FaultPlan plan = FaultPlan::Parse(absl::StrCat(kCell, "fault { kind: PAUSE process: 'master' at: 3s for: 100ms }"));
  const auto figures = [](const RunHistory& run) {
    return absl::StrCat(absl::FormatDuration(run.longest_outage), " ", run.elections);
  };
  EXPECT_EQ(CheckProperty(plan, {figures}), "service.promise: 100ms 1");
  EXPECT_THAT(CheckProperty(plan, {.refused_excuses = {"none"}}), HasSubstr("unknown excuse"));
  EXPECT_THAT(CheckProperty(FaultPlan::Parse("replicas: 0"), {}), HasSubstr("invalid plan: replicas"));
}

TEST_F(WrittenPlanTest, AFaultWithLessThanItsWrittenEffectIsACaveat) {
  EXPECT_EQ(Run(R"(fault { kind: CRASH_PROCESS process: "r1" at: 8s for: 1m } fault { kind: PAUSE process: "master" for: 1s }
                   fault { kind: NO_SPACE process: "r2" at: 3s for: 1s })"),
            "ok");
  EXPECT_THAT(summary_, ContainsRegex("CRASH_PROCESS .* was cut short.*NO_SPACE .* failed no write.*PAUSE .* did not strike"));
}

TEST_F(WrittenPlanTest, AFaultThatFindsTheWrongTargetIsACaveat) {
  EXPECT_EQ(Run("fault { kind: FAIL_SYNC on { step: true process: 'c1' } }"), "ok");
  EXPECT_THAT(timeline_, HasSubstr("FAIL_SYNC is skipped: a client has no disk"));
  EXPECT_EQ(Run("fault { kind: TRANSFER process: 'follower' at: 3s }"), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: TRANSFER (fault[0]) struck no leader"));
  EXPECT_EQ(Run("fault { kind: TRANSFER process: 'r*' at: 3s }"), "ok");
  EXPECT_THAT(summary_, Not(HasSubstr("weakened")));
  for (const std::string fault : {"PAUSE process: 'r*'", "CUT from: 'r1' to: 'r*'"}) {
    EXPECT_EQ(Run("fault { kind: CALM at: 2s for: 5s core: 'r1' core: 'r2' } fault { at: 3s for: 1s kind: " + fault + "}"), "ok");
    EXPECT_THAT(summary_, HasSubstr("spared the core of a CALM")) << fault;
  }
}

TEST_F(WrittenPlanTest, AnOperationThatNeverBeginsIsACaveat) {
  EXPECT_EQ(Run("operation { kind: SET client: 'c1' path: '/a' on { event: 'LockHeld' } }"), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: operations that never began: 1"));
}

TEST_F(WrittenPlanTest, ACellThatNeverRecoversIsNoted) {
  EXPECT_EQ(Run(R"(fault { kind: EMPTY_DIRECTORY process: "r1" at: 5s for: 1s }
                   fault { kind: EMPTY_DIRECTORY process: "r2" at: 5s for: 1s })"),
            "ok");
  EXPECT_THAT(result_.note, HasSubstr("the cell never recovered"));
}

TEST_F(WrittenPlanTest, ALostQuorumExcusesNeitherAStoppedMajorityNorAnExpectedOutage) {
  const std::string emptied = "fault { kind: EMPTY_DIRECTORY process: 'r3' at: 5s for: 1s } ";
  EXPECT_THAT(Run(emptied + "fault { kind: STOP_REPLICA process: 'r1' process: 'r2' at: 3s }"), HasSubstr("stopped a majority"));
  EXPECT_THAT(Run(emptied + "fault { kind: STOP_REPLICA process: 'r1' at: 3s } expect { outage_max: 1m }"),
              HasSubstr("plan.expectation: the cell has lost its quorum"));
}

TEST_F(WrittenPlanTest, AFaultBeforeTheFirstStartIsACaveatAndExcusesNothing) {
  for (const std::string kind : {"PAUSE", "BIT_FLIP", "EMPTY_DIRECTORY"}) {
    EXPECT_EQ(Run("fault { process: 'r3' kind: " + kind + (kind == "BIT_FLIP" ? "}" : " for: 1s }")), "ok");
    EXPECT_THAT(summary_, HasSubstr("weakened: " + kind));
    EXPECT_THAT(summary_, Not(HasSubstr("excused")));
  }
}

class WrittenFlipTest : public WrittenPlanTest {
 protected:
  // Flips a bit at r2, which then restarts. Returns the place of the bit.
  std::string Flip(const std::string& settings, const std::string& fields, const std::string& more_faults = "") {
    EXPECT_EQ(RunText(absl::StrCat("duration: 4s replicas: 3 clients: 1 ", settings, " workload { kind: SET every: 100ms }",
                                   "fault { kind: BIT_FLIP process: 'r2' at: 3s ", fields, " }", more_faults,
                                   "fault { kind: CRASH_PROCESS process: 'r2' at: 3001ms for: 100ms }")),
              "ok");
    const size_t begin = timeline_.find("flipped ");
    return begin == std::string::npos ? "" : timeline_.substr(begin, timeline_.find('\n', begin) - begin);
  }
};

TEST_F(WrittenFlipTest, EachSeedAndAmountDamagesAnotherBitThatTheReplicaNeeds) {
  for (const std::string file : {"ANY_FILE", "LOG_FILE", "SNAPSHOT_FILE"}) {
    // Segments are small, so that the snapshot has replaced some of them.
    const char* const knobs = file == "SNAPSHOT_FILE" ? "knobs { snapshot_after_entries: 12 segment_bytes: 16384 }" : "";
    std::set<std::string> places;
    for (int i = 0; i < 6; ++i) {
      places.insert(Flip(absl::StrCat(knobs, " seed: ", i / 3), absl::StrCat("file: ", file, " amount: ", i % 3)));
      EXPECT_THAT(summary_, Not(HasSubstr("weakened"))) << file << i;
      EXPECT_THAT(timeline_, HasSubstr("r2 halted")) << file << i;
    }
    EXPECT_EQ(places.size(), 6U) << file;
  }
}

TEST_F(WrittenFlipTest, ASecondFlipDoesNotRepairTheFirst) {
  Flip("", "", "fault { kind: BIT_FLIP process: 'r2' at: 3s }");
  EXPECT_THAT(timeline_, HasSubstr("r2 halted"));
}

TEST_F(WrittenFlipTest, AFlipThatCanDoNoHarmIsACaveat) {
  EXPECT_EQ(Flip("", "file: SNAPSHOT_FILE"), "");
  EXPECT_THAT(summary_, HasSubstr("weakened: BIT_FLIP found no data at r2"));
  Flip("knobs { snapshot_after_entries: 12 }", "file: SNAPSHOT_FILE",
       "fault { kind: BIT_FLIP process: 'r2' at: 3s file: SNAPSHOT_FILE }");
  EXPECT_THAT(summary_, HasSubstr("weakened: BIT_FLIP hit nothing that r2 would still read at a start"));
}

TEST_F(WrittenPlanTest, AProxyWithoutAClientIsACaveat) {
  const std::string plan = "duration: 10s replicas: 3 clients: 2 proxies: 1 ";
  EXPECT_EQ(RunText(plan), "ok");
  EXPECT_THAT(summary_, HasSubstr("weakened: proxies that no client used"));
  EXPECT_EQ(RunText(plan + "fault { kind: CRASH_PROCESS process: 'c2' at: 100ms for: 3s }"), "ok");
  EXPECT_THAT(summary_, Not(HasSubstr("weakened")));
  EXPECT_THAT(timeline_, HasSubstr("c2 found master through a proxy"));
}

TEST_F(WrittenPlanTest, ADiskBatchMayOutlastItsFault) {
  EXPECT_EQ(Run("workload { kind: SET every: 200ms } fault { kind: SLOW_DISK process: 'r*' amount: 20s at: 5s for: 2s }"), "ok");
  EXPECT_GT(result_.slowest_call, 19 * kSecond);
}

TEST_F(WrittenPlanTest, TheSummaryCountsTheLostSessionsOfBothProtocols) {
  EXPECT_EQ(Run(R"(operation { kind: ZK_LOCK client: "c1" path: "/locks/l" at: 3s hold: 5s }
                   fault { kind: STOP_CLIENT process: "c1" at: 6s })"),
            "ok");
  EXPECT_THAT(timeline_, HasSubstr("holds /locks/l"));
  EXPECT_THAT(summary_, HasSubstr("2 sessions closed by a master"));
}

TEST_F(WrittenPlanTest, AFollowerWithoutAPromiseMayGrantAPreVote) {
  EXPECT_EQ(Run("knobs { no_vote_promise: true } fault { kind: CUT from: 'master' to: 'follower' both_ways: true at: 4s }"),
            "ok");
  EXPECT_GT(result_.elections, 1U);
}

TEST_F(WrittenPlanTest, ALeaderThatPausesBrieflyButOftenStillServes) {
  std::string plan = "duration: 15s replicas: 3 clients: 1 workload { kind: SET every: 1s } expect { outage_max: 100ms }";
  for (int at = 3'000; at < 15'000; at += 200) {
    absl::StrAppend(&plan, "fault { kind: PAUSE process: 'master' at: ", at, "ms for: 20ms }");
  }
  EXPECT_EQ(RunText(plan), "ok");
}

TEST_F(WrittenPlanTest, AReplicaNoticesEachGarbledInput) {
  const auto garble = [this](const std::string& input) {
    EXPECT_EQ(Run("knobs { snapshot_after_entries: 50 } workload { kind: SET every: 20ms } fault { kind: GARBLE " + input + "}"),
              "ok");
    EXPECT_THAT(summary_, Not(HasSubstr("weakened"))) << input;
    return timeline_;
  };
  EXPECT_THAT(garble("process: 'r2' input: SNAPSHOT"), HasSubstr("does not contain what was written"));
  EXPECT_THAT(garble("process: 'r2' input: DIGESTS"), HasSubstr("state differs from the majority"));
  for (const std::string input : {"VERSION", "CELL_NAME", "ROLE"}) garble("process: 'r2' input: " + input);
  garble("process: 'master' at: 3s input: TERM");
  EXPECT_TRUE(result_.probes.Reached(PROBE(kMalformedMessage)));
}

TEST_F(WrittenPlanTest, AZooKeeperSessionExpiresInTimeAlthoughHeartbeatsAreRare) {
  EXPECT_EQ(RunText(R"(duration: 30s replicas: 3 clients: 1 knobs { election_min: 4s heartbeat: 1500ms lease: 40s }
                       operation { kind: ZK_LOCK client: "c1" at: 12s path: "/lock" hold: 10s }
                       fault { kind: STOP_CLIENT process: "c1" at: 16s })"),
            "ok");
  EXPECT_THAT(timeline_, ContainsRegex("\n(18|19|20|21|22)s r. began to close session"));
}

TEST_F(WrittenPlanTest, AClientKeepsItsSessionWhenItsRoundTripGrows) {
  for (int seed = 0; seed < 10; ++seed) {
    EXPECT_EQ(RunText(absl::StrCat("seed: ", seed, R"( duration: 40s replicas: 3 clients: 1 workload { kind: SET every: 1s }
                  fault { kind: SLOW_LINK amount: 800ms from: "c1" to: "r*" both_ways: true at: 9s })")),
              "ok");
    EXPECT_THAT(timeline_, Not(HasSubstr("began to close"))) << seed;
  }
}

// [R-10, R-35]
TEST_F(WrittenPlanTest, NoLoadKeepsALeaderThatCannotCommitFromSteppingDown) {
  for (const char* fault : {"fault { kind: CUT from: 'r*' to: 'master' at: 3s }",
                            "fault { kind: CUT from: 'master' to: 'follower' at: 3s } "
                            "fault { kind: SLOW_DISK process: 'master' at: 3s amount: 6s }"}) {
    for (const char* load : {"workload { kind: STAT every: 10ms at_path: true }", "workload { kind: SET every: 20ms }"}) {
      for (const char* knobs : {"", "knobs { quorum_reads: true }"}) {
        EXPECT_EQ(Run(absl::StrCat(fault, load, knobs, "operation { kind: SET client: 'c1' path: '/a' at: 3100ms }")), "ok");
        EXPECT_THAT(timeline_, ContainsRegex("\n[3-5]s r. stepped down")) << fault << load << knobs;
      }
    }
  }
}

}  // namespace
}  // namespace bramah::lab
