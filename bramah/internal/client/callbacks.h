// Callbacks: the way from the library's thread to the callbacks of one object of the program. They run one at a time and in
// order, on the executor if there is one, and none begins after Close.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLBACKS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLBACKS_H_

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "bramah/pending.h"

namespace bramah {

class Callbacks : public std::enable_shared_from_this<Callbacks> {
 public:
  explicit Callbacks(Executor executor) : executor_(std::move(executor)) {}

  void Run(std::function<void()> callback);
  // The same, instead of those that have not begun.
  void RunLatest(std::function<void()> callback);
  // From any thread. Waits for a callback that runs on another one, because that may not have reached its first line. The wait is
  // bounded: the callback may need a mutex that the caller holds.
  void Close();

 private:
  void Drain();
  void RunQueued();

  const Executor executor_;
  const int process_ = ProcessNumber();
  std::mutex mutex_;
  std::condition_variable returned_;
  std::deque<std::function<void()>> queue_;
  bool draining_ = false;
  bool submits_ = false;  // the executor is being called, which the program may destroy after Close
  bool closed_ = false;
  std::thread::id running_on_;  // none: no callback runs
};

// What a Subscription stands for.
struct Subscriber {
  std::shared_ptr<Callbacks> callbacks;
  std::function<void()> stop;  // from any thread, once
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLBACKS_H_
