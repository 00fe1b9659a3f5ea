#include "sim/plan/timing.h"

#include <algorithm>

#include "core/api/path.h"
#include "sim/plan/plan.h"

namespace bramah::sim {

Timing TimingOf(const v1::Plan& plan) {
  const auto knob_or = [](Duration knob, Duration otherwise) { return knob != 0 ? knob : otherwise; };
  const v1::Knobs& knobs = plan.knobs();
  Timing timing{};
  timing.election_min = ElectionMinOf(plan);
  timing.heartbeat = knob_or(knobs.heartbeat_ns(), timing.election_min / 3);
  timing.lease = knob_or(knobs.lease_ns(), 12 * kSecond);
  timing.margin = knob_or(knobs.keepalive_margin_ns(), timing.lease * 5 / 12);
  timing.margin_min = std::min({timing.margin, timing.lease / 2, knob_or(knobs.chosen_lease_ns(), timing.lease) / 2});
  timing.lease_max = knobs.keepalive_spacing_ns() > 0 ? std::max(timing.lease, kLeaseLongest) : timing.lease;
  timing.lease_max = std::max<Duration>(timing.lease_max, knobs.chosen_lease_ns());
  timing.grace = knob_or(knobs.grace_ns(), 45 * kSecond);
  timing.rho_ppm = RhoOf(plan);
  return timing;
}

}  // namespace bramah::sim
