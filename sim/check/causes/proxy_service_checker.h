// cause.feature, for proxies: one that nothing disrupts finds the master, accepts clients, answers KeepAlives itself, and serves
// a repeated read from its cache.
#ifndef BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_

#include <cstdint>
#include <map>
#include <utility>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a proxy needs a new one.
class ProxyServiceChecker {
 public:
  ProxyServiceChecker(const CauseSettings* settings, LastDisruption disrupted)
      : settings_(settings), disrupted_(std::move(disrupted)) {}

  void AfterStep(const ProcessStep& step);

 private:
  struct Channel {
    uint64_t session = 0;    // The session that the master has confirmed on this channel.
    uint64_t nonce = 0;      // The nonce of the KeepAlive that the master answered last.
    uint32_t relayed = 0;    // The master has answered this many KeepAlives in a row without news.
    Time relayed_since = 0;  // When the first of those KeepAlives was answered, in real time.
  };
  // This state ends with the connection to the master.
  struct Link {
    ConnId conn;
    uint64_t epoch = 0;
    Time cache_end = 0;        // The end of the proxy's cache lease, by its own clock.
    Time refused_at = kNever;  // The real time of the latest renewal, if that had no park lease.
    std::map<uint64_t, Channel> channels;
    v1::Command kept;  // The latest read that the proxy may cache, until any invalidation.
  };

  void OnRelay(const ProcessStep& step, const v1::Relay& relay);
  void OnRenewed(const ProcessStep& step, Channel& channel, const v1::KeepAliveReply& reply);
  void CheckRead(const ProcessStep& step, const v1::Request& request);
  void CheckServes(const ProcessStep& step);

  const CauseSettings* settings_;
  LastDisruption disrupted_;
  Link link_;
  bool listens_ = false;
  Time asked_at_ = 0;    // When the proxy last asked for leases, by its own clock.
  Time excused_at_ = 0;  // When the proxy last served or was disrupted, in real time.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
