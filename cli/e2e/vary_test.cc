// `--set` and `--vary` of any field, plan files as variants, and options that would make "ok" mean less than was asked for.

#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class VaryTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    const std::string cell = "duration: 3s clients: 1 workload { kind: SET every: 100ms } replicas: ";
    std::ofstream(scratch_ + "/a.plan") << cell << 1;
    std::ofstream(scratch_ + "/b <.plan") << cell << 3;
  }

  // Runs `bramah sim` in the scratch directory. A shell reads `words`.
  Finished Sim(const std::string& words) {
    const std::string script = R"(cd "$1"; exec "$0" sim )" + words;
    return Background({"/bin/sh", "-c", script, std::filesystem::absolute(BramahPath()), scratch_}, environment_).Wait();
  }
  nlohmann::json SimJson(const std::string& words) { return nlohmann::json::parse(Sim(words + " -o json").out); }

  static std::vector<std::string> NamesOfVariants(const nlohmann::json& comparison) {
    std::vector<std::string> names;
    for (const nlohmann::json& variant : comparison["variants"]) names.push_back(variant["name"]);
    return names;
  }
};

TEST_F(VaryTest, TwoVariationsMakeEachCombinationAndItsDirectoriesGiveTheSameResult) {
  const nlohmann::json whole = SimJson("compare a.plan --seeds 0..2 --vary clients=1,4 --vary pre_vote=true,false --out out");
  EXPECT_THAT(NamesOfVariants(whole), ElementsAre("clients=1,pre_vote=true", "clients=4,pre_vote=true",
                                                  "clients=1,pre_vote=false", "clients=4,pre_vote=false"));
  EXPECT_EQ(SimJson("compare out/*=true out/*=false"), whole);
  for (const nlohmann::json& figure : whole["figures"]) {
    if (figure["id"] != "calls_succeeded") continue;
    EXPECT_NEAR(figure["values"][1].get<double>() / figure["values"][0].get<double>(), 4, 0.5);
  }
}

TEST_F(VaryTest, PlanFilesAreVariantsAloneOrAsSeries) {
  const nlohmann::json files = SimJson("compare a.plan 'b <.plan' --seeds 0..1 --out out");
  EXPECT_THAT(NamesOfVariants(files), ElementsAre("a.plan", "b <.plan"));
  EXPECT_EQ(SimJson("compare out/plan=a.plan out/plan=b%20%3C.plan"), files);
  EXPECT_THAT(NamesOfVariants(SimJson("compare - 'b <.plan' --seeds 0..1 --vary 'workload[0].prefix=X,y' < a.plan")),
              ElementsAre("workload.0.prefix=X,-", "workload.0.prefix=y,-", "workload.0.prefix=X,b <.plan",
                          "workload.0.prefix=y,b <.plan"));
}

TEST_F(VaryTest, SizesOfGeneratedPlansActAsTheirFlagsInEverySubcommand) {
  const std::string flags = " --duration 1s --replicas 3 --clients 2";
  const std::string sets = " --set replicas+clients=3+2 --set duration=1s";
  EXPECT_EQ(Sim("plan" + sets + " 7").out, Sim("plan 7" + flags).out);
  ASSERT_EQ(Sim("run --seeds 0..1 --out out/replicas=3" + sets).code, 0);
  EXPECT_THAT(Sim("compare --seeds 0..1 --out out --vary replicas=3,5 --duration 1s --clients 2").err,
              HasSubstr("resuming: 1 of 1"));
  ASSERT_EQ(Sim("replay 7 --trace trace" + flags).code, 0);
  EXPECT_EQ(Sim("diff trace 7" + sets).code, 0);
  EXPECT_THAT(Sim("plan --set replicas=20 7 --plan a.plan").out, HasSubstr("replicas: 20"));
}

TEST_F(VaryTest, ABadComparisonIsRefusedBeforeAnySeedRuns) {
  for (const auto& [words, cause] : {std::pair("a.plan --vary ''", "it is empty"),
                                     {"a.plan --vary replicas=3,0", "cannot take replicas=0"},
                                     {"a.plan --vary workload.1.rate=1,2", "it has only workload.0"},
                                     {"a.plan --vary rate=0,10", "one of every, rate and in_flight, above 0"},
                                     {"a.plan --vary in_flight=512,513", "513 calls under way, and a session allows 512"},
                                     {"--vary commit_quorum=0,3", "0 is not in 1.."},
                                     {"--vary commit_quorum=-1,3", "from 1 to the number of voters"},
                                     {"--vary replicas=3,16", "it takes 1 to 15"},
                                     {"--vary replicas=3,5 --replicas 3", "leave out one"},
                                     {"--vary turns=on,off --set no_turns=on", "both --set and --vary"},
                                     {"--vary lease+grace=4s,5s --vary lease=6s,7s", "lease has two --vary"},
                                     {"--vary lease=4s,5s --vary grace=4s,4000ms", "grace=4s is given twice"},
                                     {"--vary lease=4s,5s --vary grace=4s,5s --vary turns=on,off", "third dimension"},
                                     {"a.plan 'b <.plan' --vary lease=4s,5s --vary grace=4s,5s", "third dimension"},
                                     {"--vary clients=$(seq -s, 51) --vary turns=on,off", "102 variants; compare at most 100"},
                                     {"--vary lease=4s, 5s", "separate values by commas alone"},
                                     {"a.plan a.plan", "a.plan is given twice"},
                                     {"a.plan ''", "is empty"},
                                     {"a.plan .", "compare only directories"},
                                     {"a.plan 'b <.plan' --plan a.plan", "leave out --plan"},
                                     {"a.plan 'b <.plan' --csv ./a.plan", "would overwrite the plan"}}) {
    const Finished refused = Sim(absl::StrCat("compare --seeds 0..1 --out out ", words));
    EXPECT_EQ(refused.code, 64) << words;
    EXPECT_THAT(refused.err, HasSubstr(cause)) << words;
    EXPECT_FALSE(std::filesystem::exists(scratch_ + "/out")) << words;
  }
}

TEST_F(VaryTest, AnEmptyPlanIsRefusedByEverySubcommand) {
  for (const char* const words : {"run --seeds 0..1", "compare --seeds 0..1 --vary turns=on,off", "replay 0", "diff 0 1",
                                  "shrink 0 --out small", "inject 0", "plan 0"}) {
    const Finished refused = Sim(absl::StrCat(words, " --plan '' -o json"));
    EXPECT_EQ(refused.code, 64) << words;
    EXPECT_THAT(refused.err, HasSubstr("--plan: it is empty")) << words;
  }
}

TEST_F(VaryTest, WhatHasNoEffectCausesOneWarningInJsonToo) {
  for (const auto& [words, cause] :
       {std::pair("run --plan a.plan --seeds 0..1 --shard 1/2", "shard 1/2 has none of the seeds 0..1"),
        {"run --plan a.plan --seeds 0..1 --set lease=4s --set lease=5s", "--set lease=5s replaces --set lease=4s"},
        {"plan a.plan --set no_turns=on --set turns=on", "--set turns=true replaces --set no_turns=true"},
        {"explore --steps r1:timeout --set pre_vote=on --set pre_vote=off", "replaces --set pre_vote=true"},
        {"compare a.plan --seeds 0..1 --vary lease=4s,5s --vary lease=6s,7s", "replaces the earlier --vary of lease"},
        {"compare a.plan --seeds 0..1 --vary lease=4s,5s --set grace=0s", "stands for the default"}}) {
    const Finished warned = Sim(absl::StrCat(words, " -o json"));
    EXPECT_EQ(warned.code, 0) << words;
    EXPECT_THAT(nlohmann::json::parse(warned.err)["warning"]["message"].get<std::string>(), HasSubstr(cause)) << words;
  }
  const Finished twice = Sim("compare a.plan --seeds 0..1 --vary lease=4s,4s -o json");
  EXPECT_THAT(twice.err, HasSubstr("lease=4s is given twice"));
  EXPECT_THAT(NamesOfVariants(nlohmann::json::parse(twice.out)), ElementsAre("lease=4s", "lease=4s"));
}

TEST_F(VaryTest, APlanThatWouldMisleadCausesOneWarningAndASoundOneNone) {
  const std::string far = "duration: 2s replicas: 1 clients: 1 network { link { from: 'a' to: 'a' delay: 1ms } } ";
  std::ofstream(scratch_ + "/placed.plan") << far << "region { name: 'a' process: ['r1', 'c1'] }";
  std::ofstream(scratch_ + "/near.plan") << far << "region { name: 'a' process: 'r*' }";
  std::ofstream(scratch_ + "/fraction.plan") << "duration: 2.5s replicas: 1 cpu { byte: 0.5ns }";
  std::ofstream(scratch_ + "/unsafe.plan") << "duration: 2s replicas: 3 knobs { commit_quorum: 1 }";
  for (const auto& [words, cause] :
       {std::pair("compare placed.plan --seeds 0..1 --vary clients=1,2", "the plan of clients=2 has c2 in no region"),
        {"plan placed.plan --set replicas=3", "has r2 in no region"},
        {"plan fraction.plan", "fraction.plan has 0.5ns, which counts as 0s"},
        {"plan a.plan --set byte=1.9ns", "--set has 1.9ns, which counts as 1ns"},
        {"compare a.plan --seeds 0..1 --vary byte=2ns,0.0005us", "--vary has 0.0005us, which counts as 0s"},
        {"run --plan unsafe.plan --seeds 0..1 --set lease=5s", "unsafe.plan has quorums that need not intersect"},
        {"plan 0 --set election_quorum+commit_quorum=2+4", "has quorums that need not intersect"},
        {"compare a.plan --seeds 0..1 --vary rate=1,2 --vary workload.0.rate=3,4", "run the same plan"},
        {"compare a.plan --seeds 0..1 --vary poisson=off,on --vary in_flight=1,2", "run the same plan"}}) {
    const Finished warned = Sim(absl::StrCat(words, " -o json"));
    EXPECT_EQ(warned.code, 0) << words;
    EXPECT_THAT(nlohmann::json::parse(warned.err)["warning"]["message"].get<std::string>(), HasSubstr(cause)) << words;
  }
  for (const char* const words : {"plan near.plan --set clients=3 --set byte=2.0ns --set step=1.5us",
                                  "plan 'b <.plan' --set election_quorum+commit_quorum=3+1"}) {
    EXPECT_EQ(Sim(words).err, "") << words;
  }
}

TEST_F(VaryTest, AReplayCommandNamesAnIgnoredFamilyInQuotes) {
  const nlohmann::json run = SimJson("replay 0 --duration 1s --durability no --held-to-always --ignore 'dns.*,lock.fifo'");
  EXPECT_THAT(run["ignored"], testing::Contains("dns.age"));
  EXPECT_THAT(run.dump(), HasSubstr(" --ignore 'dns.*,lock.fifo' "));
}

}  // namespace
}  // namespace bramah::cli
