#include "lab/compare/comparison.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/campaign/report.h"
#include "lab/compare/table.h"

namespace bramah::lab {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class ComparisonTest : public testing::Test {
 protected:
  static SeedResult Result(uint64_t seed, uint64_t messages) {
    SeedResult result{seed, "", {}, /*schedule=*/seed + 1};
    result.run.events = result.run.trace_hash = result.run.elections = 1;
    result.run.simulated = 2 * kSecond;
    result.run.longest_outage = kSecond;
    result.run.measures.counts = {{"messages.Ping", messages}, {"messages.Pong", seed}, {"calls_succeeded", 4}};
    result.run.measures.times["outage"].Add(kSecond);
    return result;
  }

  // Passes the result through its line, as a campaign does.
  void Add(size_t variant, const SeedResult& result) {
    const SeedResult parsed = ParseSeedResult(FormatSeedResult(result)).value_or(SeedResult());
    variants_[variant].Keep(parsed);
    variants_[variant].tally.Add(parsed);
  }

  void AddPairs(uint64_t first, uint64_t end) {
    for (uint64_t seed = first; seed < end; ++seed) {
      Add(0, Result(seed, 100));
      Add(1, Result(seed, 140));
    }
  }

  std::string Text() const { return ComparisonText(Comparison(variants_).Json(), /*with_kinds=*/true); }

  std::vector<Variant> variants_ = {{"a"}, {"b"}};
};

TEST_F(ComparisonTest, ShowsRatesInAllAndByKind) {
  AddPairs(0, 11);
  EXPECT_THAT(Text(), ContainsRegex("\nmessages per second +52.5 +72.5 +.20.0 +.20.0 to .20.0  higher by 38.1 %"));
  EXPECT_THAT(Text(), ContainsRegex("Ping messages per call +25.0 +35.0"));
  EXPECT_THAT(Text(), ContainsRegex("Pong messages per call +1.25 +1.25 +0 +0 to 0  no clear difference"));
  EXPECT_THAT(Text(), HasSubstr("\nok: 11 paired seeds, all with the same"));
}

TEST_F(ComparisonTest, EqualMediansDoNotDifferBecauseOfTheirBuckets) {
  for (uint64_t seed = 0; seed < 10; ++seed) {
    for (size_t variant = 0; variant < 2; ++variant) {
      SeedResult result = Result(seed, 100);
      for (const int milliseconds : {2, 2, 2, variant == 0 ? 2 : 7})
        result.run.measures.times["read"].Add(milliseconds * kMillisecond);
      Add(variant, result);
    }
  }
  EXPECT_THAT(Text(), ContainsRegex("read latency, median[^\n]*no clear difference\nread latency, p99[^\n]*higher by 250 %"));
}

TEST_F(ComparisonTest, NamesEachReasonForWhichASeedIsNoGoodPair) {
  AddPairs(0, 2);
  for (uint64_t seed = 2; seed <= 6; ++seed) Add(0, Result(seed, 100));
  SeedResult unfit{3, "", {}, 0, /*left_out=*/true};
  unfit.run.note = "too short";
  Add(1, unfit);
  Add(1, {4, "", ResultOfEnd({})});
  SeedResult other = Result(5, 100);
  other.schedule = 99;
  other.run.expected = sim::Violation{"lock.two_believers", 0, ""};
  Add(1, other);
  EXPECT_THAT(Comparison(variants_).pairs(), testing::ElementsAre(0, 1, 5));
  for (const char* line :
       {"left out: 1 seed whose plan cannot take the knobs (too short): 3", "a: 3 seeds that another variant lacks",
        "b: 1 seed without figures", "b: 1 seed with a violation, measured only up to it", "b: 1 x core.check, as with seed 4",
        " replay 4 ", "at least 10 pairs", "violation: 3 paired seeds, 2 with the same faults"})
    EXPECT_THAT(Text(), HasSubstr(line));
}

TEST_F(ComparisonTest, ACampaignWithoutMeasuresHasOnlyElectionsAndTheLongestOutage) {
  variants_[0].header.version = "0.4";
  SeedResult old = Result(0, 0);
  old.run.measures = {};
  Add(0, old);
  Add(1, Result(0, 100));
  EXPECT_THAT(Text(), HasSubstr("a is from version 0.4, and lacks"));
  const nlohmann::ordered_json json = Comparison(variants_).Json();
  for (const nlohmann::ordered_json& figure : json["figures"])
    EXPECT_EQ(figure["values"][0].is_null(), figure["id"] != "elections" && figure["id"] != "outage_max_ms") << figure;
}

TEST_F(ComparisonTest, SaysWhichPeriodTheRunsCoverAndCountsItsElections) {
  for (uint64_t seed = 0; seed < 2; ++seed) {
    SeedResult result = Result(seed, 100);
    result.run.longest_outage = 3 * kSecond;
    const uint64_t since = (1 + seed) * 250 * kMillisecond;
    result.run.measures.counts.insert({{"measured_since_ns", since}, {"measured_until_ns", 2 * kSecond}, {"elections", 0}});
    result.run.measures.counts["measured_ns"] = 2 * kSecond - since;
    Add(0, result);
    Add(1, result);
  }
  EXPECT_THAT(Text(), HasSubstr("\nmeasured: from 0.25s (at the latest 0.5s) to 2s of simulated time;"));
  EXPECT_THAT(Text(), ContainsRegex("\nelections per seed +0 +0 "));
  EXPECT_THAT(Text(), ContainsRegex("\noutage, max .ms. +3000 +3000 "));
  EXPECT_THAT(Text(), testing::Not(HasSubstr("from time 0")));
  EXPECT_EQ(Comparison(variants_).Json()["variants"][1]["period"]["since_max_ns"], 500 * kMillisecond);
}

TEST_F(ComparisonTest, ACampaignWithoutAPeriodCoversItsRunsFromTheStart) {
  variants_[0].header.version = "0.5";
  AddPairs(0, 1);
  EXPECT_THAT(Text(), HasSubstr("\nmeasured: from 0s to 2s of simulated time;"));
  EXPECT_THAT(Text(), HasSubstr("note: a is from version 0.5, which measured each run from time 0"));
  EXPECT_THAT(Text(), ContainsRegex("\nelections per seed +1.00 +1.00 "));
}

TEST_F(ComparisonTest, NamesStayTextInTheCsvFile) {
  variants_ = {{"=1+1"}, {"x\",\ny"}};
  AddPairs(7, 8);
  EXPECT_THAT(Comparison(variants_).Csv(),
              ContainsRegex("^variant,seed,[^\n]*\n\"'=1.1\",7,\"\",2,[^\n]*\n\"x\"\",.ny\",7,[^\n]*\n$"));
}

TEST(NamedProbesTest, AReportListsThoseOfTheCampaignsBuildWhetherReachedOrNot) {
  SeedResult result;
  result.named_probes = {"kOfAnotherBuild"};
  Tally tally;
  tally.Add(ParseSeedResult(FormatSeedResult(result)).value_or(SeedResult()));
  ReportArgs args{.files = {ResultFile()}};
  args.files[0].header.named_probes = {{"kNeverReached", ""}, {"kOfAnotherBuild", "it is new"}};
  const nlohmann::ordered_json report = ReportJson(tally, args);
  EXPECT_EQ(report["probes"].back()["meaning"], "it is new");
  EXPECT_EQ(report["probes"].back()["seeds"], 1);
  EXPECT_EQ(report["probes_missing"].back(), "kNeverReached");
}

}  // namespace
}  // namespace bramah::lab
