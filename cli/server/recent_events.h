// RecentEvents: a replica's latest log lines, numbered, for the live page: a failover is over between two of its polls.
#ifndef BRAMAH_CLI_SERVER_RECENT_EVENTS_H_
#define BRAMAH_CLI_SERVER_RECENT_EVENTS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "core/api/event.h"
#include "core/wire/wire.pb.h"

namespace bramah::cli {

class RecentEvents {
 public:
  static constexpr size_t kKept = 1'000;

  // Every client may ask for a status, so events that name a principal are not kept, and sessions lose their ids.
  void Add(Time now, const CoreEvent& event, const std::string& line);
  // Adds those numbered `from` or higher; all, if `from` is a number of an earlier process that this one has not reached.
  void Report(Time now, uint64_t from, v1::StatusReply& reply) const;

 private:
  struct Kept {
    Time at = 0;
    CoreEvent::Kind kind = CoreEvent::kRecovered;
    std::string line;
  };
  std::deque<Kept> kept_;
  uint64_t next_ = 1;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_RECENT_EVENTS_H_
