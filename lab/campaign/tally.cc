#include "lab/campaign/tally.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "sim/check/cause.h"
#include "sim/plan/families.h"

namespace bramah::lab {

void Tally::Add(const SeedResult& result) {
  const sim::RunResult& run = result.run;
  const auto [known, is_new] = hashes_.try_emplace(result.seed, run.trace_hash);
  if (!is_new) {
    if (known->second == run.trace_hash) return;
    known->second = std::min(known->second, run.trace_hash);
    return AddViolation(result.seed, {"trace.repeatable", 0, "two runs of this seed have different trace hashes"});
  }
  if (result.left_out) {
    left_out_[result.seed] = run.note;
    return;
  }
  figures_.Add(result.seed, run);
  totals_.events += run.events;
  totals_.simulated_seconds += static_cast<double>(run.simulated) / kSecond;
  totals_.undetectable_mistakes += run.excuses.undetectable_mistakes;
  totals_.lossy_restores += run.excuses.lossy_restores;
  if (run.verdict == sim::Verdict::kOk && !run.note.empty()) ++totals_.partly_judged;
  if (run.verdict == sim::Verdict::kInconclusive) inconclusive_[result.seed] = run.note;
  for (const sim::Violation& violation : run.violations) AddViolation(result.seed, violation);
  if (run.violations.empty() && run.slow.has_value()) slow_[result.seed] = *run.slow;
  if (!without_effect_.has_value()) without_effect_ = result.without_effect;
  std::erase_if(*without_effect_,
                [&result](const std::string& part) { return std::ranges::count(result.without_effect, part) == 0; });
  AddCoverage(result);
}

void Tally::AddViolation(uint64_t seed, const sim::Violation& violation) {
  violations_.emplace(seed, violation);
  FailureGroup& group = groups_[{violation.checker, sim::CauseOf(violation)}];
  const bool has_earlier = group.count > 0 && std::tie(group.violation.at, group.seed) < std::tie(violation.at, seed);
  ++group.count;
  if (has_earlier) return;
  group.seed = seed;
  group.violation = violation;
}

void Tally::AddCoverage(const SeedResult& result) {
  const auto count = [&](const std::string& probe) {
    Reach& reach = probes_[probe];
    ++reach.seeds;
    reach.example = std::min(reach.example, result.seed);
  };
  for (size_t i = 0; i < kProbesByPosition; ++i) {
    if (result.run.probes.Reached(static_cast<ProbeId>(i))) count(std::string(ProbeName(static_cast<ProbeId>(i))));
  }
  for (const std::string& probe : NamedProbesOf(result)) count(probe);
  Profile& profile = profiles_[result.profile];
  ++profile.seeds;
  std::set<uint32_t> families;
  for (size_t kind = 1; kind < profile.struck.size(); ++kind) {
    if ((result.run.faults_struck >> kind & 1) == 0) continue;
    ++profile.struck[kind];
    families.insert(sim::FamilyOfFault(static_cast<v1::Fault::Kind>(kind)));
  }
  for (const uint32_t family : families) ++families_[family];
}

std::vector<uint64_t> Tally::Seeds() const {
  std::vector<uint64_t> seeds;
  seeds.reserve(hashes_.size());
  for (const auto& [seed, hash] : hashes_) seeds.push_back(seed);
  std::sort(seeds.begin(), seeds.end());
  return seeds;
}

uint64_t Tally::SuiteHash() const {
  Hasher64 hasher;
  for (const uint64_t seed : Seeds()) {
    std::string bytes;
    ByteWriter out(&bytes);
    out.U64(seed);
    out.U64(hashes_.at(seed));
    hasher.Add(bytes);
  }
  return hasher.value();
}

}  // namespace bramah::lab
