// Figures: what every summary says beside its verdict, of one run or many. That is how available the cell was, how much was
// judged, and the caveats: weakened faults, ignored or excused checkers, and violations that a plan expects.
#ifndef BRAMAH_LAB_CAMPAIGN_FIGURES_H_
#define BRAMAH_LAB_CAMPAIGN_FIGURES_H_

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "nlohmann/json_fwd.hpp"
#include "sim/run/run.h"

namespace bramah::lab {

class Figures {
 public:
  // Of a single run: it names no seeds, and, if the run passed, the checkers that each excuse covers.
  static Figures Of(const sim::RunResult& run);
  // The order of seeds does not matter.
  void Add(uint64_t seed, const sim::RunResult& run);
  // Adds the fields that lab/campaign/format.md lists to an object.
  void AddTo(nlohmann::ordered_json& json) const;

 private:
  struct Longest {
    void Add(uint64_t other_seed, Duration other_time);
    Duration time = 0;
    uint64_t seed = UINT64_MAX;  // the lowest with that time
  };
  struct ExcuseTotal {
    uint64_t grants = 0;
    uint64_t uses = 0;
    uint64_t seeds = 0;  // that used it
    uint64_t microseconds = 0;
  };

  std::string AvailabilityLine() const;
  std::string CasesLine() const;
  std::vector<std::string> Caveats() const;
  std::string InSeeds(uint64_t seeds) const;
  double SafetyExcusedShare() const;

  bool single_ = false;
  bool names_checkers_ = false;
  Longest outage_;
  Longest call_;
  uint64_t elections_ = 0;
  uint64_t sessions_closed_ = 0;
  std::map<std::string, uint64_t> weakened_;  // seeds by sentence
  std::map<std::string, uint64_t> expected_;  // seeds by checker
  std::set<std::string> ignored_;
  std::array<ExcuseTotal, sim::kExcuseCount> excuses_;
  sim::Cases cases_;
  // Nanoseconds would overflow in a long campaign.
  uint64_t simulated_microseconds_ = 0;
  uint64_t safety_off_microseconds_ = 0;
};

// Returns "1 seed" or "2 seeds".
std::string CountWithNoun(uint64_t count, const char* noun);

// The figures in `json`, which has passed through AddTo, as lines for a terminal.
std::string FiguresText(const nlohmann::ordered_json& json);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_FIGURES_H_
