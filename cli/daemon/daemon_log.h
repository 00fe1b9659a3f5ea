// DaemonLog: the log of a daemon: lines on standard error, text or JSON, written by a thread of their own. A reader who does not
// read costs lines, which are counted, but holds up nobody.
#ifndef BRAMAH_CLI_DAEMON_DAEMON_LOG_H_
#define BRAMAH_CLI_DAEMON_DAEMON_LOG_H_

#include <cstdint>
#include <memory>
#include <string>

#include "core/base/time.h"
#include "nlohmann/json.hpp"

namespace spdlog {
class async_logger;
namespace details {
class thread_pool;
}
}  // namespace spdlog

namespace bramah::cli {

// Whether standard error takes something within `patience`; a full pipe does not until somebody reads.
bool ErrorOutputTakesMore(Duration patience);

enum class LogFormat : uint8_t { kText, kJson };

class DaemonLog {
 public:
  // Lines of text begin with the time and `who`, unless that is empty. Lines of JSON have the time and the members of `fields`.
  DaemonLog(const std::string& who, nlohmann::ordered_json fields, LogFormat format);
  // Writes what is left; for a reader it waits a second at most.
  ~DaemonLog();

  // `event`: the same for programs, if there is something to tell them; only JSON has it.
  void Write(const std::string& line, const nlohmann::ordered_json& event = nullptr);
  // Lines that were lost because nobody read.
  uint64_t dropped() const;

 private:
  class Sink;
  std::string JsonLine(const std::string& line, const nlohmann::ordered_json& event) const;

  const nlohmann::ordered_json fields_;
  const LogFormat format_;
  std::shared_ptr<Sink> sink_;
  std::shared_ptr<spdlog::details::thread_pool> pool_;
  std::shared_ptr<spdlog::async_logger> logger_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_DAEMON_LOG_H_
