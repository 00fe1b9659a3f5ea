#include "sim/check/leases/lease_checkers.h"

namespace bramah::sim {

LeaseCheckers::LeaseCheckers(const LeaseSettings& settings, ProcessName process, bool proxy) {
  if (process.replica()) {
    replica_.emplace(settings, process.replica());
  } else {
    client_.emplace(settings);
  }
  if (proxy) proxy_.emplace(settings);
}

void LeaseCheckers::AfterStep(const ProcessStep& step) {
  if (replica_.has_value()) replica_->AfterStep(step, *step.server);
  if (client_.has_value()) client_->AfterStep(step, *step.client);
  if (proxy_.has_value()) proxy_->AfterStep(step);
}

}  // namespace bramah::sim
