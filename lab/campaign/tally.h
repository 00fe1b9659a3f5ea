// Tally: what the results of many seeds add up to, whatever their order. Of a seed that passed it keeps only the trace hash.
#ifndef BRAMAH_LAB_CAMPAIGN_TALLY_H_
#define BRAMAH_LAB_CAMPAIGN_TALLY_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "lab/campaign/figures.h"
#include "lab/campaign/seed_result.h"
#include "lab/campaign/sweep.h"

namespace bramah::lab {

// Failures of one checker with one cause (sim/check/cause.h).
struct FailureGroup {
  uint64_t count = 0;
  uint64_t seed = 0;  // whose violation comes earliest in its run; of several, the lowest
  sim::Violation violation;
};

class Tally {
 public:
  using GroupKey = std::pair<std::string, std::string>;  // checker and cause
  struct Reach {
    uint64_t seeds = 0;
    uint64_t example = UINT64_MAX;  // the lowest of them
  };
  struct Profile {
    uint64_t seeds = 0;
    std::array<uint64_t, v1::Fault::Kind_ARRAYSIZE> struck{};  // seeds, by kind of fault
  };
  struct Totals {
    uint64_t events = 0;
    double simulated_seconds = 0;
    uint64_t partly_judged = 0;
    uint64_t undetectable_mistakes = 0;
    uint64_t lossy_restores = 0;
  };

  // A seed counts once. If it comes again with another trace hash, that violates trace.repeatable.
  void Add(const SeedResult& result);

  bool Has(uint64_t seed) const { return hashes_.contains(seed); }
  uint64_t size() const { return hashes_.size(); }
  // REQUIRES: Has(seed).
  uint64_t HashOf(uint64_t seed) const { return hashes_.at(seed); }
  // In rising order.
  std::vector<uint64_t> Seeds() const;
  // XXH3-64 over (seed, trace hash), little-endian, in order of seeds.
  uint64_t SuiteHash() const;

  const Totals& totals() const { return totals_; }
  const Figures& figures() const { return figures_; }
  const std::multimap<uint64_t, sim::Violation>& violations() const { return violations_; }
  const std::map<uint64_t, std::string>& inconclusive() const { return inconclusive_; }  // with their notes
  // The seeds without a violation in which a wait has passed its deadline.
  const std::map<uint64_t, sim::Violation>& slow() const { return slow_; }
  // The parts of a written plan that had no effect with any seed.
  std::vector<std::string> without_effect() const { return without_effect_.value_or(std::vector<std::string>()); }
  const std::map<GroupKey, FailureGroup>& groups() const { return groups_; }
  // The seeds whose plans cannot take the values of --set, with the reasons. They count as done, but in no total.
  const std::map<uint64_t, std::string>& left_out() const { return left_out_; }
  Reach ReachOf(const std::string& probe) const { return probes_.contains(probe) ? probes_.at(probe) : Reach(); }
  const std::map<std::string, Profile>& profiles() const { return profiles_; }
  // Returns the number of seeds in which a fault struck, by sim::Family.
  const std::map<uint32_t, uint64_t>& families() const { return families_; }

 private:
  void AddViolation(uint64_t seed, const sim::Violation& violation);
  void AddCoverage(const SeedResult& result);

  absl::flat_hash_map<uint64_t, uint64_t> hashes_;  // by seed
  Totals totals_;
  Figures figures_;
  std::multimap<uint64_t, sim::Violation> violations_;
  std::map<uint64_t, std::string> inconclusive_;
  std::map<uint64_t, sim::Violation> slow_;
  std::optional<std::vector<std::string>> without_effect_;  // absent before the first seed
  std::map<GroupKey, FailureGroup> groups_;
  std::map<uint64_t, std::string> left_out_;
  std::map<std::string, Reach> probes_;
  std::map<std::string, Profile> profiles_;
  std::map<uint32_t, uint64_t> families_;
};

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_TALLY_H_
