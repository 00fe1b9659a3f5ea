// Pending<T>: the result of a call that has begun, to be waited for, heard of, or awaited in a coroutine:
//
//   absl::StatusOr<Lock> lock = session.AcquireAsync(path).Get();
//   session.AcquireAsync(path).Then([](absl::StatusOr<Lock> lock) { ... });
//   absl::StatusOr<Lock> lock = co_await session.AcquireAsync(path);
//
// What nobody asks for is dropped when it comes: a Lock is given back then. Copies of a Pending stand for the same call.
//
// A callback must not throw: an exception that leaves it on the library's thread ends the process, as with any std::thread.
//
// g++ 12 destroys a temporary struct with strings twice if it is made within a co_await. Name the options before:
//
//   const Options options{.cache = true};
//   absl::StatusOr<Session> session = co_await Session::OpenAsync(options);
#ifndef BRAMAH_BRAMAH_PENDING_H_
#define BRAMAH_BRAMAH_PENDING_H_

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

// Clang before 15 knows them under other names.
#if defined(__cpp_impl_coroutine) && (!defined(__clang__) || __clang_major__ >= 15)
#define BRAMAH_COROUTINES
#include <coroutine>
#endif

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace bramah {

// Runs the function once, later, on a thread of the program; see Options::executor. It is called from the library's thread and
// must not block.
using Executor = std::function<void(std::function<void()>)>;

// Rises by one in the child of a fork. Objects of the library work only in the process that made them.
int ProcessNumber();
// Of a call on an object that a child has inherited.
absl::Status InheritedByFork();
// Of a call that Pending::Cancel has ended.
absl::Status CancelledByProgram();
// Of Get after Then.
absl::Status ResultGoesToCallback();

// The threads that the calls of one session use.
struct CallThreads {
  Executor library;  // the library's own
  Executor program;  // for callbacks; null: they run on the library's
};

// Options that are all default. As a default argument it makes no temporary, which g++ 12 would mishandle in a co_await.
template <class Options>
const Options& Defaults() {
  static const Options* const defaults = new Options();
  return *defaults;
}

// Whether this is the library's own thread, where callbacks and coroutines run unless there is an executor.
bool OnLibraryThread();
// Of a call that blocks, there.
absl::Status WouldBlockItself();
// One that shares nothing with `status`. Two threads may share one, but ThreadSanitizer cannot know that of an Abseil that was
// built without it.
absl::Status CopyOf(const absl::Status& status);
inline const absl::Status& StatusIn(const absl::Status& result) { return result; }
template <class T>
const absl::Status& StatusIn(const absl::StatusOr<T>& result) {
  return result.status();
}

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

  // Where the library puts the result, on its own thread. Only the first one counts.
  class Promise {
   public:
    Promise() = default;
    explicit Promise(std::shared_ptr<const CallThreads> threads) { state_->threads = std::move(threads); }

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
    // Whether there is a result: the call has been cancelled, if its maker has set none.
    bool done() const {
      const std::lock_guard lock(state_->mutex);
      return state_->done;
    }
    // What Cancel does first, on the library's thread, instead of what was named before.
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

  // Blocks until it is there, which the timeout of the call bounds. kFailedPrecondition at once on the library's own thread. This and
  // the next: once, and one of them.
  Result Get() {
    if (state_->process != ProcessNumber()) return InheritedByFork();
    std::unique_lock lock(state_->mutex);
    if (state_->has_callback) return ResultGoesToCallback();
    if (!state_->result.has_value() && OnLibraryThread()) return WouldBlockItself();
    state_->came.wait(lock, [this] { return state_->result.has_value(); });
    return std::move(*state_->result);
  }
  // `callback` runs on the session's executor. Without one it runs on the library's own thread and must not block it; or at once
  // on this one, if the result is there already.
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
  // Before Then or co_await: uses this executor instead of the session's; null: none.
  Pending Via(Executor executor) const {
    if (state_->process != ProcessNumber()) return *this;
    const std::lock_guard lock(state_->mutex);
    const Executor library = state_->threads == nullptr ? nullptr : state_->threads->library;
    state_->threads = std::make_shared<CallThreads>(CallThreads{library, std::move(executor)});
    return *this;
  }
  // From any thread: ends the call with kCancelled, unless its result comes first. A wait for a lock leaves the queue, and a
  // session or handle that is opened all the same is closed. A change may still take place, as after a timeout.
  void Cancel() const {
    if (state_->process != ProcessNumber()) return;
    std::unique_lock lock(state_->mutex);
    const std::shared_ptr<const CallThreads> threads = state_->threads;
    lock.unlock();
    const std::function<void()> cancel = [promise = Promise(state_)] { promise.Cancel(); };
    threads != nullptr && threads->library != nullptr ? threads->library(cancel) : cancel();
  }

#ifdef BRAMAH_COROUTINES
  // The coroutine goes on where Then would call back.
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
