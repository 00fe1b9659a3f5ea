#include "sim/record/record.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/record/focus.h"
#include "sim/record/recording_json.h"

namespace bramah::sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

v1::Plan FrozenClockPlan() {
  std::stringstream text;
  text << std::ifstream("testdata/plans/frozen_clock.plan").rdbuf();
  return ParsePlan(text.str()).value();
}

v1::Plan ShortSwarmPlan(uint64_t seed) {
  PlanOptions options;
  options.duration = 15 * kSecond;
  return MakePlan(seed, options).value();
}

// Of exclusive beliefs in one permit of one lock.
int OverlappingBeliefs(const Recording& recording) {
  int overlaps = 0;
  for (const RecordedBelief& a : recording.beliefs) {
    for (const RecordedBelief& b : recording.beliefs) {
      const bool conflict = &a < &b && a.path == b.path && a.permit == b.permit && !a.shared && !b.shared;
      overlaps += conflict && a.from < b.to && b.from < a.to ? 1 : 0;
    }
  }
  return overlaps;
}

TEST(RecordTest, ChangesNoTraceHashAndShowsOneBelieverInCorrectRuns) {
  size_t beliefs = 0;
  for (uint64_t seed = 0; seed < 12; ++seed) {
    const v1::Plan plan = ShortSwarmPlan(seed);
    const Recording recording = RecordRun(plan, {});
    EXPECT_EQ(recording.result.trace_hash, RunPlan(plan).trace_hash) << seed;
    if (recording.result.excuses.undetectable_mistakes > 0) continue;  // a forked cell has two holders
    EXPECT_EQ(OverlappingBeliefs(recording), 0) << seed;
    beliefs += recording.beliefs.size();
  }
  EXPECT_GT(beliefs, 50U);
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

TEST(RecordTest, SaysWhatItLeavesOutOfALargeRecording) {
  const Recording recording = RecordRun(ShortSwarmPlan(7), {});
  const nlohmann::ordered_json json = RecordingJson(recording, 40);
  EXPECT_EQ(json["left_out"].size(), 6U) << json["left_out"];
  EXPECT_LE(json["story"].size(), 10U);
  EXPECT_EQ(json["steps"]["gaps"].size(), 320U);
}

}  // namespace
}  // namespace bramah::sim
