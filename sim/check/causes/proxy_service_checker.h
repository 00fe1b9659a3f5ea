// ProxyServiceChecker checks that a proxy does its work. Clients fall back to the replicas, and the master answers whatever a
// proxy passes on, so the clients alone would not show that a proxy is useless.
//
//   cause.feature/proxy_serves     A proxy finds the master and accepts clients within a lease.
//                                  Broken by: a proxy starts in a healthy cell, and a lease later it does not listen yet.
//                                  The time counts from the latest disruption of the proxy.
//   cause.feature/proxy_keepalive  A proxy answers the KeepAlives of a quiet session itself [L11].
//                                  Broken by: the master answers three KeepAlives of one session in a row through the proxy.
//                                  The count starts anew at a response that brings items, a failure, a repeated nonce or a lease
//                                  no longer than a chosen one. Three responses are exempt if the proxy was disrupted meanwhile.
//   cause.feature/proxy_cache_hit  A proxy serves a repeated read from its cache while its cache lease runs [D-95].
//                                  Broken by: a client reads /f twice, and the proxy passes both reads on to the master.
//                                  Only the latest cacheable read is checked, for the same session, and until any invalidation.
//                                  It may wait while the client has not acknowledged earlier responses [D-129].
#ifndef BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_

#include <cstdint>
#include <map>
#include <utility>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a proxy needs a new checker.
class ProxyServiceChecker {
 public:
  // `settings` must outlive the checker.
  ProxyServiceChecker(const CauseSettings* settings, LastDisruption disrupted)
      : settings_(settings), disrupted_(std::move(disrupted)) {}

  void AfterStep(const ProcessStep& step);

 private:
  // One client of the proxy.
  struct Channel {
    uint64_t session = 0;    // The session that the master has confirmed on this channel. 0 if there is none.
    uint64_t nonce = 0;      // The nonce of the KeepAlive that the master answered last.
    uint32_t relayed = 0;    // The number of KeepAlives in a row that the master has answered, and the proxy could have.
    Time relayed_since = 0;  // A disruption at this real time or later explains those KeepAlives.
  };
  // The proxy's connection to the master, with all that ends when it closes.
  struct Link {
    ConnId conn;                           // None until a master has answered a request for leases.
    uint64_t epoch = 0;                    // The epoch of that master.
    Time cache_end = 0;                    // The end of the proxy's cache lease, by its own clock.
    Time refused_at = kNever;              // The real time of the latest renewal, if that had no park lease.
    std::map<uint64_t, Channel> channels;  // The clients by channel number, which is the id of their connection to the proxy.
    v1::Command cached_read;               // The latest read that the proxy may cache. Empty after any invalidation.
  };

  // Follows a message from the master.
  void OnRelay(const ProcessStep& step, const v1::Relay& relay);
  // Counts a KeepAlive that the master has answered, and reports if it is one too many.
  void CheckRelayedKeepAlive(const ProcessStep& step, Channel& channel, const v1::KeepAliveReply& reply);
  void CheckCacheHit(const ProcessStep& step, const v1::Request& request);
  void CheckServes(const ProcessStep& step);

  const CauseSettings* settings_;
  LastDisruption disrupted_;
  Link link_;
  std::map<ConnId, uint64_t> pings_;  // For each client, the number of the proxy's Ping that it has not answered, or 0.
  bool listens_ = false;  // The proxy has begun to accept clients.
  Time asked_at_ = 0;     // When the proxy last asked for leases, by its own clock.
  Time excused_at_ = 0;   // When the proxy last served or was disrupted, in real time.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
