// CellOrders: what a user may ask of the cell that a `bramah cell up` runs, as JSON. Every order is done at once or refused, and
// may be given again, so a command that was interrupted can be repeated; the answer shows the cell as it is then. What takes
// longer - until a killed replica has ended, say - is seen by asking again.
//
//   {"do":"status"}                                 {"do":"kill","replica":3}      it stays down until it is resumed
//   {"do":"partition","groups":[[1,2],[3,4,5]]}     {"do":"pause","replica":3}
//   {"do":"heal"}                                   {"do":"resume","replica":3}
//   {"do":"add","replica":6,"beside":1}             {"do":"forget","replica":3}    until it is not listed any more
//   {"do":"down"}                                   {"do":"certify","replica":3}   until it is "certified"
//   {"do":"authorize","principal":"ann"}            {"do":"speak","mode":"dial"}
//
// `add` starts a replica that waits to be let into the cell, on the side of replica `beside` if there is a partition, until it is
// listed: then the next `cell up` would start it, too. Who belongs to the cell its members decide: see cli/admin/member_change.h.
//
// `authorize` makes certificates for all, the first ones in mode accept, and `certify` starts a replica again that runs without
// its own. `speak` changes the mode of all; they see that by themselves. When all that run are certified, the cell has a field
// "tls": the directory with which clients may ask it.
#ifndef BRAMAH_CLI_LOCAL_CELL_CELL_ORDERS_H_
#define BRAMAH_CLI_LOCAL_CELL_CELL_ORDERS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "cli/local_cell/cell_certificates.h"
#include "cli/local_cell/cell_directory.h"
#include "cli/local_cell/replica_processes.h"
#include "cli/server/partition.h"
#include "net_real/base/failure.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// Refusals that commands find out by themselves, too.
net_real::Failure NoReplica(uint32_t id);
net_real::Failure LastReplica(uint32_t id);

class CellOrders {
 public:
  // All outlive this object. `end` begins to end the cell.
  CellOrders(CellDirectory& directory, const CellCertificates& certificates, ReplicaProcesses& replicas, Partition& partition,
             std::function<void()> end);

  // A failure, or the cell as it is now.
  std::optional<net_real::Failure> Obey(const nlohmann::json& order, nlohmann::ordered_json* cell);

 private:
  std::optional<net_real::Failure> Do(const nlohmann::json& order);
  std::optional<net_real::Failure> DoTo(const std::string& what, uint32_t id);
  std::optional<net_real::Failure> Kill(uint32_t id);
  std::optional<net_real::Failure> Pause(uint32_t id);
  std::optional<net_real::Failure> Resume(uint32_t id);
  std::optional<net_real::Failure> Split(const nlohmann::json& groups);
  std::optional<net_real::Failure> StartNewcomer(uint32_t id);
  std::optional<net_real::Failure> Add(uint32_t id, uint32_t beside);
  std::optional<net_real::Failure> Forget(uint32_t id);
  std::optional<net_real::Failure> Authorize(const nlohmann::json& principal);
  std::optional<net_real::Failure> Certify(uint32_t id);
  std::optional<net_real::Failure> Speak(const nlohmann::json& mode);
  nlohmann::ordered_json Describe() const;

  CellDirectory& directory_;
  const CellCertificates& certificates_;
  ReplicaProcesses& replicas_;
  Partition& partition_;
  const std::function<void()> end_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_CELL_ORDERS_H_
