// cause.refusal, for connections: a replica or proxy turns a client away only for a cause that the world has delivered to it.
// cause.limit: it admits no client beyond its limits, and the cell no session or handle.
#ifndef BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/code_set.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica or proxy needs a new one.
class AdmissionChecker {
 public:
  explicit AdmissionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);
  // `cell` is the state after the entry.
  static void CheckQuotas(const AppliedEntry& entry, const cell::Cell& cell, const cell::Limits& limits, Reporter* reporter);

 private:
  struct Inbound {
    std::string principal;
    uint64_t cell_id = 0;
    bool proven = true;
    bool proxy = false;
    bool zookeeper = false;
    bool has_session = false;
    bool wants_session = false;
    Duration chosen_lease = 0;
    uint64_t nonce = 0;  // This is the highest of its KeepAlives.
  };

  void Take(const ProcessStep& step);
  // Whether the replica has no place for this new client. `surely`: the doubtful connections count for the client.
  bool IsFull(const Inbound& client, bool surely) const;
  void CheckAdmitted(const ProcessStep& step, const Inbound& client) const;
  CodeSet CausesAtReplica(const ProcessStep& step, const Inbound& client) const;
  CodeSet CausesAtProxy(const ProcessStep& step) const;
  void CheckKept(const ProcessStep& step, const v1::KeepAlive& alive);
  void CheckFarewell(const ProcessStep& step, ConnId conn, v1::Code code) const;

  const CauseSettings* settings_;
  std::map<ConnId, Inbound> clients_;
  uint64_t sessions_ = 0;  // The sessions of the replica's cell before the step.
  ConnId uplink_;          // The proxy's open connection on which a master has responded.
  Time had_uplink_ = 0;    // The local time of its latest step that began with one.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
