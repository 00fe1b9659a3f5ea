// Stream: the master's end of a client's byte stream. It cuts what arrives into frames, and keeps both windows [D-89].
#ifndef BRAMAH_CORE_ZK_STREAM_H_
#define BRAMAH_CORE_ZK_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/zk/context.h"
#include "core/zk/jute.h"

namespace bramah::zk {

class Stream {
 public:
  Stream(uint64_t number, uint64_t window) : number_(number), window_(window) {}

  void Receive(Time now, const Segment& segment);
  // Of a request without its length; at first kRequestBytesDefault.
  void SetRequestBytesMax(uint64_t bytes) { request_bytes_max_ = bytes; }
  uint64_t request_bytes_max() const { return request_bytes_max_; }
  // The next request without its length, if all of it is there. Valid until the next Receive or Flush.
  std::optional<std::string_view> Peek() const;
  // Whether the next length is negative or too large, so that nothing more can be read.
  bool malformed() const;
  // Both REQUIRE that Peek() has a value. The first is when the last byte of that request came.
  Time arrived_at() const;
  void Pop();
  // Offsets in all that the client has sent.
  uint64_t received() const { return received_; }
  uint64_t popped() const { return received_ - unpopped().size(); }

  JuteWriter writer() { return JuteWriter(&out_); }
  // Whether so much is unread that no more requests should be answered.
  bool full() const { return unread_ + out_.size() - out_at_ >= window_; }

  // Whether a request waits although the client has read what was sent, as far as its driver reports that.
  bool awaits_master() const { return !IsWorthReporting(unread_, window_) && Peek().has_value(); }

  // How many bytes the window allows. If `close`, they are the end of the responses unless those are long.
  uint64_t Sendable(bool close) const;
  // Passes on so many bytes, and reports what was consumed. If `close`, that is the last segment.
  // REQUIRES: bytes <= Sendable(close).
  void Flush(uint64_t bytes, bool close, absl::FunctionRef<void(const Segment&)> send);

  uint64_t number() const { return number_; }
  uint64_t bytes() const { return in_.size() + out_.size(); }

 private:
  struct Arrival {
    uint64_t upto = 0;  // received_ after it
    Time at = 0;
  };

  std::string_view unpopped() const { return std::string_view(in_).substr(in_at_); }

  uint64_t number_;
  uint64_t window_;
  uint64_t request_bytes_max_ = kRequestBytesDefault;
  std::vector<Arrival> arrivals_;  // of the bytes that are not popped
  std::string in_;
  size_t in_at_ = 0;
  uint64_t received_ = 0;
  uint64_t reported_ = 0;  // of those, as consumed
  std::string out_;
  size_t out_at_ = 0;    // before it, all was sent
  uint64_t unread_ = 0;  // sent, and not reported as consumed
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STREAM_H_
