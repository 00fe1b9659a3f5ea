// What the outcome of a command means, to programs and to people.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_STATUS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_STATUS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// `name` is what the command, of that kind if it matters, was about: "/ls/demo/a". OK for OK.
absl::Status StatusOf(v1::Code code, std::string_view name, v1::CommandKind kind = v1::NONE);
// Returns the error for a `text` that does not have the form of a sequencer.
absl::Status MalformedSequencer(std::string_view text);
// Of a v1::SessionEnd: cause and remedy in one line.
std::string WhyEnded(uint32_t reason);

// A status that Explain takes apart again. `word` may be empty.
absl::Status StatusWith(absl::StatusCode code, std::string_view word, std::string_view cause, std::string_view remedy);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_OUTCOME_STATUS_H_
