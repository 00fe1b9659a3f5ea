#include "lab/campaign/figures.h"

#include <string>
#include <vector>

#include "core/base/hash.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "lab/campaign/seed_result.h"
#include "nlohmann/json.hpp"

namespace bramah::lab {
namespace {

std::string FiguresOfLines(const std::vector<std::string>& lines) {
  Figures figures;
  for (const std::string& line : lines) {
    const auto result = ParseSeedResult(line);
    if (!result.has_value()) return "unreadable";
    figures.Add(result->seed, result->run);
  }
  nlohmann::ordered_json json;
  figures.AddTo(json);
  return FiguresText(json);
}

TEST(FiguresTest, AddUpFromTheLinesOfACampaignInAnyOrder) {
  sim::RunResult run;
  run.simulated = 10 * kSecond;
  run.longest_outage = 2 * kSecond;
  run.elections = 3;
  run.ignored = {"lock.fifo"};
  run.cases.judged[1] = 20;
  const std::string plain = FormatSeedResult({4, "", run});
  run.cases.judged.back() = 2;
  run.cases.not_judged[1] = 5;
  run.slowest_call = 5 * kSecond;
  run.weakened = {"LOSE_DISK of r1", "LOSE_DISK of r2"};
  run.excused.counts[static_cast<size_t>(sim::Excuse::kLateSync)] = {2, 7, 3 * kSecond};
  run.excused.safety_off = kSecond;
  run.expected = sim::Violation{"core.check", 0, ""};
  const std::string excused = FormatSeedResult({9, "", run});

  const std::string text = FiguresOfLines({plain, excused});
  EXPECT_EQ(text, FiguresOfLines({excused, plain}));
  EXPECT_THAT(text, testing::StartsWith("availability: longest outage 2s (seed 4), slowest call 5s (seed 9), 6 elections"
                                        " (whole run)\n"
                                        "cases: 42 judged by 2 checkers, 5 not judged\n"
                                        "ignored: lock.fifo\nweakened: LOSE_DISK in 1 seed\n"
                                        "excused: late_sync: 2 grants for 3.0 s, 7 uses in 1 seed\n"));
  EXPECT_THAT(text, testing::EndsWith("for 5.00 % of the simulated time\nexpected: a violation of core.check in 1 seed\n"));
}

TEST(FiguresTest, ListEachReasonForSkippedCases) {
  sim::RunResult run;
  run.cases.Skip(0, "it rains", 2);
  run.cases.Skip(1, "it rains", 1);
  run.cases.Skip(1, "it snows", 4);
  EXPECT_THAT(FiguresOfLines({FormatSeedResult({1, "", run}), FormatSeedResult({2, "", run})}),
              testing::EndsWith("14 not judged\n"
                                "not judged: 8 cases of raft.leader_append_only, because it snows\n"
                                "not judged: 6 cases of raft.election_safety, raft.leader_append_only, because it rains\n"));
}

TEST(FiguresTest, AreNotMadeUpForTheLineOfAnEarlierRelease) {
  const std::string line = R"({"seed":"1","verdict":"ok","hash":"a1","events":9,"simulated_ns":5,"probes":"03","faults":6)";
  EXPECT_EQ(FiguresOfLines({line + R"(,"crc":)" + std::to_string(Crc32c(line)) + "}"}),
            "availability: not measured\ncases: not counted\n");
}

}  // namespace
}  // namespace bramah::lab
