#include "lab/commands/knobs.h"

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/fault_plans.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/commands/plan_file.h"

namespace bramah::lab {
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

std::vector<sim::Override> OverridesOf(const std::string& text) { return ParseSetting(text).value().overrides; }

sim::RunResult RunWithKnob(const std::string& text) {
  v1::Plan plan = PlanWithoutKnobs();
  EXPECT_TRUE(sim::ApplyOverrides(OverridesOf(text), plan).ok()) << text;
  return sim::RunPlan(plan);
}

// Returns the fields that are set in `message` and below it, other than messages.
std::vector<const google::protobuf::FieldDescriptor*> LeavesSetIn(const google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  std::vector<const google::protobuf::FieldDescriptor*> leaves;
  for (const google::protobuf::FieldDescriptor* const field : fields) {
    if (field->message_type() == nullptr) {
      leaves.push_back(field);
      continue;
    }
    const auto below = LeavesSetIn(field->is_repeated() ? reflection.GetRepeatedMessage(message, field, 0)
                                                        : reflection.GetMessage(message, field));
    leaves.insert(leaves.end(), below.begin(), below.end());
  }
  return leaves;
}

// Returns a value that a plan does not have by default.
std::string OtherValueOf(const sim::PlanField& field) {
  if (const google::protobuf::EnumDescriptor* const type = field.leaf()->enum_type()) return std::string(type->value(1)->name());
  if (field.inverted) return "false";
  return field.is_duration() ? "1ns" : "1";
}

TEST(KnobsTest, EachFieldIsFoundByItsCanonicalTextAndSetAlone) {
  for (sim::PlanField field : sim::AllPlanFields()) {
    v1::Plan plan;
    if (field.list() != nullptr) {
      field.item = 0;
      google::protobuf::Message& owner =
          field.list() == field.path[0] ? static_cast<google::protobuf::Message&>(plan) : *plan.mutable_network();
      owner.GetReflection()->AddMessage(&owner, field.list());
    }
    const std::string text = ParseSetting(field.name() + "=" + OtherValueOf(field)).value().text();
    const std::vector<sim::Override> overrides = OverridesOf(text);
    EXPECT_TRUE(overrides.at(0).field == field) << text;
    EXPECT_EQ(SetFlags(overrides), " --set " + text);
    sim::ApplyOverrides(overrides, plan).IgnoreError();
    EXPECT_THAT(LeavesSetIn(plan), testing::ElementsAre(field.leaf())) << text;
  }
}

TEST(KnobsTest, EachKnobIsDescribed) {
  for (const sim::PlanField& field : sim::AllPlanFields()) {
    if (!field.is_knob()) continue;
    EXPECT_THAT(DescribeField(field).meaning, testing::MatchesRegex("[A-Z].*[.]")) << field.name();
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
  const std::map<std::string, std::string> computed = {{"election_range", "150ms"}, {"heartbeat", "50ms"},
                                                       {"keepalive_margin", "5s"},  {"session_cache_max", "4096"},
                                                       {"election_quorum", "2"},    {"commit_quorum", "2"}};
  // No value of these knobs stands for their default.
  const std::set<std::string> without_value = {
      "frame_bytes_max",       "chosen_lease", "zk_window_bytes",  "zk_memory_bytes",
      "zk_all_memory_bytes",   "zk_superuser", "bytes_per_second", "interface_bytes_per_second",
      "disk.bytes_per_second", "volume_bytes", "client_bytes_per_second", "tree_step_max"};
  const sim::RunResult plain = sim::RunPlan(BusyPlanWithoutKnobs());
  ASSERT_EQ(plain.verdict, sim::Verdict::kOk);
  for (const sim::PlanField& field : sim::AllPlanFields()) {
    const FieldInfo knob = DescribeField(field);
    if (!field.is_knob() || without_value.contains(knob.name)) continue;
    const std::string value = computed.contains(knob.name) ? computed.at(knob.name) : knob.default_value;
    const absl::StatusOr<FieldSetting> setting = ParseSetting(knob.name + "=" + value);
    ASSERT_TRUE(setting.ok()) << knob.name << " belongs into one of the two lists above";
    if (setting->overrides[0].value == 0) continue;
    v1::Plan plan = BusyPlanWithoutKnobs();
    ASSERT_TRUE(sim::ApplyOverrides(setting->overrides, plan).ok()) << knob.name;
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
  for (const auto& [typed, canonical] : {std::pair("election_min=0.6s", "election_min=600ms"),
                                         {"Election-Min=600ms", "election_min=600ms"},
                                         {"knobs.election_min_ns = 600MS", "election_min=600ms"},
                                         {"durability=EVERY_SECOND", "durability=every_second"},
                                         {"NO_TURNS=On", "no_turns=true"},
                                         {"knobs.turns=+", "turns=true"},
                                         {"step=1ms", "step=1ms"},
                                         {"network.bytes_per_second=1000", "bytes_per_second=1000"},
                                         {"disk.bytes_per_second=1000", "disk.bytes_per_second=1000"},
                                         {"clients=+4", "clients=4"},
                                         {"duration_ns=90s", "duration=1m30s"},
                                         {"rate=0x10", "workload.rate=16"},
                                         {"workload[1].every_ns=1s", "workload.1.every=1s"},
                                         {"network.link[0].delay=1ms", "link.0.delay=1ms"},
                                         {"fault[0].amount=5000us", "fault.0.amount=5ms"},
                                         {"amount=5000", "fault.amount=5000"},
                                         {"drift_ppm=-5", "clock.drift_ppm=-5"},
                                         {"Fault.2.On.Event= BecameLeader", "fault.2.on.event=BecameLeader"},
                                         {"delay-min + delay-max=1000us", "delay_min+delay_max=1ms"},
                                         {"replicas+lease=5 + 4000ms", "replicas+lease=5+4s"}})
    EXPECT_EQ(ParseSetting(typed).value_or(FieldSetting()).text(), canonical) << typed;
}

TEST(KnobsTest, JoinedFieldsTakeOneValueOrOneEach) {
  const std::vector<FieldSetting> values = ParseVariation("election_quorum+commit_quorum=3, 4+2").value();
  ASSERT_EQ(values.size(), 2U);
  EXPECT_EQ(SetFlags(values[0].overrides), " --set election_quorum=3 --set commit_quorum=3");
  EXPECT_EQ(SetFlags(values[1].overrides), " --set election_quorum=4 --set commit_quorum=2");
}

TEST(KnobsTest, APositiveNameHasTheOppositeValue) {
  EXPECT_EQ(OverridesOf("pre_vote=false")[0].value, 1);
  EXPECT_EQ(OverridesOf("pre_vote=true")[0].value, 0);
  EXPECT_EQ(DescribeField(OverridesOf("pre_vote=true")[0].field).default_value, "true");
}

TEST(KnobsTest, TextIsQuotedForTheShell) { EXPECT_EQ(SetFlags(OverridesOf("fault[0].to=r*")), " --set 'fault.0.to=r*'"); }

TEST(KnobsTest, ALaterOverrideRemovesThoseThatItReplaces) {
  for (const auto& [earlier, later, replaces] : {std::tuple("lease=4s", "lease=5s", true),
                                                 {"no_turns=true", "turns=true", true},
                                                 {"workload.0.rate=1", "workload.rate=2", true},
                                                 {"every=1s", "in_flight=2", true},
                                                 {"every=1s", "in_flight=0", true},
                                                 {"workload.rate=1", "workload.0.rate=2", false},
                                                 {"workload.0.rate=1", "workload.1.rate=2", false},
                                                 {"fault.on.after=1s", "operation.on.after=1s", false},
                                                 {"bytes_per_second=1000", "disk.bytes_per_second=1000", false}}) {
    std::vector<sim::Override> overrides = OverridesOf(earlier);
    EXPECT_EQ(AddOverrides(OverridesOf(later), overrides).size(), replaces ? 1U : 0U) << earlier << " " << later;
    EXPECT_EQ(overrides.size(), replaces ? 1U : 2U) << earlier << " " << later;
  }
}

class WrittenOverridesTest : public testing::Test {
 protected:
  // Applies the settings, and returns why the plan cannot take them. That is empty if it can.
  std::string Apply(const std::vector<std::string>& texts) {
    std::vector<sim::Override> overrides;
    for (const std::string& text : texts) AddOverrides(OverridesOf(text), overrides);
    return std::string(sim::ApplyOverrides(overrides, plan_).message());
  }

  v1::Plan plan_ = ParseWrittenPlan(R"(duration: 5s replicas: 3 clients: 2
      workload { kind: SET every: 1s } workload { kind: GET every: 1s clients: 1 }
      fault { kind: PAUSE process: ["r1", "r2"] at: 3s for: 1s })")
                       .value();
};

TEST_F(WrittenOverridesTest, AFieldOfAListChangesInAllItemsOrInOne) {
  ASSERT_EQ(Apply({"workload.paths=7", "workload.1.paths=9", "fault.process=master"}), "");
  EXPECT_EQ(plan_.workload(0).paths(), 7U);
  EXPECT_EQ(plan_.workload(1).paths(), 9U);
  EXPECT_THAT(plan_.fault(0).process(), testing::ElementsAre("master"));
}

TEST_F(WrittenOverridesTest, AWorkloadOfAllClientsKeepsAllOfThem) {
  ASSERT_EQ(Apply({"clients=4"}), "");
  EXPECT_EQ(plan_.workload(0).clients(), 4U);
  EXPECT_EQ(plan_.workload(1).clients(), 1U);
  ASSERT_EQ(Apply({"workload.0.clients=4", "clients=6"}), "");
  EXPECT_EQ(plan_.workload(0).clients(), 4U);
}

TEST_F(WrittenOverridesTest, EachKindOfArrivalsReplacesTheOthers) {
  ASSERT_EQ(Apply({"rate=100", "poisson=true"}), "");
  EXPECT_EQ(plan_.workload(0).every_ns(), 0);
  ASSERT_EQ(Apply({"workload.0.in_flight=4"}), "");
  EXPECT_EQ(plan_.workload(0).rate(), 0U);
  EXPECT_FALSE(plan_.workload(0).poisson());
  EXPECT_EQ(plan_.workload(1).rate(), 100U);
  ASSERT_EQ(Apply({"every=2s"}), "");
  EXPECT_EQ(plan_.workload(0).in_flight(), 0U);
}

TEST_F(WrittenOverridesTest, AMissingItemIsRefusedWithThoseThatExist) {
  EXPECT_EQ(Apply({"workload.2.paths=1"}), "it has only workload.0 to workload.1");
  EXPECT_EQ(Apply({"fault.1.for=1s"}), "it has only fault.0");
  EXPECT_EQ(Apply({"link.delay=1ms"}), "it has no link");
}

TEST(KnobsTest, RefusesANameWithTheNearestAndAValueWithItsRange) {
  for (const auto& [text, remedy] : {std::pair("prevote=false", "the nearest is 'pre_vote'"),
                                     {"disk.hartbeat=1s", "the nearest is 'heartbeat'"},
                                     {"disk.byte_per_second=1000", "the nearest is 'disk.bytes_per_second'"},
                                     {"workload[0].rat=1", "the nearest is 'workload.rate'"},
                                     {"inflight=1", "the nearest is 'in_flight'"},
                                     {"hold=1s", "one of operation.hold, workload.hold"},
                                     {"lease.0=1s", "in no list"},
                                     {"fault.on.0.after=1s", "write fault.0.on.after"},
                                     {"seed=1", "--seeds"},
                                     {"", "it is empty"},
                                     {"=1", "a name is missing"},
                                     {"lease+grace=1s+2s+3s", "one value, or 2"},
                                     {"turns+no_turns=true", "only one of them"},
                                     {"fault.kind=crash_proces", "the nearest is 'crash_process'"},
                                     {"amount=soon", "or a duration"},
                                     {"operation.path=/\xff", "UTF-8"},
                                     {"replicas=-1", "from 0 to"},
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
    EXPECT_THAT(std::string(ParseSetting(text).status().message()), HasSubstr(remedy)) << text;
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
  EXPECT_THAT(CheckProperty(FaultPlan::Generate(0, {.set = {"replicas=16"}}), {}), HasSubstr("it takes 1 to 15"));
}

TEST(KnobsTest, APlanShapePassesSizesAndQuorumsToTheGenerator) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    EXPECT_EQ(FaultPlan::Generate(seed, {.set = {"replicas+clients=5+2", "duration=3s"}}).text(),
              FaultPlan::Generate(seed, {.replicas = 5, .clients = 2, .duration = absl::Seconds(3)}).text());
    const v1::Plan plan = ParseWrittenPlan(FaultPlan::Generate(seed, {.set = {"election_quorum=4"}}).text()).value();
    EXPECT_EQ(plan.knobs().election_quorum(), 4U);
    EXPECT_EQ(plan.replicas(), 5U);
  }
}

}  // namespace
}  // namespace bramah::lab
