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
  timing.lease_max = knobs.keepalive_spacing_ns() > kSecond / 1500 ? std::max(timing.lease, kLeaseLongest) : timing.lease;
  timing.lease_max = std::max<Duration>(timing.lease_max, knobs.chosen_lease_ns());
  timing.grace = knob_or(knobs.grace_ns(), 45 * kSecond);
  timing.credit_max = knobs.no_overload_control() ? 0 : knob_or(knobs.credit_max_ns(), 45 * kSecond);
  timing.rho_ppm = RhoOf(plan);
  return timing;
}

Duration StallOf(const v1::Plan& plan, uint32_t number) {
  const Duration stall = std::clamp<Duration>(TimingOf(plan).margin * 2 / 5, 2 * kMillisecond, 2 * kSecond);
  const Duration lease = ChosenLeaseOf(plan, number);
  return lease == 0 ? stall : std::min(stall, lease / 4);
}

TightLimits LimitsOf(const v1::Plan& plan) {
  const auto below = [](uint32_t knob, uint32_t usual) { return knob < usual ? knob : 0; };
  const v1::Knobs& knobs = plan.knobs();
  return {.clients_max = below(knobs.clients_max(), 100'000),
          .proxy_clients_max = below(knobs.proxy_clients_max(), 100'000),
          .sessions_max = below(knobs.sessions_max(), 100'000),
          .request_rate = below(knobs.request_rate(), 500'000),
          .session_cache_max = below(knobs.session_cache_max(), 4'096),
          .requests_inflight_max = below(knobs.requests_inflight_max(), 4'096)};
}

}  // namespace bramah::sim
