// Times that follow from a plan's knobs, with the simulator's defaults where a knob is 0: election time-outs of a LAN, everything
// else as in the core's configuration. Client times scale with the keep-alive margin, so that short leases can be kept up.
#ifndef BRAMAH_SIM_PLAN_TIMING_H_
#define BRAMAH_SIM_PLAN_TIMING_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

struct Timing {
  Duration election_min;
  Duration heartbeat;
  Duration lease;
  Duration lease_max;  // no load and no client makes leases longer
  Duration margin;
  Duration margin_min;  // at least so much of any lease is left when it is renewed
  Duration grace;
  Duration credit_max;  // waits postpone an expiry by no more
  int64_t rho_ppm;
};
Timing TimingOf(const v1::Plan& plan);

// How long client `number` waits for a silent server.
Duration StallOf(const v1::Plan& plan, uint32_t number);

// The knobs of these names, or 0 if a knob is no tighter than its default, which no plan reaches.
struct TightLimits {
  uint32_t clients_max;
  uint32_t proxy_clients_max;
  uint32_t sessions_max;
  uint32_t request_rate;
  uint32_t session_cache_max;
  uint32_t requests_inflight_max;
};
TightLimits LimitsOf(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_TIMING_H_
