// The workloads of blocking calls: a thread for each operation in flight, and the library on a thread of its own.
#ifndef BRAMAH_CLI_BENCH_BLOCKING_LOAD_H_
#define BRAMAH_CLI_BENCH_BLOCKING_LOAD_H_

#include <optional>

#include "cli/bench/workloads.h"

namespace bramah::cli {

// As Workload::run.
std::optional<Interruption> RunBlockingPuts(const LoadSite& site, Measurement* measurement);
std::optional<Interruption> RunBlockingReads(const LoadSite& site, Measurement* measurement);
std::optional<Interruption> RunBlockingHits(const LoadSite& site, Measurement* measurement);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BENCH_BLOCKING_LOAD_H_
