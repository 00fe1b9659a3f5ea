// SendWindow: flow control towards one follower [D-81]. It bounds the bytes in flight so that they queue for a short time only:
// heartbeats share the link with them, and the leader lease and the follower's election timer depend on those.
//
// The limit doubles in every round trip whose responses come in time, and halves in every one whose responses are late.
#ifndef BRAMAH_CORE_RAFT_SEND_WINDOW_H_
#define BRAMAH_CORE_RAFT_SEND_WINDOW_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "core/base/time.h"

namespace bramah::raft {

// For how long data may queue on a link: the limit overshoots by a factor of two, and a round must end within an election
// timeout.
constexpr Duration QueueingMax(Duration election_min) { return election_min / 5; }

class SendWindow {
 public:
  static constexpr uint64_t kLimitMin = 64 << 10;
  static constexpr uint64_t kLimitMax = 4 << 20;

  // Whether another message may be sent.
  bool open() const { return in_flight_ < limit_; }
  // The size that a message should not exceed, so that several are in flight at a time.
  uint64_t message_bytes() const { return limit_ / 4; }
  // Messages that are in flight.
  size_t messages() const { return flights_.size(); }
  // Whether the oldest of them left before the round began: a response to that round should have come after its own.
  bool SentBefore(uint64_t round) const { return !flights_.empty() && flights_.front().round < round; }

  // A message ends at position `upto`, a log index or an offset. REQUIRES: positions rise.
  void Sent(Time now, uint64_t upto, uint64_t bytes, uint64_t round) {
    in_flight_ += bytes;
    flights_.push_back({upto, bytes, round, now, in_flight_ >= limit_ / 2});
  }

  // Everything up to that position has arrived. `delay_max`: how much longer than the fastest one a response may take.
  void Acknowledged(Time now, uint64_t upto, Duration delay_max) {
    for (; !flights_.empty() && flights_.front().upto <= upto; flights_.pop_front()) {
      const Flight& flight = flights_.front();
      in_flight_ -= flight.bytes;
      fastest_ = std::min(fastest_, now - flight.sent_at);
      if (now - flight.sent_at - fastest_ > delay_max) {
        limit_ = std::max(kLimitMin, limit_ - std::min(limit_, flight.bytes) / 2);
      } else if (flight.limited) {
        limit_ = std::min(kLimitMax, limit_ + flight.bytes);
      }
    }
  }

  // What is in flight counts as lost.
  void Forget() {
    flights_.clear();
    in_flight_ = 0;
  }

 private:
  struct Flight {
    uint64_t upto = 0;
    uint64_t bytes = 0;
    uint64_t round = 0;
    Time sent_at = 0;
    bool limited = false;  // the window was at least half full: only then does a response say that the link carries more
  };

  std::deque<Flight> flights_;
  uint64_t in_flight_ = 0;  // bytes
  uint64_t limit_ = kLimitMin;
  Duration fastest_ = kNever;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_SEND_WINDOW_H_
