// The report of a sweep or a campaign, as JSON and as text. The page of a campaign shows the same JSON.
#ifndef BRAMAH_LAB_CAMPAIGN_REPORT_H_
#define BRAMAH_LAB_CAMPAIGN_REPORT_H_

#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lab/campaign/campaign_files.h"
#include "lab/campaign/tally.h"
#include "nlohmann/json.hpp"

namespace bramah::lab {

// With this in place of a profile, seeds take the profiles in turn.
inline constexpr char kEachProfile[] = "each";
// The profile that `seed` has then; empty: the swarm.
std::string ProfileOfSeed(uint64_t seed);

// The command that runs one seed of a sweep again.
std::string ReproOfSeed(const CampaignHeader& header, uint64_t seed);
// `seed` is there as text too: programs that keep numbers as floating point change what is above 2^53.
nlohmann::ordered_json ViolationJson(const sim::Violation& violation, uint64_t seed, const std::string& repro);

struct ReportArgs {
  // The result files, whose headers say which seeds were to be run. There is at least one; a sweep without files has one without
  // a directory.
  std::vector<ResultFile> files = {};
  bool other_shards = false;       // the shards that have no file are expected too
  bool open_ended = false;         // the sweep ended as asked, so no seed counts as missing
  const Tally* earlier = nullptr;  // groups that it lacks are marked as new
  uint64_t dropped_lines = 0;
};

// "verdict" is the first that applies of "violation", "incomplete", "inconclusive" and "ok".
nlohmann::ordered_json ReportJson(const Tally& tally, const ReportArgs& args);
// The "seeds_left_out" of a report, from Tally::left_out.
nlohmann::ordered_json LeftOutJson(const std::map<uint64_t, std::string>& left_out);
// Counts and names those seeds. REQUIRES: there are some.
std::string LeftOutText(const nlohmann::ordered_json& seeds);
// 1, 2, 2 and 0.
int ExitCodeOf(const nlohmann::ordered_json& report);

// Two lines for each violation of a result, or for an inconclusive one.
void PrintFailure(std::FILE* out, const CampaignHeader& header, const SeedResult& result);
// Prints the groups if `with_groups`, the slow seeds, the parts of a plan without effect, the missing seeds, and the summary:
// five lines, or all totals if `with_details`.
void PrintReport(const nlohmann::ordered_json& report, bool with_groups, bool with_details);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_REPORT_H_
