// Explanation: the parts of an error from this library, for programs that format errors themselves.
#ifndef BRAMAH_BRAMAH_EXPLANATION_H_
#define BRAMAH_BRAMAH_EXPLANATION_H_

#include <string>

#include "absl/status/status.h"

namespace bramah {

struct Explanation {
  // The most specific error code, such as "not_found" or "generation_mismatch". It is stable across releases, and `bramah`
  // prints it first. Empty if the status has no such code.
  std::string word;
  std::string cause;   // What happened, without a full stop.
  std::string remedy;  // What to do, in the imperative. May be empty.
};

// Splits `status` into its parts. Accepts any status; all parts of OK are empty.
Explanation Explain(const absl::Status& status);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_EXPLANATION_H_
