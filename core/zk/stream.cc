#include "core/zk/stream.h"

#include <algorithm>

#include "core/base/check.h"

namespace bramah::zk {
namespace {

constexpr size_t kLengthBytes = 4;
constexpr size_t kIdleCapacity = 16 << 10;
constexpr size_t kIdleArrivals = 64;

size_t LengthAt(std::string_view bytes) { return static_cast<uint32_t>(JuteReader(bytes).Int()); }

// Moves no more bytes than were used up, and lets an idle connection keep little memory.
void Compact(std::string& buffer, size_t& used) {
  if (2 * used < buffer.size()) return;
  buffer.erase(0, used);
  used = 0;
  if (buffer.capacity() > std::max(kIdleCapacity, 4 * buffer.size())) buffer.shrink_to_fit();
}

}  // namespace

void Stream::Receive(Time now, const Segment& segment) {
  unread_ -= std::min(unread_, segment.consumed);
  if (segment.data.empty()) return;
  if (!Peek().has_value()) arrivals_.clear();
  in_.append(segment.data);
  received_ += segment.data.size();
  arrivals_.push_back({received_, now});
}

Time Stream::arrived_at() const {
  const uint64_t end = popped() + kLengthBytes + LengthAt(unpopped());
  const auto arrival = std::partition_point(arrivals_.begin(), arrivals_.end(), [end](Arrival each) { return each.upto < end; });
  BRAMAH_CHECK(arrival != arrivals_.end());
  return arrival->at;
}

std::optional<std::string_view> Stream::Peek() const {
  const std::string_view bytes = unpopped();
  if (bytes.size() < kLengthBytes || malformed() || bytes.size() - kLengthBytes < LengthAt(bytes)) return std::nullopt;
  return bytes.substr(kLengthBytes, LengthAt(bytes));
}

bool Stream::malformed() const { return LengthAt(unpopped()) > request_bytes_max_; }

void Stream::Pop() {
  BRAMAH_CHECK(Peek().has_value());
  in_at_ += kLengthBytes + LengthAt(unpopped());
}

uint64_t Stream::Sendable(bool close) const {
  return std::min<uint64_t>(out_.size() - out_at_, close ? 2 * kWindowBytes : window_ - std::min(window_, unread_));
}

void Stream::Flush(uint64_t bytes, bool close, absl::FunctionRef<void(const Segment&)> send) {
  BRAMAH_CHECK(bytes <= Sendable(close));
  // The beginning of a request counts as consumed: the whole may be larger than the window.
  const uint64_t consumed = Peek().has_value() ? std::max(reported_, popped()) : received_;
  const Segment segment{.stream = number_,
                        .data = std::string_view(out_).substr(out_at_, bytes),
                        .consumed = IsWorthReporting(consumed - reported_, window_) ? consumed - reported_ : 0,
                        .close = close};
  if (close || !segment.data.empty() || segment.consumed > 0) send(segment);
  reported_ += segment.consumed;
  unread_ += segment.data.size();
  out_at_ += segment.data.size();
  const auto is_popped = [this](Arrival each) { return each.upto <= popped(); };
  arrivals_.erase(arrivals_.begin(), std::partition_point(arrivals_.begin(), arrivals_.end(), is_popped));
  if (arrivals_.empty() && arrivals_.capacity() > kIdleArrivals) arrivals_.shrink_to_fit();
  Compact(in_, in_at_);
  Compact(out_, out_at_);
}

}  // namespace bramah::zk
