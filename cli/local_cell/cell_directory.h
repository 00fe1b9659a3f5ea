// The directory of a cell on this machine: `cell.json` (name and members, so that a restart finds its ports; whether the cell has
// ever served, so that what a replica promised is not forgotten with its directory) and r1 .. rN.
//
// cell.json lists the endpoints of replicas 1 .. N as `endpoints` until members come or leave, and from then on `members` by
// number instead. Earlier releases do not know that: they refuse to open such a directory, and change nothing in it.
#ifndef BRAMAH_CLI_LOCAL_CELL_CELL_DIRECTORY_H_
#define BRAMAH_CLI_LOCAL_CELL_CELL_DIRECTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/local_cell/port_reservations.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

struct CellPlan {
  std::string name;
  std::map<uint32_t, std::string> members;         // endpoints by number
  bool changed = false;                            // members came or left: who they are is known from the cell's log
  bool served = false;                             // every replica may have promised and kept something
  std::map<uint32_t, std::string> zookeeper = {};  // endpoints for ZooKeeper clients, of the replicas that ever had one

  std::vector<std::string> Endpoints() const;
};

class CellDirectory {
 public:
  CellDirectory() = default;
  CellDirectory(const CellDirectory&) = delete;
  // Removes a temporary directory with everything in it.
  ~CellDirectory();

  // Uses `path`, or a new temporary directory if it is empty, and fixes the plan: what the directory remembers, or `replicas` new
  // loopback ports. Zero replicas and an empty name mean "as remembered, else 5 and demo". Exit 73 if that contradicts what is
  // there, if another process has the directory open, if so many replicas are lost that the rest are no majority, or if something
  // cannot be read: that does not mean that it is not there.
  std::optional<net_real::Failure> Open(const std::string& path, const std::string& name, uint32_t replicas);

  // The cell serves: remembered before anybody is told. Does nothing a second time.
  std::optional<net_real::Failure> NoteServed();

  // A replica that comes, from when it has an identity; one that has left, which takes its directory with it. A failure changes
  // nothing.
  std::optional<net_real::Failure> AddMember(uint32_t id, const std::string& endpoint);
  std::optional<net_real::Failure> RemoveMember(uint32_t id);
  // Reserves a free port that is not `avoid` and that no member has, even one that is down. Empty if the machine has none.
  std::string FreeEndpoint(const std::string& avoid = "") const;
  // Gives the replica an endpoint for ZooKeeper clients, unless it has one. `avoid`: its own endpoint, if it is no member yet.
  std::optional<net_real::Failure> AddZooKeeperEndpoint(uint32_t id, const std::string& avoid = "");

  // Returns whether the directory was moved or removed since Open. Its path may then belong to another cell.
  bool IsGone() const;

  const std::string& path() const { return path_; }
  const CellPlan& plan() const { return plan_; }
  std::string ReplicaPath(size_t id) const { return path_ + "/r" + std::to_string(id); }

  // Why replica `id` must not be started: the cell has served, and nothing is there, or nothing can be seen, of what the replica
  // may have promised. With a blank directory it would help to elect a master that knows nothing of what was acknowledged.
  // Exit 73.
  std::optional<net_real::Failure> FindLost(size_t id) const;

 private:
  std::optional<net_real::Failure> Create(const std::string& name, uint32_t replicas);
  // Durable when it returns.
  std::optional<net_real::Failure> Save() const;
  std::optional<net_real::Failure> Load(const std::string& name, uint32_t replicas);
  // Remembers `plan` instead of the present one.
  std::optional<net_real::Failure> Replace(CellPlan plan);
  // Reserves the ports of the plan, except those that another cell has reserved.
  void ReservePorts() const;
  // Held until this object or its process is gone.
  std::optional<net_real::Failure> Lock();

  std::string path_;
  int lock_ = -1;
  bool temporary_ = false;
  CellPlan plan_;
  mutable PortReservations ports_;  // of the plan, and of newcomers
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_CELL_DIRECTORY_H_
