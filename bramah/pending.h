// Pending<T>: the future result of an asynchronous call. Wait for it, attach a callback, or await it in a coroutine:
//
//   absl::StatusOr<Lock> lock = session.AcquireAsync(path).Get();
//   session.AcquireAsync(path).Then([](absl::StatusOr<Lock> lock) { ... });
//   absl::StatusOr<Lock> lock = co_await session.AcquireAsync(path);
//
// An unclaimed result is discarded when it arrives, which releases a Lock. Copies of a Pending refer to the same call.
//
// A callback must not throw: on the library's thread, an uncaught exception terminates the process.
#ifndef BRAMAH_BRAMAH_PENDING_H_
#define BRAMAH_BRAMAH_PENDING_H_

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#ifdef __cpp_impl_coroutine
#include <coroutine>
#endif

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace bramah {

// Schedules a function to run once, later, on one of the program's threads; see Options::executor. The library calls it from its
// own thread, so it must not block.
using Executor = std::function<void(std::function<void()>)>;

// Returns a number that increases by one in the child of a fork, and when the library notices that the program has closed the
// library's file descriptors. Objects work only under the number with which they were created.
int ProcessNumber();
// The library looks for its descriptors at this interval, and a blocked call for a new number.
inline constexpr std::chrono::milliseconds kProcessCheckPeriod{250};
// Returns the error for a call on an object from before that.
absl::Status InheritedByFork();
// Returns the error for a call ended by Pending::Cancel.
absl::Status CancelledByProgram();
// Returns the error for calling Get after Then.
absl::Status ResultGoesToCallback();

// The threads that the calls of one session use.
struct CallThreads {
  Executor library;  // Runs work on the library's thread.
  Executor program;  // Runs callbacks. If null, they run on the library's thread.
};

// Returns whether the caller is on the library's thread, which runs callbacks and coroutines unless there is an executor.
bool OnLibraryThread();
// Returns the error for a blocking call on the library's thread.
absl::Status WouldBlockItself();
// Returns a deep copy of `status`. Sharing a status between threads is safe, but ThreadSanitizer reports it unless Abseil is
// instrumented too.
absl::Status CopyOf(const absl::Status& status);
// Returns the status of either kind of result.
inline const absl::Status& StatusIn(const absl::Status& result) { return result; }
template <class T>
const absl::Status& StatusIn(const absl::StatusOr<T>& result) {
  return result.status();
}

// Maps T to absl::StatusOr<T>, and void to absl::Status.
template <class T>
struct ResultOf {
  using Type = absl::StatusOr<T>;
};
template <>
struct ResultOf<void> {
  using Type = absl::Status;
};

template <class T>
class Pending {
  struct State;

 public:
  using Result = typename ResultOf<T>::Type;
  using Callback = std::function<void(Result)>;

  // The producer's side of a Pending. The library uses it on its own thread.
  class Promise {
   public:
    Promise() = default;
    explicit Promise(std::shared_ptr<const CallThreads> threads) { state_->threads = std::move(threads); }

    // Delivers the result. Only the first call has an effect.
    void Set(Result result) const {
      if (!result.ok()) result = CopyOf(StatusIn(result));
      std::unique_lock lock(state_->mutex);
      if (std::exchange(state_->done, true)) return;
      const std::function<void()> withdraw = std::exchange(state_->withdraw, nullptr);
      Callback callback = std::exchange(state_->callback, nullptr);
      if (callback == nullptr) {
        state_->result.emplace(std::move(result));
        state_->came.notify_all();
        return lock.unlock();  // before `withdraw` is destroyed
      }
      const std::shared_ptr<const CallThreads> threads = state_->threads;
      lock.unlock();
      Deliver(threads, std::move(callback), std::move(result));
    }
    // Returns whether there is a result. If the producer has set none, true means that the call was cancelled.
    bool done() const {
      const std::lock_guard lock(state_->mutex);
      return state_->done;
    }
    // Sets the function that Cancel runs first, on the library's thread. Replaces any earlier one.
    void OnCancel(std::function<void()> withdraw) const {
      const std::lock_guard lock(state_->mutex);
      if (!state_->done) state_->withdraw.swap(withdraw);
    }

   private:
    friend class Pending;
    explicit Promise(std::shared_ptr<State> state) : state_(std::move(state)) {}
    void Cancel() const {
      std::unique_lock lock(state_->mutex);
      const std::function<void()> withdraw = std::exchange(state_->withdraw, nullptr);
      lock.unlock();
      if (withdraw != nullptr) withdraw();
      Set(CancelledByProgram());
    }
    std::shared_ptr<State> state_ = std::make_shared<State>();
  };
  explicit Pending(const Promise& promise) : state_(promise.state_) {}

  // Blocks until the result arrives, for at most the call's timeout. On the library's thread it returns kFailedPrecondition
  // instead of blocking. Call either Get or Then, and only once.
  Result Get() {
    if (state_->process != ProcessNumber()) return InheritedByFork();
    std::unique_lock lock(state_->mutex);
    if (state_->has_callback) return ResultGoesToCallback();
    if (!state_->result.has_value() && OnLibraryThread()) return WouldBlockItself();
    while (!state_->came.wait_for(lock, kProcessCheckPeriod, [this] { return state_->result.has_value(); })) {
      if (state_->process != ProcessNumber()) return InheritedByFork();
    }
    return std::move(*state_->result);
  }
  // Passes the result to `callback` on the session's executor. Without an executor, `callback` runs on the library's thread and
  // must not block, or runs at once on the calling thread if the result has already arrived.
  void Then(Callback callback) {
    if (state_->process != ProcessNumber()) return callback(InheritedByFork());
    std::unique_lock lock(state_->mutex);
    state_->has_callback = true;
    if (!state_->result.has_value()) {
      state_->callback = std::move(callback);
      return;
    }
    Result result = std::move(*state_->result);
    const std::shared_ptr<const CallThreads> threads = state_->threads;
    lock.unlock();
    Deliver(threads, std::move(callback), std::move(result));
  }
  // Replaces the session's executor for this call; null means no executor. Call it before Then or co_await.
  Pending Via(Executor executor) const {
    if (state_->process != ProcessNumber()) return *this;
    const std::lock_guard lock(state_->mutex);
    const Executor library = state_->threads == nullptr ? nullptr : state_->threads->library;
    state_->threads = std::make_shared<CallThreads>(CallThreads{library, std::move(executor)});
    return *this;
  }
  // Ends the call with kCancelled, unless its result arrives first. Any thread may call it. A lock request leaves the queue, and
  // a session or handle that still gets opened is closed. A write may still take effect, as after a timeout.
  void Cancel() const {
    if (state_->process != ProcessNumber()) return;
    std::unique_lock lock(state_->mutex);
    const std::shared_ptr<const CallThreads> threads = state_->threads;
    lock.unlock();
    const std::function<void()> cancel = [promise = Promise(state_)] { promise.Cancel(); };
    threads != nullptr && threads->library != nullptr ? threads->library(cancel) : cancel();
  }

#ifdef __cpp_impl_coroutine
  // Awaits the result. The coroutine resumes on the thread on which Then would run its callback.
  auto operator co_await() {
    struct Awaiter {
      Pending pending;
      std::optional<Result> result = std::nullopt;
      std::atomic<bool> other_is_done = false;  // of the callback and await_suspend, the second one continues the coroutine
      bool await_ready() const { return false; }
      bool await_suspend(std::coroutine_handle<> waiting) {
        const bool hops = pending.HasExecutor();
        other_is_done = hops;
        Pending(pending).Then([this, waiting](Result came) {
          result.emplace(std::move(came));
          if (other_is_done.exchange(true)) waiting.resume();
        });
        return hops || !other_is_done.exchange(true);
      }
      Result await_resume() { return std::move(*result); }
    };
    return Awaiter{*this};
  }
#endif

 private:
  struct State {
    const int process = ProcessNumber();
    std::mutex mutex;
    std::condition_variable came;
    bool done = false;
    bool has_callback = false;
    std::optional<Result> result;
    Callback callback;
    std::function<void()> withdraw;
    std::shared_ptr<const CallThreads> threads;  // null: the result is known at once
  };

  bool HasExecutor() const {
    if (state_->process != ProcessNumber()) return false;
    const std::lock_guard lock(state_->mutex);
    return state_->threads != nullptr && state_->threads->program != nullptr;
  }
  static void Deliver(const std::shared_ptr<const CallThreads>& threads, Callback callback, Result result) {
    if (threads == nullptr || threads->program == nullptr) return callback(std::move(result));
    threads->program([callback = std::move(callback), kept = std::make_shared<Result>(std::move(result))] {
      callback(std::move(*kept));
    });
  }

  std::shared_ptr<State> state_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_PENDING_H_
