#include "lab/programs/burst.h"

#include <map>

#include "absl/strings/str_cat.h"

namespace bramah::programs {
namespace {

// Returns whether `status` has the status code that the headers or the manual give for its word. Any code will do for a word that
// is not listed here.
bool HasDocumentedStatusCode(const absl::Status& status) {
  using enum absl::StatusCode;
  static const std::map<std::string, absl::StatusCode> kCodeOfWord = {
      {"bad_option", kInvalidArgument},
      {"bad_path", kInvalidArgument},
      {"exists", kAlreadyExists},
      {"generation_mismatch", kAborted},
      {"guard_failed", kAborted},
      {"lock_conflict", kDeadlineExceeded},
      {"lock_lost", kFailedPrecondition},
      {"not_a_directory", kFailedPrecondition},
      {"not_a_number", kFailedPrecondition},
      {"not_empty", kFailedPrecondition},
      {"not_found", kNotFound},
      {"out_of_bounds", kOutOfRange},
      {"permission_denied", kPermissionDenied},
      {"removed", kAborted},
      {"sequencer_invalid", kFailedPrecondition},
      {"wrong_cell", kInvalidArgument},
  };
  const auto documented = kCodeOfWord.find(Explain(status).word);
  return documented == kCodeOfWord.end() || documented->second == status.code();
}

}  // namespace

bool Burst::IsUnknownOutcome(const absl::Status& status) {
  if (absl::IsUnavailable(status)) return true;
  const std::string word = Explain(status).word;
  return word == "timed_out" || word == "lock_timeout" || word == "unavailable" || word == "unsupported";
}

void Burst::OnCallEnded(const char* what, const absl::Status& status, bool accepted) {
  const bool right = accepted && HasDocumentedStatusCode(status);
  if (!right && first_wrong_.empty()) {
    first_wrong_ = absl::StrCat(what, " has a wrong result: ", status.ok() ? "OK" : status.message());
  }
  FinishOne();
}

void Burst::FinishOne() {
  --unfinished_;
  if (unfinished_ > 0) return;
  if (unknown_) return done_(std::nullopt);
  if (!first_wrong_.empty() || steps_.empty()) return done_(first_wrong_);
  const std::function<void()> step = std::move(steps_.front());
  steps_.pop_front();
  // The step counts as unfinished while it runs, because its calls may end at once.
  ++unfinished_;
  step();
  FinishOne();
}

}  // namespace bramah::programs
