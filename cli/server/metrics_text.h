// What Prometheus, and whoever decides where requests go, read of a replica. Pure.
#ifndef BRAMAH_CLI_SERVER_METRICS_TEXT_H_
#define BRAMAH_CLI_SERVER_METRICS_TEXT_H_

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "net_real/metrics/machine_metrics.h"
#include "net_real/metrics/replica_metrics.h"

namespace bramah::cli {

struct Metrics {
  std::string cell;
  uint32_t replica = 0;
  std::optional<net_real::ReplicaMetrics> own;  // none: the replica's thread does not answer
  net_real::DiskMetrics disk;
  net_real::ProcessMetrics process;
};

// In Prometheus' text format.
std::string MetricsText(const Metrics& metrics);

// Why the replica cannot do its part in the cell now, in one line; empty: it can. A master that recovers can: its clients have to
// reach it to keep their sessions.
std::string WhyNotReady(const std::optional<net_real::ReplicaMetrics>& metrics,
                        std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_METRICS_TEXT_H_
