// From Options to an open Session.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_OPENING_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_OPENING_H_

#include <memory>
#include <optional>

#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

// Options, judged, with what the environment adds. One may serve for several sessions.
struct Opening {
  LinkOptions link;
  v1::Command command;                    // OPEN_SESSION
  std::optional<absl::Duration> timeout;  // of that
};

// kInvalidArgument for options that make no sense.
absl::StatusOr<Opening> OpeningOf(const Options& options);
// Makes `command` take over the session of `token`; false if that is none.
bool TakeOver(const std::string& token, bool former_is_gone, v1::Command& command);
Pending<Session> OpenSession(const std::shared_ptr<Loop>& loop, const Opening& opening);
// Ends the session. The link stays, so that other threads may go on asking, and hear that there is none.
Pending<void> EndSession(const std::shared_ptr<SessionLink>& link, Deadline until);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_OPENING_H_
