#include "sim/diff/trace_diff.h"

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "sim/trace/part_text.h"
#include "sim/world/observer.h"

namespace bramah::sim {
namespace {

constexpr char kOldTraceHeader[] = "{\"format\":\"bramah-trace\",\"version\":1}\n";

TraceReader ReaderOfText(std::string text, size_t piece = 7) {
  return TraceReader([text = std::move(text), piece, at = size_t{0}]() mutable {
    std::string next = text.substr(at, piece);
    at += next.size();
    return next;
  });
}

// The number of steps in `text`, and its end.
std::pair<uint64_t, TraceEnd> ReadWholeTrace(const std::string& text) {
  TraceReader trace = ReaderOfText(text);
  while (trace.Next()) continue;
  return {trace.steps(), trace.end()};
}

// A step of release 0.4. Single quotes become double ones.
std::string OldStep(const std::string& process, const std::string& input, const std::string& effects = "", int at = 0) {
  return absl::StrReplaceAll(
      absl::StrCat("{'at_ns':", at, ",'process':'", process, "','input':", input, ",'effects':[", effects, "]}\n"),
      {{"'", "\""}});
}

std::string WithFields(std::string step, const std::string& fields) { return step.insert(step.size() - 2, fields); }

std::string TraceOfSeed(uint64_t seed, RunOptions options = {}) {
  PlanOptions shape;
  shape.duration = 3 * kSecond;
  shape.clients = 3;
  shape.profile = "failover";
  std::string text;
  options.trace = [&text](const std::string& line) { absl::StrAppend(&text, line, "\n"); };
  RunPlan(MakePlan(seed, shape).value(), options);
  return text;
}

TraceDiff DiffOfTexts(const std::string& a, const std::string& b) {
  TraceReader first = ReaderOfText(a);
  TraceReader second = ReaderOfText(b);
  return DiffTraces(first, second);
}

TEST(TraceReaderTest, ATraceThatIsCutAtAnyByteIsTruncated) {
  const std::string boot = OldStep("r1", "'boot'");
  const std::string text = WithFields(kOldTraceHeader, R"(,"marks_last":true)") + WithFields(boot, R"(,"step":1)") +
                           WithFields(boot, R"(,"step":2,"last":true)");
  for (size_t size = 1; size < text.size() - 1; ++size)
    EXPECT_EQ(ReadWholeTrace(text.substr(0, size)).second, TraceEnd::kTruncated) << size;
  for (const char* end : {"\n", "\r\n", "\r", "\n\n"})
    EXPECT_EQ(ReadWholeTrace(absl::StrReplaceAll(text, {{"\n", end}})), std::pair(uint64_t{2}, TraceEnd::kWhole));
  EXPECT_EQ(ReadWholeTrace(text.substr(0, text.size() - 1)).second, TraceEnd::kWhole);
}

TEST(TraceReaderTest, SaysWhyItStops) {
  const std::string boot = OldStep("r1", "'boot'");
  const std::string begun = kOldTraceHeader + boot;
  const std::map<std::string, TraceEnd> ends = {
      {"", TraceEnd::kNoTrace},
      {boot, TraceEnd::kNoTrace},
      {std::string(100'000, '{'), TraceEnd::kNoTrace},
      {R"({"format":"bramah-trace","version":2})", TraceEnd::kTooNew},
      {kOldTraceHeader, TraceEnd::kTruncated},
      {begun, TraceEnd::kUnmarked},
      {begun + "{\"at", TraceEnd::kTruncated},
      {begun + "{\"at\n" + boot, TraceEnd::kDamaged},
      {begun + begun, TraceEnd::kDamaged},
      {begun + OldStep("r1", "7"), TraceEnd::kDamaged},
      {begun + OldStep("r1", "'boot'", "7"), TraceEnd::kDamaged},
      {begun + OldStep("r1", "'boot'", "", -1), TraceEnd::kDamaged},
      {begun + OldStep("r1", "'boot','a':" + std::string(100'000, '[') + std::string(100'000, ']')), TraceEnd::kDamaged},
      {begun + WithFields(boot, R"(,"step":3)"), TraceEnd::kDamaged},
      {begun + WithFields(boot, R"(,"last":true)") + boot, TraceEnd::kDamaged},
  };
  for (const auto& [text, end] : ends) EXPECT_EQ(ReadWholeTrace(text).second, end) << text.substr(0, 200);
}

TEST(TraceReaderTest, ARunThatWasStoppedHasNoLastStep) {
  RunOptions options;
  options.proceed = [](uint64_t number) { return number < 50; };
  EXPECT_EQ(ReadWholeTrace(TraceOfSeed(1, options)).second, TraceEnd::kTruncated);
}

TEST(DiffTracesTest, NamesThePartThatDiffersAndPointsAtIt) {
  const std::string send = "{'effect':'send','conn':1,'message':'M','body':'" + std::string(400, 'x');
  const std::string step = OldStep("r1", "'boot'", send + "1'}");
  const std::map<std::string, std::string> others = {
      {"process", OldStep("r2", "'clock'")},
      {"input", OldStep("r1", "'clock'", "", 5)},
      {"time", OldStep("r1", "'boot'", "", 5)},
      {"effect 1", OldStep("r1", "'boot'", send + "2'}")},
      {"effect 2", OldStep("r1", "'boot'", send + "1'},{'effect':'listen'}")},
  };
  for (const auto& [part, other] : others) {
    const TraceDiff diff = DiffOfTexts(kOldTraceHeader + step + step + step, kOldTraceHeader + step + other + step);
    EXPECT_EQ(diff.equal_steps, 1U);
    EXPECT_EQ(diff.part, part);
    const auto& [a, b] = diff.sides;
    EXPECT_EQ(a.excerpt.substr(0, diff.column), b.excerpt.substr(0, diff.column));
    EXPECT_NE(a.excerpt.at(diff.column), b.excerpt.at(diff.column));
  }
}

TEST(DiffTracesTest, IgnoresTheFieldsThatEarlierReleasesLack) {
  const std::string step = OldStep("r1", "'boot'");
  const TraceDiff diff = DiffOfTexts(kOldTraceHeader + step, kOldTraceHeader + WithFields(step, R"(,"step":1,"last":true)"));
  EXPECT_EQ(diff.equal_steps, 1U);
  EXPECT_TRUE(diff.equal());
}

// Returns `trace` with sorted keys. `indent` is as for dump: -1 keeps each object on one line.
std::string WithSortedKeys(const std::string& trace, int indent = -1) {
  std::string sorted;
  for (const absl::string_view line : absl::StrSplit(trace, '\n', absl::SkipEmpty())) {
    absl::StrAppend(&sorted, nlohmann::json::parse(line).dump(indent), "\n");
  }
  return sorted;
}

std::vector<std::string> RespeltTraces(const std::string& trace) {
  return {WithSortedKeys(trace), WithSortedKeys(trace, 2), absl::StrReplaceAll(WithSortedKeys(trace, 0), {{"\n", "\r\n"}}),
          " \n" + absl::StrReplaceAll(trace, {{"\n", " \n\t\n  "}, {",\"effects\":", " , \"effects\" : "}})};
}

// Returns the trace of a short run without faults.
std::string TraceOfShortRun(const std::string& knobs) {
  std::string text;
  RunOptions options;
  options.trace = [&text](const std::string& line) { absl::StrAppend(&text, line, "\n"); };
  RunPlan(ParsePlan("version: 1 duration_ns: 500000000 replicas: 3 clients: 1 knobs {" + knobs + "}").value(), options);
  return text;
}

// Returns all that `sim diff` would print of a difference.
std::string TextOfDifference(const TraceDiff& diff) {
  std::string text = absl::StrCat(diff.equal_steps, " ", diff.part, " ", diff.column);
  for (const TraceDiff::Side& side : diff.sides) {
    std::vector<TracedStep> steps = {side.step.value()};
    for (const StepCause& cause : side.causes) steps.push_back(cause.step);
    absl::StrAppend(&text, "\n", side.excerpt);
    for (const TracedStep& step : steps) absl::StrAppend(&text, "\n", step.number, step.input, absl::StrJoin(step.effects, "|"));
  }
  return text;
}

TEST(DiffTracesTest, IgnoresTheOrderOfKeysAndSpacing) {
  const std::string trace = TraceOfShortRun("");
  const uint64_t steps = ReadWholeTrace(trace).first;
  for (const std::string& respelt : RespeltTraces(trace)) {
    EXPECT_EQ(ReadWholeTrace(respelt), std::pair(steps, TraceEnd::kWhole));
    EXPECT_EQ(DiffOfTexts(trace, respelt).equal_steps, steps);
    EXPECT_EQ(ReadWholeTrace(respelt.substr(0, respelt.size() - 20)), std::pair(steps - 1, TraceEnd::kTruncated));
  }
}

TEST(DiffTracesTest, ExplainsADifferenceAlikeInEverySpelling) {
  const std::string a = TraceOfShortRun("");
  const std::string b = TraceOfShortRun("no_pre_vote: true");
  const TraceDiff diff = DiffOfTexts(a, b);
  ASSERT_FALSE(diff.sides[1].causes.empty());
  const std::string expected = TextOfDifference(diff);
  for (const std::string& respelt : RespeltTraces(a)) EXPECT_EQ(TextOfDifference(DiffOfTexts(respelt, b)), expected);
  for (const std::string& respelt : RespeltTraces(b)) EXPECT_EQ(TextOfDifference(DiffOfTexts(a, respelt)), expected);
}

TEST(DiffTracesTest, ComparesUnknownFieldsAtEveryDepth) {
  const std::map<std::string, std::string> parts = {
      {"'y':[{'b':2,'a':1},3],'x':0", ""},        {"'y':[{'b':1,'a':2},3],'x':0", "effect 1"},
      {"'x':0,'y':[3,{'a':1,'b':2}]", "effect 1"}, {"'x':0,'y':[{'a':1,'c':2},3]", "effect 1"},
      {"'x':0,'y':[{'a':1,'b':2}]", "effect 1"},   {"'x':0,'y':[{'a':1,'b':2},3],'z':0", "effect 1"},
  };
  const auto trace = [](const std::string& fields) { return kOldTraceHeader + OldStep("r1", "'boot'", "{" + fields + "}"); };
  for (const auto& [fields, part] : parts) {
    EXPECT_EQ(DiffOfTexts(trace("'x':0,'y':[{'a':1,'b':2},3]"), trace(fields)).part, part) << fields;
  }
}

TEST(TracedStepTest, ShowsFieldsInTheOrderInWhichTheSimulatorWritesThem) {
  TraceReader trace = ReaderOfText(TraceOfSeed(1), 1 << 16);
  while (trace.Next()) {
    std::vector<std::string> effects;
    for (const nlohmann::ordered_json& effect : trace.step()["effects"]) effects.push_back(PartText(effect));
    nlohmann::ordered_json input = trace.step();
    for (const char* other : {"at_ns", "process", "effects"}) input.erase(other);
    const TracedStep shown = TracedStepOf(trace.steps(), trace.step());
    ASSERT_EQ(shown.input, PartText(input));
    ASSERT_EQ(shown.effects, effects);
  }
}

TEST(RecentStepsTest, FollowsCausesBackUntilTheyAreForgotten) {
  const std::vector<std::string> steps = {
      OldStep("r1", "'boot'", "{'effect':'connect','conn':1}"),
      OldStep("r1", "'up','conn':1", "{'effect':'arm','name':'election'}"),
      OldStep("r2", "'boot'", "{'effect':'arm','name':'election'},{'effect':'disk','lane':'log','ticket':1}"),
      OldStep("r1", "'timer','name':'election'", "{'effect':'listen'},{'effect':'disk','lane':'log','ticket':1}"),
      OldStep("r1", "'disk','lane':'log','ticket':1")};
  const auto causes = [&steps](size_t bytes, size_t levels) {
    TraceReader trace = ReaderOfText(absl::StrCat(kOldTraceHeader, steps[0], steps[1], steps[2], steps[3], steps[4]));
    RecentSteps recent(bytes);
    while (trace.Next() && trace.steps() < steps.size()) recent.Add(trace);
    std::string found;
    for (const StepCause& cause : recent.CausesOf(trace.step(), levels))
      absl::StrAppend(&found, cause.step.number, "/", cause.effect, " ");
    return found;
  };
  EXPECT_EQ(causes(10'000, 9), "4/1 2/0 1/0 ");
  EXPECT_EQ(causes(10'000, 1), "4/1 ");
  EXPECT_EQ(causes(steps[1].size() + steps[2].size() + steps[3].size(), 9), "4/1 2/0 ");
}

// Knows from the world which step sent the message that each step takes.
struct TrueSenders : Observer {
  void Sent(Time, MessageId id, ProcessId, ProcessId, MessageKind, size_t) override { sent_in[id] = steps; }
  void Fared(Time, MessageId id, MessageFate fate) override {
    if (fate == MessageFate::kDelivered) delivered = id;
  }
  void Stepped(Time, ProcessId, const Node&, const Input& input, const Effects&) override {
    ++steps;
    if (std::holds_alternative<Deliver>(input)) senders[steps] = sent_in[delivered];
  }

  uint64_t steps = 0;
  MessageId delivered = 0;
  std::map<MessageId, uint64_t> sent_in;
  std::map<uint64_t, uint64_t> senders;
};

TEST(RecentStepsTest, ASenderThatIsCertainIsTheTrueOne) {
  size_t messages = 0;
  size_t certain = 0;
  for (uint64_t seed = 0; seed < 3; ++seed) {
    TrueSenders truth;
    RunOptions options;
    options.observers = {&truth};
    TraceReader trace = ReaderOfText(TraceOfSeed(seed, options), 1 << 16);
    for (RecentSteps recent(SIZE_MAX); trace.Next() && trace.steps() < 2'000; recent.Add(trace)) {
      if (!truth.senders.contains(trace.steps())) continue;
      const std::vector<StepCause> causes = recent.CausesOf(trace.step(), 1);
      ASSERT_EQ(causes.size(), 1U) << trace.line();
      ++messages;
      if (!causes[0].certain) continue;
      ++certain;
      EXPECT_EQ(causes[0].step.number, truth.senders[trace.steps()]) << "seed " << seed << ": " << trace.line();
    }
  }
  EXPECT_GT(certain, messages * 3 / 4);
}

}  // namespace
}  // namespace bramah::sim
