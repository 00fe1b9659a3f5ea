// Waiting that a person at a terminal can watch.
#ifndef GIKV_PROGRESS_H_
#define GIKV_PROGRESS_H_

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace gikv {

// Blocks until `done` says yes, and returns how long that took, as in "1.9s". Meanwhile a terminal shows "waiting for `what`".
// Fails as `done` does, or with kDeadlineExceeded when `patience` is over.
absl::StatusOr<std::string> WaitFor(const std::string& what, const std::function<absl::StatusOr<bool>()>& done,
                                    absl::Duration patience = absl::Minutes(2));

}  // namespace gikv

#endif  // GIKV_PROGRESS_H_
