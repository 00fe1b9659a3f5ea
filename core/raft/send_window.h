// SendWindow: flow control towards one follower [D-81]. It bounds the bytes in flight so that they queue for a short time only:
// heartbeats share the link with them, and the leader lease and the follower's election timer depend on those.
#ifndef BRAMAH_CORE_RAFT_SEND_WINDOW_H_
#define BRAMAH_CORE_RAFT_SEND_WINDOW_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "core/base/byte_window.h"
#include "core/base/time.h"

namespace bramah::raft {

// For how long data may queue on a link: the limit overshoots by a factor of two, and a round must end within an election
// timeout.
constexpr Duration QueueingMax(Duration election_min) { return election_min / 5; }

class SendWindow {
 public:
  static constexpr uint64_t kLimitMin = ByteWindow::kLimitMax / 64;
  static constexpr uint64_t kLimitMax = ByteWindow::kLimitMax;

  // Whether another message may be sent.
  bool open() const { return bytes_.open(); }
  // The size that a message should not exceed, so that several are in flight at a time.
  uint64_t message_bytes() const { return bytes_.limit() / 4; }
  // Messages that are in flight.
  size_t messages() const { return flights_.size(); }
  // Whether the oldest of them left before the round began: a response to that round should have come after its own.
  bool SentBefore(uint64_t round) const { return !flights_.empty() && flights_.front().round < round; }

  // A message ends at position `upto`, a log index or an offset. REQUIRES: positions rise.
  void Sent(Time now, uint64_t upto, uint64_t bytes, uint64_t round) {
    bytes_.Sent(bytes);
    flights_.push_back({upto, bytes, round, now, bytes_.half_full()});
  }

  // Everything up to that position has arrived. `delay_max`: how much longer than the fastest one a response may take.
  // Returns how many bytes that were.
  uint64_t Acknowledged(Time now, uint64_t upto, Duration delay_max) {
    const uint64_t before = bytes_.in_flight();
    for (; !flights_.empty() && flights_.front().upto <= upto; flights_.pop_front()) {
      const Flight& flight = flights_.front();
      fastest_ = std::min(fastest_, now - flight.sent_at);
      bytes_.Acknowledged(flight.bytes, flight.limited, now - flight.sent_at - fastest_ > delay_max);
    }
    return before - bytes_.in_flight();
  }

  // What is in flight counts as lost.
  void Forget() {
    flights_.clear();
    bytes_.Forget(bytes_.in_flight());
  }

 private:
  struct Flight {
    uint64_t upto = 0;
    uint64_t bytes = 0;
    uint64_t round = 0;
    Time sent_at = 0;
    bool limited = false;
  };

  std::deque<Flight> flights_;
  ByteWindow bytes_;
  Duration fastest_ = kNever;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_SEND_WINDOW_H_
