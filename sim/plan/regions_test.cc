#include "sim/plan/regions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// The names begin with the letters of clients, replicas and strangers.
constexpr char kThreeRegions[] = R"(
    version: 1 replicas: 5 clients: 3
    region { name: "central" process: ["r1", "r2", "c1"] }
    region { name: "rome" process: ["r3", "c2"] }
    region { name: "south" process: "r4" }
)";

std::string RegionComplaintOf(const std::string& text) { return std::string(ParsePlan(text).status().message()); }

TEST(RegionsTest, ALinkDelaysBothDirectionsAndNoOtherPair) {
  const RegionMap regions(ParsePlan(absl::StrCat(kThreeRegions, R"(
      network { link { from: "rome" to: "central" delay_ns: 31 } link { from: "central" to: "central" delay_ns: 2 } })"))
                              .value());
  EXPECT_EQ(regions.Delay(0, 2), 31);
  EXPECT_EQ(regions.Delay(2, 0), 31);
  EXPECT_EQ(regions.Delay(5, 6), 31);   // c1 and c2
  EXPECT_EQ(regions.Delay(0, 10), 31);  // r1 and s3
  EXPECT_EQ(regions.Delay(0, 1), 2);
  EXPECT_EQ(regions.Delay(0, 0), 0);
  EXPECT_EQ(regions.Delay(2, 6), 0);  // inside a region without such a link
  EXPECT_EQ(regions.Delay(0, 3), 0);  // between regions without a link
  EXPECT_EQ(regions.Delay(0, 4), 0);  // to a process without a region
  EXPECT_THAT(regions.ProcessesIn(""), testing::ElementsAre(4, 7));
}

TEST(RegionsTest, GroupsAndTheSessionsOfOneProcessLieTogether) {
  const RegionMap regions(ParsePlan(R"(version: 1 replicas: 2 clients: 5 sessions_per_process: 2
      region { name: "a" process: ["r*", "c5"] } region { name: "b" process: "c2" })")
                              .value());
  EXPECT_THAT(regions.ProcessesIn("a"), testing::ElementsAre(0, 1, 6));
  EXPECT_THAT(regions.ProcessesIn("b"), testing::ElementsAre(2, 3));
}

TEST(RegionsTest, EachFaultThatTakesAGroupTakesTheEligibleProcessesOfARegion) {
  const std::pair<const char*, const char*> rows[] = {
      {"CRASH_PROCESS", "r1 r2 c1 r3 c2"},
      {"CRASH_MACHINE", "r1 r2 c1 r3 c2"},
      {"PAUSE", "r1 r2 c1 r3 c2"},
      {"FREEZE_CLOCK", "r1 r2 c1 r3 c2"},
      {"FAST_CLOCK", "r1 r2 c1 r3 c2"},
      {"SLOW_CLOCK", "r1 r2 c1 r3 c2"},
      {"SLOW_CPU", "r1 r2 c1 r3 c2"},
      {"THROTTLE", "r1 r2 c1 r3 c2"},
      {"STOP_CLIENT", "c1 c2"},
      {"FAIL_SYNC", "r1 r2 r3"},
      {"FAIL_WRITE", "r1 r2 r3"},
      {"NO_SPACE", "r1 r2 r3"},
      {"SLOW_DISK", "r1 r2 r3"},
      {"BIT_FLIP", "r1 r2 r3"},
      {"STOP_REPLICA", "r1 r2 r3"},
      {"TRANSFER", "r1 r2 r3"},
      {"GARBLE", "r1 r2 r3"},
  };
  for (const auto& [kind, processes] : rows) {
    const absl::StatusOr<v1::Plan> plan = ParsePlan(absl::StrCat(
        kThreeRegions, "clocks_lie: true clock_watch: true fault { kind: ", kind, " amount: 1 process: ['central', 'rome'] }"));
    ASSERT_TRUE(plan.ok()) << kind << ": " << plan.status();
    EXPECT_EQ(absl::StrJoin(Expand(*plan).fault(0).process(), " "), processes) << kind;
  }
}

TEST(RegionsTest, LinkFaultsAndCoresTakeRegionsBesideOtherNames) {
  const std::pair<const char*, const char*> rows[] = {
      {"CUT from: 'central' to: ['rome', 'master']", "r1 r2 c1|r3 c2 master|"},
      {"DROP message: 'Ping' from: 'c*' to: 'rome'", "c*|r3 c2|"},
      {"SLOW_LINK from: 'rome' to: 'rome'", "r3 c2|r3 c2|"},
      {"HOLD from: 'south' to: 'rome'", "r4|r3 c2|"},
      {"RESOLVER from: 'south' to: 'rome'", "r4|r3 c2|"},
      {"STRANGER from: 'rome' to: 'central'", "r3 c2|r1 r2|"},
      {"IMPOSTOR from: 'rome' to: 'r1'", "r3 c2|r1|"},
      {"CALM core: ['rome', 'r5']", "||r3 c2 r5"},
  };
  for (const auto& [text, names] : rows) {
    const auto plan = ParsePlan(absl::StrCat(kThreeRegions, "certificates: true fault { for_ns: 1 kind: ", text, " }"));
    ASSERT_TRUE(plan.ok()) << text << ": " << plan.status();
    const v1::Fault fault = Expand(*plan).fault(0);
    const auto join = [](const auto& list) { return absl::StrJoin(list, " "); };
    EXPECT_EQ(absl::StrCat(join(fault.from()), "|", join(fault.to()), "|", join(fault.core())), names);
  }
}

TEST(RegionsTest, NamesWhatIsWrong) {
  const std::pair<std::string, const char*> rows[] = {
      {"region { name: 'x' process: 'r3' }", "region[3].process: r3 is in both \"rome\" and \"x\"; list it in one region only"},
      {"region { name: 'x' process: 'c*' }", "c1 is in both \"central\" and \"x\""},
      {"sessions_per_process: 2", "c1 is in both \"central\" and \"rome\"; list all sessions of its process in one region only"},
      {"region { name: 'x' process: 'r6' }", "unknown process \"r6\" (here: r1 to r5, c1 to c3)"},
      {"region { name: 'x' process: 'master' }", "unknown process \"master\""},
      {"region { name: 'x' process: '' }", "unknown process \"\""},
      {"region { process: 'r5' }", "region[3].name: is missing"},
      {"region { name: 'rome' }", "region[1] is also called \"rome\""},
      {"region { name: 'r9' }", "\"r9\" would name a process, a group or a role"},
      {"region { name: 'c*' }", "\"c*\" would name a process, a group or a role"},
      {"region { name: 'follower' }", "\"follower\" would name a process, a group or a role"},
      {"region { name: 'a\\nb' }", "must be UTF-8 without control characters"},
      {"region { name: 'a\\377' }", "must be UTF-8 without control characters"},
      {"region { name: '" + std::string(101, 'x') + "' }", "has 101 bytes; use 1 to 100"},
      {"network { link { from: 'rom' to: 'south' } }", "network.link[0].from: unknown region \"rom\"; the nearest is \"rome\""},
      {"network { link { from: 'rome' } }", "network.link[0].to: unknown region \"\""},
      {"network { link { from: 'rome' to: 'south' delay_ns: -1 } }", "delay_ns: must be between 0 and 10s"},
      {"network { link { from: 'rome' to: 'south' delay_ns: 10000000001 } }", "delay_ns: must be between 0 and 10s"},
      {"network { link { from: 'rome' to: 'south' } link { from: 'south' to: 'rome' } }", "link[1]: link[0] already joins"},
      {"fault { kind: CUT from: 'rome' to: 'suoth' }",
       "fault[0].to: unknown region or process \"suoth\"; the nearest is \"south\""},
      {"fault { kind: CUT from: 'rome' to: 'r6' }", "fault[0].to: unknown process \"r6\""},
      {"fault { kind: STOP_CLIENT process: 'south' }", "the region \"south\" has no client"},
      {"region { name: 'x' process: 'c3' } fault { kind: SLOW_DISK process: 'x' }", "the region \"x\" has no replica"},
      {"region { name: 'x' } fault { kind: CALM for_ns: 1 core: 'x' }", "the region \"x\" has no process"},
      {"fault { kind: UPGRADE process: 'central' }", "an operator acts on one replica at a time"},
  };
  for (const auto& [text, complaint] : rows) EXPECT_THAT(RegionComplaintOf(kThreeRegions + text), testing::HasSubstr(complaint));
  EXPECT_THAT(RegionComplaintOf("version: 1 replicas: 1 network { link { from: 'a' to: 'b' } }"),
              testing::HasSubstr("the plan has none"));
  std::string many = "version: 1 replicas: 1";
  for (int i = 0; i <= kRegionsMax; ++i) absl::StrAppend(&many, " region { name: 'x", i, "' }");
  EXPECT_EQ(RegionComplaintOf(many), "region: the plan has 101 regions; use at most 100");
}

TEST(RegionsTest, FitToFewerReplicas) {
  v1::Plan plan = ParsePlan(absl::StrCat(kThreeRegions, "network { link { from: 'rome' to: 'south' delay_ns: 5 } }")).value();
  plan.set_replicas(2);
  FitRegions(plan);
  EXPECT_EQ(ValidatePlan(plan), absl::OkStatus());
  EXPECT_THAT(plan.region(0).process(), testing::ElementsAre("r1", "r2", "c1"));
  EXPECT_THAT(plan.region(1).process(), testing::ElementsAre("c2"));
  EXPECT_EQ(plan.network().link_size(), 1);
}

TEST(RegionsTest, AboutASixthOfTheDefaultSeedsHaveThemWithinTheLimitsOfTheManual) {
  int with_regions = 0;
  std::set<int> counts;
  for (uint64_t seed = 0; seed < 300; ++seed) {
    const v1::Plan plan = MakePlan(seed, {}).value();
    if (plan.region().empty()) continue;
    ++with_regions;
    counts.insert(plan.region_size());
    EXPECT_THAT(RegionMap(plan).ProcessesIn(""), testing::IsEmpty()) << seed;
    const Duration round_trip = 2 * (plan.network().delay_max_ns() + LongestLinkDelay(plan));
    EXPECT_LE(plan.disk().write_max_ns() + plan.disk().sync_max_ns() + round_trip, ElectionMinOf(plan) * 3 / 4) << seed;
  }
  EXPECT_GE(with_regions, 40);
  EXPECT_LE(with_regions, 75);
  EXPECT_THAT(counts, testing::ElementsAre(2, 3));
}

}  // namespace
}  // namespace bramah::sim
