#include "cli/server/monitor.h"

#include <utility>

#include "cli/daemon/health.h"
#include "net_real/metrics/machine_metrics.h"

namespace bramah::cli {
namespace {

using net_real::HttpAnswer;

constexpr Duration kPatience = kSecond;

}  // namespace

Monitor::Monitor(const net_real::ServerOptions& options, Measure measure)
    : cell_(options.cell),
      replica_(options.id),
      directory_(options.directory),
      exposed_(options.plaintext),
      measure_(std::move(measure)),
      http_([this](const net_real::HttpRequest& request) { return AnswerTo(request.path); }) {}

std::optional<net_real::Failure> Monitor::Listen(const std::string& endpoint) { return http_.Listen(endpoint, exposed_); }

HttpAnswer Monitor::AnswerTo(const std::string& path) const {
  const auto text = [this] {
    Metrics metrics{cell_, replica_, measure_(kPatience), {}, net_real::MeasureProcess()};
    if (metrics.own.has_value()) metrics.disk = net_real::MeasureDisk(directory_);
    return MetricsText(metrics);
  };
  const Health health{[this] { return measure_(kPatience).has_value() ? "" : "the replica's thread is not responding"; },
                      [this] { return WhyNotReady(measure_(kPatience)); }, text};
  return health.AnswerTo(path);
}

}  // namespace bramah::cli
