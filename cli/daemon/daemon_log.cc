#include "cli/daemon/daemon_log.h"

#include <limits.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <mutex>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "net_real/base/clock.h"
#include "spdlog/async.h"
#include "spdlog/sinks/base_sink.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

using nlohmann::ordered_json;

namespace {

constexpr size_t kQueuedMax = 1'024;  // lines
constexpr Duration kLastLines = kSecond;
constexpr Duration kLook = 50 * kMillisecond;  // between two looks at whether this is the end

// spdlog gives '%' in a pattern a meaning.
std::string PatternText(const std::string& text) {
  std::string pattern;
  for (const char c : OneLine(text)) pattern += c == '%' ? "%%" : std::string(1, c);
  return pattern;
}

}  // namespace

bool ErrorOutputTakesMore(Duration patience) {
  pollfd out{STDERR_FILENO, POLLOUT, 0};
  return poll(&out, 1, static_cast<int>(patience / kMillisecond)) > 0;
}

class DaemonLog::Sink : public spdlog::sinks::base_sink<std::mutex> {
 public:
  // From now on it waits for a reader until `end` only.
  void EndBy(Time end) { end_ = end; }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t text;
    formatter_->format(message, text);
    for (size_t at = 0; at < text.size() && WaitForRoom();) {
      // A pipe with room takes this much without blocking.
      const ssize_t put = write(STDERR_FILENO, text.data() + at, std::min<size_t>(text.size() - at, PIPE_BUF));
      if (put >= 0) {
        at += static_cast<size_t>(put);
      } else if (errno != EINTR && errno != EAGAIN) {
        return;
      }
    }
  }
  void flush_() override {}

  bool WaitForRoom() const {
    while (!ErrorOutputTakesMore(kLook)) {
      if (net_real::Now() >= end_) return false;
    }
    return true;
  }

  std::atomic<Time> end_ = kNever;
};

DaemonLog::DaemonLog(const std::string& who, ordered_json fields, LogFormat format)
    : fields_(std::move(fields)),
      format_(format),
      sink_(std::make_shared<Sink>()),
      pool_(std::make_shared<spdlog::details::thread_pool>(kQueuedMax, 1)) {
  logger_ = std::make_shared<spdlog::async_logger>("bramah", sink_, pool_, spdlog::async_overflow_policy::overrun_oldest);
  logger_->set_pattern(format == LogFormat::kJson || who.empty() ? "%v" : "%Y-%m-%dT%H:%M:%S.%e " + PatternText(who) + " %v");
}

DaemonLog::~DaemonLog() {
  sink_->EndBy(net_real::Now() + kLastLines);
  // Joins the thread, which first writes what is queued. Queued lines share the logger, so this thread is then its last owner.
  pool_.reset();
}

void DaemonLog::Write(const std::string& line, const ordered_json& event) {
  logger_->info(format_ == LogFormat::kJson ? JsonLine(line, event) : OneLine(line));
}

std::string DaemonLog::JsonLine(const std::string& line, const ordered_json& event) const {
  const std::string time = absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::Now(), absl::UTCTimeZone());
  ordered_json json = {{"time", time}};
  json.update(fields_);
  json["message"] = OneLine(line);
  if (!event.is_null()) json["event"] = event;
  return JsonText(json);
}

uint64_t DaemonLog::dropped() const { return pool_->overrun_counter(); }

}  // namespace bramah::cli
