// `bramah dns` as a simulated process, and the programs that change its zone.
#ifndef BRAMAH_LAB_PROGRAMS_DNS_H_
#define BRAMAH_LAB_PROGRAMS_DNS_H_

#include <memory>

#include "lab/programs/program.h"

namespace bramah::programs {

// False in a program that was built without ldns.
bool HasDns();
// A DNS_SERVER, DNS_WRITER or DNS_MEMBER.
std::unique_ptr<SimulatedProcess> StartDnsProgram(const Setting& setting);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_DNS_H_
