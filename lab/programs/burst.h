// Burst: a group of library calls that a simulated program starts without waiting for each other, each with the result that it
// must have. Bursts are the cases of the checker library.order: pipelined calls on a path take effect in order [D-103].
//
// The shortest run that breaks the promise: a program starts Write("1") and then Read of the same file, and the Read returns the
// former contents.
//
// A burst has no verdict if one of its calls has an unknown outcome, such as a timeout. Such a call may take effect at any later
// time, so the results of the others cannot be predicted.
#ifndef BRAMAH_LAB_PROGRAMS_BURST_H_
#define BRAMAH_LAB_PROGRAMS_BURST_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bramah/client.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/calls/peek.h"

namespace bramah::programs {

// Create a burst with std::make_shared, add calls and steps, and then call Close. The calls should stay in a directory that
// nobody else uses. Results that arrive after the burst was destroyed are ignored.
//
// In each function that adds a call, `what` names the call in the report, and has to outlive the burst.
class Burst : public std::enable_shared_from_this<Burst> {
 public:
  // `done` is called once, when the burst is over. Its argument describes the first wrong result. The argument is an empty string
  // if all results were right, and std::nullopt if there is no verdict.
  explicit Burst(std::function<void(std::optional<std::string>)> done) : done_(std::move(done)) {}

  // Adds a call whose result, which may be an error, `is_right` has to accept. `is_right` may add further calls.
  template <class T, class IsRight>
  void Ends(const char* what, Pending<T> call, const IsRight& is_right) {
    ++unfinished_;
    call.Then([weak = weak_from_this(), what, is_right = is_right](auto&& result) mutable {
      const std::shared_ptr<Burst> self = weak.lock();
      if (self == nullptr) return;
      const absl::Status status = StatusIn(result);
      // An unknown outcome is noted first, because `is_right` may ask for it before it adds calls.
      if (IsUnknownOutcome(status)) self->MarkUnknown();
      const bool accepted = is_right(result);
      self->OnCallEnded(what, status, accepted);
    });
  }

  // Adds a call that has to succeed with a value that `is_right` accepts. `is_right` may add further calls.
  template <class T, class IsRight>
  void Gives(const char* what, Pending<T> call, const IsRight& is_right) {
    Ends(what, std::move(call), [is_right = is_right](auto& result) mutable { return result.ok() && is_right(*result); });
  }

  // Adds a call that has to succeed.
  template <class T>
  void Succeeds(const char* what, Pending<T> call) {
    Ends(what, std::move(call), [](const auto& result) { return result.ok(); });
  }

  // Adds a call that has to fail with the error code `word`, as Explain gives it.
  template <class T>
  void Fails(const char* what, Pending<T> call, const char* word) {
    Ends(what, std::move(call), [word](const auto& result) { return Explain(StatusIn(result)).word == word; });
  }

  // Adds a call that has to succeed, and stores its value in `result`. `result` has to outlive the burst's calls.
  template <class T>
  void Yields(const char* what, Pending<T> call, std::optional<T>& result) {
    Gives(what, std::move(call), [&result](T& value) {
      result = std::move(value);
      return true;
    });
  }

  // Adds a step, which may add calls. The step runs when all earlier calls and steps have ended. It does not run after a wrong
  // result or an unknown outcome.
  void Then(std::function<void()> step) { steps_.push_back(std::move(step)); }

  // Keeps `object` alive as long as the burst, and returns a pointer to it.
  template <class T>
  std::shared_ptr<T> Keep(T object) {
    auto kept = std::make_shared<T>(std::move(object));
    kept_.push_back(kept);
    return kept;
  }

  // Says that the creator has added all its calls and steps. The burst cannot be over before. Call it once.
  void Close() { FinishOne(); }

  // Returns whether the burst has no verdict, because of an unknown outcome or of MarkUnknown.
  bool unknown() const { return unknown_; }
  // Leaves the burst without a verdict.
  void MarkUnknown() { unknown_ = true; }

 private:
  // Returns whether a call that ends with `status` says nothing about the order of calls.
  static bool IsUnknownOutcome(const absl::Status& status);
  // Records the verdict on one call. `accepted`: the result was the expected one.
  void OnCallEnded(const char* what, const absl::Status& status, bool accepted);
  // Counts one item of unfinished_ as finished. After the last one, runs the next step or calls done_.
  void FinishOne();

  const std::function<void(std::optional<std::string>)> done_;
  // The objects that were passed to Keep.
  std::vector<std::shared_ptr<void>> kept_;
  // The steps that have not run yet.
  std::deque<std::function<void()>> steps_;
  // The number of calls without a result, plus one until Close and while a step runs.
  int unfinished_ = 1;
  bool unknown_ = false;
  // The description of the first wrong result. Empty if there is none.
  std::string first_wrong_;
};

// Reads as the blocking Read of a session or a handle does: from the cache if possible, and otherwise with a call. A simulated
// program cannot block. Pass a path with a session, and none with a handle.
template <class Reader, class... Path>
Pending<File> ReadAsIfBlocking(Reader& reader, const Path&... path) {
  const std::optional<absl::StatusOr<File>> peeked = PeekFile(reader, path...);
  if (!peeked.has_value()) return reader.ReadAsync(path...);
  const Pending<File>::Promise promise;
  promise.Set(*peeked);
  return Pending<File>(promise);
}

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_BURST_H_
