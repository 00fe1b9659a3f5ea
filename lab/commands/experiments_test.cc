// Plans that state their premises, and the measures of their runs.
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/commands/plan_file.h"

namespace bramah::lab {
namespace {

using testing::HasSubstr;

class ExperimentTest : public testing::Test {
 protected:
  // Runs a cell that r1 leads from 3 s on. Returns why the plan is refused, the violation with its second, or "ok".
  std::string Run(const std::string& items, const sim::RunOptions& options = {}) {
    const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(
        "duration: 30s replicas: 3 clients: 2 operation { kind: TRANSFER client: 'c1' successor: 1 at: 2s } " + items);
    if (!plan.ok()) return std::string(plan.status().message());
    result_ = sim::RunPlan(*plan, options);
    if (result_.violations.empty()) return "ok";
    const sim::Violation& found = result_.violations[0];
    return absl::StrCat(found.checker, " at ", found.at / kSecond, "s: ", found.message);
  }

  uint64_t Count(const std::string& name) { return result_.measures.counts[name]; }
  uint64_t Samples(const std::string& name) {
    uint64_t total = 0;
    for (const auto& [bucket, count] : result_.measures.times[name].counts) total += count;
    return total;
  }

  static constexpr char kCrash[] = "fault { kind: CRASH_PROCESS process: 'r1' at: 5s for: 3s } ";
  sim::RunResult result_;
};

TEST_F(ExperimentTest, AnEventIsCountedByProcessAndTime) {
  for (const auto& [fields, verdict] :
       {std::pair("since: 5s until: 6s", "ok"),
        {"since: 5s count: 1", "ok"},
        {"since: 6s count: 0", "ok"},
        {"since: 5s at_least: 1 at_most: 2", "ok"},
        {"since: 6s at_most: 1", "ok"},
        {"since: 5s until: 7s process: 'r1'",
         "at 7s: the plan expects BecameLeader at r1 from 5s until 7s at least once, but it never"},
        {"since: 4s count: 0", "at 5s: the plan expects no BecameLeader from 4s, but r"},
        {"since: 4s count: 2", "at least 2 times, but it occurs once"},
        {"since: 1h count: 0", "the run ends too early"},
        {"until: 1h at_most: 9", "the run ends too early"},
        {"at_most: 1", "at most once, but r"}})
    EXPECT_THAT(Run(absl::StrCat(kCrash, "expect { event: 'BecameLeader' ", fields, " }")), HasSubstr(verdict)) << fields;
}

TEST_F(ExperimentTest, AProbeIsCountedLikeAnEvent) {
  EXPECT_EQ(Run(absl::StrCat(kCrash, "expect { probe: 'kElectionWon' since: 4s count: 1 } expect { probe: 'kElectionWon' }")),
            "ok");
  EXPECT_THAT(Run(absl::StrCat(kCrash, "expect { probe: 'kElectionWon' since: 4s count: 0 }")),
              HasSubstr("at 5s: the plan expects no"));
  EXPECT_THAT(Run("expect { probe: 'kElectionWon' since: 4s }"), HasSubstr("but it never occurs"));
}

TEST_F(ExperimentTest, AStoppedRunReportsOnlyWhatHasFailedSoFar) {
  sim::RunOptions options;
  options.stop_at = 4 * kSecond;
  EXPECT_EQ(Run("expect { state: 'r1.term == 0' at: 5s } expect { probe: 'kFencedOff' }", options), "ok");
  EXPECT_THAT(Run("expect { state: 'r1.term == 0' at: 3s }", options), HasSubstr("plan.expectation at 3s"));
}

TEST_F(ExperimentTest, AStateIsCheckedAtItsTimeOrTriggerAndChangesNoRun) {
  ASSERT_EQ(Run(kCrash), "ok");
  const uint64_t hash = result_.trace_hash;
  for (const auto& [fields, verdict] :
       {std::pair("'r1.role == leader' at: 4999ms", "ok"),
        {"'r1.role == leader' at: 5s", "plan.expectation at 5s: the plan expects r1.role == leader, but r1 is down"},
        {"'master.term > 0' at: 5100ms", "but there is no master"},
        {"'master.serving == false' on { event: 'BecameLeader' since: 5s }", "ok"},
        {"'master.serving == false' on { event: 'BecameLeader' since: 5s after: 1s }", "at 6s: the plan expects"},
        {"'master.followers[r1].match < master.commit' at: 7s", "ok"},
        {"'follower.commit == master.durable' at: 12s", "ok"},
        {"'master.leases[c2].ends_in_ns > 4s' at: 12s", "ok"},
        {"'c2.session == active' at: 12s", "ok"},
        {"'r1.timers[heartbeat].fires_in_ns <= 50ms' at: 4s", "ok"},
        {"'r1.term > 0' at: 1h", "the run ends before its time"},
        {"'r1.term > 0' on { event: 'SnapshotInstalled' }", "the run ends before its trigger fires"}}) {
    EXPECT_THAT(Run(absl::StrCat(kCrash, "expect { state: ", fields, " }")), HasSubstr(verdict)) << fields;
    EXPECT_EQ(result_.trace_hash, hash) << fields;
  }
}

TEST_F(ExperimentTest, AnOperationHasToEndWithItsResult) {
  const std::string before = R"(operation { kind: SET client: "c1" path: "/f" value: "same" at: 3s }
                                operation { kind: SET client: "c1" path: "/f" value: "same" at: 3500ms }
                                operation { kind: LOCK client: "c1" path: "/l" at: 3s hold: 5s } )";
  for (const auto& [fields, verdict] :
       {std::pair("GET path: '/f' expect_value: 'same'", "ok"),
        {"GET path: '/f' expect_value: ''", "at 4s: the plan expects c2's GET of /f to return \"\", but it returns \"same\""},
        {"GET path: '/none' expect: 'NOT_FOUND'", "ok"},
        {"GET path: '/none' expect_value: ''", "but it ends with NOT_FOUND"},
        {"GET path: '/f' at_path: true expect_value: 'same'", "ok"},
        {"GET path: '/f' stale: true expect_value: 'same'", "ok"},
        {"TRY_LOCK path: '/l' expect: 'LOCK_CONFLICT'", "ok"},
        {"TRY_LOCK path: '/l' expect: 'OK'", "but it ends with LOCK_CONFLICT"},
        {"LOCK path: '/l' expect: 'CANCELLED'",
         "at 8s: the plan expects c2's LOCK of /l to end with CANCELLED, but it ends with OK"},
        {"MAKE_DIRECTORY path: '/d' expect: 'OK'", "ok"},
        {"END_SESSION expect: 'OK'", "ok"},
        {"TRANSFER successor: 2 expect: 'OK'", "ok"},
        {"TRANSFER successor: 2 expect: 'BUSY'", "but it ends with OK"},
        {"SET path: '/f' expect: 'OK' } fault { kind: STOP_CLIENT process: 'c2' at: 3s", "but it has no result"}})
    EXPECT_THAT(Run(absl::StrCat(before, "operation { client: 'c2' at: 4s kind: ", fields, " }")), HasSubstr(verdict)) << fields;
}

TEST_F(ExperimentTest, WhatCannotBeMetOrHasNoEffectIsRefused) {
  for (const auto& [items, remedy] :
       {std::pair("expect { event: 'BecomeLeader' }", "the nearest is \"BecameLeader\""),
        {"expect { event: 'BecameLeader' process: 'r4' }", "r1 to r3"},
        {"expect { event: 'BecameLeader' since: 2s until: 1s }", "less than"},
        {"expect { event: 'BecameLeader' count: 1 at_most: 2 }", "excludes"},
        {"expect { event: 'BecameLeader' at: 1s }", "since and until"},
        {"expect { outage_max: 1s count: 0 }", "need an event or probe"},
        {"expect { event: 'BecameLeader' process: 'c1' count: 0 }", "never reports"},
        {"expect { event: 'LockHeld' process: 'r1' count: 0 }", "never reports"},
        {"expect { state: 'r1.leader != r9' at: 1s }", "r1 to r3"},
        {"fault { kind: DROP from: 'r1' to: 'r2' message: 'Hello' }", "use CUT"},
        {"expect { state: 'r1.term > 0' }", "either at or on"},
        {"expect { state: 'r4.term > 0' at: 1s }", "r1 to r3"},
        {"expect { state: 'r1.comit > 0' at: 1s }", "the nearest is \"commit\""},
        {"operation { kind: GET client: 'c1' path: '/f' expect: 'NOTFOUND' }", "the nearest is \"NOT_FOUND\""},
        {"operation { kind: SET client: 'c1' path: '/f' expect_value: 'x' }", "only to a GET"},
        {"operation { kind: ZK_READ client: 'c1' path: '/f' expect: 'OK' }", "no single result"},
        {"operation { kind: GET client: 'c1' path: '/f' value: 'x' }", "only to SET"},
        {"fault { kind: DROP from: 'r1' to: 'r2' }", "required for DROP"},
        {"fault { kind: DROP from: 'r1' to: 'r2' message: 'AppendEntries' }", "the nearest is \"Append"}})
    EXPECT_THAT(Run(items), testing::AllOf(HasSubstr("line 1: "), HasSubstr(remedy))) << items;
}

TEST_F(ExperimentTest, DropStopsOneKindInOneDirectionUntilItEnds) {
  const std::string load = "workload { kind: SET every: 200ms paths: 1 } fault { kind: DROP at: 4s for: 4s ";
  EXPECT_EQ(Run(load + R"(message: "AppendReply" from: "r2" to: "r1" }
      expect { state: "r1.followers[r2].match + 20 < r1.commit" at: 7s }
      expect { state: "r2.leader == r1" at: 7s }
      expect { state: "r1.followers[r2].match == r1.commit" at: 33s })"),
            "ok");
  for (const char* harmless : {"message: 'VoteRequest' from: 'r2' to: 'r1'", "message: 'AppendReply' from: 'r1' to: 'r2'"})
    EXPECT_EQ(Run(load + harmless + "} expect { state: 'r1.followers[r2].match + 3 > r1.commit' at: 7s }"), "ok");
  for (const char* kind : {"AppendRequest", "AppendReply", "KeepAlive", "Request", "Reply"})
    EXPECT_EQ(Run(load + "from: ['r*', 'c*'] to: ['r*', 'c*'] message: '" + kind + "' }"), "ok") << kind;
}

TEST_F(ExperimentTest, MessageCountsEqualThoseOfTheTraceInTheMeasuredPeriod) {
  std::map<std::string, uint64_t> traced;
  sim::RunOptions options;
  options.trace = [&traced](const std::string& line) {
    const nlohmann::json step = nlohmann::json::parse(line);
    const Time at = step.value("at_ns", kNever);
    if (at < 4 * kSecond || at > 30 * kSecond) return;
    for (const nlohmann::json& effect : step["effects"]) {
      if (effect["effect"] == "send") ++traced["messages." + effect["message"].get<std::string>()];
    }
  };
  ASSERT_EQ(Run("measure { since: 4s } fault { kind: CRASH_MACHINE process: 'r1' at: 5s for: 3s between_effects: true }", options),
            "ok");
  std::erase_if(result_.measures.counts, [](const auto& count) { return !count.first.starts_with("messages."); });
  EXPECT_EQ(result_.measures.counts, traced);
  EXPECT_GT(traced.size(), 5U);
}

TEST_F(ExperimentTest, HalvingTheHeartbeatDoublesIdleMessagesAndBytes) {
  ASSERT_EQ(Run("knobs { heartbeat: 50ms }"), "ok");
  const auto messages = static_cast<double>(Count("messages.AppendRequest"));
  const auto bytes = static_cast<double>(Count("bytes.AppendRequest"));
  ASSERT_EQ(Run("knobs { heartbeat: 25ms }"), "ok");
  EXPECT_NEAR(static_cast<double>(Count("messages.AppendRequest")) / messages, 2, 0.1);
  EXPECT_NEAR(static_cast<double>(Count("bytes.AppendRequest")) / bytes, 2, 0.2);
}

TEST_F(ExperimentTest, RatesEndWithTheDurationButAnOutageHasItsWholeLength) {
  ASSERT_EQ(Run("knobs { election_min: 300ms heartbeat: 50ms }"), "ok");
  const auto messages = static_cast<double>(Count("messages.AppendRequest"));
  ASSERT_EQ(Run("knobs { election_min: 900ms heartbeat: 50ms } fault { kind: CRASH_PROCESS process: 'r1' at: 29900ms }"), "ok");
  EXPECT_NEAR(static_cast<double>(Count("messages.AppendRequest")) / messages, 1, 0.05);
  EXPECT_EQ(Count("measured_until_ns"), 30'000'000'000U);
  EXPECT_NEAR(static_cast<double>(Count("masterless_ns")), 0.1e9, 0.01e9);
  EXPECT_GT(result_.measures.times["outage"].max, 800'000'000U);
}

TEST_F(ExperimentTest, MeasuresEachOutageAndTheLatencyOfEachKindOfCall) {
  ASSERT_EQ(Run(""), "ok");
  const uint64_t outages = Samples("outage");
  const uint64_t syncs = Count("syncs");
  ASSERT_EQ(Run(absl::StrCat(kCrash, R"(fault { kind: CUT from: "r*" to: "r*" at: 20s for: 2s }
      operation { kind: SET client: "c1" path: "/f" at: 10s } operation { kind: SET client: "c1" path: "/f" at: 11s }
      operation { kind: GET client: "c1" path: "/f" at: 12s } operation { kind: GET client: "c1" path: "/none" at: 12s }
      operation { kind: LOCK client: "c1" path: "/f" at: 13s hold: 3s } operation { kind: LOCK client: "c2" path: "/f" at: 14s })")),
            "ok");
  EXPECT_EQ(Samples("outage"), outages + 2);
  EXPECT_EQ(result_.measures.times["outage"].max, static_cast<uint64_t>(result_.longest_outage));
  EXPECT_NEAR(static_cast<double>(Count("masterless_ns") - result_.longest_outage), 0.35e9, 0.1e9);
  EXPECT_EQ(Samples("read"), 1U);
  EXPECT_EQ(Samples("write"), 2U);
  EXPECT_EQ(Samples("grant"), 2U);
  EXPECT_NEAR(static_cast<double>(result_.measures.times["grant"].max), 2e9, 0.1e9);
  EXPECT_EQ(Count("calls_succeeded"), 5U);
  EXPECT_EQ(Count("calls_failed"), 1U) << "the Open of /none";
  EXPECT_GT(Count("syncs"), syncs);
}

TEST_F(ExperimentTest, AViolationOfLivenessSaysWhatThePlanItselfHasDoneToCauseIt) {
  EXPECT_THAT(Run("knobs { commit_quorum: 3 } fault { kind: STOP_REPLICA process: 'r3' at: 29s }"),
              HasSubstr("(the plan's quorums need 3 replicas, and it has left only 2)"));
  EXPECT_THAT(Run("cpu { step: 5ms } workload { kind: SET rate: 200 at_path: true since: 28s }"),
              HasSubstr(" is overloaded; lower the load"));
}

TEST_F(ExperimentTest, OnlyASessionThatEndsAgainstItsClientsWillIsLost) {
  const std::string hold = "operation { kind: LOCK client: 'c2' path: '/l' at: 3s hold: 27s } ";
  ASSERT_EQ(Run(hold + "operation { kind: END_SESSION client: 'c2' at: 5s }"), "ok");
  EXPECT_EQ(Count("sessions_lost") + Count("locks_lost"), 0U);
  ASSERT_EQ(Run(hold + "fault { kind: CUT from: 'c*' to: 'r*' at: 4s for: 22s }"), "ok");
  EXPECT_EQ(Count("sessions_lost"), 2U);
  EXPECT_EQ(Count("locks_lost"), 1U);
}

}  // namespace
}  // namespace bramah::lab
