#include "bramah/internal/simulation/knobs.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/fault_plans.h"
#include "bramah/internal/simulation/plan_file.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

// It has a version, so every knob is 0.
v1::Plan PlanWithoutKnobs() {
  return ParseWrittenPlan(R"(version: 1 duration: 1500ms replicas: 3 clients: 2 network { delay_max: 2ms }
      workload { kind: SET clients: 2 every: 100ms paths: 2 prefix: "f" }
      workload { kind: LOCK clients: 2 every: 300ms paths: 1 prefix: "l" hold: 50ms }
      fault { kind: CRASH_MACHINE process: "master" at: 600ms for: 500ms })")
      .value();
}

sim::RunResult RunWithKnob(const std::string& text) {
  v1::Plan plan = PlanWithoutKnobs();
  EXPECT_TRUE(sim::ApplyOverrides({ParseOverride(text).value()}, plan).ok()) << text;
  return sim::RunPlan(plan);
}

TEST(KnobsTest, EachIsDescribedAndSetsItsOwnFieldAlone) {
  const std::vector<sim::Knob> knobs = sim::AllKnobs();
  const std::vector<KnobInfo> infos = DescribeKnobs();
  ASSERT_EQ(infos.size(), knobs.size());
  for (size_t i = 0; i < knobs.size(); ++i) {
    EXPECT_THAT(infos[i].meaning, testing::MatchesRegex("[A-Z].*[.]")) << infos[i].name;
    const std::string text = OverrideText({knobs[i], 1});
    const absl::StatusOr<sim::Override> change = ParseOverride(text);
    ASSERT_TRUE(change.ok() && change->knob == knobs[i] && change->value == 1) << text;
    v1::Plan plan;
    sim::ApplyOverrides({*change}, plan).IgnoreError();
    const google::protobuf::Message& group = v1::Plan::GetReflection()->GetMessage(plan, knobs[i].group);
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    group.GetReflection()->ListFields(group, &fields);
    EXPECT_THAT(fields, testing::ElementsAre(knobs[i].field)) << text;
  }
}

// It has a case for most checkers.
v1::Plan BusyPlanWithoutKnobs() {
  return ParseWrittenPlan(R"(version: 1 duration: 3s replicas: 3 clients: 3 proxies: 1 network { delay_max: 2ms }
      knobs { client_cache: true cache_leases: true }
      workload { kind: SET clients: 2 every: 700ms paths: 2 prefix: "f" }
      workload { kind: GET clients: 3 every: 100ms paths: 2 prefix: "f" }
      workload { kind: WATCH clients: 3 every: 1s paths: 2 prefix: "f" }
      workload { kind: LOCK clients: 2 every: 500ms paths: 1 prefix: "l" hold: 50ms }
      workload { kind: ZK_WRITE clients: 2 every: 500ms paths: 1 prefix: "z" }
      fault { kind: CRASH_MACHINE process: "master" at: 1500ms for: 500ms }
      fault { kind: CRASH_MACHINE process: "c3" at: 2s for: 500ms })")
      .value();
}

TEST(KnobsTest, SpellingOutADefaultChangesNoRunAndNoCount) {
  const std::map<std::string, std::string> computed = {
      {"election_range", "150ms"}, {"heartbeat", "50ms"}, {"keepalive_margin", "5s"}, {"session_cache_max", "4096"}};
  // No value of these knobs stands for their default.
  const std::set<std::string> without_value = {"frame_bytes_max",     "chosen_lease", "zk_window_bytes",  "zk_memory_bytes",
                                               "zk_all_memory_bytes", "zk_superuser", "bytes_per_second", "volume_bytes"};
  const sim::RunResult plain = sim::RunPlan(BusyPlanWithoutKnobs());
  ASSERT_EQ(plain.verdict, sim::Verdict::kOk);
  for (const KnobInfo& knob : DescribeKnobs()) {
    if (without_value.contains(knob.name)) continue;
    const std::string value = computed.contains(knob.name) ? computed.at(knob.name) : knob.default_value;
    const absl::StatusOr<sim::Override> change = ParseOverride(knob.name + "=" + value);
    ASSERT_TRUE(change.ok()) << knob.name << " belongs into one of the two lists above";
    if (change->value == 0) continue;
    v1::Plan plan = BusyPlanWithoutKnobs();
    ASSERT_TRUE(sim::ApplyOverrides({*change}, plan).ok()) << knob.name;
    const sim::RunResult spelled = sim::RunPlan(plan);
    EXPECT_EQ(spelled.trace_hash, plain.trace_hash) << knob.name;
    EXPECT_EQ(spelled.cases.judged, plain.cases.judged) << knob.name;
    EXPECT_EQ(spelled.cases.reasons, plain.cases.reasons) << knob.name;
  }
}

TEST(KnobsTest, EachRefinementChangesElections) {
  const uint64_t hash = sim::RunPlan(PlanWithoutKnobs()).trace_hash;
  for (const char* text : {"no_pre_vote=true", "no_vote_promise=true", "no_turns=true", "election_range=20ms"})
    EXPECT_NE(RunWithKnob(text).trace_hash, hash) << text;
  v1::Plan alone =
      ParseWrittenPlan("duration: 10s replicas: 3 knobs { no_pre_vote: true } fault { kind: CUT from: 'r*' to: 'r*' }").value();
  const uint64_t with_backoff = sim::RunPlan(alone).elections;
  alone.mutable_knobs()->set_no_backoff(true);
  EXPECT_GT(sim::RunPlan(alone).elections, 2 * with_backoff);
}

TEST(KnobsTest, AcceptsTheSpellingsOfPlansAndOfOptions) {
  for (const char* text : {"election_min=0.6s", "election-min=600ms", "knobs.election_min_ns = 600MS"})
    EXPECT_EQ(OverrideText(ParseOverride(text).value()), "election_min=600ms");
  EXPECT_EQ(OverrideText(ParseOverride("durability=EVERY_SECOND").value()), "durability=every_second");
  EXPECT_EQ(SetFlags(ParseVariation("no_turns=off, on").value()), " --set no_turns=false --set no_turns=true");
}

TEST(KnobsTest, RefusesANameWithTheNearestAndAValueWithItsRange) {
  for (const auto& [text, remedy] : {std::pair("pre_vote=false", "the nearest is 'no_pre_vote'"),
                                     {"disk.hartbeat=1s", "the nearest is 'heartbeat'"},
                                     {"replicas=5", "use --replicas"},
                                     {"lease", "NAME=VALUE"},
                                     {"lease=12", "with its unit, from 0s to 24h"},
                                     {"lease=25h", "from 0s to 24h"},
                                     {"loss_ppm=1000001", "from 0 to 1000000"},
                                     {"loss_ppm=0.5", "from 0 to 1000000"},
                                     {"sessions_max=4294967296", "from 0 to 4294967295"},
                                     {"sessions_max=", "from 0 to 4294967295"},
                                     {"no_turns=perhaps", "one of false, true"},
                                     {"durability=often", "one of always, every_second, no"},
                                     {"lease=2s,grace=1s", "a --set of its own"}})
    EXPECT_THAT(std::string(ParseOverride(text).status().message()), HasSubstr(remedy)) << text;
  EXPECT_THAT(std::string(ParseVariation("lease=2s").status().message()), HasSubstr("at least two"));
}

TEST(KnobsTest, OnlyRatiosThatTheValueBreaksAreReported) {
  const v1::Plan before = sim::MakePlan(3, {}).value();
  v1::Plan after = before;
  EXPECT_THAT(sim::BrokenRatios(before, after), testing::IsEmpty());
  after.mutable_knobs()->set_election_min_ns(before.knobs().lease_ns());
  EXPECT_THAT(sim::BrokenRatios(before, after), testing::Contains("lease is below 8 times election_min"));
  EXPECT_THAT(sim::BrokenRatios(after, after), testing::IsEmpty());
  EXPECT_EQ(sim::HashOfSchedule(before), sim::HashOfSchedule(after));
  after.mutable_fault()->RemoveLast();
  EXPECT_NE(sim::HashOfSchedule(before), sim::HashOfSchedule(after));
}

TEST(KnobsTest, APlanShapeSetsThemOrSaysWhyNot) {
  for (uint64_t seed = 0; seed < 20; ++seed)
    EXPECT_THAT(FaultPlan::Generate(seed, {.set = {"election_min=120ms"}}).text(), HasSubstr("election_min_ns: 120000000\n"));
  EXPECT_THAT(CheckProperty(FaultPlan::Generate(0, {.set = {"lese=1s"}}), {}), HasSubstr("the nearest is 'lease'"));
  EXPECT_THAT(CheckProperty(FaultPlan::Generate(0, {.set = {"segment_bytes=1"}}), {}), HasSubstr("is not in 4096.."));
}

}  // namespace
}  // namespace bramah::cli
