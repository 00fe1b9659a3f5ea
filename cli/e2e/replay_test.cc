// `sim replay` and `sim shrink` on plan files.

#include <filesystem>
#include <fstream>
#include <string>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr char kFrozenClock[] = "testdata/plans/frozen_clock.plan";

class ReplayTest : public ServersTest {};

TEST_F(ReplayTest, NoOptionIsIgnored) {
  for (const char* verb : {"replay", "plan"}) {
    for (const char* option : {"--replicas=5", "--clients=2", "--duration=1s", "--profile=power", "--reads=lease", "--clocks=lie",
                               "--durability=no", "--held-to-always", "--plan=other"}) {
      EXPECT_EQ(Run({"sim", verb, kFrozenClock, option}).code, 64) << verb << " " << option;
    }
  }
  for (const char* option : {"--around=1s", "--hang-after=1s", "--process=c4", "--process=x", "--path=l"}) {
    EXPECT_EQ(Run({"sim", "replay", kFrozenClock, option}).code, 64) << option;
  }
  EXPECT_EQ(Run({"sim", "replay", kFrozenClock, "--from=1s", "-o", "json"}).code, 64);
  EXPECT_EQ(Run({"sim", "run", "--plan", kFrozenClock, "--seeds", "0..1", "--replicas=5"}).code, 64);
}

TEST_F(ReplayTest, WarnsOfAValidPlanThatIsProbablyAMistake) {
  const auto warning = [this](const char* items) {
    std::ofstream(scratch_ + "/plan") << "duration: 1s replicas: 1 " << items;
    return Run({"sim", "plan", scratch_ + "/plan"}).err;
  };
  EXPECT_EQ(warning("fault { kind: SLOW_DISK process: 'r1' amount: 200ms }"), "");
  EXPECT_THAT(warning("fault { kind: SLOW_DISK process: 'r1' amount: 200 }"), HasSubstr("give its amount a unit"));
  EXPECT_THAT(warning("workload { kind: SET every: 1s }"), HasSubstr("a workload without any operation"));
  EXPECT_THAT(warning("knobs { lease: 12ms }"), HasSubstr("a lease shorter than a heartbeat"));
}

TEST_F(ReplayTest, EveryCommandWarnsOfAPlanWithoutADuration) {
  const std::string plan = scratch_ + "/plan";
  std::ofstream(plan) << "replicas: 1";
  for (const char* form : {"text", "json"}) {
    for (std::vector<std::string> args : std::vector<std::vector<std::string>>{
             {"plan", plan}, {"replay", plan}, {"run", "--plan", plan, "--seeds", "0..1"}, {"diff", plan, plan}}) {
      args.insert(args.begin(), {"-o", form, "sim"});
      const Finished run = Run(args);
      EXPECT_EQ(run.code, 0) << args[3];
      EXPECT_THAT(run.err, HasSubstr(plan + " has no duration")) << args[3] << " " << form;
    }
  }
}

TEST_F(ReplayTest, NoOutputOverwritesThePlan) {
  const std::string plan = scratch_ + "/plan";
  std::filesystem::copy_file(kFrozenClock, plan);
  for (const char* option : {"--html", "--trace"}) EXPECT_EQ(Run({"sim", "replay", plan, option, scratch_ + "/./plan"}).code, 64);
  EXPECT_EQ(Run({"sim", "replay", plan}).code, 0);
}

TEST_F(ReplayTest, AWrittenPlanHasTheDefaultsOfTheServer) {
  const std::string help = Run({"server", "--help"}).out;
  const auto of = [&help](const std::string& option) {
    return WordAfter(help.substr(help.find("\n  " + option + " ")), "=");
  };
  std::ofstream(scratch_ + "/unset") << "replicas: 3";
  std::ofstream(scratch_ + "/set") << "replicas: 3 knobs { election_min: " << of("--election-min")
                                   << " heartbeat: " << of("--heartbeat") << " founding_wait: " << of("--founding-wait") << " }";
  const std::string plan = Run({"sim", "plan", scratch_ + "/unset"}).out;
  EXPECT_THAT(plan, HasSubstr("election_min_ns"));
  EXPECT_EQ(plan, Run({"sim", "plan", scratch_ + "/set"}).out);
}

TEST_F(ReplayTest, AnExcuseIsNamedAndCanBeRefused) {
  EXPECT_THAT(Run({"sim", "replay", kFrozenClock}).out, HasSubstr("\nexcused: clock_beyond_bound"));
  const Finished refused = Run({"sim", "replay", kFrozenClock, "--no-excuse", "clock_beyond_bound"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_THAT(refused.out, HasSubstr(" --no-excuse clock_beyond_bound --from-version"));
  EXPECT_EQ(Run({"sim", "replay", kFrozenClock, "--no-excuse", "none"}).code, 64);
  EXPECT_THAT(Run({"sim", "checkers"}).out, HasSubstr("clock_beyond_bound"));
}

TEST_F(ReplayTest, TheTimelineIsFiltered) {
  const std::string out =
      Run({"sim", "replay", kFrozenClock, "--process", "c2", "--path", "/l", "--from", "3s", "--to", "14s"}).out;
  EXPECT_THAT(out, HasSubstr("ACQUIRE /l begins"));
  EXPECT_THAT(out, HasSubstr("the cell grants /l to c2"));
  EXPECT_THAT(out, Not(HasSubstr("c1 ")));
  EXPECT_THAT(out, Not(HasSubstr("RELEASE")));
}

TEST_F(ReplayTest, ThePageIsSmallAndTheSameTwice) {
  const std::string page = Run({"sim", "replay", "7", "--html", "-"}).out;
  EXPECT_GT(page.size(), 100'000U);
  EXPECT_LE(page.size(), 1'000'000U);
  EXPECT_TRUE(page == Run({"sim", "replay", "7", "--html", "-"}).out);
}

TEST_F(ReplayTest, ShrinkingKeepsTheCause) {
  const std::string plan = "testdata/plans/rotten_majority.plan";
  const std::string small = scratch_ + "/small.plan";
  ASSERT_EQ(Run({"sim", "shrink", plan, "--keep", "replicas", "--budget", "3000s", "--out", small}).code, 0);
  const auto cause = [this](const std::string& file) {
    const std::string seed = WordAfter(Run({"sim", "plan", file}).out, "seed: ");
    const std::string range = seed + ".." + std::to_string(std::stoull(seed) + 1);
    return nlohmann::json::parse(Run({"sim", "run", "--plan", file, "--seeds", range, "-o", "json"}).out)["groups"].at(
        0)["cause"];
  };
  EXPECT_EQ(cause(small), cause(plan));
  EXPECT_THAT(Run({"sim", "replay", small}).out, Not(HasSubstr("identity file")));
  EXPECT_THAT(Run({"sim", "plan", small}).out, HasSubstr("replicas: 3\n"));
}

}  // namespace
}  // namespace bramah::cli
