// A user's service in written plans: its disk, marks, steps, backlog, state and figures.
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/fault_plans.h"
#include "bramah/simulation.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/commands/plan_file.h"
#include "lab/service/use_service.h"
#include "sim/inject/injection.h"
#include "sim/plan/marks.h"
#include "sim/record/record.h"
#include "sim/run/run.h"
#include "sim/shrink/shrink.h"

namespace bramah::lab {
namespace {

// A service of two processes, whose handlers the test sets.
class ServicesTest : public testing::Test {
 protected:
  struct Process : SimulatedProcess {
    Process(ServicesTest* its_test, SimulatedHost* its_host) : test(its_test), host(its_host) { test->started_(*host); }
    void Asked(uint64_t what) override {
      last = what;
      test->asked_(*host, what);
    }
    void Heard(int, const std::string& message) override { test->heard_(*host, message); }
    std::map<std::string, std::string> State() const override { return {{"last", absl::StrCat(last)}}; }
    ServicesTest* test;
    SimulatedHost* host;
    uint64_t last = 0;
  };

  ServicesTest() {
    service_.start = [this](SimulatedHost& host) { return std::make_unique<Process>(this, &host); };
    UseService(service_, plans_, options_);
  }

  // c1 is asked for 7 at 2 s.
  static v1::Plan Plan(const std::string& more, uint64_t seed = 0) {
    const absl::StatusOr<v1::Plan> plan = ParseWrittenPlan(absl::StrCat(
        "duration: 5s replicas: 1 clients: 2 seed: ", seed, " operation { kind: ASK client: 'c1' at: 2s request: 7 } ", more));
    EXPECT_TRUE(plan.ok()) << plan.status();
    return plan.value_or(v1::Plan());
  }
  std::string Violation(const v1::Plan& plan) {
    const sim::RunResult result = sim::RunPlan(plan, options_);
    return result.violations.empty() ? result.note : result.violations[0].message;
  }
  // Returns what c1 finds in the file "f" when it restarts, in each of 40 seeds.
  std::set<std::string> FoundAfter(const std::string& fault) {
    std::set<std::string> found;
    started_ = [&](SimulatedHost& host) {
      if (host.number() == 1 && starts_++ > 0) found.insert(host.disk()->Read("f").value_or("no file"));
    };
    for (uint64_t seed = 0; seed < 40; ++seed) {
      starts_ = 0;
      EXPECT_EQ(Violation(Plan("fault { " + fault + " for: 100ms }", seed)), "");
    }
    return found;
  }

  SimulatedService service_{.processes = 2, .start = nullptr, .marks = {"here", "never"}};
  sim::PlanOptions plans_;
  sim::RunOptions options_;
  std::function<void(SimulatedHost&)> started_ = [](SimulatedHost&) {};
  std::function<void(SimulatedHost&, uint64_t)> asked_ = [](SimulatedHost&, uint64_t) {};
  std::function<void(SimulatedHost&, const std::string&)> heard_ = [](SimulatedHost&, const std::string&) {};
  int starts_ = 0;
};

TEST_F(ServicesTest, ACrashLosesWhatIsQueuedAndAPowerFailureAlsoWhatIsNotSynced) {
  asked_ = [](SimulatedHost& host, uint64_t) {
    host.disk()->Create("f");
    host.disk()->Write("f", 0, "abc");
    host.Mark("here");
    host.disk()->Sync("f", [&host](const absl::Status&) { host.disk()->Write("f", 3, "d"); });
  };
  using Texts = std::set<std::string>;
  EXPECT_EQ(FoundAfter("kind: CRASH_PROCESS on { mark: 'here' }"), Texts{"no file"});
  EXPECT_THAT(FoundAfter("kind: CRASH_PROCESS on { mark: '@writing' }"), testing::IsSupersetOf({"no file", "a", "abc"}));
  EXPECT_EQ(FoundAfter("kind: CRASH_MACHINE on { mark: '@synced' }"), Texts{"abc"});
  EXPECT_EQ(FoundAfter("kind: CRASH_PROCESS process: 'c1' at: 3s"), Texts{"abcd"});
  EXPECT_EQ(FoundAfter("kind: CRASH_MACHINE process: 'c1' at: 3s"), (Texts{"abc", "abcd", std::string("abc\0", 4)}));
}

TEST_F(ServicesTest, APowerFailureMayEndAFileWithinAnAppend) {
  asked_ = [](SimulatedHost& host, uint64_t) {
    host.disk()->Create("f");
    host.disk()->Sync("f", nullptr);
    host.disk()->Write("f", 0, std::string(5'000, 'x'));
  };
  const auto is_cut = [](const std::string& file) { return !file.empty() && file.size() < 5'000; };
  EXPECT_THAT(FoundAfter("kind: CRASH_MACHINE process: 'c1' at: 3s"), testing::Contains(testing::Truly(is_cut)));
}

TEST_F(ServicesTest, APowerFailureMayUndoATruncationOrARenameUntilItIsSynced) {
  for (const bool syncs : {false, true}) {
    for (const bool renames : {false, true}) {
      asked_ = [=](SimulatedHost& host, uint64_t) {
        for (const char* name : {"f", "g"}) host.disk()->Create(name);
        host.disk()->Write("f", 0, "abc");
        host.disk()->Write("g", 0, "a");
        for (const char* name : {"f", "g"}) host.disk()->Sync(name, nullptr);
        renames ? host.disk()->Rename("g", "f") : host.disk()->Truncate("f", 1);
        if (syncs) host.disk()->Sync("f", nullptr);
      };
      const std::set<std::string> found = FoundAfter("kind: CRASH_MACHINE process: 'c1' at: 3s");
      EXPECT_TRUE(found.contains("a"));
      EXPECT_EQ(found.contains("abc"), !syncs);
      EXPECT_THAT(found, testing::Each(testing::StartsWith("a")));
    }
  }
}

TEST_F(ServicesTest, AFailingDiskReachesSyncAndTheProcessRestarts) {
  absl::Status synced;
  started_ = [this](SimulatedHost& host) { starts_ += host.number() == 1 ? 1 : 0; };
  asked_ = [&](SimulatedHost& host, uint64_t) {
    host.disk()->Create("f");
    host.disk()->Write("f", 0, "abc");
    host.disk()->Sync("f", [&](const absl::Status& status) { synced = status; });
  };
  const std::map<std::string, absl::StatusCode> codes = {{"FAIL_SYNC", absl::StatusCode::kDataLoss},
                                                         {"FAIL_WRITE", absl::StatusCode::kDataLoss},
                                                         {"NO_SPACE", absl::StatusCode::kResourceExhausted},
                                                         {"SLOW_DISK amount: 1s", absl::StatusCode::kOk}};
  for (const auto& [kind, code] : codes) {
    starts_ = 0;
    synced = absl::UnknownError("");
    EXPECT_EQ(Violation(Plan("fault { kind: " + kind + " process: 'c1' at: 1s }")), "");
    EXPECT_EQ(synced.code(), code) << kind;
    EXPECT_EQ(starts_, synced.ok() ? 1 : 2) << kind;
  }
}

TEST_F(ServicesTest, AMisuseOfTheHostFailsTheRunWithItsRemedy) {
  const std::map<std::string, std::function<void(SimulatedHost&)>> misuses = {
      {"Create got the file name 'a/b'", [](SimulatedHost& host) { host.disk()->Create("a/b"); }},
      {"call Create first", [](SimulatedHost& host) { host.disk()->Write("f", 0, "x"); }},
      {"split it", [](SimulatedHost& host) { host.Send(2, std::string(kMessageBytesMax + 1, 'x')); }},
      {"add it to SimulatedService::marks", [](SimulatedHost& host) { host.Mark("there"); }},
      {"c1 has thrown an exception: boom", [](SimulatedHost&) { throw std::runtime_error("boom"); }},
      {"an id that Asked has returned", [](SimulatedHost&) { SimulatedHistory().Written(5); }},
      {"does not begin with @", [](SimulatedHost& host) { host.Mark("@sent"); }}};
  for (const auto& [words, misuse] : misuses) {
    started_ = misuse;
    EXPECT_THAT(Violation(Plan("")), testing::HasSubstr(words));
  }
}

TEST_F(ServicesTest, ACrashAtAMarkDropsWhatFollowsIt) {
  std::string heard;
  asked_ = [](SimulatedHost& host, uint64_t) {
    host.Send(2, "before ");
    host.Mark("here");
    host.Send(2, "after ");
  };
  heard_ = [&heard](SimulatedHost&, const std::string& message) { heard += message; };
  const std::map<std::string, size_t> arrivals = {{"mark: 'here'", 1},
                                                  {"mark: '@sent'", 1},
                                                  {"mark: '@sent' ordinal: 2", 2},
                                                  {"mark: 'never'", 2},
                                                  {"mark: 'here' after: 1ns", 2}};
  for (const auto& [trigger, count] : arrivals) {
    heard.clear();
    EXPECT_EQ(Violation(Plan("fault { kind: CRASH_PROCESS on { " + trigger + " } for: 1s }")), "");
    EXPECT_THAT(heard, testing::HasSubstr("before"));
    EXPECT_EQ(heard.find("after") != std::string::npos, count == 2) << trigger;
  }
}

TEST_F(ServicesTest, MarksAndStateCanBeExpected) {
  asked_ = [](SimulatedHost& host, uint64_t) {
    host.disk()->Create("f");
    host.disk()->Write("f", 0, "abc");
    host.Mark("here");
  };
  EXPECT_EQ(sim::RunPlan(Plan(""), options_).marks, std::vector<std::string>{"here"});
  EXPECT_EQ(Violation(Plan(R"(expect { mark: "here" process: "c1" count: 1 } expect { at: 3s state: "c1.files[f].bytes == 3" }
                              expect { on { mark: "here" } state: "c1.state[last].value == '7'" })")),
            "");
  EXPECT_THAT(Violation(Plan("expect { mark: 'never' }")), testing::HasSubstr("never occurs"));
  EXPECT_THAT(Violation(Plan(R"(expect { at: 1s state: "c1.state[last].value == '7'" })")), testing::HasSubstr("is 0"));
  for (const char* part : {"expect { mark: 'hear' }", "fault { kind: PAUSE on { mark: 'hear' } }",
                           "operation { kind: ASK client: 'c2' on { mark: 'hear' } }"}) {
    EXPECT_THAT(std::string(sim::CheckMarks(Plan(part), service_.marks).message()), testing::HasSubstr("nearest is \"here\""));
  }
  const sim::Lanes lanes = sim::RecordRun(Plan(""), options_).lanes;
  const std::vector<sim::LaneSpan>& spans = lanes.at({"", 1, sim::LaneKey::kServiceState, "last"});
  ASSERT_EQ(spans.size(), 2U);
  EXPECT_EQ(spans[1].from, 2 * kSecond);
  EXPECT_EQ(spans[1].look.text, "7");
}

TEST_F(ServicesTest, ThePageShowsAMessageAsItWasSent) {
  asked_ = [](SimulatedHost& host, uint64_t) { host.Send(2, "281474976710664"); };
  std::string inputs;
  for (const sim::StepDetail& step : sim::RecordRun(Plan(""), options_, 2 * kSecond).details) inputs += step.text.input + "\n";
  EXPECT_THAT(inputs, testing::HasSubstr("text=281474976710664"));
}

TEST_F(ServicesTest, EachKindOfInputIsAStepOfTheTraceAndOfInject) {
  asked_ = [](SimulatedHost& host, uint64_t) { host.Send(2, "put"); };
  heard_ = [](SimulatedHost& host, const std::string&) { host.After(absl::Seconds(1), [&host] { host.disk()->Create("f"); }); };
  std::string trace;
  options_.trace = [&trace](const std::string& line) { trace += line; };
  const sim::Baseline baseline = sim::RunBaseline(Plan(""), options_);
  for (const char* step :
       {R"("name":"start")", R"("name":"request","request":"7","effects":[{"effect":"service","name":"send")",
        R"("name":"message","from":"c1","text":"put")", R"("name":"timer")", R"("name":"disk","text":"create f")"}) {
    EXPECT_THAT(trace, testing::HasSubstr(absl::StrCat(R"("input":"service",)", step)));
  }
  options_.trace = nullptr;
  std::map<sim::StepFault, int> at_receiver;
  for (const sim::Injection& injection : baseline.injections) {
    if (injection.process != "c2" || injection.at < 2 * kSecond) continue;
    ++at_receiver[injection.fault];
    EXPECT_EQ(sim::RunInjection(Plan(""), injection, kSecond, options_).verdict, sim::Verdict::kOk) << injection.Text();
  }
  EXPECT_EQ(at_receiver[sim::StepFault::kCrash], 4) << "the timer's step has an effect, so a crash follows it too";
  EXPECT_EQ(at_receiver[sim::StepFault::kPowerLoss], 1) << "only the last step has a file";
}

TEST_F(ServicesTest, InjectFindsAResponseThatLeavesBeforeItsWorkIsDone) {
  bool responded = false;
  bool done = false;
  service_.begin = [&] { responded = done = false; };
  options_.judge = [&] { return responded && !done ? "the work is lost" : ""; };
  asked_ = [](SimulatedHost& host, uint64_t) { host.Send(2, "work"); };
  heard_ = [&](SimulatedHost& host, const std::string& message) {
    responded = responded || message == "done";
    if (message == "done") return;
    host.Send(1, "done");
    host.After(absl::Milliseconds(50), [&done] { done = true; });
  };
  for (uint64_t seed = 0; seed < 4; ++seed) {
    const auto finds = [&](const sim::Injection& injection) {
      return injection.process == "c2" && !sim::RunInjection(Plan("", seed), injection, kSecond, options_).violations.empty();
    };
    EXPECT_THAT(sim::RunBaseline(Plan("", seed), options_).injections, testing::Contains(testing::Truly(finds))) << seed;
  }
}

TEST_F(ServicesTest, OnlyNewPlansShuffleTheSourcesOfABacklogAndCountTheServicesSteps) {
  std::string order;
  started_ = [&order](SimulatedHost& host) {
    if (host.number() != 1) return;
    order += "1";
    host.After(absl::Milliseconds(1'500), [&order] { order += "a"; });
    host.After(absl::Milliseconds(2'500), [&order] { order += "b"; });
  };
  asked_ = [&order](SimulatedHost&, uint64_t) { order += "R"; };
  const auto orders_of = [&](const std::string& plan) {
    std::set<std::string> orders;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      order.clear();
      EXPECT_EQ(Violation(Plan(plan, seed)), "");
      orders.insert(order);
    }
    return orders;
  };
  const std::string pause = "fault { kind: PAUSE process: 'c1' at: 1s for: 2s }";
  EXPECT_THAT(orders_of(pause), testing::ElementsAre("1Rab", "1abR"));
  EXPECT_THAT(orders_of("version: 1 " + pause), testing::ElementsAre("1aRb"));
  const std::string crash = "fault { kind: CRASH_PROCESS on { step: true process: 'c1' since: 1900ms } for: 1ms }";
  EXPECT_THAT(orders_of(crash), testing::ElementsAre("1aR1ab"));
  EXPECT_THAT(orders_of("version: 1 " + crash), testing::ElementsAre("1aRb"));
}

TEST_F(ServicesTest, MeasuresTheOperationsOfItsHistory) {
  SimulatedHistory history;
  asked_ = [&history](SimulatedHost& host, uint64_t) {
    const uint64_t read = history.Asked(1, "k");
    host.After(absl::Milliseconds(30), [&history, read] { history.Read(read, ""); });
    history.Writes(history.Asked(1, "k"), "v");
  };
  sim::Measures measures = sim::RunPlan(Plan(""), options_).measures;
  EXPECT_EQ(measures.times["service_read"].max, static_cast<uint64_t>(30 * kMillisecond));
  EXPECT_EQ(measures.times["service_write"].Count(), 0U);
  EXPECT_EQ(measures.counts["service_completed"], 1U);
  EXPECT_EQ(measures.counts["service_unanswered"], 1U);
  sim::RunPlan(Plan(""), options_);
  EXPECT_EQ(history.Contradiction(), "") << "each run has a history of its own, in which 'v' is written once";
}

TEST_F(ServicesTest, ABadFieldIsRefusedByItsName) {
  EXPECT_EQ(ProblemOfService(service_), "");
  const std::vector<std::pair<const char*, std::function<void(SimulatedService&)>>> mistakes = {
      {"processes", [](auto& service) { service.processes = 0; }},
      {"processes", [](auto& service) { service.processes = -1; }},
      {"start", [](auto& service) { service.start = nullptr; }},
      {"asked", [](auto& service) { service.asked = 3; }},
      {"every", [](auto& service) { service.every = absl::ZeroDuration(); }},
      {"marks", [](auto& service) { service.marks = {"@x"}; }},
      {"cells", [](auto& service) {
         service.cells = {"a", "a"};
       }}};
  for (const auto& [field, make] : mistakes) {
    SimulatedService service = service_;
    make(service);
    const std::string named = absl::StrCat("SimulatedService::", field);
    EXPECT_THAT(CheckProperty(FaultPlan::Generate(1, {.service = &service}), {}), testing::HasSubstr(named));
    EXPECT_THAT(CheckProperty(FaultPlan::Parse("replicas: 1", &service), {}), testing::HasSubstr(named));
    EXPECT_EQ(Simulate(0, nullptr, service), 64);
  }
}

TEST_F(ServicesTest, ItsPlanDoesNotPassWithoutIt) {
  const std::string text = FaultPlan::Generate(1, {.duration = absl::Seconds(1), .service = &service_}).text();
  EXPECT_EQ(CheckProperty(FaultPlan::Parse(text, &service_), {}), "");
  EXPECT_THAT(CheckProperty(FaultPlan::Parse(text), {}), testing::HasSubstr("needs a service"));
}

TEST_F(ServicesTest, ShrinkingKeepsAllProcessesAndTheNumberOfARequest) {
  asked_ = [](SimulatedHost& host, uint64_t) { host.Broken("it was asked"); };
  sim::ShrinkOptions options;
  options.run = options_;
  const v1::Plan shrunk = sim::Shrink(Plan(""), "service.promise", options).plan;
  EXPECT_EQ(shrunk.clients(), 2U);
  ASSERT_EQ(shrunk.operation_size(), 1);
  EXPECT_EQ(shrunk.operation(0).request(), 7U);
}

}  // namespace
}  // namespace bramah::lab
