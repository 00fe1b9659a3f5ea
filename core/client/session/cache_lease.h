// CacheLease: until when the client may answer from its cache [L7]. It is far shorter than the session's lease, so that who died
// with a full cache holds up a write for a moment only, and a new master nobody at all.
//
// The master is asked by a Ping, and only while the cache is used: when half of the lease has passed. If it has run out, the
// answer itself is asked for, as if there were no cache, and another lease. What is kept stays kept meanwhile, for no lease is
// granted to a client that has not acknowledged every change.
#ifndef BRAMAH_CORE_CLIENT_SESSION_CACHE_LEASE_H_
#define BRAMAH_CORE_CLIENT_SESSION_CACHE_LEASE_H_

#include <algorithm>
#include <cstdint>

#include "core/base/time.h"
#include "core/client/session/lease.h"

namespace bramah::client {

class CacheLease {
 public:
  // Answers may be taken from the cache strictly before this local instant.
  Time end() const { return end_; }

  // When the master should be asked, if the cache is of use.
  Time ask_at() const { return std::max(end_ - length_ / 2, not_before_); }
  // It was asked by Ping `number`, and not again before `retry`, unless it answers.
  void Asked(Time now, uint64_t number, Time retry) {
    asked_at_ = now;
    number_ = number;
    not_before_ = retry;
  }
  // Its answer to that Ping: `granted` counts from the question; 0: it grants nothing, and is not asked again before `retry`.
  void Answered(uint64_t number, Duration granted, int64_t rho_ppm, Time retry) {
    if (number_ == 0 || number != number_ || !IsGrant(0, granted, rho_ppm)) return;
    number_ = 0;
    not_before_ = granted == 0 ? retry : INT64_MIN;
    if (granted == 0) return;
    length_ = granted;
    end_ = std::max(end_, LeaseEnd(asked_at_, 0, granted, rho_ppm));
  }
  // The stream is gone, and the question with it.
  void Forget() {
    number_ = 0;
    not_before_ = INT64_MIN;
  }

 private:
  Time end_ = INT64_MIN;
  Duration length_ = 0;    // of the last grant
  uint64_t number_ = 0;    // of the Ping that waits for its answer; 0: none does
  Time asked_at_ = 0;      // when that was sent
  Time not_before_ = INT64_MIN;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_CACHE_LEASE_H_
