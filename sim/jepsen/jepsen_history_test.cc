#include "sim/jepsen/jepsen_history.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

// A checker that knows only the text, and the models cas-register and mutex as Knossos has them.
class OutsideChecker {
 public:
  explicit OutsideChecker(const std::string& text) {
    std::map<std::string, std::pair<std::string, size_t>> running;  // A process stays here after :info.
    size_t index = 0;
    for (const std::string& line : std::vector<std::string>(absl::StrSplit(text, '\n', absl::SkipEmpty()))) {
      const auto field = [&line](const std::string& name, const std::string& next) {
        const size_t from = line.find(name + " ") + name.size() + 1;
        return line.substr(from, line.find(", " + next + " ", from) - from);
      };
      const std::string process = field(":process", ":type");
      const std::string type = field(":type", ":f");
      const std::string key = field(":key", ":value");
      EXPECT_EQ(field(":index", ":time"), std::to_string(index++));
      EXPECT_EQ(running.contains(process), type != ":invoke") << line;
      if (type == ":invoke") {
        running[process] = {key, calls_[key].size()};
        calls_[key].push_back({field(":f", ":key"), field(":value", ":client"), index});
        continue;
      }
      Call& call = calls_[running[process].first].at(running[process].second);
      ++counts[type + " " + call.function];
      call.failed = type == ":fail";
      if (type == ":ok") call.completed = index;
      if (type == ":ok" && call.function == ":read") call.value = field(":value", ":client");
      EXPECT_EQ(call.value, field(":value", ":client")) << line;
      if (type != ":info") running.erase(process);
    }
  }

  // Returns the keys whose history is not linearizable. An indeterminate write that nobody has seen does not matter.
  std::vector<std::string> Rejected() {
    std::vector<std::string> keys;
    for (auto& [key, calls] : calls_) {
      std::erase_if(calls, [](const Call& call) { return call.failed; });
      std::set<std::string> seen;
      for (const Call& call : calls) seen.insert(call.function == ":read" ? call.value : call.Pair().first);
      std::erase_if(calls, [&seen](const Call& call) {
        return call.completed == SIZE_MAX && call.value != "nil" && !seen.contains(call.Pair().second);
      });
      std::vector<bool> done(calls.size());
      tried_.clear();
      if (!Search(calls, done, ":absent")) keys.push_back(key);
      EXPECT_LE(tried_.size(), 100'000U) << "the search gave up on " << key;
    }
    return keys;
  }

  std::map<std::string, int> counts;  // by type and function

 private:
  struct Call {
    std::string function;
    std::string value;
    size_t invoked = 0;
    size_t completed = SIZE_MAX;
    bool failed = false;

    // The value that a write or a cas needs, and the one that it leaves. No simulated client writes a blank.
    std::pair<std::string, std::string> Pair() const {
      if (function != ":cas") return {"", value};
      return absl::StrSplit(value.substr(1, value.size() - 2), ' ');
    }
  };

  // A mutex is :absent while it is free.
  static std::optional<std::string> After(const std::string& state, const Call& call) {
    if (call.function == ":write") return call.value;
    if (call.function == ":read" && call.value == state) return state;
    if (call.function == ":cas" && call.Pair().first == state) return call.Pair().second;
    if (call.function == ":acquire" && state == ":absent") return "held";
    if (call.function == ":release" && state == "held") return ":absent";
    return std::nullopt;
  }

  bool Search(const std::vector<Call>& calls, std::vector<bool>& done, const std::string& state) {
    size_t due = SIZE_MAX;
    for (size_t i = 0; i < calls.size(); ++i) due = done[i] ? due : std::min(due, calls[i].completed);
    if (due == SIZE_MAX) return true;
    if (tried_.size() > 100'000 || !tried_.emplace(done, state).second) return false;
    std::set<std::pair<size_t, size_t>> ready;  // by completion
    for (size_t i = 0; i < calls.size() && calls[i].invoked < due; ++i) {
      if (done[i] || !After(state, calls[i]).has_value()) continue;
      if (calls[i].function == ":read") ready.clear();  // A read that fits now never needs to wait.
      ready.emplace(calls[i].completed, i);
      if (calls[i].function == ":read") break;
    }
    std::set<std::string> alike;  // Of equal calls, the most urgent is as good as any.
    for (const auto& [completed, i] : ready) {
      if (!alike.insert(calls[i].function + calls[i].value).second) continue;
      done[i] = true;
      if (Search(calls, done, *After(state, calls[i]))) return true;
      done[i] = false;
    }
    return false;
  }

  std::map<std::string, std::vector<Call>> calls_;
  std::set<std::pair<std::vector<bool>, std::string>> tried_;
};

struct WrittenHistory {
  std::string text;
  std::vector<std::string> omissions;
};

WrittenHistory JepsenHistoryOf(const v1::Plan& plan) {
  JepsenHistory history;
  RunOptions options;
  options.observers = {&history};
  EXPECT_EQ(RunPlan(plan, options).verdict, Verdict::kOk);
  return {history.Text(), history.Omissions()};
}

// Times in `items` are written in seconds, as 2s.
WrittenHistory JepsenHistoryOf(const std::string& items) {
  const std::string text = "version: 1 replicas: 3 clients: 2 duration_ns: 40s " + items;
  return JepsenHistoryOf(ParsePlan(absl::StrReplaceAll(text, {{"0s ", "0000000000 "}, {"5s ", "5000000000 "}})).value());
}

TEST(JepsenHistoryTest, TheHistoriesOfCorrectRunsAreLinearizable) {
  std::map<std::string, int> counts;
  for (const std::string profile : {"", "failover", "lease", "lapse"}) {
    // Seed 1 of the default swarm has more writes of unknown outcome than the simple search can try.
    for (const uint64_t seed : {0, profile.empty() ? 2 : 1}) {
      PlanOptions shape;
      shape.duration = 20 * kSecond;
      shape.clients = 4;
      shape.profile = profile;
      OutsideChecker checker(JepsenHistoryOf(MakePlan(seed, shape).value()).text);
      EXPECT_THAT(checker.Rejected(), testing::IsEmpty()) << "seed " << seed << " of '" << profile << "'";
      for (const auto& [kind, count] : checker.counts) counts[kind] += count;
    }
  }
  for (const char* kind : {":ok :read", ":ok :write", ":ok :cas", ":ok :acquire", ":ok :release", ":fail :cas", ":fail :acquire",
                           ":info :write", ":info :acquire", ":info :release"})
    EXPECT_GT(counts[kind], 0) << kind;
}

TEST(JepsenHistoryTest, AReadOfAnOverwrittenValueIsRejected) {
  const std::string text = JepsenHistoryOf(
                               "operation { kind: SET client: 'c1' path: '/f' at_ns: 5s } "
                               "operation { kind: GET client: 'c2' path: '/f' at_ns: 10s } ")
                               .text;
  EXPECT_THAT(OutsideChecker(text).Rejected(), testing::IsEmpty());
  const size_t value = text.rfind(":value ");
  const std::string stale = text.substr(0, value) + ":value :absent" + text.substr(text.find(", :client", value));
  EXPECT_THAT(OutsideChecker(stale).Rejected(), testing::ElementsAre("{:register \"/f\"}")) << stale;
}

TEST(JepsenHistoryTest, AHoldThatIsLostEndsWithAnIndeterminateRelease) {
  for (const char* loss : {"fault { kind: PAUSE process: 'c1' at_ns: 10s for_ns: 25s }",
                           "fault { kind: CRASH_PROCESS process: 'c1' at_ns: 10s for_ns: 25s }",
                           "fault { kind: CUT from: 'c1' to: ['r1', 'r2', 'r3'] at_ns: 10s for_ns: 25s }",
                           "operation { kind: REMOVE client: 'c2' path: '/l' at_ns: 10s }"}) {
    OutsideChecker checker(
        JepsenHistoryOf(absl::StrCat("operation { kind: LOCK client: 'c1' path: '/l' at_ns: 5s hold_ns: 30s } ",
                                     "operation { kind: LOCK client: 'c2' path: '/l' at_ns: 15s hold_ns: 5s } ", loss))
            .text);
    EXPECT_THAT(checker.Rejected(), testing::IsEmpty()) << loss;
    EXPECT_EQ(checker.counts[":ok :acquire"], 2) << loss;
    EXPECT_EQ(checker.counts[":info :release"], 1) << loss;
  }
}

TEST(JepsenHistoryTest, TwoHoldersUnderAFrozenClockAreRejected) {
  std::stringstream plan;
  plan << std::ifstream("testdata/plans/frozen_clock.plan").rdbuf();
  EXPECT_THAT(OutsideChecker(JepsenHistoryOf(ParsePlan(plan.str()).value()).text).Rejected(),
              testing::ElementsAre("{:lock \"/l\"}"));
}

TEST(JepsenHistoryTest, AnAddWithAnUnknownOutcomeEndsTheHistoryOfItsFile) {
  const WrittenHistory history = JepsenHistoryOf(
      "operation { kind: ADD client: 'c1' path: '/n' at_ns: 5s } operation { kind: ADD client: 'c1' path: '/n' at_ns: 15s } "
      "fault { kind: CUT from: ['r1', 'r2', 'r3'] to: 'c1' at_ns: 14900000000 for_ns: 5s } "
      "fault { kind: CRASH_PROCESS process: 'c1' at_ns: 15100000000 } operation { kind: GET client: 'c2' path: '/n' at_ns: 30s "
      "} ");
  EXPECT_THAT(OutsideChecker(history.text).Rejected(), testing::IsEmpty());
  EXPECT_THAT(history.omissions, testing::ElementsAre(testing::HasSubstr("\"/n\"} ends at 15s")));
}

TEST(JepsenHistoryTest, ARestoreEndsTheHistory) {
  const WrittenHistory history = JepsenHistoryOf(
      "operation { kind: SET client: 'c1' path: '/f' at_ns: 5s } operation { kind: BACKUP client: 'c1' at_ns: 10s } "
      "operation { kind: SET client: 'c1' path: '/f' at_ns: 15s } fault { kind: RESTORE process: 'r1' at_ns: 20s } "
      "operation { kind: GET client: 'c2' path: '/f' at_ns: 35s } ");
  EXPECT_THAT(OutsideChecker(history.text).Rejected(), testing::IsEmpty());
  EXPECT_THAT(history.omissions, testing::ElementsAre(testing::HasSubstr("ends at 20s")));
}

TEST(EdnStringTest, EscapesAllButPrintableAscii) {
  EXPECT_EQ(EdnString(std::string("a\"\\\n\0\xff}", 7)), R"("a\"\\\u000a\u0000\u00ff}")");
}

}  // namespace
}  // namespace bramah::sim
