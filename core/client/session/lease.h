// The client's half of lemma L2: how long a client may trust its session, given one answer of the master. Pure arithmetic.
//
// A session may be trusted until c + (h + L) / R of the client's own clock: c is when it *first* sent the nonce that is being
// answered, h how long the master kept that, L what it promised then, and R = (1 + rho) / (1 - rho). The client stops before the
// master does [L2]. The same holds for the answer that opens a session. Rounding is down.
#ifndef BRAMAH_CORE_CLIENT_SESSION_LEASE_H_
#define BRAMAH_CORE_CLIENT_SESSION_LEASE_H_

#include "core/base/check.h"
#include "core/base/time.h"

namespace bramah::client {

// No master holds or grants longer than this; larger numbers are nonsense, not leases.
inline constexpr Duration kGrantMax = 24 * 3'600 * kSecond;

constexpr bool IsGrant(Duration hold, Duration lease, int64_t rho_ppm) {
  return hold >= 0 && lease >= 0 && hold <= kGrantMax && lease <= kGrantMax && rho_ppm >= 0 && rho_ppm < kMillion;
}

// Local instant before which the session may be trusted. REQUIRES: IsGrant(hold, lease, rho_ppm).
constexpr Time LeaseEnd(Time first_sent, Duration hold, Duration lease, int64_t rho_ppm) {
  BRAMAH_CHECK(IsGrant(hold, lease, rho_ppm));
  return first_sent + ShrinkByDrift(hold + lease, rho_ppm);
}

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_LEASE_H_
