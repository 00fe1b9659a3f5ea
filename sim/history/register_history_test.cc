#include "sim/history/register_history.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "core/base/keyed.h"

namespace bramah::sim {
namespace {

TEST(RegisterHistory, WhatIsReadWasWrittenLast) {
  RegisterHistory history;
  const uint64_t write = history.Asked(1, "a");
  history.Writes(write, "x");
  history.Answered(write);
  history.Answered(history.Asked(2, "a"), "x");
  history.Answered(history.Asked(2, "b"), "");
  EXPECT_EQ(history.Judge().kind, HistoryVerdict::kOk);
  history.Answered(history.Asked(3, "a"), "");
  const HistoryVerdict verdict = history.Judge();
  EXPECT_EQ(verdict.kind, HistoryVerdict::kBad);
  EXPECT_NE(verdict.message.find("a: c3 call 4 (read of instance 1, generation 1)"), std::string::npos) << verdict.message;
  EXPECT_NE(verdict.message.find("; generation 2 is 'x'"), std::string::npos) << verdict.message;
}

TEST(RegisterHistory, AWriteWithoutAnswerHappensLateOrNever) {
  RegisterHistory history;
  history.Writes(history.Asked(1, "a"), "x");
  history.Asked(1, "a");  // who dies before he is told
  history.Answered(history.Asked(2, "a"), "");
  EXPECT_EQ(history.Judge().kind, HistoryVerdict::kOk);
  history.Answered(history.Asked(2, "a"), "x");
  EXPECT_EQ(history.Judge().kind, HistoryVerdict::kOk);
  history.Answered(history.Asked(2, "a"), "");
  EXPECT_EQ(history.Judge().kind, HistoryVerdict::kBad);
}

TEST(RegisterHistory, NobodyReadsWhatNobodyWroteAndNobodyWritesTwice) {
  RegisterHistory made_up;
  made_up.Answered(made_up.Asked(1, "a"), "x");
  EXPECT_EQ(made_up.Judge().message, "a: 'x' was read but never written");
  RegisterHistory twice;
  twice.Writes(twice.Asked(1, "a"), "x");
  twice.Writes(twice.Asked(1, "a"), "x");
  EXPECT_EQ(twice.Judge().message, "a: 'x' was written twice");
}

// A question about one register: it writes or reads `value` between two times.
struct Deed {
  bool writes = false;
  bool answered = true;
  int value = 0;  // 0: as at first
  int asked = 0;
  int ended = 0;
};

// Whether the deeds that are left can follow each other, `value` being there.
bool Fits(const std::vector<Deed>& deeds, uint32_t left, int value) {
  bool must = false;
  for (size_t i = 0; i < deeds.size(); ++i) must = must || ((left >> i & 1) != 0 && deeds[i].answered);
  if (!must) return true;
  for (size_t i = 0; i < deeds.size(); ++i) {
    if ((left >> i & 1) == 0) continue;
    bool next = deeds[i].writes || deeds[i].value == value;
    for (size_t j = 0; j < deeds.size(); ++j) {
      next = next && ((left >> j & 1) == 0 || !deeds[j].answered || deeds[j].ended > deeds[i].asked);
    }
    if (next && Fits(deeds, left & ~(1u << i), deeds[i].writes ? deeds[i].value : value)) return true;
  }
  return false;
}

TEST(RegisterHistory, AgreesWithTheDefinition) {
  int right = 0;
  int wrong = 0;
  for (uint64_t seed = 0; seed < 30'000; ++seed) {
    uint64_t drawn = 0;
    const auto roll = [&](uint64_t sides) { return static_cast<int>(Below(Draw(seed, 7, 0, ++drawn), sides)); };
    const int writes = 1 + roll(3);
    std::vector<Deed> deeds;
    std::multimap<int, std::pair<size_t, bool>> times;  // which deed, and whether it ends
    const int count = writes + 1 + roll(4);
    for (int i = 0; i < count; ++i) {
      Deed deed{.writes = i < writes, .value = i < writes ? i + 1 : roll(static_cast<uint64_t>(writes) + 1)};
      deed.answered = !deed.writes || roll(5) > 0;
      deed.asked = 2 * roll(20);
      deed.ended = deed.asked + 1 + 2 * roll(8);
      times.insert({deed.asked, {deeds.size(), false}});
      if (deed.answered) times.insert({deed.ended, {deeds.size(), true}});
      deeds.push_back(deed);
    }
    RegisterHistory history;
    std::map<size_t, uint64_t> questions;
    for (const auto& [time, what] : times) {
      const auto& [i, ends] = what;
      const std::string value = deeds[i].value == 0 ? "" : std::to_string(deeds[i].value);
      if (!ends) {
        questions[i] = history.Asked(1, "a");
        if (deeds[i].writes) history.Writes(questions[i], value);
      } else {
        deeds[i].writes ? history.Answered(questions[i]) : history.Answered(questions[i], value);
      }
    }
    const bool fits = Fits(deeds, (1u << deeds.size()) - 1, 0);
    const HistoryVerdict verdict = history.Judge();
    ASSERT_EQ(verdict.kind, fits ? HistoryVerdict::kOk : HistoryVerdict::kBad) << "seed " << seed << ": " << verdict.message;
    ++(fits ? right : wrong);
  }
  EXPECT_GT(right, 1000);
  EXPECT_GT(wrong, 1000);
}

}  // namespace
}  // namespace bramah::sim
