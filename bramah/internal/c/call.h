// The bramah_call that each operation of the C interface returns, and how it is made from a Pending of the C++ library.
//
// The library's thread never runs code of the C program. It only stores a call's outcome, and wakes whoever waits for that.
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

// The base of calls and of the objects that they own, which remembers the process that created them. The child of a fork must not
// take the mutex of an inherited object, because another thread may have held it at the fork.
class OfProcess {
 public:
  // Returns true in the child of a fork that happened after this object was created.
  bool inherited() const { return process_ != ProcessNumber(); }

 private:
  const int process_ = ProcessNumber();
};

class TagQueue;

// The state of an operation, which the C program and the library's thread share. A Call is thread-safe.
class Call : public OfProcess {
 public:
  // Ends the call, wakes its waiters and notifies its queue. Does nothing if the call has ended already.
  void Finish(std::shared_ptr<const Outcome> outcome);
  void Finish(Outcome outcome) { Finish(std::make_shared<const Outcome>(std::move(outcome))); }
  // Returns null until the call has ended. It takes no mutex, so the child of a fork may use it too.
  const Outcome* outcome() const { return ended_ ? outcome_.get() : nullptr; }
  // Blocks until the call has ended, for at most `limit`.
  void Wait(std::chrono::nanoseconds limit);
  // Adds `tag` to `queue` when the call ends, or at once if it has ended. This replaces an earlier request, and a null `queue`
  // only withdraws that.
  void Notify(std::shared_ptr<TagQueue> queue, uint64_t tag);

 private:
  std::mutex mutex_;                        // Guards all writes to the fields below.
  std::condition_variable finished_;        // Signalled when the call ends.
  std::atomic<bool> ended_ = false;         // Set after `outcome_`, which does not change from then on.
  std::shared_ptr<const Outcome> outcome_;  // Shared, because a value of a watch ends all calls that wait for it.
  std::shared_ptr<TagQueue> queue_;         // The queue that gets `tag_` when the call ends, or null.
  uint64_t tag_ = 0;
};

}  // namespace bramah::c

// What the C program owns, and frees with bramah_call_free.
struct bramah_call {
  // The library's thread may keep this state after the program has freed the call.
  const std::shared_ptr<bramah::c::Call> call = std::make_shared<bramah::c::Call>();
  // Cancels the operation if the program frees the call before its end. Null if there is nothing to cancel.
  std::function<void()> cancel = nullptr;
};

namespace bramah::c {

// Returns a new call that has ended already. The caller owns it.
bramah_call* Ended(Outcome outcome);
inline bramah_call* Ended(const absl::Status& status) { return Ended(OutcomeOf(status)); }

// Returns whether a change that has failed with `error` may have reached the cell.
bool LeavesOutcomeUnknown(const Explanation& error);

// The `explain` argument of Start for errors that stay as they are.
inline constexpr auto kSameError = [](const absl::Status& status) { return status; };

// Returns a new call that ends when `pending` does. The caller owns it. `describe` turns the value of `pending`, if that has one,
// into an Outcome. `changes` is true if the operation is a change that can reach the cell, so that a failure may leave its
// outcome unknown. `explain` may replace the error.
template <class T, class Describe, class ExplainError = decltype(kSameError)>
bramah_call* Start(Pending<T> pending, Describe describe, bool changes = false, const ExplainError& explain = kSameError) {
  auto made = std::make_unique<bramah_call>();
  made->cancel = [pending] { pending.Cancel(); };
  pending.Then([=, call = made->call](auto&& result) {
    if constexpr (!std::is_void_v<T>) {
      if (result.ok()) return call->Finish(describe(std::move(*result)));
    }
    Outcome outcome = OutcomeOf(explain(StatusIn(result)));
    outcome.unknown = changes && LeavesOutcomeUnknown(outcome.error);
    call->Finish(std::move(outcome));
  });
  return made.release();
}

// The `describe` argument of Start for results that OutcomeOf knows, and for calls without a result.
inline constexpr auto kDefaultDescribe = [](const auto& value) { return OutcomeOf(value); };

// Returns the `describe` argument of Start for a result that is one number or one string, which becomes `field` of the only row.
template <class T = uint64_t>
auto AsField(bramah_field field) {
  return [field](auto value) { return Outcome{{Row{{field, static_cast<T>(std::move(value))}}}}; };
}

}  // namespace bramah::c

#endif  // BRAMAH_BRAMAH_INTERNAL_C_CALL_H_
