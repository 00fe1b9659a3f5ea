// ProxyLeaseChecker checks that a proxy promises no more than the master has promised to it [L7, L11, A-12]. The master may park
// a session with a proxy, which then answers that session's KeepAlives by itself, within a park lease from the master.
//
// lease.proxy:
//   - A proxy grants a lease of its own only to a session that is parked on its present connection to the master, and only within
//     that connection's park lease.
//   - The response does not overstate for how long the proxy has held the KeepAlive.
//   - A proxy reports that a parked session has lapsed only when its promises to that session have ended.
//   - A proxy answers from its cache only within a cache lease.
//   - No time counts that an unreliable clock may have measured.
//   Broken by: a proxy with 3 s of its park lease left grants a lease of 4 s.
//
// A grant that the proxy only passes on from the master is not a case; SessionLeaseChecker has checked it at the master.
#ifndef BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_

#include <cstdint>
#include <map>

#include "sim/check/leases/lease_settings.h"
#include "sim/check/leases/request_times.h"
#include "sim/check/leases/session_grant.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a proxy needs a new checker. All times are by the proxy's clock.
class ProxyLeaseChecker {
 public:
  explicit ProxyLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  // Checks a step of the process that runs the proxy.
  void AfterStep(const LocalStep& step);

 private:
  // A period in which the proxy may renew a session by itself.
  struct Parking {
    uint64_t number = 0;  // The master's number for this parking.
    SessionId session;
    Time promised_until = kLongAgo;  // The end of the leases that the proxy has granted under this parking.
  };
  // The proxy's connection to the master, and what the master has granted on it.
  struct Uplink {
    ConnId conn;
    Time asked_at = kLongAgo;            // When the proxy last asked for a renewal while its clock was reliable.
    Time park_end = kLongAgo;            // The latest end of the park lease that the responses justify.
    Time cache_end = kLongAgo;           // The latest end of the cache lease that they justify.
    std::map<ConnId, Parking> parkings;  // The parked sessions, by the connections of their clients.
  };

  // Records the leases, parkings and recalls that arrive on the uplink.
  void FromMaster(const v1::Relay& relay);
  // Records a message to the master, whose connection becomes the uplink, and checks the report of a lapse.
  void ToMaster(const LocalStep& step, ConnId conn, const v1::Relay& relay);
  // Checks a lease that the proxy sends to a client.
  void Granted(const LocalStep& step, const Transmission& sent, const SessionGrant& grant);

  LeaseSettings settings_;
  RequestTimes arrivals_;           // When each KeepAlive first arrived.
  Time reliable_since_ = kLongAgo;  // When the proxy last had news of its clock.
  Uplink uplink_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_PROXY_LEASE_CHECKER_H_
