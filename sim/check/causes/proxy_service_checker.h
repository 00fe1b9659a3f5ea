// cause.feature, for proxies: one that nothing hinders finds the master, accepts clients, answers KeepAlives itself, and serves a
// repeated read from its cache.
#ifndef BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_

#include <cstdint>
#include <map>
#include <utility>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Of one proxy, from its start.
class ProxyServiceChecker {
 public:
  ProxyServiceChecker(const CauseSettings* settings, LastDisruption disrupted)
      : settings_(settings), disrupted_(std::move(disrupted)) {}

  void AfterStep(const ProcessStep& step);

 private:
  struct Channel {
    uint64_t session = 0;    // that the master has confirmed
    uint64_t nonce = 0;      // of the KeepAlive that it answered last
    uint32_t relayed = 0;    // KeepAlives in a row that the master answered without news
    Time relayed_since = 0;  // real
  };
  // What ends with the connection to the master.
  struct Link {
    ConnId conn;
    uint64_t epoch = 0;
    Time cache_end = 0;        // local
    Time refused_at = kNever;  // real: of the latest renewal, if it had no park lease
    std::map<uint64_t, Channel> channels;
    v1::Command kept;  // the latest read that it may cache, until any invalidation
  };

  void OnRelay(const ProcessStep& step, const v1::Relay& relay);
  void OnRenewed(const ProcessStep& step, Channel& channel, const v1::KeepAliveReply& reply);
  void CheckRead(const ProcessStep& step, const v1::Request& request);
  void CheckServes(const ProcessStep& step);

  const CauseSettings* settings_;
  LastDisruption disrupted_;
  Link link_;
  bool listens_ = false;
  Time asked_at_ = 0;    // local: its latest request for leases
  Time excused_at_ = 0;  // real: it served or was disrupted then
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PROXY_SERVICE_CHECKER_H_
