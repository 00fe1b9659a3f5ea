#include "sim/plan/plan.h"

#include <google/protobuf/util/message_differencer.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

using google::protobuf::util::MessageDifferencer;

v1::Plan Make(uint64_t seed, const std::string& profile = "") {
  PlanOptions options;
  options.profile = profile;
  const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
  EXPECT_TRUE(plan.ok()) << plan.status().ToString();
  return *plan;
}

TEST(MakePlanTest, EveryProfileGivesValidPlansThatSurviveTheTextForm) {
  ASSERT_GE(ProfileNames().size(), 8u);
  for (const std::string& profile : ProfileNames()) {
    for (uint64_t seed = 0; seed < 6; ++seed) {
      const v1::Plan plan = Make(seed, profile);
      EXPECT_TRUE(ValidatePlan(plan).ok());
      const std::string text = FormatPlan(plan);
      const absl::StatusOr<v1::Plan> parsed = ParsePlan(text);
      ASSERT_TRUE(parsed.ok()) << parsed.status().ToString();
      EXPECT_TRUE(MessageDifferencer::Equals(plan, *parsed));
      EXPECT_EQ(FormatPlan(*parsed), text);
    }
  }
}

TEST(MakePlanTest, IsAFunctionOfSeedAndOptions) {
  EXPECT_TRUE(MessageDifferencer::Equals(Make(5), Make(5)));
  EXPECT_FALSE(MessageDifferencer::Equals(Make(5), Make(6)));
}

TEST(MakePlanTest, UnknownProfilesAreRefused) {
  PlanOptions options;
  options.profile = "nonsense";
  EXPECT_EQ(MakePlan(1, options).status().message(), "unknown profile \"nonsense\"");
}

TEST(MakePlanTest, ARunOfADayHasAPlan) {
  PlanOptions options;
  options.duration = 86'400 * kSecond;
  for (uint64_t seed = 0; seed < 10; ++seed) {
    const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
    EXPECT_TRUE(plan.ok()) << plan.status().ToString();
  }
}

TEST(MakePlanTest, WhatTheUserFixedStays) {
  for (const std::string& profile : ProfileNames()) {
    for (uint64_t seed = 0; seed < 10; ++seed) {
      PlanOptions options{.replicas = 1 + seed % 5,
                          .clients = seed % 3,
                          .quorum_reads = seed % 2 == 0,
                          .duration = 5 * kSecond,
                          .profile = profile};
      const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
      ASSERT_TRUE(plan.ok()) << plan.status().ToString();
      EXPECT_EQ(FoundersOf(*plan), *options.replicas);
      EXPECT_EQ(plan->clients(), *options.clients);
      EXPECT_EQ(plan->knobs().quorum_reads(), *options.quorum_reads);
      EXPECT_EQ(plan->duration_ns(), options.duration);
    }
  }
}

TEST(MakePlanTest, OnlyProcessesOfAServiceAreCutFromEachOtherAndDieWithTheirNeighbours) {
  for (const uint32_t service : {0u, 8u}) {
    PlanOptions options;
    options.service = service;
    int splits = 0;
    int deaths = 0;
    for (uint64_t seed = 0; seed < 40; ++seed) {
      const v1::Plan plan = MakePlan(seed, options).value();
      if (plan.proxies() > 0) continue;  // those run in the clients' processes
      if (plan.comment().ends_with("overload")) continue;  // its crowds leave together
      for (const v1::Fault& fault : plan.fault()) {
        if (fault.has_on()) continue;
        splits += fault.kind() == v1::Fault::CUT && fault.from(0)[0] == 'c' && fault.to(0)[0] == 'c';
        deaths += fault.kind() == v1::Fault::CRASH_PROCESS && fault.process_size() > 1 && fault.process(0)[0] == 'c';
      }
    }
    EXPECT_EQ(splits > 0, service != 0);
    EXPECT_EQ(deaths > 0, service != 0);
  }
}

TEST(MakePlanTest, TheSwarmSwitchesFamiliesOnAndOff) {
  std::set<v1::Fault::Kind> seen;
  int quiet_of_crashes = 0;
  int triggered = 0;
  int in_step = 0;
  int quorum = 0;
  int three = 0;
  int drifting = 0;
  int blocks = 0;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    const v1::Plan plan = Make(seed);
    bool crash = false;
    for (const v1::Fault& fault : plan.fault()) {
      seen.insert(fault.kind());
      crash |= fault.kind() == v1::Fault::CRASH_PROCESS && !fault.has_on();
      triggered += fault.has_on();
      in_step += fault.between_effects();
    }
    quiet_of_crashes += !crash;
    quorum += plan.knobs().quorum_reads();
    three += FoundersOf(plan) == 3;
    drifting += plan.clock_size() > 0;
    blocks += plan.disk().block_bytes() == 4'096;
    EXPECT_GE(plan.clients(), 1u);
    EXPECT_LE(plan.clients(), 20u);
    EXPECT_LE(plan.operation_size(), 5'000);
  }
  EXPECT_EQ(seen.size(), 32u);
  EXPECT_NEAR(quiet_of_crashes, 50, 30);
  EXPECT_GT(triggered, 100);
  EXPECT_GT(in_step, 100);
  EXPECT_NEAR(quorum, 60, 30);
  EXPECT_NEAR(three, 100, 40);
  EXPECT_NEAR(drifting, 120, 40);
  EXPECT_NEAR(blocks, 100, 40);
}

TEST(MakePlanTest, ClocksKeepTheBoundUnlessTheProfileIsAboutLiars) {
  int beyond = 0;
  int frozen = 0;
  for (const std::string& profile : ProfileNames()) {
    for (uint64_t seed = 0; seed < 10; ++seed) {
      const v1::Plan plan = Make(seed, profile);
      const int64_t rho = RhoOf(plan);
      EXPECT_EQ(plan.clocks_lie(), profile == "lying-clock") << profile;
      for (const v1::Clock& clock : plan.clock()) {
        EXPECT_LE(std::abs(clock.drift_ppm()), plan.clocks_lie() ? 50'000 : rho) << profile;
        beyond += std::abs(clock.drift_ppm()) > rho;
      }
      for (const v1::Fault& fault : plan.fault()) frozen += fault.kind() == v1::Fault::FREEZE_CLOCK;
    }
  }
  EXPECT_GT(beyond, 50);
  EXPECT_GT(frozen, 50);
}

TEST(MakePlanTest, OnlyAMinorityRots) {
  for (const char* profile : {"", "bitrot"}) {
    for (uint64_t seed = 0; seed < 100; ++seed) {
      const v1::Plan plan = Make(seed, profile);
      std::set<std::string> rotten;
      for (const v1::Fault& fault : plan.fault()) {
        if (fault.kind() == v1::Fault::BIT_FLIP) rotten.insert(fault.process(0));
      }
      EXPECT_LE(rotten.size(), (plan.replicas() - 1) / 2);
    }
  }
}

TEST(MakePlanTest, OperationsAreWrittenOutExceptInTheBench) {
  EXPECT_EQ(Make(1).workload_size(), 0);
  EXPECT_GT(Make(1).operation_size(), 0);
  const v1::Plan bench = Make(1, "bench");
  EXPECT_EQ(bench.operation_size(), 0);
  EXPECT_EQ(bench.replicas(), 5u);
  EXPECT_EQ(bench.clients(), 100u);
  int calls = 0;  // a lock operation and an ephemeral file are two calls at least
  const v1::Plan expanded = Expand(bench);
  for (const v1::Operation& operation : expanded.operation()) {
    const bool two = operation.kind() == v1::Operation::LOCK || operation.kind() == v1::Operation::TRY_LOCK ||
                     operation.kind() == v1::Operation::EPHEMERAL;
    calls += two ? 2 : 1;
  }
  EXPECT_NEAR(calls, 6'000, 600);
}

TEST(ParsePlanTest, TheKeptBenchIsInTheFormOfFormatPlan) {
  std::ifstream file("testdata/plans/bench.plan");
  std::stringstream text;
  text << file.rdbuf();
  const absl::StatusOr<v1::Plan> plan = ParsePlan(text.str());
  ASSERT_TRUE(plan.ok()) << plan.status().ToString();
  EXPECT_EQ(plan->duration_ns(), 600 * kSecond);
  EXPECT_FALSE(plan->knobs().quorum_reads());
  EXPECT_EQ(FormatPlan(*plan), text.str());
}

TEST(ExpandTest, WritesOperationsInOrderOfTime) {
  const v1::Plan plan = Expand(Make(1, "bench"));
  EXPECT_EQ(plan.workload_size(), 0);
  for (int i = 1; i < plan.operation_size(); ++i) EXPECT_LE(plan.operation(i - 1).at_ns(), plan.operation(i).at_ns());
  EXPECT_TRUE(ValidatePlan(plan).ok());
}

TEST(ExpandTest, ClientsDoNotDependOnEachOther) {
  v1::Plan plan = Make(1, "bench");
  const v1::Plan all = Expand(plan);
  for (v1::Workload& workload : *plan.mutable_workload()) workload.set_clients(2);
  const v1::Plan two = Expand(plan);
  std::vector<std::string> of_two[2];
  for (const v1::Operation& operation : all.operation()) {
    if (operation.client() == "c2") of_two[0].push_back(operation.ShortDebugString());
  }
  for (const v1::Operation& operation : two.operation()) {
    if (operation.client() == "c2") of_two[1].push_back(operation.ShortDebugString());
  }
  EXPECT_EQ(of_two[0], of_two[1]);
}

// A small valid plan; `more` is appended.
std::string Text(const std::string& more) {
  return "version: 1\nseed: 4\nduration_ns: 1000000000\nreplicas: 3\nclients: 2\n" + more;
}

TEST(ParsePlanTest, AcceptsASmallPlanAndComments) {
  const absl::StatusOr<v1::Plan> plan = ParsePlan(Text("# a comment\nfault { kind: CUT from: \"r1\" to: \"r*\" at_ns: 5 }\n"));
  ASSERT_TRUE(plan.ok()) << plan.status().ToString();
  EXPECT_EQ(plan->fault(0).from(0), "r1");
}

struct BadPlan {
  const char* text;
  const char* message;
};

TEST(ParsePlanTest, NamesWhatIsWrong) {
  const BadPlan kBad[] = {
      {"nonsense: 1", "line 6: unknown field \"nonsense\""},
      {"version: 2", "line 6, column 8: Non-repeated field \"version\" is specified multiple times."},
      {"fault { kind: CRASH_PROCESS process: \"r4\" }", "fault[0].process: unknown process \"r4\""},
      {"fault { kind: CRASH_PROCESS process: \"c3\" }", "fault[0].process: unknown process \"c3\""},
      {"fault { kind: CRASH_PROCESS process: \"r01\" }", "fault[0].process: unknown process \"r01\""},
      {"fault { kind: CRASH_PROCESS process: \"\" }", "fault[0].process: unknown process \"\""},
      {"fault { kind: BIT_FLIP process: \"c1\" }", "fault[0].process: BIT_FLIP strikes no client"},
      {"other_cells: 1 fault { kind: FAIL_SYNC process: \"c1\" }",
       "fault[0].process: the disk of a service cannot fail in a plan with other cells"},
      {"fault { kind: STOP_CLIENT process: \"r1\" }", "fault[0].process: STOP_CLIENT applies only to clients"},
      {"fault { kind: PAUSE on { ordinal: 2 } }", "fault[0].on: needs exactly one of event, probe, message, step and mark"},
      {"fault { kind: PAUSE on { event: 'Applied' message: 'Ping' } }",
       "fault[0].on: needs exactly one of event, probe, message, step and mark"},
      {"fault { kind: PAUSE on { probe: 'kNone' } }", "fault[0].on.probe: unknown probe \"kNone\""},
      {"fault { kind: PAUSE on { message: 'unknown' } }", "fault[0].on.message: unknown message \"unknown\""},
      {"fault { kind: PAUSE on { message: 'Ping' since_ns: -1 } }",
       "fault[0].on.since_ns: -1 is not a time from 0 to 86400000000000 ns"},
      {"fault { kind: PAUSE process: 'r1' both_ways: true }",
       "fault[0].both_ways: applies only to CUT, DROP, SLOW_LINK and HOLD"},
      {"fault { kind: PAUSE process: 'r1' core: 'r1' }", "fault[0].core: applies only to CALM"},
      {"fault { kind: CALM for_ns: 1 core: 'r4' }", "fault[0].core: unknown process \"r4\""},
      {"fault { kind: LOSE_DISK process: 'follower' }", "fault[0].process: unknown process \"follower\""},
      {"operation { kind: GET client: 'c1' path: '/a' at_ns: 1 on { event: 'Applied' } }",
       "operation[0].at_ns: an operation has either at_ns or on"},
      {"operation { kind: GET client: 'c1' path: '/a' on { event: 'None' } }", "operation[0].on.event: unknown event \"None\""},
      {"expect { }", "expect[0]: needs exactly one of probe, violation, event, state, mark and an outage_max_ns above 0"},
      {"expect { probe: 'kNone' }", "expect[0].probe: unknown probe \"kNone\""},
      {"expect { violation: 'a' } expect { violation: 'b' }",
       "expect[1].violation: a run ends at its first violation, so a plan can expect only one"},
      {"fault { kind: CRASH_PROCESS }", "fault[0]: names no process"},
      {"fault { kind: CUT from: \"r1\" }", "fault[0]: names no process"},
      {"fault { process: \"r1\" }", "fault[0].kind: missing"},
      {"fault { kind: PAUSE process: \"r1\" at_ns: -5 }", "fault[0].at_ns: -5 is not a time from 0 to 86400000000000 ns"},
      {"fault { kind: PAUSE on { event: \"Nothing\" } }", "fault[0].on.event: unknown event \"Nothing\""},
      {"fault { kind: PAUSE at_ns: 3 on { event: \"Applied\" } }", "fault[0].at_ns: a fault has either at_ns or on"},
      {"clock { process: \"r1\" drift_ppm: 2000000 }", "clock[0].drift_ppm: 2000000 is not in +-500000"},
      {"clock { process: \"r1\" drift_ppm: 1001 }",
       "clock[0].drift_ppm: 1001 is beyond the bound 1000, but clocks_lie is not set"},
      {"knobs { rho_ppm: 5000 } clock { process: \"c1\" drift_ppm: -5001 }",
       "clock[0].drift_ppm: -5001 is beyond the bound 5000, but clocks_lie is not set"},
      {"fault { kind: HOLD from: \"r1\" to: \"r2\" }", "fault[0].for_ns: a HOLD needs a duration"},
      {"fault { kind: STRANGER from: \"r*\" to: \"c1\" }", "fault[0].to: only replicas have an address"},
      {"fault { kind: STRANGER from: 'c*' to: 'r*' drill: true }",
       "fault[0].drill: applies only to a STRANGER at the address of one replica"},
      {"fault { kind: CUT from: 'r1' to: 'r2' answer: UNKNOWN_NAME }", "fault[0].answer: applies only to RESOLVER"},
      {"fault { kind: STRANGER process: \"r1\" }",
       "fault[0].process: CUT, DROP, SLOW_LINK, HOLD, RESOLVER, STRANGER and IMPOSTOR name links, not processes"},
      {"fault { kind: IMPOSTOR from: \"r1\" to: \"r2\" }",
       "fault[0].kind: an IMPOSTOR requires a plan with certificates; otherwise it would be accepted"},
      {"fault { kind: IMPOSTOR from: \"r1\" to: \"r*\" }", "fault[0].to: an IMPOSTOR must impersonate exactly one other process"},
      {"fault { kind: STRANGER to: \"r1\" }", "fault[0]: names no process"},
      {"fault { kind: STOP_REPLICA process: \"c1\" }", "fault[0].process: STOP_REPLICA applies only to replicas"},
      {"fault { kind: LOSE_DISK on { event: \"Applied\" } }", "fault[0].process: LOSE_DISK must name a replica"},
      {"fault { kind: LOSE_DISK process: \"r*\" for_ns: 1000000000 }",
       "fault[0].process: LOSE_DISK must name individual replicas"},
      {"fault { kind: LOSE_DISK process: \"c1\" for_ns: 1000000000 }",
       "fault[0].process: LOSE_DISK must name individual replicas"},
      {"fault { kind: LOSE_DISK process: \"r1\" for_ns: 1000000 }",
       "fault[0].for_ns: a LOSE_DISK must last at least two elections, so that the other replicas detect it"},
      {"fault { kind: LOSE_DISK process: \"r1\" for_ns: 1000000000 between_effects: true }",
       "fault[0].between_effects: LOSE_DISK can only be injected between steps"},
      {"fault { kind: LOSE_DISK process: \"r1\" process: \"r3\" for_ns: 1000000000 }",
       "fault: LOSE_DISK for 2 of the 3 founding replicas is no minority"},
      {"fault { kind: LOSE_DISK process: \"r1\" for_ns: 1000000000 } fault { kind: STOP_REPLICA process: \"r2\" }",
       "fault: LOSE_DISK cannot be combined with STOP_REPLICA"},
      {"fault { kind: CALM }", "fault[0].for_ns: a CALM needs a duration"},
      {"fault { kind: CALM process: \"r1\" for_ns: 1 }", "fault[0]: CALM applies to all processes and cannot have a trigger"},
      {"clocks_lie: true fault { kind: CALM for_ns: 1 }",
       "fault[0].kind: CALM cannot be combined with clocks_lie, which lasts for the whole run"},
      {"fault { kind: FREEZE_CLOCK process: \"r1\" }", "fault[0].kind: FREEZE_CLOCK requires clocks_lie"},
      {"fault { kind: FAST_CLOCK process: \"r1\" amount: 400 }", "fault[0].kind: slews require clock_watch"},
      {"clock_watch: true fault { kind: SLOW_CLOCK process: \"r1\" }", "fault[0].amount: a slew must not be zero"},
      {"clock_watch: true fault { kind: FAST_CLOCK process: \"r1\" amount: 400 }",
       "fault[0].amount: 400 is too large for rho_ppm and the shortest of election_min_ns, lease_ns, lock-delays"},
      {"clock_watch: true knobs { rho_ppm: 50000 election_min_ns: 2000000000 }"
       " fault { kind: FAST_CLOCK process: \"r1\" amount: 250000 }"
       " operation { kind: LOCK client: \"c1\" path: \"/a\" lock_delay_ns: 19000000 }",
       "fault[0].amount: 250000 is too large for rho_ppm and the shortest of election_min_ns, lease_ns, lock-delays"},
      {"clock_watch: true fault { kind: FAST_CLOCK process: \"r1\" amount: 200 } fault { kind: PAUSE process: \"c1\" }",
       "fault[0].kind: a slew is undetectable during a PAUSE, SLOW_CPU or THROTTLE; add 'clocks_lie: true'"},
      {"clock_watch: true clock { process: \"r1\" drift_ppm: 501 }",
       "clock[0].drift_ppm: 501 is beyond the bound 500, but clocks_lie is not set"},
      {"operation { kind: GET client: \"c1\" path: \"relative\" }", "operation[0].path: \"relative\" is not a path in a cell"},
      {"operation { kind: GET client: \"r1\" path: \"/a\" }", "operation[0].client: is not a client"},
      {"operation { kind: SET client: \"c1\" path: \"/a\" bytes: 300000 }", "operation[0].bytes: 300000 is more than 262144"},
      {"workload { kind: EPHEMERAL clients: 1 every_ns: 1000000 paths: 1 prefix: \"a\" again: true }",
       "workload[0].again: applies only to locks"},
      {"operation { kind: GET client: \"c1\" path: \"/a\" stale: true no_wait: true }",
       "operation[0].no_wait: requires a session, which a stale read does not have"},
      {"workload { kind: GET clients: 3 every_ns: 1000000 }", "workload[0].clients: 3 is more than 2"},
      {"workload { kind: GET clients: 1 }", "workload[0]: needs exactly one of every, rate and in_flight, above 0"},
      {"workload { kind: GET every_ns: 1000 in_flight: 1 }",
       "workload[0]: needs exactly one of every, rate and in_flight, above 0"},
      {"workload { kind: GET every_ns: 999 }", "workload[0].every_ns: 999 is not in 1000..86400000000000"},
      {"workload { kind: GET rate: 1000001 }", "workload[0].rate: 1000001 is more than 1000000"},
      {"workload { kind: GET in_flight: 513 }",
       "workload[0].in_flight: a client would have 513 calls under way, and a session allows 512"},
      {"workload { kind: GET in_flight: 512 } workload { kind: SET in_flight: 1 since_ns: 1 }",
       "workload[1].in_flight: a client would have 513 calls under way, and a session allows 512"},
      {"workload { kind: GET in_flight: 1 poisson: true }", "workload[0].poisson: a closed loop has no arrivals"},
      {"workload { kind: ASK in_flight: 1 }",
       "workload[0].in_flight: applies only to operations of native clients on nodes"},
      {"workload { kind: GET rate: 1 since_ns: 2000000000 until_ns: 1000000000 }",
       "workload[0].until_ns: 1s is not after since, 2s"},
      {"measure { since_ns: 2000000000 }", "measure.since_ns: 2s is not before the plan's duration, 1s"},
      {"measure { until_ns: 2000000000 }", "measure.until_ns: 2s is after the plan's duration, 1s"},
      {"measure { until_ns: -1 }", "measure.until_ns: -1 is not a time from 0 to 86400000000000 ns"},
      {"operation { kind: GET client: 'c1' path: '/f' paths: 2 }", "operation[0].paths: applies only with repeat_until"},
      {"operation { kind: GET client: 'c1' path: '/f' repeat_until_ns: 1 expect: 'OK' }",
       "operation[0].repeat_until_ns: excludes on, expect and expect_value"},
      {"network { interface_bytes_per_second: 999 }", "network.interface_bytes_per_second: 999 is less than 1000"},
      {"disk { bytes_per_second: 999 }", "disk.bytes_per_second: 999 is less than 1000"},
      {"network { delay_min_ns: 5 delay_max_ns: 4 }", "network.delay_max_ns: 4 is less than the minimum 5"},
      {"network { loss_ppm: 1000001 }",
       "network.loss_ppm + duplicate_ppm + break_ppm: 1000001 is more than 1000000 parts per million"},
      {"knobs { election_min_ns: 100 heartbeat_ns: 50 }", "knobs.heartbeat_ns: must be below half of election_min_ns"},
      {"disk { block_bytes: 1000 }", "disk.block_bytes: 1000 is not a power of two from 512 to 4096"},
      {"disk { block_bytes: 8192 }", "disk.block_bytes: 8192 is not a power of two from 512 to 4096"},
      {"knobs { segment_bytes: 100 }", "knobs.segment_bytes: 100 is not in 4096..1073741824"},
  };
  for (const BadPlan& bad : kBad) {
    const absl::StatusOr<v1::Plan> plan = ParsePlan(Text(bad.text));
    ASSERT_FALSE(plan.ok()) << bad.text;
    const std::string message(plan.status().message());
    const size_t hint = std::min(message.find(" (here: "), message.find(" (write it as "));
    const size_t remedy = message.find("; ", std::string(bad.message).size());
    const std::string expected = bad.message;
    const bool of_item = expected.find('[') < expected.find_first_of(".:");
    EXPECT_EQ(message.substr(0, std::min(hint, remedy)), (of_item ? "line 6: " : "") + expected) << bad.text;
  }
}

TEST(ParsePlanTest, RefusesWorkloadsThatTogetherHaveTooManyOperations) {
  const std::string cell = "version: 1 replicas: 3 clients: 10 duration_ns: 3600000000000 ";
  const std::string half = "workload { kind: SET clients: 10 rate: 100 } ";
  EXPECT_TRUE(ParsePlan(cell + half).ok());
  EXPECT_EQ(ParsePlan(cell + half + half).status().message(),
            "line 1: workload[1]: brings the plan to about 7200000 operations, and the limit is 5000000; shorten the duration or "
            "lower the rate");
}

TEST(ParsePlanTest, RefusesOtherVersionsAndSizes) {
  EXPECT_EQ(ParsePlan("version: 2\nreplicas: 3").status().message(), "version: 2 is not 1, the only supported version");
  EXPECT_EQ(ParsePlan("replicas: 3").status().message(), "version: 0 is not 1, the only supported version");
  EXPECT_EQ(ParsePlan("version: 1\nreplicas: 100").status().message(), "replicas: 100 is not in 1..99");
  EXPECT_EQ(ParsePlan("version: 1").status().message(), "replicas: 0 is not in 1..99");
  EXPECT_EQ(ParsePlan("version: 1\nreplicas: 1\nclients: 10000").status().message(), "clients: 10000 is more than 9999");
  EXPECT_FALSE(ParsePlan("\x01\x02garbage").ok());
  EXPECT_FALSE(ParsePlan("").ok());
}

TEST(FormatPlanTest, StartsWithTheVersionAndHasALinePerItem) {
  const absl::StatusOr<v1::Plan> plan =
      ParsePlan(Text("fault { kind: PAUSE process: \"r1\" at_ns: 7 for_ns: 8 }\nfault { kind: PAUSE process: \"r2\" }"));
  ASSERT_TRUE(plan.ok());
  EXPECT_EQ(FormatPlan(*plan),
            "# proto-file: sim/plan/plan.proto\n# proto-message: bramah.v1.Plan\n"
            "version: 1\nseed: 4\nduration_ns: 1000000000\nreplicas: 3\nclients: 2\n\n"
            "fault { kind: PAUSE at_ns: 7 process: \"r1\" for_ns: 8 }\n"
            "fault { kind: PAUSE process: \"r2\" }\n");
}

TEST(DiceTest, LogarithmicDrawsCoverEveryOctave) {
  Dice dice(1, Stream::kKnobs, 0);
  int low = 0;
  int high = 0;
  for (int i = 0; i < 1'000; ++i) {
    const int64_t value = dice.LogIn(3, 5'000);
    EXPECT_GE(value, 3);
    EXPECT_LE(value, 5'000);
    low += value < 8;
    high += value >= 2'048;
  }
  EXPECT_GT(low, 80);
  EXPECT_GT(high, 80);
}

}  // namespace
}  // namespace bramah::sim
