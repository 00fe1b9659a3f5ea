#include "core/zk/link.h"

#include <algorithm>
#include <utility>

namespace bramah::zk {
namespace {

constexpr uint64_t kTurnsPerWindow = 16;
constexpr uint64_t kShortSegmentsPerWindow = 256;  // a short segment, such as a ping, overtakes waiting streams

// With its framing, so that tiny segments cannot fill the driver's queue. Both ends must count alike.
uint64_t CostOnLink(uint64_t bytes) { return bytes == 0 ? 0 : bytes + 16; }

}  // namespace

uint64_t Link::Grant(uint64_t stream, uint64_t wanted) {
  const bool its_turn = std::exchange(turn_, 0) == stream;
  if (window_ == 0 || wanted == 0) return wanted;
  uint64_t granted = 0;
  if (wanted <= window_ / kShortSegmentsPerWindow && has_room()) {
    granted = wanted;
  } else if (in_transit_ < window_ && (queue_.empty() || its_turn)) {
    granted = std::min(wanted, queue_.empty() ? window_ - in_transit_ : window_ / kTurnsPerWindow + 1);
  }
  in_transit_ += CostOnLink(granted);
  if (granted < wanted && queued_.insert(stream).second) queue_.push_back(stream);
  return granted;
}

uint64_t Link::NextTurn() {
  if (queue_.empty() || in_transit_ >= window_) return 0;
  turn_ = queue_.front();
  queue_.pop_front();
  queued_.erase(turn_);
  return turn_;
}

void Link::Receive(const Segment& segment, ConnId conn, Effects& out) {
  if (window_ == 0) return;
  if (segment.stream == 0) in_transit_ -= std::min(in_transit_, segment.consumed);
  unreported_ += CostOnLink(segment.data.size());
  if (IsWorthReporting(unreported_, window_)) Send(conn, {.consumed = std::exchange(unreported_, 0)}, out);
}

}  // namespace bramah::zk
