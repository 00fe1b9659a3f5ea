// The DNS programs on a system without ldns.
#include "lab/programs/dns.h"

namespace bramah::programs {

bool HasDns() { return false; }

std::unique_ptr<SimulatedProcess> StartDnsProgram(const Setting& setting) {
  setting.host.Broken("this program was built without the ldns library, which the plan needs");
  return std::make_unique<SimulatedProcess>();
}

}  // namespace bramah::programs
