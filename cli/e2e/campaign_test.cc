// Campaigns by `sim run --out` and `sim report`.

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class CampaignTest : public ServersTest {
 protected:
  static std::vector<std::string> With(std::vector<std::string> line, const std::vector<std::string>& more) {
    line.insert(line.end(), more.begin(), more.end());
    return line;
  }
  std::string Dir() const { return scratch_ + "/out"; }
  std::vector<std::string> Line(const std::vector<std::string>& more) const {
    return With({"sim", "run", "--seeds", "0..12", "--duration", "2s", "--out", Dir()}, more);
  }
  nlohmann::json JsonOfRun(const std::vector<std::string>& line) {
    return nlohmann::json::parse(Run(With(line, {"-o", "json"})).out);
  }
  nlohmann::json Merged() { return JsonOfRun({"sim", "report", Dir()}); }
  static std::string TextOfFile(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  }
};

TEST_F(CampaignTest, ShardsMergeToTheSuiteHashOfOneRunAndNeverPassIncomplete) {
  ASSERT_EQ(Run(Line({"--shard", "0/3"})).code, 0);
  ASSERT_EQ(Run(Line({"--shard", "2/3"})).code, 0);
  EXPECT_EQ(Run({"sim", "report", Dir()}).code, 2);
  const nlohmann::json partial = Merged();
  EXPECT_EQ(partial["verdict"], "incomplete");
  EXPECT_EQ(partial["missing"][0]["first"], nlohmann::json({"1", "4", "7", "10"}));
  EXPECT_EQ(partial["missing"][0]["command"], "bramah sim run --seeds 0..12 --duration 2s --shard 1/3 --out " + Dir());
  ASSERT_EQ(Run(Line({"--shard", "1/3"})).code, 0);
  EXPECT_EQ(Merged()["verdict"], "ok");
  EXPECT_EQ(Merged()["suite_hash"], JsonOfRun({"sim", "run", "--seeds", "0..12", "--duration", "2s"})["suite_hash"]);
}

TEST_F(CampaignTest, ATornLineIsDroppedAndItsSeedRunAgain) {
  const nlohmann::json whole = JsonOfRun(Line({}));
  const std::string file = Dir() + "/shard-0-of-1.1.jsonl";
  std::filesystem::resize_file(file, std::filesystem::file_size(file) - 20);
  EXPECT_EQ(Merged()["verdict"], "incomplete");
  EXPECT_EQ(Merged()["dropped_lines"], 1);
  EXPECT_THAT(Run(Line({})).err, HasSubstr("resuming: 11 of 12 seeds"));
  EXPECT_EQ(Merged()["suite_hash"], whole["suite_hash"]);
}

TEST_F(CampaignTest, WhatWasDoneBeforeASigkillStaysDone) {
  const std::vector<std::string> line = {"sim", "run",    "--seeds", "0..1000000", "--duration",
                                         "1s",  "--jobs", "1",       "--out",      Dir()};
  const auto sweep = StartBramah(line);
  ASSERT_TRUE(WaitFor([&] { return TextOfFile(Dir() + "/shard-0-of-1.1.jsonl").find(R"("seed":"3")") != std::string::npos; }));
  sweep->process().Signal(SIGKILL);
  sweep->Wait();
  const nlohmann::json killed = Merged();
  EXPECT_GE(killed["seeds_run"], 3);
  const Finished resumed = Run(With(line, {"--for", "1ns"}));
  EXPECT_THAT(resumed.err, HasSubstr("resuming: " + killed["seeds_run"].dump() + " of"));
  EXPECT_THAT(resumed.out, HasSubstr("incomplete: "));
  EXPECT_EQ(resumed.code, 2);
}

TEST_F(CampaignTest, OtherOptionsAndBuildsAreRefusedByName) {
  ASSERT_EQ(Run(Line({"--shard", "0/6"})).code, 0);
  const Finished options = Run(Line({"--shard", "1/6", "--replicas", "3"}));
  EXPECT_EQ(options.code, 65);
  EXPECT_THAT(options.err, HasSubstr("shard-0-of-6.1.jsonl has the options '--duration 2s', but this run has"));
  std::string text = TextOfFile(Dir() + "/shard-0-of-6.1.jsonl");
  std::ofstream(Dir() + "/shard-1-of-6.1.jsonl") << text.insert(text.find(R"("build":")") + 9, "x");
  const Finished builds = Run({"sim", "report", Dir()});
  EXPECT_EQ(builds.code, 65);
  EXPECT_THAT(builds.err, HasSubstr("other_build: " + Dir() + "/shard-1-of-6.1.jsonl has build x"));
}

TEST_F(CampaignTest, ResultFilesMayBeRenamedButNotJoined) {
  for (const char* shard : {"0/2", "1/2"}) ASSERT_EQ(Run(Line({"--shard", shard})).code, 0);
  std::filesystem::rename(Dir() + "/shard-1-of-2.1.jsonl", Dir() + "/other-host.jsonl");
  EXPECT_EQ(Merged()["seeds_run"], 12);
  std::ofstream(Dir() + "/shard-0-of-2.1.jsonl", std::ios::app) << TextOfFile(Dir() + "/other-host.jsonl");
  EXPECT_THAT(Run({"sim", "report", Dir()}).err, HasSubstr("has the results of several runs"));
}

TEST_F(CampaignTest, FailuresAreGroupedShrunkAndComparedWithAnEarlierCampaign) {
  ASSERT_EQ(Run(Line({})).code, 0);
  const std::string failing = scratch_ + "/failing";
  const Finished run = Run({"sim", "run", "--plan", "testdata/plans/frozen_clock.plan", "--judge-beliefs", "--seeds", "0..1000",
                            "--jobs", "1", "--max-failures", "3", "--out", failing});
  EXPECT_EQ(run.code, 1);
  EXPECT_THAT(run.out, HasSubstr("seed 2: lock.two_believers at "));
  const nlohmann::json groups = JsonOfRun({"sim", "report", failing, "--against", Dir()})["groups"];
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_EQ(groups[0]["count"], 3);
  EXPECT_EQ(groups[0]["new"], true);
  EXPECT_EQ(Run({"sim", "replay", groups[0]["plan"], "--judge-beliefs"}).code, 1);
  EXPECT_THAT(TextOfFile(groups[0]["page"]), testing::StartsWith("<!DOCTYPE html>"));
  EXPECT_EQ(JsonOfRun({"sim", "report", failing, "--against", failing})["groups"][0]["new"], false);
}

TEST_F(CampaignTest, ASeedThatCrashesOrHangsIsAFailureWithAPage) {
  for (const auto& [fault, checker] : {std::pair("crash", "core.check"), std::pair("hang", "resource.bounded")}) {
    const std::string out = scratch_ + "/" + fault;
    const std::vector<std::string> line = {"testdata/services/faulty", "run", "--seeds", "0..1", "--out", out, "-o", "json"};
    const Finished run = Background(With(line, {"--hang-after", checker[0] == 'r' ? "1s" : "1h"}), {{"FAULT", fault}}).Wait();
    EXPECT_EQ(run.code, 1) << run.err;
    const nlohmann::json group = nlohmann::json::parse(run.out)["groups"][0];
    EXPECT_EQ(group["checker"], checker);
    EXPECT_THAT(TextOfFile(group["plan"]), testing::Not(testing::ContainsRegex("\n(fault|operation|workload) ")));
    EXPECT_THAT(TextOfFile(group["page"]), testing::StartsWith("<!DOCTYPE html>"));
  }
}

TEST_F(CampaignTest, ASweepEndsWithAFewLinesAndKeepsTheRestForDetails) {
  const std::vector<std::string> line = {"sim", "run", "--plan", "testdata/plans/frozen_clock.plan", "--seeds", "0..2"};
  EXPECT_THAT(Run(With(line, {"--ignore", "lock.fifo"})).out,
              testing::MatchesRegex("ok: 2 seeds, no violation in [0-9]+ simulated seconds [^\n]*\n"
                                    "injected: network faults in 2 seeds, clock faults in 2\n"
                                    "checked: [0-9]+ cases by [0-9]+ checkers; suite hash [0-9a-f]{16}\n"
                                    "availability: [^\n]*\n"
                                    "skipped: [^\n]* % of the cases; the reports of lock.fifo .see --details.\n"));
  EXPECT_THAT(Run({"sim", "run", "--seeds", "0..2"}).out, testing::Not(HasSubstr("outage")));
  EXPECT_THAT(Run({"sim", "run", "--seeds", "0..2", "--details"}).out, HasSubstr("\navailability: longest outage "));
  const std::string details = Run(With(line, {"--details"})).out;
  EXPECT_THAT(details, HasSubstr("\nexcused: clock_beyond_bound: "));
  EXPECT_THAT(details, HasSubstr("suite hash " + JsonOfRun(line)["suite_hash"].get<std::string>()));
  EXPECT_THAT(Run(With(line, {"--judge-beliefs"})).out, HasSubstr("\nviolation: 2 seeds, 2 violations in "));
  EXPECT_THAT(Run({"sim", "run", "--plan", "testdata/plans/paused_holder_no_fencing.plan", "--seeds", "0..1"}).out,
              HasSubstr("; as the plan expects, violated: sequencer.fencing\n"));
}

TEST_F(CampaignTest, OnlyTheWholeCampaignOfAPlanWithoutEffectIsInconclusive) {
  const std::string plan = scratch_ + "/idle.plan";
  std::ofstream(plan) << "duration: 3s replicas: 3 fault { kind: CRASH_MACHINE process: 'master' at: 100ms }";
  const std::vector<std::string> line = {"sim", "run", "--plan", plan, "--seeds", "0..2"};
  EXPECT_EQ(Run(line).code, 2);
  EXPECT_EQ(Run(With(line, {"--set", "fault.0.at=2s"})).code, 0);
  for (const char* shard : {"0/2", "1/2"}) EXPECT_EQ(Run(With(line, {"--out", Dir(), "--shard", shard})).code, 0);
  EXPECT_EQ(Merged()["verdict"], "inconclusive");
  EXPECT_EQ(Merged()["without_effect"][0]["part"], "fault[0], CRASH_MACHINE");
  EXPECT_THAT(Run({"sim", "compare", "--plan", plan, "--seeds", "0..2", "--vary", "fault.0.at=100ms,2s"}).out,
              HasSubstr("100ms: no effect with any seed: fault[0], CRASH_MACHINE"));
}

TEST_F(CampaignTest, AnOptionWithoutEffectIsRefusedByItsName) {
  const std::string plan = scratch_ + "/load.plan";
  std::ofstream(plan) << "duration: 3s replicas: 1 clients: 1 workload { kind: SET every: 1s } workload { kind: LOCK every: 1s }";
  const auto run = [&](const std::vector<std::string>& more) { return Run(With({"sim", "plan", plan}, more)); };
  EXPECT_THAT(run({"--set", "cache_handles=true"}).err, HasSubstr("knobs.cache_handles: has no effect"));
  EXPECT_THAT(run({"--set", "workload.0.hold=1s"}).err, HasSubstr("workload[0].hold: has no effect"));
  EXPECT_THAT(run({"--set", "workload.1.stale=true"}).err, HasSubstr("workload[1].stale: applies only to"));
  EXPECT_EQ(run({"--set", "workload.hold=1s"}).code, 0);
  EXPECT_THAT(Run({"sim", "compare", "--plan", plan, "--seeds", "0..1", "--vary", "replicas=1,3", "--log-y"}).err,
              HasSubstr("--log-y has no effect"));
}

TEST_F(CampaignTest, TheReproLineOfEachProfileNamesThatProfile) {
  const nlohmann::json report = JsonOfRun(
      {"sim", "run", "--seeds", "0..4", "--duration", "2s", "--profile", "each", "--durability", "no", "--held-to-always"});
  EXPECT_EQ(report["profiles"].size(), 4U);
  ASSERT_FALSE(report["violations"].empty());
  EXPECT_THAT(report["violations"].back()["repro"].get<std::string>(),
              testing::ContainsRegex(" --profile [a-df-z][a-z-]* --from-version"));
}

}  // namespace
}  // namespace bramah::cli
