// The workloads of `bramah bench`: what each does again and again, in sessions and on files of its own.
#ifndef BRAMAH_CLI_BENCH_WORKLOADS_H_
#define BRAMAH_CLI_BENCH_WORKLOADS_H_

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "cli/bench/repeater.h"
#include "cli/client/session.h"
#include "cli/lock/hold.h"
#include "core/base/time.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

struct LoadOptions {
  size_t in_flight = 16;  // operations at a time; at most 512, for a session may not have more
  size_t sessions = 8;    // that share them
  size_t idle_sessions = 1'000;
  size_t files = 1'000;  // that are written or read in turn
  size_t content_length = 100;
  Duration duration = 2 * kSecond;  // of each workload, without its preparation
};

// Where a workload runs. Borrows everything.
struct LoadSite {
  const Context& context;
  const LoadOptions& options;
  CellSession& session;   // open; the others share its loop
  Repeater& repeater;     // on that loop, too
  const int& signal;      // which one stopped the repeater
  std::string directory;  // path inside the cell; all that is made in it is ephemeral
};

struct Workload {
  const char* name;
  const char* meaning;  // of one operation
  bool usual;           // runs unless others are named
  // Prepares, measures, and ends the sessions it has opened. Returns what ended it early. An operation that is refused does not:
  // it counts as an error.
  std::optional<Interruption> (*run)(const LoadSite& site, Measurement* measurement);
};

// In the order in which they run.
const std::vector<Workload>& Workloads();

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BENCH_WORKLOADS_H_
