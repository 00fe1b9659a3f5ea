// OutcomeView: the outcome of a question, or the status that stands for it. Like absl::StatusOr<v1::Outcome>, without the copy.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_VIEW_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_VIEW_H_

#include <utility>

#include "absl/status/status.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// The outcome is borrowed, so a view is valid only during the call that receives it.
class OutcomeView {
 public:
  OutcomeView(const v1::Outcome& outcome) : outcome_(&outcome) {}
  // REQUIRES: !status.ok().
  OutcomeView(absl::Status status) : status_(std::move(status)) {}
  OutcomeView(const OutcomeView&) = delete;

  bool ok() const { return outcome_ != nullptr; }
  const absl::Status& status() const { return status_; }
  // REQUIRES: ok().
  const v1::Outcome& operator*() const { return *outcome_; }
  const v1::Outcome* operator->() const { return outcome_; }

 private:
  absl::Status status_;
  const v1::Outcome* outcome_ = nullptr;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_VIEW_H_
