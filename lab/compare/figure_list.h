// The figures of `sim compare`: their names, their units, and how each is computed from the measures of runs.
#ifndef BRAMAH_LAB_COMPARE_FIGURE_LIST_H_
#define BRAMAH_LAB_COMPARE_FIGURE_LIST_H_

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "lab/compare/statistics.h"

namespace bramah::lab {

inline constexpr double kMillisecondsPerNanosecond = 1e-6;
inline constexpr double kNanosecondsPerSecond = 1e9;

// A number that is computed for each variant: a row of the table, a column of the CSV file, and a plot.
struct ComparedFigure {
  std::string id;          // The name in JSON and CSV, such as "outage_p99_ms".
  std::string label;       // The name for people, such as "outage, p99".
  std::string unit;        // Empty for a plain number.
  Statistic statistic;     // How the figure is computed.
  bool of_kind = false;    // The figure counts a single kind of message.
  bool whole_run = false;  // The figure covers each run from its start to its end, not only the measured period.
  std::string region = {};  // The figure covers only the clients of this region. Empty: all clients.
};

// A histogram of sim::Measures whose percentiles and curve are compared.
struct ComparedDistribution {
  const char* name;
  const char* label;
};

inline constexpr ComparedDistribution kComparedDistributions[] = {
    {"outage", "outage"}, {"read", "read latency"}, {"write", "write latency"}, {"grant", "lock grant"}};

// The latencies of a user's service, and the count by which its runs are recognised.
inline constexpr ComparedDistribution kServiceDistributions[] = {{"service_read", "service read latency"},
                                                                 {"service_write", "service write latency"}};
inline constexpr char kServiceCompleted[] = "service_completed";

// The name of a histogram that holds only the longest outage of a whole run.
inline constexpr char kLongestOutage[] = "longest_outage";

// Parses a list such as "50,90,99.9". Errors: the list is empty or too long, or an item is not a number above 0 and at most 100
// with at most three decimals.
absl::StatusOr<std::set<double>> ParsePercentiles(std::string_view text);

// Returns the figures in the order of the output. `kinds` has the names of the counts of single kinds of messages, and `regions`
// those of the regions that have figures of their own.
std::vector<ComparedFigure> ListFigures(const std::set<double>& percentiles, const std::set<std::string>& kinds,
                                        const std::set<std::string>& regions = {});
// Returns the figures of a user's service, which come before those.
std::vector<ComparedFigure> ListServiceFigures(const std::set<double>& percentiles);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_FIGURE_LIST_H_
