// The HTTP endpoints of every daemon: /livez, /readyz and /metrics.
#ifndef BRAMAH_CLI_DAEMON_HEALTH_H_
#define BRAMAH_CLI_DAEMON_HEALTH_H_

#include <functional>
#include <string>

#include "core/base/time.h"
#include "net_real/metrics/http_listener.h"

namespace bramah::cli {

// Returns why a daemon whose thread has been `silent` for so long is not live, or an empty string. Look-ups and opening a
// session block that thread, each for the `timeout` at most.
std::string WhyStuck(Duration silent, Duration timeout);

// Each is called on the listener's threads. The first two return an empty string if all is well.
struct Health {
  std::function<std::string()> why_not_live;
  std::function<std::string()> why_not_ready;
  std::function<std::string()> metrics;

  net_real::HttpAnswer AnswerTo(const std::string& path) const {
    constexpr int kNotFound = 404;
    constexpr int kServiceUnavailable = 503;
    if (path == "/metrics") return {.text = metrics()};
    if (path != "/livez" && path != "/readyz") return {kNotFound, "not found; use /livez, /readyz or /metrics\n"};
    const std::string fault = path == "/livez" ? why_not_live() : why_not_ready();
    return fault.empty() ? net_real::HttpAnswer{.text = "ok\n"} : net_real::HttpAnswer{kServiceUnavailable, fault + "\n"};
  }
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_HEALTH_H_
