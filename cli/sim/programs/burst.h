// Burst: judges the results of calls that a program makes without waiting for each other.
#ifndef BRAMAH_CLI_SIM_PROGRAMS_BURST_H_
#define BRAMAH_CLI_SIM_PROGRAMS_BURST_H_

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/client.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/calls/peek.h"

namespace bramah::programs {

// Calls in a directory of their own. After one with an unknown outcome, nothing is known of the others.
class Burst : public std::enable_shared_from_this<Burst> {
 public:
  // `done` gets the first wrong result, or nothing if there is no verdict.
  explicit Burst(std::function<void(std::optional<std::string>)> done) : done_(std::move(done)) {}

  // `call` has to succeed, and `right` to accept its result. `right` may add calls.
  template <class T, class Right>
  void Gives(const char* what, Pending<T> call, const Right& right) {
    Ends(what, std::move(call), [right = right](auto& result) mutable { return result.ok() && right(*result); });
  }
  template <class T>
  void Succeeds(const char* what, Pending<T> call) {
    Ends(what, std::move(call), [](const auto& result) { return result.ok(); });
  }
  template <class T>
  void Fails(const char* what, Pending<T> call, const char* word) {
    Ends(what, std::move(call), [word](const auto& result) { return Explain(StatusIn(result)).word == word; });
  }
  // `call` has to succeed. `result` gets its value, and outlives the burst's calls.
  template <class T>
  void Yields(const char* what, Pending<T> call, std::optional<T>& result) {
    Gives(what, std::move(call), [&result](T& value) { return (result = std::move(value)).has_value(); });
  }
  // `right` judges any result of `call`.
  template <class T, class Right>
  void Ends(const char* what, Pending<T> call, const Right& right) {
    ++open_;
    call.Then([weak = weak_from_this(), what, right = right](auto&& result) mutable {
      const std::shared_ptr<Burst> self = weak.lock();
      if (self == nullptr) return;
      const absl::Status status = StatusIn(result);
      const bool well_formed = self->Note(status);
      if (!(right(result) && well_formed) && self->wrong_.empty())
        self->wrong_ = absl::StrCat(what, " has a wrong result: ", status.ok() ? "OK" : status.message());
      self->Close();
    });
  }
  // Keeps `object` alive as long as the burst.
  template <class T>
  std::shared_ptr<T> Keep(T object) {
    return std::static_pointer_cast<T>(kept_.emplace_back(std::make_shared<T>(std::move(object))));
  }
  // Whether a call has had an unknown outcome.
  bool unknown() const { return unknown_; }
  void Doubt() { unknown_ = true; }
  // Adds a step, which runs when all earlier calls and steps have ended with the right result.
  void Then(std::function<void()> step) { steps_.push_back(std::move(step)); }
  // After the last call that is not added by another.
  void Close() {
    if (--open_ > 0) return;
    if (unknown_ || !wrong_.empty() || steps_.empty()) return done_(unknown_ ? std::nullopt : std::optional(wrong_));
    const std::function<void()> step = std::move(steps_.front());
    steps_.pop_front();
    ++open_;
    step();
    Close();
  }

 private:
  // Notes an unknown outcome. Returns whether the status has the code that the headers or the manual give for its word.
  bool Note(const absl::Status& status) {
    using enum absl::StatusCode;
    static const std::map<absl::StatusCode, std::set<std::string>> kWords = {
        {kAlreadyExists, {"exists"}},
        {kNotFound, {"not_found"}},
        {kPermissionDenied, {"permission_denied"}},
        {kAborted, {"generation_mismatch", "guard_failed", "removed"}},
        {kOutOfRange, {"out_of_bounds"}},
        {kDeadlineExceeded, {"lock_conflict"}},
        {kInvalidArgument, {"bad_path", "bad_option", "wrong_cell"}},
        {kFailedPrecondition, {"not_empty", "not_a_number", "not_a_directory", "lock_lost", "sequencer_invalid"}}};
    const std::string word = Explain(status).word;
    if (word == "timed_out" || word == "lock_timeout" || word == "unavailable" || word == "unsupported") Doubt();
    if (absl::IsUnavailable(status)) Doubt();
    return std::ranges::all_of(kWords, [&](const auto& row) { return row.first == status.code() || !row.second.contains(word); });
  }

  const std::function<void(std::optional<std::string>)> done_;
  std::vector<std::shared_ptr<void>> kept_;
  std::deque<std::function<void()>> steps_;
  int open_ = 1;
  bool unknown_ = false;
  std::string wrong_;
};

// As the blocking Read of a session or a handle.
template <class Reader, class... Path>
Pending<File> ReadAsIfBlocking(Reader& reader, const Path&... path) {
  const std::optional<absl::StatusOr<File>> peeked = PeekFile(reader, path...);
  if (!peeked.has_value()) return reader.ReadAsync(path...);
  const Pending<File>::Promise promise;
  promise.Set(*peeked);
  return Pending<File>(promise);
}

}  // namespace bramah::programs

#endif  // BRAMAH_CLI_SIM_PROGRAMS_BURST_H_
