// For the sessions of short commands.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_LEAVE_AT_ONCE_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_LEAVE_AT_ONCE_H_

#include "bramah/client.h"

namespace bramah {

// The destructor of `session` will send the end of the session without waiting for the response, unless the session has a handle,
// an owned file or an unanswered call. If that request is lost, the session expires with its lease. Do not call Close afterwards,
// because it would not learn the outcome.
void LeaveAtOnce(Session& session);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_LEAVE_AT_ONCE_H_
