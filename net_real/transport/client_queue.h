// ClientQueue: the work that clients cause on one event loop. It runs in order and in short slices, so that heartbeats, timers and
// the disk never wait behind thousands of clients [D-106]. Get it with asio::use_service, on the loop's thread.
#ifndef BRAMAH_NET_REAL_TRANSPORT_CLIENT_QUEUE_H_
#define BRAMAH_NET_REAL_TRANSPORT_CLIENT_QUEUE_H_

#include <cstddef>
#include <deque>
#include <functional>

#include "asio/io_context.hpp"
#include "core/base/time.h"

namespace bramah::net_real {

class ClientQueue : public asio::io_context::service {
 public:
  static inline asio::io_context::id id;

  explicit ClientQueue(asio::io_context& io) : service(io) {}

  // `work` runs later, or is destroyed with the loop.
  void Push(std::function<void()> work);
  // For how long the oldest work has waited; 0 if there is none.
  Duration Delay(Time now) const { return waiting_.empty() ? 0 : now - waiting_.front().since; }

 private:
  struct Waiting {
    Time since = 0;
    std::function<void()> work;
  };

  void shutdown() override { waiting_.clear(); }
  void PostSlice();
  void RunSlice();

  std::deque<Waiting> waiting_;
  size_t pushed_ = 0;  // since the last slice
  bool posted_ = false;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_CLIENT_QUEUE_H_
