// Which addresses processes dial, and whom they accept there [D-82, D-100, D-121]: name.same_cell, name.latest_members,
// name.last_address and operator.relocated.
#ifndef BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/check/step.h"
#include "sim/run/checks/settings.h"
#include "sim/run/nodes.h"

namespace bramah::sim {

class AddressChecker {
 public:
  // The arguments outlive it.
  AddressChecker(const AddressSettings& settings, const World& world, Nodes& nodes, Reporter* reporter)
      : settings_(settings), world_(world), nodes_(nodes), reporter_(reporter), seekers_(world.processes_with_strangers()) {}

  void Booted(ProcessId process) { seekers_[process] = {}; }
  void DeliveredToClient(Time at, ProcessId from, ProcessId to, const Message& message);
  void AfterStep(ProcessId process, const ProcessStep& step);

 private:
  struct Seeker {
    std::set<std::string> members;  // The members that a master has named to the process.
    uint32_t misses = 0;            // The dials since the process last dialled a member or reached a replica.
    Time lease_end = 0;             // The end of a client's lease after its latest step.
    // For each member that a proxy's latest renewal has named, this counts the dials that went elsewhere.
    std::map<std::string, uint32_t> passed_over;
  };

  void CheckNames(ProcessId process, const ProcessStep& step);
  void CheckRecord(Time at, ProcessId process, const client::ClientView& view, const Input& input);
  void CheckDial(Time at, ProcessId process, Seeker& seeker, const std::string& endpoint);
  void CheckProxyDial(Time at, ProcessId process, const std::string& endpoint);
  void CheckPeerDial(Time at, ProcessId process, const v1::Configuration& recorded, const std::string& endpoint);

  const AddressSettings& settings_;
  const World& world_;
  Nodes& nodes_;
  Reporter* reporter_;
  std::vector<std::array<Seeker, 2>> seekers_;  // Each process has one for its client and one for its proxy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_
