#include "bramah/internal/client/callbacks.h"

#include <chrono>

#include "absl/cleanup/cleanup.h"

namespace bramah {
namespace {

constexpr std::chrono::seconds kCallbackPatience(1);

}  // namespace

void Callbacks::Run(std::function<void()> callback) {
  std::unique_lock lock(mutex_);
  if (closed_) return;
  queue_.push_back(std::move(callback));
  if (std::exchange(draining_, true)) return;
  submits_ = executor_ != nullptr && OnLibraryThread();
  lock.unlock();
  const std::shared_ptr<Callbacks> self = shared_from_this();  // a callback may drop the last other reference
  if (executor_ == nullptr) return Drain();
  executor_([self] { self->Drain(); });
  lock.lock();
  submits_ = false;
  returned_.notify_all();
}

void Callbacks::RunLatest(std::function<void()> callback) {
  std::deque<std::function<void()>> outdated;
  {
    const std::lock_guard lock(mutex_);
    outdated.swap(queue_);
  }
  Run(std::move(callback));
}

void Callbacks::Close() {
  if (process_ != ProcessNumber()) return;
  std::deque<std::function<void()>> dropped;  // after the mutex is free: what they hold may do anything
  std::unique_lock lock(mutex_);
  closed_ = true;
  dropped.swap(queue_);
  if (OnLibraryThread() || running_on_ == std::this_thread::get_id()) return;
  returned_.wait_for(lock, kCallbackPatience, [this] { return running_on_ == std::thread::id() && !submits_; });
}

// An executor may catch what a callback throws; the next Run goes on then.
void Callbacks::Drain() {
  const auto returned = [this](bool more) {
    running_on_ = std::thread::id();
    draining_ = more;
    returned_.notify_all();
  };
  absl::Cleanup thrown = [this, &returned] {
    const std::lock_guard lock(mutex_);
    returned(false);
  };
  for (;;) {
    std::function<void()> callback;
    {
      const std::lock_guard lock(mutex_);
      returned(!queue_.empty());
      if (queue_.empty()) break;
      callback = std::move(queue_.front());
      queue_.pop_front();
      running_on_ = std::this_thread::get_id();
    }
    callback();
  }
  std::move(thrown).Cancel();
}

}  // namespace bramah
