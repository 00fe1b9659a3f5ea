// EventLog: turns what a replica says of itself into lines for its operator. Sparse: what one wants to have seen after an
// incident.
#ifndef BRAMAH_CLI_SERVER_EVENT_LOG_H_
#define BRAMAH_CLI_SERVER_EVENT_LOG_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "core/api/event.h"
#include "core/base/time.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// What happened, in one line; empty if it is nothing for operators.
std::string LineOf(const CoreEvent& event);
// The same for programs: "kind", and what else is known.
nlohmann::ordered_json JsonOf(const CoreEvent& event);

class EventLog {
 public:
  static constexpr uint32_t kLinesMax = 20;  // of a kind, a second; what is beyond is counted and told in one line

  using Write = std::function<void(const std::string& line, const CoreEvent& event)>;

  EventLog(std::function<Time()> clock, Write write)
      : clock_(std::move(clock)), write_(std::move(write)) {}
  ~EventLog() { TellLeftOut(kNever); }

  void Add(const CoreEvent& event);

 private:
  struct Second {
    Time begin = 0;
    uint32_t lines = 0;
    uint64_t left_out = 0;
    CoreEvent last;  // that was left out
    std::string text;  // that `last` refers to
    std::string path;
  };

  // Of seconds that are over by `now`.
  void TellLeftOut(Time now);

  const std::function<Time()> clock_;
  const Write write_;
  std::map<CoreEvent::Kind, Second> seconds_;
  bool any_left_out_ = false;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_EVENT_LOG_H_
