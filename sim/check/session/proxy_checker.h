// Two checkers of proxies [INV-41, INV-42, L11]. Both need clocks within rho.
//
// proxy.lease_order       no session expires before the lease that a proxy has promised for it, whether or not its client heard
//                         the promise. A takeover is exempt, whose client may declare its former life gone
// proxy.dead_client_ends  a proxy that renews its park lease has reported every parked session whose client has been silent for
//                         two leases: one for which a KeepAlive may be held, and one that is then promised. Its longest wait
//                         adds up to 45 s [L13]
#ifndef BRAMAH_SIM_CHECK_SESSION_PROXY_CHECKER_H_
#define BRAMAH_SIM_CHECK_SESSION_PROXY_CHECKER_H_

#include <cstdint>
#include <map>
#include <set>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "sim/base/local_clock.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class ProxyChecker {
 public:
  explicit ProxyChecker(Reporter* reporter) : reporter_(reporter) {}

  // After a step of the process that runs proxy `number`, whose clock shows `now`. `steady`: that clock without any slew.
  void AfterStep(Time at, uint32_t number, const LocalClock& steady, Time now, const Input& input, const Effects& effects);
  void AfterClientStep(const Effects& effects);
  void Stopped(uint32_t number) {
    proxies_.erase(number);
    timers_.erase(number);
  }
  // At the first application of an index.
  void Applied(Time at, const CoreEvent& applied);

 private:
  struct Parked {
    uint64_t parking = 0;
    Time heard_at = 0;  // local
    Duration credit = 0;  // the longest wait since then
  };
  struct Promise {
    Time end = 0;  // real
    Time made = 0;
    uint32_t proxy = 0;
  };
  struct Uplink {
    ConnId conn;
    Duration lease = 0;                 // the longest that the master has granted on it
    std::map<uint64_t, Parked> parked;  // by channel
    std::set<uint64_t> closed;          // channels; the master recalls their sessions when it hears of that
  };

  // Returns for how long the step's input can have waited.
  Duration FollowTimer(uint32_t number, Time now, const Input& input, const Effects& effects);
  static void Received(Time now, const Deliver& deliver, Uplink& uplink);
  void Sent(Time at, Time now, uint32_t number, const v1::Relay& relay, Uplink& uplink);
  void Compare(Time at, SessionId session);

  Reporter* reporter_;
  std::map<uint32_t, Uplink> proxies_;
  std::map<uint32_t, Time> timers_;        // local; when each proxy's timer is due, or kNever
  std::map<SessionId, Promise> promised_;  // the one that ends last
  std::map<SessionId, Time> expired_;      // real
  std::set<SessionId> declared_gone_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_SESSION_PROXY_CHECKER_H_
