// cause.refusal, for connections: a replica or proxy turns a client away only for a cause that the world has delivered to it.
#ifndef BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/code_set.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica or proxy needs a new one.
class AdmissionChecker {
 public:
  explicit AdmissionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);

 private:
  struct Inbound {
    std::string principal;
    uint64_t cell_id = 0;
    bool proven = true;
    bool proxy = false;
  };

  void Take(const ProcessStep& step);
  CodeSet CausesAtReplica(const ProcessStep& step, const Inbound& client) const;
  CodeSet CausesAtProxy(const ProcessStep& step) const;
  void CheckFarewell(const ProcessStep& step, ConnId conn, v1::Code code) const;

  const CauseSettings* settings_;
  std::map<ConnId, Inbound> clients_;
  uint64_t sessions_ = 0;  // The sessions of the replica's cell before the step.
  ConnId uplink_;          // The proxy's open connection on which a master has responded.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
