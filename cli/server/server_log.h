// ServerLog: the log of a replica: lines on standard error, text or JSON, written by a thread of their own. A reader who does not
// read costs lines, which are counted, but holds up nobody.
#ifndef BRAMAH_CLI_SERVER_SERVER_LOG_H_
#define BRAMAH_CLI_SERVER_SERVER_LOG_H_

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

class ServerLog {
 public:
  // Each line tells the time and the replica.
  ServerLog(const std::string& cell, uint32_t replica, LogFormat format);
  // Writes what is left; for a reader it waits a second at most.
  ~ServerLog();

  // `event`: the same for programs, if there is something to tell them; only JSON has it.
  void Write(const std::string& line, const nlohmann::ordered_json& event = nullptr);
  // Lines that were lost because nobody read.
  uint64_t dropped() const;

 private:
  class Sink;
  std::string JsonLine(const std::string& line, const nlohmann::ordered_json& event) const;

  const std::string cell_;
  const uint32_t replica_;
  const LogFormat format_;
  std::shared_ptr<Sink> sink_;
  std::shared_ptr<spdlog::details::thread_pool> pool_;
  std::shared_ptr<spdlog::async_logger> logger_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_SERVER_LOG_H_
