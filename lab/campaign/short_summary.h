// The few lines in plain words with which `sim run` sums up a sweep over seeds, unless --details asks for all totals.
#ifndef BRAMAH_LAB_CAMPAIGN_SHORT_SUMMARY_H_
#define BRAMAH_LAB_CAMPAIGN_SHORT_SUMMARY_H_

#include <string>

#include "lab/campaign/tally.h"
#include "nlohmann/json_fwd.hpp"

namespace bramah::lab {

// Lists the families of faults that struck, each with its number of seeds. Steady message loss and clock drift are not counted.
std::string InjectedText(const Tally& tally);

// Returns a line each for the verdict, what was injected, what was checked, the availability under a --plan, and what was
// skipped. `report` comes from ReportJson.
std::string ShortSummary(const nlohmann::ordered_json& report);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_SHORT_SUMMARY_H_
