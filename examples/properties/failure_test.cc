// What a user gets when a property does not hold.
#include <gmock/gmock.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "bramah/properties.h"

namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

std::string SavedPath(const std::string& name) {
  const char* const folder = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
  return folder == nullptr ? name : folder + ("/" + name);
}

std::string SavedFile(const std::string& name) {
  std::ifstream file(SavedPath(name));
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

TEST(Failure, IsShrunkAndSavedWithItsPage) {
  const auto nobody_locks = [](const bramah::RunHistory& run) { return run.holds.empty() ? "" : "a lock is held"; };
  const bramah::PlanShape shape{.faults = {bramah::Faults::kCrashes}, .duration = absl::Seconds(5)};
  const testing::AssertionResult result = bramah::ForAll(bramah::FaultPlans(shape), {nobody_locks});
  ASSERT_FALSE(result);
  EXPECT_THAT(result.message(), ContainsRegex("a lock is held\nthe plan was shrunk from [0-9]+ to [1-3] items"));
  EXPECT_THAT(SavedFile("Failure.IsShrunkAndSavedWithItsPage.plan"), HasSubstr("LOCK"));
  EXPECT_THAT(SavedFile("Failure.IsShrunkAndSavedWithItsPage.html"), HasSubstr("<!DOCTYPE html>"));
}

rc::Gen<bramah::FaultPlan> ShortPlans() {
  return rc::gen::just(bramah::FaultPlan::Parse("duration: 3s replicas: 1 clients: 1 workload { kind: SET every: 500ms }"));
}

TEST(Failure, ByAnAssertionOrAnExceptionIsSavedToo) {
  using Check = void (*)(bool few_calls);
  for (const Check check : {+[](bool few_calls) { RC_ASSERT(few_calls); }, +[](bool few_calls) { ASSERT_TRUE(few_calls); },
                            +[](bool few_calls) { few_calls ? void() : throw std::runtime_error("few_calls"); }}) {
    const auto property = [check](const bramah::RunHistory& run) {
      check(run.calls.size() < 2);
      return "";
    };
    const std::string message = bramah::ForAll(ShortPlans(), {property}, 5).message();
    EXPECT_THAT(message, testing::AllOf(HasSubstr("few_calls"), HasSubstr("saved: ")));
  }
}

TEST(Failure, ComesOfADiscardedPlan) {
  const auto discards = [](const bramah::RunHistory& run) {
    RC_PRE(run.elections > 99U);
    return "";
  };
  EXPECT_THAT(bramah::ForAll(ShortPlans(), {discards}).message(), HasSubstr("cannot discard a plan"));
}

TEST(Failure, IsSavedFirst) {
  const auto fails = [](const bramah::RunHistory&) {
    if (SavedFile("first.plan").empty()) std::ofstream(SavedPath("first.plan")) << SavedFile("Failure.IsSavedFirst.plan");
    return "always";
  };
  EXPECT_FALSE(bramah::ForAll(ShortPlans(), {fails}));
  EXPECT_THAT(SavedFile("first.plan"), HasSubstr("workload"));
  EXPECT_THAT(SavedFile("Failure.IsSavedFirst.plan"), testing::Not(HasSubstr("workload")));
}

TEST(Failure, IsRepeatedByThePrintedCommand) {
  const testing::AssertionResult result = bramah::ForAll(ShortPlans(), {[](const bramah::RunHistory&) { return "never holds"; }});
  const std::string message = result.message();
  if (std::getenv("BRAMAH_PROPERTY_PLAN") != nullptr) FAIL() << message;  // this is the command
  const std::string command = message.substr(message.rfind('\n') + 1);
  // Bazel's variables would make the command report as this test.
  EXPECT_NE(std::system(("cd '" + SavedPath(".") + "' && env -i " + command + " > repeated.txt 2>&1").c_str()), 0);
  EXPECT_THAT(SavedFile("repeated.txt"), HasSubstr("service.promise: never holds"));
}

TEST(Failure, TakesTheOptionsOfReplay) {
  const testing::AssertionResult result = bramah::ForAll(ShortPlans(), {[](const bramah::RunHistory&) { return "never holds"; }});
  if (std::getenv("BRAMAH_PROPERTY_PLAN") != nullptr) return;  // This is one of the commands.
  const std::string message = result.message();
  const auto output_with = [&message](const std::string& options) {
    const std::string command = "BRAMAH_PROPERTY_REPLAY='" + options + "' " + message.substr(message.rfind('\n') + 1);
    EXPECT_EQ(std::system(("cd '" + SavedPath(".") + "' && env -i " + command + " > replayed.txt 2>&1").c_str()), 0);
    return SavedFile("replayed.txt");
  };
  EXPECT_THAT(output_with(""), HasSubstr("VIOLATION of service.promise: never holds"));
  EXPECT_THAT(output_with("--until 3 --state r1"), ContainsRegex("after step 3, .*\nr1: status running"));
  EXPECT_THAT(output_with("--html again.html --around 0s"), HasSubstr("page: again.html"));
}

TEST(Failure, IsDatedToItsCause) {
  const auto plan = bramah::FaultPlan::Parse(R"(duration: 9s replicas: 1 clients: 1
      operation { kind: LOCK client: "c1" path: "/l" at: 2s hold: 1s }
      fault { kind: CRASH_PROCESS process: "r1" at: 5s for: 3s })");
  using Run = const bramah::RunHistory&;
  const auto late = [](Run run) { return !run.holds.empty() && run.holds[0].from > absl::Seconds(2) ? "a late lock" : ""; };
  EXPECT_THAT(bramah::ShrinkAndSave(plan, {late}, SavedPath("late")), HasSubstr("fails from 2s on"));
  const auto down = [&](Run run) { return *late(run) != 0 && run.longest_outage > absl::Seconds(2) ? "an outage" : ""; };
  EXPECT_THAT(bramah::ShrinkAndSave(plan, {down}, SavedPath("down")), ContainsRegex("fails from [4-7][.s]"));
}

TEST(Failure, ThatEndsTheProcessIsShrunkToo) {
  struct Counter : bramah::SimulatedProcess {
    void Asked(uint64_t) override { ++asked == 3 ? end() : void(); }
    void (*end)() = nullptr;
    int asked = 0;
  };
  for (const auto end : {+[] { std::abort(); }, +[] { std::_Exit(0); }}) {
    const auto start = [end](bramah::SimulatedHost&) {
      auto counter = std::make_unique<Counter>();
      counter->end = end;
      return counter;
    };
    const bramah::SimulatedService service{.processes = 1, .start = start};
    const auto plan = bramah::FaultPlan::Generate(1, {.faults = {bramah::Faults::kPartitions}, .service = &service});
    EXPECT_THAT(bramah::ShrinkAndSave(plan, {}, SavedPath("ended")), ContainsRegex("^core.check: .*\n.* to 4 items\n"));
  }
}

TEST(Failure, DoesNotOverwriteAnEarlierOne) {
  EXPECT_FALSE(bramah::ForAll(ShortPlans(), {[](const bramah::RunHistory&) { return "the first"; }}));
  EXPECT_THAT(bramah::ForAll(ShortPlans(), {[](const bramah::RunHistory&) { return "the second"; }}).message(),
              ContainsRegex("PLAN=.*One.2.plan .* --gtest_filter=Failure.DoesNotOverwriteAnEarlierOne$"));
  EXPECT_THAT(SavedFile("Failure.DoesNotOverwriteAnEarlierOne.plan"), HasSubstr("the first"));
  EXPECT_THAT(SavedFile("Failure.DoesNotOverwriteAnEarlierOne.2.plan"), HasSubstr("the second"));
}

TEST(Failure, ThatDoesNotRepeatLeavesItsMessageAndNoOldPage) {
  const std::string page = "Failure.ThatDoesNotRepeatLeavesItsMessageAndNoOldPage.html";
  std::ofstream(SavedPath(page)) << "old";
  int runs = 0;
  testing::internal::CaptureStderr();
  EXPECT_FALSE(bramah::ForAll(ShortPlans(), {[&runs](const bramah::RunHistory&) { return ++runs == 1 ? "only once" : ""; }}));
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("only once"));
  EXPECT_EQ(SavedFile(page), "");
}

TEST(ForAll, WarnsOfABadSeedAndOfCheckingNothing) {
  setenv("BRAMAH_PROPERTY_SEED", "random", 1);
  testing::internal::CaptureStderr();
  EXPECT_TRUE(bramah::ForAll(ShortPlans(), {}, 0));
  EXPECT_THAT(testing::internal::GetCapturedStderr(), testing::AllOf(HasSubstr("not a number; using 0"), HasSubstr("no plan")));
  unsetenv("BRAMAH_PROPERTY_SEED");
}

TEST(Failure, ComesOfADefaultConstructedPlan) {
  EXPECT_THAT(bramah::ForAll(rc::gen::just(bramah::FaultPlan()), {}).message(), HasSubstr("invalid plan: it is empty"));
  EXPECT_EQ(bramah::FaultPlan().text(), "");
}

TEST(Failure, IsCheckedAgainFromItsFile) {
  const std::string path = SavedPath("written.plan");
  const auto held = [](const bramah::RunHistory& run) { return run.holds.at(0).path + " is held"; };
  setenv("BRAMAH_PROPERTY_PLAN", (path + ".missing").c_str(), 1);
  EXPECT_THAT(bramah::ForAll(ShortPlans(), {held}).message(), HasSubstr("cannot read"));
  setenv("BRAMAH_PROPERTY_PLAN", path.c_str(), 1);
  std::ofstream(path) << "duration: 3s replicas: 1 clients: 1 operation { kind: LOCK client: 'c1' path: '/m' at: 2s hold: 1s }";
  EXPECT_THAT(bramah::ForAll(ShortPlans(), {held}).message(), HasSubstr("/m is held"));
  EXPECT_TRUE(bramah::ForAll(ShortPlans(), {}));
  unsetenv("BRAMAH_PROPERTY_PLAN");
}

TEST(Failure, OfAServiceIsFoundToo) {
  int starts = 0;
  const auto start = [&starts](bramah::SimulatedHost& host) {
    if (++starts > 2) host.Broken("a process has started twice");
    return std::make_unique<bramah::SimulatedProcess>();
  };
  const bramah::SimulatedService service{.processes = 2, .start = start, .begin = [&starts] { starts = 0; }};
  const auto with = [&service](bramah::Faults faults) { return bramah::FaultPlans({.faults = {faults}, .service = &service}); };
  EXPECT_TRUE(bramah::ForAll(with(bramah::Faults::kPartitions), {}, 5));
  EXPECT_THAT(bramah::ForAll(with(bramah::Faults::kCrashes), {}).message(),
              HasSubstr("service.promise: a process has started twice"));
}

TEST(Failure, ComesOfAShapeOrACheckerThatDoesNotExist) {
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans({.profile = "none"}), {}).message(), HasSubstr("unknown profile"));
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans({.replicas = -1}), {}).message(), HasSubstr("replicas"));
  EXPECT_THAT(bramah::ForAll(bramah::FaultPlans(), {.checkers = {{"lock.none"}}}).message(), HasSubstr("unknown checker"));
}

}  // namespace
