#include "net_real/transport/client_queue.h"

#include <utility>

#include "asio/post.hpp"
#include "net_real/base/clock.h"

namespace bramah::net_real {
namespace {

constexpr Duration kSliceTime = 2 * kMillisecond;
constexpr size_t kSliceWorkMax = 64;
// A round of the loop learns of 128 sockets at most. After nearly as many, a replica's may still wait in the kernel.
constexpr size_t kFullRound = 100;

}  // namespace

void ClientQueue::Push(std::function<void()> work) {
  waiting_.push_back({Now(), std::move(work)});
  ++pushed_;
  if (!std::exchange(posted_, true)) PostSlice();
}

void ClientQueue::PostSlice() {
  asio::post(get_io_context(), [this] { RunSlice(); });
}

void ClientQueue::RunSlice() {
  const Time end = Now() + kSliceTime;
  size_t left = pushed_ >= kFullRound ? 1 : kSliceWorkMax;
  do {
    const std::function<void()> work = std::move(waiting_.front().work);
    waiting_.pop_front();
    work();
  } while (--left > 0 && !waiting_.empty() && Now() < end);
  pushed_ = 0;
  posted_ = !waiting_.empty();
  if (posted_) PostSlice();
}

}  // namespace bramah::net_real
