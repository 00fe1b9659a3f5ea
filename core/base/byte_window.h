// ByteWindow: how many bytes a sender may have in flight. They share their connection with messages that must not come late, so
// they may queue for a short time only [D-81, D-129].
//
// The limit doubles in every round trip whose acknowledgements come in time, and halves in every one whose are late.
#ifndef BRAMAH_CORE_BASE_BYTE_WINDOW_H_
#define BRAMAH_CORE_BASE_BYTE_WINDOW_H_

#include <algorithm>
#include <cstdint>

namespace bramah {

class ByteWindow {
 public:
  static constexpr uint64_t kLimitMax = 4 << 20;

  // The limit begins at 1/64 of `limit_max`, and never falls below that.
  explicit ByteWindow(uint64_t limit_max = kLimitMax) : limit_max_(limit_max), limit_(limit_min()) {}

  uint64_t limit() const { return limit_; }
  uint64_t in_flight() const { return in_flight_; }
  // Whether another message may be sent, however large it is.
  bool open() const { return in_flight_ < limit_; }
  // Only then does an acknowledgement in time say that the link carries more.
  bool half_full() const { return in_flight_ >= limit_ / 2; }
  // A message of up to 256 bytes need not be counted, if the number of such messages is bounded.
  bool IsNegligible(uint64_t bytes) const { return bytes <= limit_min() / 256; }

  void Sent(uint64_t bytes) { in_flight_ += bytes; }
  // `limited`: half_full() after the bytes were sent.
  void Acknowledged(uint64_t bytes, bool limited, bool late) {
    in_flight_ -= bytes;
    if (late) {
      limit_ = std::max(limit_min(), limit_ - std::min(limit_, bytes) / 2);
    } else if (limited) {
      limit_ = std::min(limit_max_, limit_ + bytes);
    }
  }
  // The bytes count as lost, and the limit stays.
  void Forget(uint64_t bytes) { in_flight_ -= bytes; }

 private:
  uint64_t limit_min() const { return limit_max_ / 64; }

  uint64_t limit_max_;
  uint64_t limit_;
  uint64_t in_flight_ = 0;
};

}  // namespace bramah

#endif  // BRAMAH_CORE_BASE_BYTE_WINDOW_H_
