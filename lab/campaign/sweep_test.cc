#include "lab/campaign/sweep.h"

#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <vector>

#include "core/base/hash.h"
#include "gtest/gtest.h"
#include "lab/campaign/tally.h"

namespace bramah::lab {
namespace {

SeedResult Fake(uint64_t seed) {
  SeedResult result{seed, "", {}};
  sim::RunResult& run = result.run;
  run.trace_hash = seed * 1000 + 1;
  run.events = 10;
  run.simulated = kSecond;
  run.probes.Reach(static_cast<ProbeId>(seed % 40));
  run.probes.Reach(PROBE(kHintSkipped));
  if (seed == 12 || seed == 15) {
    run.verdict = sim::Verdict::kViolation;
    run.violations.push_back({"lock.two_believers", (20 - static_cast<Time>(seed)) * kSecond, "c1 and c" + std::to_string(seed)});
  }
  if (seed == 7) {
    run.verdict = sim::Verdict::kInconclusive;
    run.note = "search limit";
  }
  return result;
}

class SweepTest : public testing::Test {
 protected:
  Tally TallyOf(const SeedSet& seeds, uint32_t jobs, SeedResult (*run)(uint64_t) = Fake) {
    Tally tally;
    args_.seeds = seeds;
    args_.jobs = jobs;
    args_.run = [run](uint64_t seed, JobProgress&) { return run(seed); };
    args_.done = [&](const SeedResult& result, bool killed) {
      tally.Add(result);
      ++reported_;
      if (killed) killed_.push_back(result.seed);
    };
    end_ = Sweep(args_);
    return tally;
  }

  SweepArgs args_;
  SweepEnd end_ = SweepEnd::kDone;
  uint64_t reported_ = 0;
  std::vector<uint64_t> killed_;
};

TEST_F(SweepTest, ResultsTravelUnchangedAndNoPartOfOneIsTaken) {
  SeedResult before = Fake(12);
  before.seed = UINT64_MAX;
  before.run.note = std::string("a\0\nb", 4);
  const std::string line = FormatSeedResult(before);
  EXPECT_EQ(FormatSeedResult(ParseSeedResult(line).value()), line);
  EXPECT_EQ(line.find('\n'), std::string::npos);
  for (size_t size = 0; size < line.size(); ++size) EXPECT_FALSE(ParseSeedResult(line.substr(0, size)).has_value()) << size;
  EXPECT_FALSE(ParseSeedResult(std::string(line).replace(line.find('1', line.find("events")), 1, "2")).has_value());
  for (const char* other : {"7", "[]", "{}", R"({"seed":7})"}) EXPECT_FALSE(ParseSeedResult(other).has_value()) << other;
}

TEST_F(SweepTest, SuiteHashDoesNotDependOnTheNumberOfWorkers) {
  const Tally one = TallyOf({0, 10}, 1);
  EXPECT_EQ(one.size(), 10U);
  EXPECT_EQ(one.SuiteHash(), TallyOf({0, 10}, 3).SuiteHash());
  EXPECT_NE(one.SuiteHash(), TallyOf({0, 9}, 1).SuiteHash());
  EXPECT_EQ(one.totals().events, 100U);
  EXPECT_EQ(one.ReachOf("kVoteRefusedByLog").example, 3U);
  EXPECT_EQ(one.ReachOf("kHintSkipped").seeds, 10U) << "beyond the first 64";
}

TEST_F(SweepTest, SuiteHashIsTheDocumentedFold) {
  const std::string bytes = {2, 0, 0, 0, 0, 0, 0, 0, static_cast<char>(0xd1), 7, 0, 0, 0, 0, 0, 0};  // 2, 2001
  EXPECT_EQ(TallyOf({2, 3}, 1).SuiteHash(), Hash64(bytes));
}

TEST_F(SweepTest, AShardHasTheSeedsOfItsRemainder) {
  EXPECT_EQ(TallyOf({5, 18, 1, 4}, 2).Seeds(), (std::vector<uint64_t>{5, 9, 13, 17}));
  EXPECT_EQ((SeedSet{5, 18, 1, 4}).size(), 4U);
  EXPECT_EQ((SeedSet{UINT64_MAX - 1, UINT64_MAX, 0, 4}).From(0), std::nullopt);
}

TEST_F(SweepTest, FailuresOfOneCauseAreAGroupWithItsShortestSeed) {
  const Tally tally = TallyOf({0, 20}, 2);
  ASSERT_EQ(tally.groups().size(), 1U);
  EXPECT_EQ(tally.groups().begin()->second.count, 2U);
  EXPECT_EQ(tally.groups().begin()->second.seed, 15U);
  EXPECT_EQ(tally.inconclusive().at(7), "search limit");
}

TEST_F(SweepTest, APartOfAPlanIsWithoutEffectOnlyIfItIsInEverySeed) {
  const Tally tally = TallyOf({0, 3}, 2, [](uint64_t seed) {
    SeedResult result = Fake(seed);
    result.without_effect = {"fault[0]", seed == 1 ? "fault[1]" : "fault[2]"};
    return result;
  });
  EXPECT_EQ(tally.without_effect(), std::vector<std::string>{"fault[0]"});
}

TEST_F(SweepTest, ASlowSeedIsListedAndDoesNotFail) {
  const Tally tally = TallyOf({0, 3}, 2, [](uint64_t seed) {
    SeedResult result = Fake(seed);
    if (seed == 1) result.run.slow = {"liveness.call", kSecond, "late"};
    return result;
  });
  ASSERT_EQ(tally.slow().size(), 1U);
  EXPECT_EQ(tally.slow().at(1).message, "late");
  EXPECT_TRUE(tally.violations().empty());
}

TEST_F(SweepTest, StopsAtTheFirstViolationInSeedOrder) {
  args_.stop_on_first = true;
  EXPECT_EQ(TallyOf({0, 100}, 1).size(), 13U);
  EXPECT_EQ(TallyOf({0, 100}, 4).size(), 13U);
}

TEST_F(SweepTest, OnlySeedsThatWereLeftOutMakeItStopped) {
  args_.goes_on = [this] { return reported_ < 3; };
  EXPECT_EQ(TallyOf({0, 4}, 1).size(), 3U);
  EXPECT_EQ(end_, SweepEnd::kStopped);
  reported_ = 0;
  args_.is_known = [](uint64_t seed) { return seed == 3; };
  EXPECT_EQ(TallyOf({0, 4}, 1).size(), 3U);
  EXPECT_EQ(end_, SweepEnd::kDone);
}

TEST_F(SweepTest, ACrashIsAViolationOfItsSeedAndAKillIsNot) {
  const Tally tally = TallyOf({0, 6}, 2, [](uint64_t seed) {
    if (seed == 3) abort();
    if (seed == 4) raise(SIGKILL);
    return Fake(seed);
  });
  EXPECT_EQ(tally.size(), 6U);
  ASSERT_EQ(tally.violations().size(), 1U);
  EXPECT_EQ(tally.violations().find(3)->second.checker, "core.check");
  EXPECT_EQ(killed_, std::vector<uint64_t>{4});
  EXPECT_NE(tally.inconclusive().at(4).find("signal 9"), std::string::npos);
}

TEST_F(SweepTest, ASeedCountsOnceUnlessItsHashesDiffer) {
  Tally tally;
  SeedResult result = Fake(1);
  tally.Add(result);
  tally.Add(result);
  EXPECT_EQ(tally.totals().events, 10U);
  EXPECT_TRUE(tally.violations().empty());
  ++result.run.trace_hash;
  tally.Add(result);
  EXPECT_EQ(tally.violations().find(1)->second.checker, "trace.repeatable");
}

TEST_F(SweepTest, AbandonsARunThatWouldNeverEnd) {
  SweepArgs args;
  args.seeds = {0, 5};
  args.abandons = true;
  args.run = [](uint64_t, JobProgress&) -> SeedResult {
    for (;;) pause();
  };
  args.goes_on = [asked = 0]() mutable { return ++asked == 1; };
  int killed = 0;
  args.done = [&killed](const SeedResult&, bool was_killed) { killed += was_killed ? 1 : 0; };
  EXPECT_EQ(Sweep(args), SweepEnd::kStopped);
  EXPECT_EQ(killed, 1);
}

}  // namespace
}  // namespace bramah::lab
