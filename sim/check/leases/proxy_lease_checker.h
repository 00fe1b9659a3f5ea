// lease.proxy at a proxy [L7, L11, A-12]. It grants a lease of its own only to a session that is parked on its present connection
// to the master, and only within that connection's park lease. It reports a lapse only when those promises have ended, and
// answers from its cache only within a cache lease. No time counts that an unreliable clock may have measured.
#ifndef BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_

#include <cstdint>
#include <map>

#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/request_times.h"
#include "sim/check/leases/session_grant.h"
#include "sim/check/step.h"

namespace bramah::sim {

class ProxyLeaseChecker {
 public:
  explicit ProxyLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  void AfterStep(const LocalStep& step);

 private:
  struct Parking {
    uint64_t number = 0;
    SessionId session;
    Time promised_until = kLongAgo;
  };
  struct Uplink {
    ConnId conn;
    Time asked_at = kLongAgo;  // When the proxy last asked for a renewal.
    Time park_end = kLongAgo;
    Time cache_end = kLongAgo;
    std::map<ConnId, Parking> parkings;  // The parked sessions, by the connections of their clients.
  };

  void FromMaster(const v1::Relay& relay);
  void ToMaster(const LocalStep& step, ConnId conn, const v1::Relay& relay);
  void Granted(const LocalStep& step, const Transmission& sent, const SessionGrant& grant);

  LeaseSettings settings_;
  RequestTimes arrivals_;
  Time reliable_since_ = kLongAgo;
  Uplink uplink_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_
