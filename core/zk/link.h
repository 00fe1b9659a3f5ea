// Link: one end's flow control of a relay connection, which carries the streams of many clients [D-89]. It bounds the bytes in
// transit, so that a ping never waits behind more than one window, and lets streams with much to send take turns.
#ifndef BRAMAH_CORE_ZK_LINK_H_
#define BRAMAH_CORE_ZK_LINK_H_

#include <cstdint>
#include <deque>

#include "absl/container/btree_set.h"
#include "core/zk/context.h"

namespace bramah::zk {

class Link {
 public:
  // `window`: bytes, the same at both ends. 0: no limit, because the master is this replica.
  explicit Link(uint64_t window = 0) : window_(window) {}

  // Returns how many of `wanted` bytes the stream has to send now, in one segment. If fewer, it waits for a turn.
  uint64_t Grant(uint64_t stream, uint64_t wanted);
  // Removes and returns the stream whose turn it is, which the next Grant should name; 0 if none waits or there is no room.
  uint64_t NextTurn();
  // Whether a short segment would be granted.
  bool has_room() const { return window_ == 0 || in_transit_ < 2 * window_; }

  // Counts a segment from the peer, and acknowledges on `conn` when that is due.
  void Receive(const Segment& segment, ConnId conn, Effects& out);

 private:
  uint64_t window_;
  uint64_t in_transit_ = 0;  // sent and not acknowledged
  uint64_t unreported_ = 0;  // received
  std::deque<uint64_t> queue_;
  absl::btree_set<uint64_t> queued_;
  uint64_t turn_ = 0;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_LINK_H_
