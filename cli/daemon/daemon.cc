#include "cli/daemon/daemon.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <utility>

#include "bramah/internal/version/version.h"
#include "cli/daemon/allocator.h"
#include "cli/daemon/health.h"
#include "cli/daemon/readiness.h"
#include "net_real/base/clock.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

Daemon::Daemon(const Context& context, const std::string& name, const DaemonOptions& options)
    : context_(context),
      name_(name),
      options_(options),
      log_("", {{"daemon", name}}, options.format()),
      signals_(*io_, {SIGINT, SIGTERM, SIGHUP}, [this](int number) { OnSignal(number); }),
      http_([this](const net_real::HttpRequest& request) {
        const Health health{[this] { return WhyNotLive(); }, [this] { return WhyNotReady(); }, [this] { return MetricsPage(); }};
        return health.AnswerTo(request.path);
      }) {
  std::signal(SIGPIPE, SIG_IGN);  // a daemon outlives a reader of its output
  ReturnFreedMemory();
}

std::optional<Failure> Daemon::Start(std::function<void(MetricList&)> measure) {
  ticker_.emplace(*io_, kSecond, [this] { Tick(); });
  if (!options_.metrics.empty()) {
    measure_ = std::move(measure);
    Measure();
    if (std::optional<Failure> failure = http_.Listen(options_.metrics, options_.plaintext)) return failure;
    Log("health and metrics on http://" + http_.address());
  }
  TellReady();
  return std::nullopt;
}

// Files that cannot be used are reported by whatever connects with them.
void Daemon::WatchCertificate(const std::string& directory, bool of_proxy) {
  net_real::TlsDirectory files;
  if (!directory.empty() && !files.Open(directory, {.proxy = of_proxy}).has_value()) certificates_.emplace(directory, files);
}

// A proxy's listener warns by itself.
void Daemon::LookAtCertificates() {
  constexpr Duration kWarnEvery = 24 * 3600 * kSecond;
  const Time now = net_real::Now();
  const bool may_warn = certificates_warned_at_ == kNever || now - certificates_warned_at_ >= kWarnEvery;
  for (auto& [directory, files] : certificates_) {
    files.Refresh(now);
    const net_real::TlsIdentity& self = files.current().self;
    const bool is_due = std::chrono::system_clock::now() > self.validity().NoticeAt(net_real::kRenewalNotice);
    if (!may_warn || !self.proxy.empty() || !is_due) continue;
    certificates_warned_at_ = now;
    Warn({"the certificate chain in " + OneLine(directory) + " " + self.validity().NoticeText(net_real::kRenewalNotice),
          "renew it with 'bramah cert principal --renew'"});
  }
}

void Daemon::Run(const std::function<bool()>& over) {
  RunUntil([&] { return signal_ != 0 || over(); }, *io_);
}

void Daemon::OnSignal(int number) {
  if (number != SIGHUP) return void(signal_ = number);
  Log("SIGHUP: the daemon keeps running; it reloads changed certificates automatically, and other options at its next start");
}

void Daemon::Print(const char* event, const std::string& what) const { Print({{event, what}}, event + (" " + what)); }

void Daemon::Print(const nlohmann::ordered_json& json, const std::string& text) const {
  std::printf("%s\n", (context_.json ? JsonText(json) : text).c_str());
  std::fflush(stdout);
}

// With -o json, programs expect each line to be an error or a warning.
void Daemon::Log(const std::string& line) {
  log_.Write(context_.json && options_.format() == LogFormat::kText ? WarningLine(context_, line, "no action is needed") : line);
}

void Daemon::Warn(const Problem& problem) {
  ++warnings_;
  LogWarning(problem);
}

bool Daemon::LogWarning(const Problem& problem) {
  if (!limiter_.Admits(net_real::Now(), problem.Line())) return false;
  const bool json = options_.format() == LogFormat::kJson;
  log_.Write(json ? "warning: " + problem.Line() : WarningLine(context_, problem.cause, problem.remedy));
  return true;
}

void Daemon::SetReady() {
  unlogged_.reset();
  const std::lock_guard lock(mutex_);
  unready_.clear();
}

void Daemon::SetUnready(const Problem& problem) {
  const std::string line = OneLine(problem.Line());
  std::unique_lock lock(mutex_);
  if (std::exchange(unready_, line) == line) return;
  lock.unlock();
  ++warnings_;
  unlogged_ = LogWarning(problem) ? std::nullopt : std::optional(problem);
}

void Daemon::Tick() {
  if (unlogged_.has_value() && LogWarning(*unlogged_)) unlogged_.reset();
  LookAtCertificates();
  if (measure_ != nullptr) Measure();
}

void Daemon::Measure() {
  MetricList list({{"daemon", name_}});
  list.Counter("bramah_daemon_warnings_total", "Warnings, including those that the rate limit kept out of the log")
      .Value(warnings_);
  if (!certificates_.empty()) {
    const auto add_times = [&](std::chrono::days notice) {
      for (const auto& [directory, files] : certificates_) {
        const std::time_t at = std::chrono::system_clock::to_time_t(files.current().self.validity().NoticeAt(notice));
        list.Value(static_cast<uint64_t>(std::max<std::time_t>(at, 0)), {{"directory", directory}});
      }
    };
    list.Gauge("bramah_daemon_certificate_end_timestamp_seconds", "Earliest expiry in the certificate chain, in Unix time");
    add_times(std::chrono::days(0));
    list.Gauge("bramah_daemon_certificate_due_timestamp_seconds", "When the certificate chain is due for renewal, in Unix time");
    add_times(net_real::kRenewalNotice);
  }
  measure_(list);
  const std::lock_guard lock(mutex_);
  measured_ = list.Text();
  measured_at_ = net_real::Now();
}

std::string Daemon::WhyNotLive() const {
  const std::lock_guard lock(mutex_);
  return WhyStuck(net_real::Now() - measured_at_, context_.timeout);
}

std::string Daemon::WhyNotReady() const {
  if (std::string why = WhyNotLive(); !why.empty()) return why;
  const std::lock_guard lock(mutex_);
  return unready_;
}

std::string Daemon::MetricsPage() const {
  MetricList list({{"daemon", name_}});
  list.Gauge("bramah_daemon_build_info", "Always 1; the label version has the release and the commit")
      .Value(uint64_t{1}, {{"version", Version()}});
  list.Gauge("bramah_daemon_ready", "1 if /readyz returns 200").Value(uint64_t{WhyNotReady().empty()});
  const std::string process = ProcessText(net_real::MeasureProcess());
  const std::lock_guard lock(mutex_);
  return list.Text() + measured_ + process;
}

}  // namespace bramah::cli
