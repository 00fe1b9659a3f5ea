#include "lab/commands/plan_file.h"

#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

TEST(PlanFileTest, ReadsDurationsWithUnits) {
  const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(R"(
      duration: 1m30s replicas: 3 clients: 1 comment: "at: 5s"  # for: ever
      knobs { lease_ns: "6s" grace_ns: 7000000000 }
      fault { kind: PAUSE process: "master" at: "1.5 s" for:250ms })");
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ(plan->duration_ns(), 90 * kSecond);
  EXPECT_EQ(plan->knobs().lease_ns(), 6 * kSecond);
  EXPECT_EQ(plan->knobs().grace_ns(), 7 * kSecond);
  EXPECT_EQ(plan->fault(0).at_ns(), 1'500 * kMillisecond);
  EXPECT_EQ(plan->fault(0).for_ns(), 250 * kMillisecond);
  EXPECT_EQ(plan->comment(), "at: 5s");
}

TEST(PlanFileTest, OnlyAPlanWithoutAVersionGetsDelays) {
  EXPECT_GT(ParseWrittenPlan("replicas: 3")->network().delay_min_ns(), 0);
  EXPECT_FALSE(ParseWrittenPlan("version: 1 replicas: 3")->has_network());
}

TEST(PlanFileTest, ASavedPlanKeepsItsSettings) {
  const std::string saved = "version: 1 replicas: 3";
  EXPECT_EQ(ParseWrittenPlan(saved)->SerializeAsString(), sim::ParsePlan(saved)->SerializeAsString());
}

TEST(PlanFileTest, OnlyAWrittenPlanKeepsOrderByDefault) {
  EXPECT_TRUE(sim::ForbidsReordering(ParseWrittenPlan("replicas: 3")->network()));
  EXPECT_TRUE(sim::ForbidsReordering(ParseWrittenPlan(PlanFileText(*ParseWrittenPlan("replicas: 3")))->network()));
  EXPECT_FALSE(sim::ForbidsReordering(ParseWrittenPlan("replicas: 3 network { reorder: true }")->network()));
  EXPECT_FALSE(sim::ForbidsReordering(ParseWrittenPlan("version: 1 replicas: 3")->network()));
}

TEST(PlanFileTest, RefusesAFieldWithoutEffectUnlessThePlanWasSaved) {
  struct Case {
    std::string field;
    std::string idle;
    std::string effective;
  };
  const Case cases[] = {
      {"knobs.cache_handles", "knobs { cache_handles: true }", "knobs { cache_handles: true client_cache: true }"},
      {"knobs.cache_ready", "knobs { cache_ready: 1s }", "knobs { cache_ready: 1s client_cache: true }"},
      {"knobs.proxy_clients_max", "knobs { proxy_clients_max: 2 }", "knobs { proxy_clients_max: 2 } proxies: 1"},
      {"knobs.zk_timeout", "knobs { zk_timeout: 5s }", "knobs { zk_timeout: 5s } workload { kind: ZK_READ every: 1s }"},
      {"network.late_ppm", "network { late_ppm: 5 }", "network { late_ppm: 5 late_max: 1s }"},
      {"no_fencing", "no_fencing: true", "no_fencing: true workload { kind: LOCK every: 1s fenced: true }"},
      {"fault[0].amount", "fault { kind: PAUSE process: 'r1' amount: 1s }", "fault { kind: SLOW_CPU process: 'r1' amount: 1s }"},
      {"fault[0].for", "fault { kind: STOP_REPLICA process: 'r1' for: 1s }",
       "fault { kind: CRASH_MACHINE process: 'r1' for: 1s }"},
      {"cpu.accept_queue", "cpu { accept_queue: 4 }", "cpu { accept_queue: 4 accept: 1us }"},
      {"superuser", "superuser: true", "superuser: true operators: 2"},
      {"operation[0].path", "operation { kind: TRANSFER client: 'c1' path: '/f' }", "operation { kind: TRANSFER client: 'c1' }"},
      {"workload[0].hold", "workload { kind: SET every: 1s hold: 1s }", "workload { kind: LOCK every: 1s hold: 1s }"},
      {"workload[0].bytes", "workload { kind: GET every: 1s bytes: 9 }",
       "workload { kind: GET every: 1s bytes: 9 create_files: true since: 3s }"},
      {"operation[0].shared", "operation { kind: GET client: 'c1' path: '/f' shared: true }",
       "operation { kind: LOCK client: 'c1' path: '/f' shared: true }"}};
  const std::string cell = "duration: 5s replicas: 3 clients: 1 ";
  for (const Case& each : cases) {
    EXPECT_THAT(std::string(ParseWrittenPlan(cell + each.idle).status().message()),
                testing::HasSubstr(each.field + ": has no effect without "));
    EXPECT_EQ(ParseWrittenPlan(cell + each.effective).status(), absl::OkStatus());
    EXPECT_EQ(ParseWrittenPlan("version: 1 " + cell + each.idle).status(), absl::OkStatus());
  }
}

TEST(PlanFileTest, NamesTheLineOfADurationWithoutAUnit) {
  EXPECT_THAT(std::string(ParseWrittenPlan("replicas: 3\nduration: 5").status().message()),
              testing::StartsWith("line 2: duration: "));
}

TEST(PlanFileTest, ReadsTheShortFormsOfAMeasurement) {
  const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(R"(
      duration: 10s replicas: 3 clients: 1 measure { since: 2s until: 9s }
      region { name: "west" process: ["r1", "r2", "c1"] } region { name: "east" process: "r3" }
      network { link { from: "west" to: "east" delay: 31ms } }
      workload { kind: SET since: 1s until: 2s rate: 100 poisson: true } workload { kind: GET in_flight: 16 })");
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ(plan->network().link(0).delay_ns(), 31 * kMillisecond);
  EXPECT_EQ(plan->measure().since_ns(), 2 * kSecond);
  EXPECT_EQ(plan->measure().until_ns(), 9 * kSecond);
  EXPECT_EQ(plan->workload(0).since_ns(), kSecond);
  EXPECT_EQ(plan->workload(0).until_ns(), 2 * kSecond);
  EXPECT_EQ(plan->workload(0).rate(), 100U);
  EXPECT_TRUE(plan->workload(0).poisson());
  EXPECT_EQ(plan->workload(1).in_flight(), 16U);
}

// Returns why a plan is refused whose third line is `line`. The lines before it have syntax that must not confuse the message.
std::string ErrorOfThirdLine(const std::string& line) {
  const std::string valid = R"(replicas: 3, comment: "a {" 'b'; clock: [<process: "r1" drift_ppm: -1>, {process: "r2"}]  # x {
      fault { kind: 3 process: ["r1", "r2"] core: [] on: { step: true } for: 1m30s })";
  return std::string(ParseWrittenPlan(valid + "\n" + line).status().message());
}

TEST(PlanFileTest, ExplainsAWrongNameAndSuggestsTheNearest) {
  const std::map<std::string, std::string> errors = {
      {"duraton: 5s", R"(unknown field "duraton"; the nearest is "duration")"},
      {"duraton_ns: 5", R"(unknown field "duraton_ns"; the nearest is "duration")"},
      {"Duration: 5s", R"(unknown field "Duration"; the nearest is "duration")"},
      {"falt { at: 5s }", R"(unknown field "falt"; the nearest is "fault")"},
      {"knobs { leese: 5s }", R"(knobs: unknown field "leese"; the nearest is "lease")"},
      {"knobs { no_prevote: true }", R"(knobs: unknown field "no_prevote"; the nearest is "no_pre_vote")"},
      {"fault { on { aftr: 1s } }", R"(fault.on: unknown field "aftr"; the nearest is "after")"},
      {"fault { on {} proces: 'r1' }", R"(fault: unknown field "proces"; the nearest is "process")"},
      {"network { link [{}, { dely: 1ms }] }", R"(network.link: unknown field "dely"; the nearest is "delay")"},
      {"delay_min: 1ms", R"("delay_min" is a field of network; the nearest here is "duration")"},
      {"workload { client: 1 }", R"(workload: "client" is a field of operation or program; the nearest here is "clients")"},
      {"region { proxies: 1 }", R"(region: "proxies" is a field of the top level; the nearest here is "process")"},
      {"fault { at 5s }", R"(fault: "at" lacks its duration; write it on one line, as in "at: 5s")"},
      {"fault { on { step: 5s } }", R"(fault.on: "step" is no duration here; see its type in plan.proto)"},
      {"fault { kind: CRASH_PROCES }", "fault.kind: unknown value CRASH_PROCES; the nearest is CRASH_PROCESS"},
      {"fault { kind: cut }", "fault.kind: unknown value cut; the nearest is CUT"},
      {"fault { kind: 'CUT' }", "fault.kind: the value is in quotes; write CUT without them"},
      {"fault { file: LOG }", "fault.file: unknown value LOG; the nearest is LOG_FILE"},
      {"operation { kind: LOKC }", "operation.kind: unknown value LOKC; the nearest is LOCK"},
      {"workload { kind: Set }", "workload.kind: unknown value Set; the nearest is SET"},
      {"knobs { durability: everysec }", "knobs.durability: unknown value everysec; the nearest is EVERY_SECOND"},
  };
  for (const auto& [line, error] : errors) EXPECT_EQ(ErrorOfThirdLine(line), "line 3: " + error);
}

TEST(PlanFileTest, SuggestsEveryFieldThatIsWrittenInCapitals) {
  const google::protobuf::Descriptor& plan = *v1::Plan::descriptor();
  for (int i = 0; i < plan.field_count(); ++i) {
    const google::protobuf::Descriptor* const message = plan.field(i)->message_type();
    for (int j = 0; message != nullptr && j < message->field_count(); ++j) {
      const std::string name(absl::StripSuffix(message->field(j)->name(), "_ns"));
      EXPECT_THAT(ErrorOfThirdLine(absl::StrCat(plan.field(i)->name(), " { ", absl::AsciiStrToUpper(name), ": 5s }")),
                  testing::EndsWith("; the nearest is \"" + name + "\""));
    }
  }
}

TEST(PlanFileTest, AnErrorOfSyntaxIsNotTakenForAWrongName) {
  for (const char* line : {"clients: 3x", "clients: many", "fault { process: r1 }", "fault { process: ['r1', r2] }", "} duraton",
                           "fault { kind CUT }", "seed { x }", "replicas: 3 duraton: 5s", "[x]", "fault { kind: 'CUT"}) {
    EXPECT_THAT(ErrorOfThirdLine(line), testing::StartsWith("line 3, column ")) << line;
  }
}

TEST(PlanFileTest, ReadsWhatItWrites) {
  const v1::Plan plan = sim::MakePlan(7, {}).value();
  EXPECT_EQ(ParseWrittenPlan(PlanFileText(plan))->SerializeAsString(), plan.SerializeAsString());
}

TEST(PlanFileTest, TakesEveryPartOfAPlan) {
  const std::string text = "comment: 'a\\'b' duration: \"5s\" # c\nfault { at_ns: -1 for: 1\xc2\xb5s } replicas: 3";
  for (size_t begin = 0; begin < text.size(); ++begin) {
    for (size_t size = 0; begin + size <= text.size(); ++size) {
      const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(text.substr(begin, size));
      EXPECT_TRUE(plan.ok() ? plan->replicas() == 3 : !plan.status().message().empty());
    }
  }
}

}  // namespace
}  // namespace bramah::lab
