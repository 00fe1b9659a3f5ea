#include "bramah/internal/client/callbacks.h"

#include <chrono>


namespace bramah {
namespace {

constexpr std::chrono::seconds kCallbackPatience(1);

}  // namespace

void Callbacks::Run(std::function<void()> callback) {
  std::unique_lock lock(mutex_);
  if (closed_) return;
  queue_.push_back(std::move(callback));
  if (draining_) return;
  draining_ = true;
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

// An executor may catch what a callback throws. The remaining callbacks then get a task of their own.
void Callbacks::Drain() {
  try {
    RunQueued();
  } catch (...) {
    std::unique_lock lock(mutex_);
    running_on_ = std::thread::id();
    const bool more = draining_ = executor_ != nullptr && !queue_.empty();
    returned_.notify_all();
    lock.unlock();
    if (more) executor_([self = shared_from_this()] { self->Drain(); });
    throw;
  }
}

void Callbacks::RunQueued() {
  for (;;) {
    std::function<void()> callback;
    {
      const std::lock_guard lock(mutex_);
      running_on_ = std::thread::id();
      draining_ = !queue_.empty();
      returned_.notify_all();
      if (queue_.empty()) break;
      callback = std::move(queue_.front());
      queue_.pop_front();
      running_on_ = std::this_thread::get_id();
    }
    callback();
  }
}

}  // namespace bramah
