#include "sim/record/record.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/record/call_recorder.h"
#include "sim/record/focus.h"
#include "sim/record/recording_json.h"
#include "sim/record/testing/recorded_runs.h"
#include "sim/trace/service_call.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

v1::Plan FrozenClockPlan() {
  std::stringstream text;
  text << std::ifstream("testdata/plans/frozen_clock.plan").rdbuf();
  return ParsePlan(text.str()).value();
}

// Three replicas and two clients for 8 s, with `items`.
v1::Plan PlanOfThreeWith(const std::string& items) {
  return ParsePlan(
             "version: 1 duration_ns: 8000000000 replicas: 3 clients: 2 network { delay_min_ns: 100000 delay_max_ns: 1000000 } " +
             items)
      .value();
}

std::string ReasonsOf(const Focus& focus) {
  std::string text;
  for (const StoryLine& line : focus.reasons) text += line.text + "\n";
  return text;
}

TEST(RecordTest, TheLanesOfAProcessNameItsRegion) {
  const auto json = RecordingJson(RecordRun(PlanOfThreeWith(R"(region { name: "<b>\"west" process: "r2" })"), {}), 1'000);
  int named = 0;
  for (const auto& lane : json["lanes"]) {
    EXPECT_EQ(lane.value("region", ""), lane["process"] == "r2" ? "<b>\"west" : "");
    named += lane.contains("region") ? 1 : 0;
  }
  EXPECT_GT(named, 0);
}

TEST(RecordTest, ABeliefEndsWithTheLeaseThoughThePausedClientTakesNoStep) {
  v1::Plan plan = FrozenClockPlan();
  plan.mutable_fault(0)->set_kind(v1::Fault::PAUSE);
  const Recording recording = RecordRun(plan, {});
  ASSERT_EQ(recording.beliefs.size(), 2U);
  EXPECT_GT(recording.beliefs[0].to, 5 * kSecond);
  EXPECT_LT(recording.beliefs[0].to, recording.beliefs[1].from);
}

TEST(RecordTest, OpensAtTwoBelieversAndSaysWhy) {
  RunOptions options;
  options.judge_beliefs = true;
  const Recording recording = RecordRun(FrozenClockPlan(), options);
  EXPECT_EQ(OverlappingBeliefs(recording), 1);
  EXPECT_EQ(recording.focus.cursor, recording.result.violations.at(0).at);
  EXPECT_EQ(recording.focus.path, "/l");
  EXPECT_THAT(recording.focus.actors, ElementsAre(4, 3));
  std::vector<std::string> reasons;
  reasons.reserve(recording.focus.reasons.size());
  for (const StoryLine& line : recording.focus.reasons) reasons.push_back(line.text);
  EXPECT_THAT(reasons, Contains(HasSubstr("FREEZE_CLOCK c1")));
  EXPECT_THAT(reasons, Contains("the cell grants /l to c2"));
  const nlohmann::ordered_json json = RecordingJson(recording, 100'000);
  EXPECT_EQ(json["lanes"][0]["group"], "/l");
  EXPECT_TRUE(json["left_out"].empty());
}

TEST(RecordTest, ShowsEachItemOfASmallPlanTheResourceAndTheWitnesses) {
  const v1::Plan plan = ParsePlan(R"(version: 1 duration_ns: 60000000000 replicas: 1 clients: 3 no_fencing: true
      clock { process: "c3" drift_ppm: 500 }
      operation { kind: LOCK client: "c1" path: "/l" at_ns: 1000000000 hold_ns: 5000000000 fenced: true }
      operation { kind: LOCK client: "c2" path: "/l" at_ns: 2000000000 fenced: true }
      fault { kind: SLOW_DISK process: "r1" amount: 2000000 }
      fault { kind: PAUSE process: "c1" at_ns: 3000000000 for_ns: 40000000000 })")
                            .value();
  const nlohmann::ordered_json page = RecordingJson(RecordRun(plan, {}), 100'000);
  EXPECT_EQ(page["violation"]["checker"], "sequencer.fencing");
  for (const char* reason : {"ignores fencing tokens", "c3 runs 0.05 % fast", "c1 begins LOCK /l for 5s", "c2 begins LOCK /l",
                             "SLOW_DISK r1 by 0.002s", "PAUSE c1", "accepts a request of c1", "witness: the cell invalidates"})
    EXPECT_THAT(page["reasons"].dump(), HasSubstr(reason));
  for (const char* lane : {"0.05 % fast", "c1 at the resource", "uncommitted"})
    EXPECT_THAT(page["lanes"].dump(), HasSubstr(lane));
}

TEST(RecordTest, AWitnessIsShownAlthoughTheMessageNamesNothing) {
  Recording recording = RecordRun(ShortSwarmPlan(7), {});
  const Witness witness{5, Subject::Replica(1), "grants generation 281474976710666"};
  recording.result.violations = {{"state.digest", 9 * kSecond, "lost", {}, {witness}}};
  const Focus focus = FocusOf(recording);
  EXPECT_THAT(focus.actors, ElementsAre(0));
  EXPECT_THAT(focus.reasons, Contains(testing::Field(&StoryLine::text, "witness: r1 grants generation 1.10")));
  EXPECT_LE(focus.from, 5);
}

TEST(RecordTest, FollowsMessagesToTheirFatesAndStepsToTheirCauses) {
  const Recording recording = RecordRun(FrozenClockPlan(), {}, 6 * kSecond);
  const auto count = [&](MessageFate fate) {
    return std::count_if(recording.messages.begin(), recording.messages.end(), [fate](const auto& m) { return m.fate == fate; });
  };
  EXPECT_GT(count(MessageFate::kCut), 0);
  EXPECT_GT(count(MessageFate::kDelivered), 100);
  EXPECT_TRUE(std::any_of(recording.messages.begin(), recording.messages.end(), [](const auto& m) { return m.left > m.sent; }))
      << "an acknowledgement waits for the disk";
  ASSERT_EQ(recording.first_detailed, 0U);
  for (const StepDetail& detail : recording.details) {
    if (!detail.text.input.starts_with("deliver AppendReply")) continue;
    EXPECT_THAT(recording.details.at(detail.cause).text.effects, Contains(HasSubstr("send AppendReply")));
  }
}

TEST(RecordTest, OpensAtTheCallsThatContradictEachOther) {
  Recording recording = RecordRun(FrozenClockPlan(), {});
  const auto is_acquire = [](const RecordedCall& call) { return call.kind == v1::ACQUIRE; };
  const RecordedCall call = *std::find_if(recording.calls.begin(), recording.calls.end(), is_acquire);
  const std::string message = "/l: c1 call " + std::to_string(call.id.value()) + " (present) matches no state";
  recording.result.violations = {{"history.linearizable", recording.result.simulated, message}};
  const Focus focus = FocusOf(recording);
  EXPECT_EQ(focus.cursor, call.to);
  EXPECT_EQ(focus.calls.size(), 1U);
  EXPECT_THAT(focus.reasons, Contains(testing::Field(&StoryLine::text, HasSubstr("ACQUIRE /l returns OK"))));
}

TEST(RecordTest, NoTimelineHasRawText) {
  const auto raw = testing::ContainsRegex("kind: |_ns| [{]|: true|: END_|call [0-9]{5}| [0-9]{9}");
  RunOptions options;
  options.timeline_has_calls = true;
  std::string all;
  options.timeline = [&all](Time, const std::string& line) { all += line + "\n"; };
  for (uint64_t seed = 0; seed < 12; ++seed) {
    v1::Plan plan = Expand(ShortSwarmPlan(seed));
    RunPlan(plan, options);
    // Only a small plan has lines for its operations, so one of each kind is kept.
    std::map<int, v1::Operation> kinds;
    for (const v1::Operation& operation : plan.operation()) kinds[operation.kind()] = operation;
    plan.clear_operation();
    plan.clear_fault();
    plan.clear_clock();
    for (const auto& [kind, operation] : kinds) *plan.add_operation() = operation;
    RunPlan(plan, options);
  }
  std::istringstream lines(all);
  for (std::string line; std::getline(lines, line);) ASSERT_THAT(line, Not(raw));
  for (const char* words : {"has asked for the transfer of leadership to r", ", lock delay ", " call 2 ", " is a learner"})
    EXPECT_NE(all.find(words), all.npos) << words;
}

TEST(RecordTest, ListsTheWrittenItemsButNotTheOperationsOfAWorkload) {
  v1::Plan plan = PlanOfThreeWith(R"(workload { kind: LOCK clients: 2 every_ns: 100000000 paths: 1 }
      operation { kind: SET client: "c1" path: "/a" at_ns: 3000000000 value: "red" }
      fault { kind: DROP message: "AppendReply" from: "r1" to: "r2" at_ns: 4000000000 for_ns: 1000000000 }
      fault { kind: CRASH_PROCESS process: "master" at_ns: 6000000000 })");
  const Recording written = RecordRun(plan, {});
  for (const char* reason : {"workload: 2 clients begin LOCK every 0.1s", "c1 begins SET /a, value \"red\"",
                             "DROP of AppendReply from r1 to r2", "became leader"})
    EXPECT_THAT(ReasonsOf(written.focus), HasSubstr(reason));
  EXPECT_THAT(ReasonsOf(written.focus), Not(HasSubstr("begins LOCK")));
  EXPECT_THAT(ReasonsOf(written.focus), Not(HasSubstr("changes the members")));
  EXPECT_THAT(RecordingJson(written, 100'000)["lanes"].dump(), HasSubstr("AppendReply dropped to r2"));

  plan = Expand(plan);
  plan.set_expect_checker("lock.fifo");
  EXPECT_THAT(RecordRun(plan, {}).story, Not(Contains(testing::Field(&StoryLine::text, testing::StartsWith("operation: ")))));
}

TEST(RecordTest, ShowsTheRemovalOfALockAmongManyOtherCalls) {
  v1::Plan plan = PlanOfThreeWith(R"(workload { kind: GET clients: 2 every_ns: 20000000 prefix: "l" }
      operation { kind: LOCK client: "c1" path: "/l0" at_ns: 2000000000 hold_ns: 5000000000 }
      operation { kind: REMOVE client: "c2" path: "/l0" at_ns: 3000000000 })");
  Recording recording = RecordRun(Expand(plan), {});
  for (const char* checker : {"lock.two_believers", "cache.no_stale_read"}) {
    recording.result.violations = {{checker, 4 * kSecond, "c1 is wrong about /l0"}};
    recording.focus = FocusOf(recording);
    EXPECT_THAT(ReasonsOf(recording.focus), testing::ContainsRegex("c2 call [0-9]+ DELETE /l0 returns OK")) << checker;
    EXPECT_TRUE(recording.focus.shows_calls);
    EXPECT_LT(recording.focus.from, 3 * kSecond);
  }
}

TEST(RecordTest, OpensAtTheCallsOfAServiceThatContradictEachOther) {
  Recording recording;
  recording.of_service = true;
  recording.processes = {"c1", "c2"};
  CallRecorder recorder(&recording);
  Time now = 0;
  for (const ServiceCall& call : std::vector<ServiceCall>{{1, ServiceCall::kBegins, "k"},
                                                          {1, ServiceCall::kWrites, "a"},
                                                          {1, ServiceCall::kWritten, ""},
                                                          {2, ServiceCall::kBegins, "k"},
                                                          {2, ServiceCall::kRead, "b"},
                                                          {3, ServiceCall::kBegins, "other"},
                                                          {3, ServiceCall::kRead, "b"}}) {
    recording.story.push_back({now += kSecond, call.Text()});
    recorder.ServiceDid(now, call.number % 2, call.Text());
  }
  for (const char* message : {"k: c1 call 2 (read) comes after c2 call 1 (write)", "k: 'b' was read but never written"}) {
    recording.result.violations = {{"service.promise", 60 * kSecond, message}};
    const Focus focus = FocusOf(recording);
    EXPECT_EQ(focus.cursor, 5 * kSecond) << message;
    EXPECT_EQ(ReasonsOf(focus), "c2 call 1 write 'a' on k returns OK\nc1 call 2 read on k returns 'b'\n");
  }
}

TEST(RecordTest, OpensInALongOutageAndNamesItsFault) {
  for (const bool small : {true, false}) {
    v1::Plan plan = PlanOfThreeWith(R"(workload { kind: SET clients: 1 every_ns: 300000000 }
        fault { kind: CUT from: "r*" to: "r*" at_ns: 3000000000 for_ns: 12000000000 })");
    plan.set_duration_ns(20 * kSecond);
    const Recording recording = RecordRun(small ? plan : Expand(plan), {});
    EXPECT_EQ(recording.small_plan, small);
    EXPECT_EQ(recording.outage.length(), recording.result.longest_outage);
    EXPECT_THAT(recording.focus.cursor, testing::AllOf(testing::Gt(4 * kSecond), testing::Lt(15 * kSecond)));
    EXPECT_THAT(ReasonsOf(recording.focus), HasSubstr("CUT from r* to r*"));
    EXPECT_THAT(RecordingJson(recording, 100)["long_outage"].get<std::string>(), testing::StartsWith("no master for 1"));
  }
  EXPECT_EQ(LongOutageText(kLongOutage - 1), "");
}

TEST(RecordTest, OpensWhereAnExpectationFailed) {
  const std::tuple<const char*, Time, Time> cases[] = {
      {R"(expect { event: "BecameLeader" since_ns: 2000000000 until_ns: 3000000000 })", 3 * kSecond, 3 * kSecond},
      {R"(expect { state: "r1.commit < 2" at_ns: 4000000000 })", 4 * kSecond, 4 * kSecond},
      {R"(operation { kind: GET client: "c2" path: "/none" at_ns: 2000000000 expect: "BUSY" })", 2 * kSecond,
       2'100 * kMillisecond},
      {"expect { outage_max_ns: 1000000 }", 6 * kSecond, 7 * kSecond}};
  for (const auto& [expectation, earliest, latest] : cases) {
    const v1::Plan plan = PlanOfThreeWith(expectation + std::string(R"(workload { kind: SET clients: 1 every_ns: 200000000 }
        fault { kind: CRASH_PROCESS process: "master" at_ns: 6000000000 })"));
    for (const v1::Plan& form : {plan, Expand(plan)}) {
      const Recording recording = RecordRun(form, {});
      const Focus& focus = recording.focus;
      EXPECT_EQ(recording.result.violations.at(0).checker, "plan.expectation");
      EXPECT_THAT(focus.cursor, testing::AllOf(testing::Ge(earliest), testing::Le(latest))) << expectation;
      EXPECT_TRUE(focus.from < focus.cursor && focus.cursor < focus.to) << expectation;
    }
  }
}

TEST(RecordTest, NamesTheStepInWhichAnAssertionFailed) {
  struct Failing : Observer {
    void Attached(const World& attached) override { world = &attached; }
    void Stepping(ProcessId, const Node&, const Input& input) override {
      BRAMAH_CHECK(world->now() < 3 * kSecond || InputName(input) != "AppendReply");
    }
    const World* world = nullptr;
  } failing;
  RunOptions options;
  options.observers = {&failing};
  const Recording recording = RecordRun(PlanOfThreeWith(""), options);
  EXPECT_EQ(recording.result.violations.at(0).checker, "core.check");
  EXPECT_EQ(recording.focus.actors.size(), 1U);
  EXPECT_THAT(ReasonsOf(recording.focus),
              testing::ContainsRegex("handles: AppendRequest from r.\nr. does not finish its step: AppendReply from r.\n$"));
}

TEST(RecordTest, KeepsTheDamageThatHaltedAReplicaAmongLaterFaults) {
  std::string faults = R"(fault { kind: BIT_FLIP process: "r3" at_ns: 3000000000 amount: 3 })";
  for (int i = 0; i < 30; ++i) faults += R"(fault { kind: SLOW_DISK process: "r3" amount: 1000 at_ns: 4000000000 for_ns: 1000 })";
  Recording recording = RecordRun(PlanOfThreeWith(faults), {});
  recording.result.violations = {{"cause.halt", 6 * kSecond, "r3 halted"}};
  EXPECT_THAT(ReasonsOf(FocusOf(recording)), HasSubstr("BIT_FLIP r3"));
}

TEST(RecordTest, NumbersStepsFromOneAlsoInAWindow) {
  struct Counter : Observer {
    void Attached(const World&) override { steps.clear(); }
    void Stepped(Time at, ProcessId process, const Node&, const Input& input, const Effects&) override {
      steps.push_back({at, process, InputName(input)});
    }
    std::vector<std::tuple<Time, ProcessId, std::string>> steps;
  } counter;
  RunOptions options;
  options.observers = {&counter};
  const v1::Plan plan = PlanOfThreeWith("workload { kind: SET clients: 2 every_ns: 10000000 }");
  const nlohmann::ordered_json steps = RecordingJson(RecordRun(plan, options, 6 * kSecond), 1'000)["steps"];
  const size_t first = steps["first"];
  ASSERT_GT(first, 1U);
  int64_t micros = 0;
  for (size_t i = 0; i < steps["gaps"].size(); ++i) {
    const auto& [at, process, input] = counter.steps.at(first + i - 1);
    ASSERT_EQ(micros += steps["gaps"][i].get<int64_t>(), at / kMicrosecond);
    ASSERT_EQ(steps["processes"][i].get<ProcessId>(), process);
  }
  size_t replies = 0;
  for (size_t i = 0; i < steps["details"].size(); ++i) {
    if (!steps["details"][i][0].get<std::string>().starts_with("deliver AppendReply")) continue;
    ++replies;
    ASSERT_EQ(std::get<2>(counter.steps.at(steps["first_detailed"].get<size_t>() + i - 1)), "AppendReply");
    ASSERT_THAT(std::get<2>(counter.steps.at(steps["details"][i][2].get<size_t>() - 1)), testing::AnyOf("AppendRequest", "disk"));
  }
  EXPECT_GT(replies, 0U);
}

TEST(RecordTest, SaysWhatItLeavesOutOfALargeRecording) {
  const Recording recording = RecordRun(ShortSwarmPlan(7), {});
  const nlohmann::ordered_json json = RecordingJson(recording, 40);
  EXPECT_EQ(json["left_out"].size(), 6U) << json["left_out"];
  EXPECT_LE(json["story"].size(), 10U);
  EXPECT_EQ(json["steps"]["gaps"].size(), 320U);
}

}  // namespace
}  // namespace bramah::sim
