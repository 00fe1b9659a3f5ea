// The lease that a response grants to a session [L2].
#ifndef BRAMAH_SIM_CHECK_LEASES_SESSION_GRANT_H_
#define BRAMAH_SIM_CHECK_LEASES_SESSION_GRANT_H_

#include <optional>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/kinds.h"

namespace bramah::sim {

struct SessionGrant {
  SessionId session;
  Duration hold = 0;    // How long the request has waited, as the response says.
  Duration length = 0;  // How long the lease lasts from the response on.
  friend bool operator==(const SessionGrant&, const SessionGrant&) = default;
};

inline std::optional<SessionGrant> SessionGrantIn(const Message& message) {
  const auto of = [](const auto* reply) -> std::optional<SessionGrant> {
    if (reply == nullptr || reply->code() != v1::OK) return std::nullopt;
    return SessionGrant{SessionId(reply->session()), reply->hold_ns(), reply->lease_ns()};
  };
  const auto* kept = message.As<v1::KeepAliveReply>();
  return kept != nullptr ? of(kept) : of(message.As<v1::CreateSessionReply>());
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_SESSION_GRANT_H_
