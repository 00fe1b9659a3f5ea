// The result of one seed, and its line of JSON, in which it travels from a worker and lies in the files of a campaign.
#ifndef BRAMAH_LAB_CAMPAIGN_SEED_RESULT_H_
#define BRAMAH_LAB_CAMPAIGN_SEED_RESULT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lab/campaign/worker_pool.h"
#include "nlohmann/json_fwd.hpp"
#include "sim/run/run.h"

namespace bramah::lab {

struct SeedResult {
  uint64_t seed = 0;
  std::string profile;  // empty: the swarm
  sim::RunResult run;   // its trace hash is 0 if the worker ended early
  uint64_t schedule = 0;  // sim::HashOfSchedule of its plan; 0: not known
  bool left_out = false;  // its plan cannot take the values of --set; `run` is then inconclusive, and its note says why
  // In a parsed line: the probes that it names, which `run` lacks. The build that reads a line need not know them.
  std::vector<std::string> named_probes = {};
  std::vector<std::string> without_effect = {};  // sim::Summary::WithoutEffect of a written plan
};

// A mark of a user's service is counted as a probe whose name has this prefix.
inline constexpr std::string_view kMarkPrefix = "mark ";

// The probes and marks of `result` that are stored by name.
std::vector<std::string> NamedProbesOf(const SeedResult& result);

// "ok", "violation" or "inconclusive"
const char* VerdictName(sim::Verdict verdict);

// What the early end of its worker means for a run: a crash and a hang are violations, and a kill is inconclusive.
sim::RunResult ResultOfEnd(const WorkerEnd& end);

// Parses a line of a campaign. Returns null if it has a floating-point number, whose conversion to an integer could be undefined.
// Throws if the line is not JSON.
nlohmann::json ParseWithoutFloats(std::string_view line);

// Without a line feed; the last field is the CRC32C of what comes before it. Bytes that are not UTF-8 are replaced.
// Of weakened faults only the kinds are kept, and of an expected violation only the checker.
std::string FormatSeedResult(const SeedResult& result);
// Nothing for any text that FormatSeedResult does not produce, such as a part of a line.
std::optional<SeedResult> ParseSeedResult(std::string_view line);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_SEED_RESULT_H_
