// Daemon: what `dns`, `mirror`, `proxy` and `members watch` share as services: the event loop, signals, the log, health checks,
// metrics and the message to systemd.
#ifndef BRAMAH_CLI_DAEMON_DAEMON_H_
#define BRAMAH_CLI_DAEMON_DAEMON_H_

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "cli/daemon/daemon_log.h"
#include "cli/daemon/daemon_options.h"
#include "cli/daemon/metric_list.h"
#include "cli/process/loop.h"
#include "core/base/problem.h"
#include "net_real/base/warning_limiter.h"
#include "net_real/metrics/http_listener.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::cli {

// Lives on the thread that runs its loop. It is not ready before the first SetReady.
class Daemon {
 public:
  // `context` outlives it. `name`: in the log and in metrics. SIGINT and SIGTERM are caught from now on, and SIGHUP is logged.
  Daemon(const Context& context, const std::string& name, const DaemonOptions& options);
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;

  const std::shared_ptr<asio::io_context>& io() const { return io_; }
  // Opens the port of --metrics and notifies systemd. Like a replica, a daemon has started even if its cell is down. `measure`
  // adds its own metrics, every second while the loop runs.
  std::optional<Failure> Start(std::function<void(MetricList&)> measure);
  // Exports when the certificate in `directory` ends, and warns in its last two weeks. Does nothing if that is empty.
  void WatchCertificate(const std::string& directory, bool of_proxy = false);
  // Runs the loop until `over` or stopped().
  void Run(const std::function<bool()>& over);
  // The signal that has asked it to stop, or 0.
  int stopped() const { return signal_; }

  // Prints an event on standard output: "EVENT WHAT", or {"EVENT":"WHAT"}.
  void Print(const char* event, const std::string& what) const;
  void Print(const nlohmann::ordered_json& json, const std::string& text) const;
  void Log(const std::string& line);
  // Logs a warning, unless the same one was logged within a minute.
  void Warn(const Problem& problem);

  void SetReady();
  // /readyz fails with `problem`. Warns when that changes.
  void SetUnready(const Problem& problem);

 private:
  void OnSignal(int number);
  // Returns false if the rate limit keeps it out of the log.
  bool LogWarning(const Problem& problem);
  void Tick();
  void LookAtCertificates();
  void Measure();
  std::string WhyNotLive() const;
  std::string WhyNotReady() const;
  std::string MetricsPage() const;

  const Context& context_;
  const std::string name_;
  const DaemonOptions options_;
  const std::shared_ptr<asio::io_context> io_ = std::make_shared<asio::io_context>(1);
  DaemonLog log_;
  net_real::WarningLimiter limiter_;
  uint64_t warnings_ = 0;
  std::optional<Problem> unlogged_;  // why it is not ready, until the rate limit admits that
  int signal_ = 0;
  Signals signals_;
  std::function<void(MetricList&)> measure_;
  std::optional<Ticker> ticker_;
  std::map<std::string, net_real::TlsDirectory> certificates_;  // by directory
  Time certificates_warned_at_ = kNever;

  mutable std::mutex mutex_;  // for the listener's threads, which read the next three
  std::string unready_ = "it is starting; wait, or see its log";
  std::string measured_;
  Time measured_at_ = 0;
  net_real::HttpListener http_;  // last: its threads use all of the above
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_DAEMON_H_
