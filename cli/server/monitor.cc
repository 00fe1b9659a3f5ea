#include "cli/server/monitor.h"

#include <utility>

#include "net_real/metrics/machine_metrics.h"

namespace bramah::cli {
namespace {

using net_real::HttpAnswer;

constexpr Duration kPatience = kSecond;
constexpr int kServiceUnavailable = 503;
constexpr int kNotFound = 404;

HttpAnswer Verdict(const std::string& fault) {
  return fault.empty() ? HttpAnswer{.text = "ok\n"} : HttpAnswer{kServiceUnavailable, fault + "\n"};
}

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
  if (path == "/livez") return Verdict(measure_(kPatience).has_value() ? "" : "the replica's thread is not responding");
  if (path == "/readyz") return Verdict(WhyNotReady(measure_(kPatience)));
  if (path != "/metrics") return {kNotFound, "not found; use /livez, /readyz or /metrics\n"};
  Metrics metrics{cell_, replica_, measure_(kPatience), {}, net_real::MeasureProcess()};
  if (metrics.own.has_value()) metrics.disk = net_real::MeasureDisk(directory_);
  return {.text = MetricsText(metrics)};
}

}  // namespace bramah::cli
