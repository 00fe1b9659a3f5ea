// AddressChecker checks which addresses processes dial, and whom they accept there [D-100, D-121]. Each promise is followed by
// the shortest run that breaks it.
//
//   name.same_cell       A process that a cell has served uses no other cell at its addresses.
//                        r1 serves c1, r1's address passes to a foreign cell, and c1 gets a session there.
//   name.latest_members  A client or proxy learns the members from its renewals, and dials them.
//                        The master names r4 as a member in a renewal, and c1 does not record that.
//   name.last_address    Whatever the resolver does, every second dial of a name goes to the address where it was reached. If the
//                        server has moved, one of three dials goes to the resolver's answer.
//                        c1 reaches r1, the resolver begins to give a wrong address for r1, and c1 dials that twice.
//
// They are checked only in plans with the matching field of AddressSettings: `strangers_come_later`, `seed_list` and
// `resolver_fails`. A dial is not judged for name.last_address once its name has led to another server for a minute, because that
// cannot be told from a replacement. The checker silently accepts the dials of a process that knows no members yet.
#ifndef BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_

#include <cstdint>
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
  // The arguments outlive the checker.
  AddressChecker(const AddressSettings& settings, const World& world, Reporter* reporter)
      : settings_(settings), world_(world), reporter_(reporter), seekers_(world.processes_with_strangers()) {}

  void Booted(ProcessId process) { seekers_[process] = {}; }
  // Call this before the step in which the client or proxy `to` takes the message.
  void DeliveredToClient(Time at, ProcessId from, ProcessId to, const Message& message);
  // Call this after each step of a replica or client of the cell under test.
  void AfterStep(ProcessId process, const ProcessStep& step);

 private:
  // A client or a proxy in its search for the master.
  struct Seeker {
    std::set<std::string> members;  // The endpoints of the members that a master has named to the seeker.
    uint32_t misses = 0;            // The dials since the seeker last dialled a member or heard from a replica.
  };
  // What the checker knows of one process. A process that runs a proxy also runs a client, and each searches on its own.
  struct Seekers {
    Seeker client;
    Seeker proxy;
    Time lease_end = 0;  // The local end of the client's lease after its latest step.
    // For each member that the proxy's latest renewal has named: the dials in a row that went elsewhere since that renewal.
    std::map<std::string, uint32_t> passed_over;
  };

  // Takes the members from a renewal that the replica `master` sends to a proxy.
  void ProxyRenewed(Seekers& seekers, ProcessId master, const v1::Relay& relay);
  // Checks name.last_address for the names that the step dials.
  void CheckNames(ProcessId process, const ProcessStep& step);
  // Checks that a client records the members that a renewal names.
  void CheckRecord(ProcessId process, const ProcessStep& step);
  // Checks that a client or proxy does not go on dialling only endpoints that are no members.
  void CheckDial(Time at, ProcessId process, Seeker& seeker, const std::string& endpoint);
  // Checks that a proxy does not keep passing over one of the members.
  void CheckProxyDial(Time at, ProcessId process, const std::string& endpoint);

  const AddressSettings& settings_;
  const World& world_;
  Reporter* reporter_;
  std::vector<Seekers> seekers_;  // Indexed by ProcessId.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ADDRESS_CHECKER_H_
