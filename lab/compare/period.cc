#include "lab/compare/period.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::lab {
namespace {

// Returns the least and the greatest value of the count `name`, or zeros if there are no samples.
std::pair<Time, Time> ExtremesOfCount(const Samples& samples, const std::string& name) {
  if (samples.empty()) return {0, 0};
  std::vector<Time> times;
  for (const sim::Measures* sample : samples) times.push_back(static_cast<Time>(sample->counts.at(name)));
  return {*absl::c_min_element(times), *absl::c_max_element(times)};
}

// Returns the text of `outer`, an end of the period, and that of `inner` if some runs begin or end there instead.
std::string PeriodEndText(Time outer, const char* words, Time inner) {
  if (TimeText(outer) == TimeText(inner)) return TimeText(outer);
  return absl::StrCat(TimeText(outer), " (", words, " ", TimeText(inner), ")");
}

}  // namespace

nlohmann::ordered_json PeriodJson(const Samples& samples) {
  const auto [since_min, since_max] = ExtremesOfCount(samples, "measured_since_ns");
  const auto [until_min, until_max] = ExtremesOfCount(samples, "measured_until_ns");
  const std::string text = absl::StrCat("from ", PeriodEndText(since_min, "at the latest", since_max), " to ",
                                        PeriodEndText(until_max, "at the earliest", until_min), " of simulated time");
  return {{"since_min_ns", since_min},
          {"since_max_ns", since_max},
          {"until_min_ns", until_min},
          {"until_max_ns", until_max},
          {"text", text}};
}

}  // namespace bramah::lab
