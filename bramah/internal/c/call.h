// Call: what a bramah_call stands for. The library's thread only stores the outcome and wakes whoever waits.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_CALL_H_
#define BRAMAH_BRAMAH_INTERNAL_C_CALL_H_

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include "bramah/internal/c/outcome.h"

namespace bramah::c {

// The base of all objects. The child of a fork must not take their mutexes, which another thread may have held at the fork.
class OfProcess {
 public:
  bool inherited() const { return process_ != ProcessNumber(); }

 private:
  const int process_ = ProcessNumber();
};

class TagQueue;

// It is thread-safe.
class Call : public OfProcess {
 public:
  // Only the first outcome counts.
  void Finish(std::shared_ptr<const Outcome> outcome);
  void Finish(Outcome outcome) { Finish(std::make_shared<const Outcome>(std::move(outcome))); }
  // Returns null until the call has ended. It takes no mutex.
  const Outcome* outcome() const { return ended_ ? outcome_.get() : nullptr; }
  void Wait(std::chrono::nanoseconds limit);
  // A null `queue` withdraws the request.
  void Notify(std::shared_ptr<TagQueue> queue, uint64_t tag);

 private:
  std::mutex mutex_;
  std::condition_variable finished_;
  std::atomic<bool> ended_ = false;
  std::shared_ptr<const Outcome> outcome_;
  std::shared_ptr<TagQueue> queue_;
  uint64_t tag_ = 0;
};

}  // namespace bramah::c

struct bramah_call {
  const std::shared_ptr<bramah::c::Call> call = std::make_shared<bramah::c::Call>();
  std::function<void()> cancel = nullptr;
};

namespace bramah::c {

// Returns a call that has ended.
bramah_call* Ended(Outcome outcome);
inline bramah_call* Ended(const absl::Status& status) { return Ended(OutcomeOf(status)); }

// Returns whether a change that has failed with `error` may have reached the cell.
bool LeavesOutcomeUnknown(const Explanation& error);

// Returns the call of `pending`. `describe` turns its value, if it has one, into an Outcome. `changes` says whether a failure
// may leave the outcome unknown.
template <class T, class Describe>
bramah_call* Start(Pending<T> pending, Describe describe, bool changes = false) {
  auto made = std::make_unique<bramah_call>();
  made->cancel = [pending] { pending.Cancel(); };
  pending.Then([=, call = made->call](auto&& result) {
    if constexpr (!std::is_void_v<T>) {
      if (result.ok()) return call->Finish(describe(std::move(*result)));
    }
    Outcome outcome = OutcomeOf(StatusIn(result));
    outcome.unknown = changes && LeavesOutcomeUnknown(outcome.error);
    call->Finish(std::move(outcome));
  });
  return made.release();
}

// The `describe` of results that OutcomeOf knows, and of calls without a result.
inline constexpr auto kPlainly = [](const auto& value) { return OutcomeOf(value); };

// Returns a `describe` for a result that is one number or one string.
template <class T = uint64_t>
auto AsField(bramah_field field) {
  return [field](auto value) { return Outcome{{Row{{field, static_cast<T>(std::move(value))}}}}; };
}

}  // namespace bramah::c

#endif  // BRAMAH_BRAMAH_INTERNAL_C_CALL_H_
