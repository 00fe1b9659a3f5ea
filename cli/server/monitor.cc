#include "cli/server/monitor.h"

#include <chrono>
#include <utility>

#include "cli/daemon/health.h"
#include "cli/server/asking.h"
#include "net_real/metrics/machine_metrics.h"

namespace bramah::cli {
namespace {

using net_real::HttpAnswer;

constexpr Duration kPatience = kSecond;
constexpr std::chrono::seconds kListAskedEvery(2);

}  // namespace

Monitor::Monitor(const net_real::ServerOptions& options, Measure measure)
    : cell_(options.cell),
      replica_(options.id),
      directory_(options.directory),
      exposed_(options.plaintext),
      measure_(std::move(measure)),
      listed_(options),
      http_([this](const net_real::HttpRequest& request) { return AnswerTo(request.path); }) {}

std::optional<net_real::Failure> Monitor::Listen(const std::string& endpoint) {
  asker_ = Every(kListAskedEvery, [this] {
    if (const std::optional<net_real::ReplicaMetrics> own = measure_(kPatience)) listed_.Ask(own->status);
  });
  return http_.Listen(endpoint, exposed_);
}

std::optional<net_real::ReplicaMetrics> Monitor::MeasureReplica() const {
  std::optional<net_real::ReplicaMetrics> own = measure_(kPatience);
  if (own.has_value()) own->listed = listed_.CellOf(own->status);
  return own;
}

HttpAnswer Monitor::AnswerTo(const std::string& path) const {
  const auto text = [this] {
    Metrics metrics{cell_, replica_, MeasureReplica(), {}, net_real::MeasureProcess()};
    if (metrics.own.has_value()) metrics.disk = net_real::MeasureDisk(directory_);
    return MetricsText(metrics);
  };
  const Health health{[this] { return measure_(kPatience).has_value() ? "" : "the replica's thread is not responding"; },
                      [this] { return WhyNotReady(MeasureReplica()); }, text};
  return health.AnswerTo(path);
}

}  // namespace bramah::cli
