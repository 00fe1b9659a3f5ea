// ReplicaProcesses: the replicas of a cell on this machine as children of this process: starts them, notices when they end, and
// keeps down who was killed by hand.
#ifndef BRAMAH_CLI_LOCAL_CELL_REPLICA_PROCESSES_H_
#define BRAMAH_CLI_LOCAL_CELL_REPLICA_PROCESSES_H_

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/local_cell/cell_certificates.h"
#include "cli/local_cell/cell_directory.h"
#include "cli/process/process.h"
#include "cli/server/partition.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

enum class ReplicaState { kRunning, kPaused, kDown, kLost };

class ReplicaProcesses {
 public:
  struct Options {
    std::vector<std::string> server;  // for every replica
    bool restart = false;             // one that ends is started again after a moment, unless it was killed by hand
    bool zookeeper = false;           // each listens for ZooKeeper clients, too
  };

  // The first three outlive this object.
  ReplicaProcesses(CellDirectory& directory, const CellCertificates& certificates, const Partition& partition, Options options);
  // Kills the replicas that still run, as after an exception, and waits for them.
  ~ReplicaProcesses();

  // A member, or a newcomer that is none yet: it has no process, and is not started by itself.
  void Add(uint32_t id, const std::string& endpoint);
  void Remove(uint32_t id) { replicas_.erase(id); }
  bool contains(uint32_t id) const { return replicas_.contains(id); }
  const std::string& endpoint(uint32_t id) const { return replicas_.at(id).endpoint; }
  // Where it listens for ZooKeeper clients; empty: it does not.
  std::string ZooKeeperEndpoint(uint32_t id) const;

  // Exit 73 if its directory is lost, 70 if the program cannot be run, 69 after End. REQUIRES: it does not run.
  std::optional<net_real::Failure> Start(uint32_t id);
  // By hand: it stays down until Start.
  void Kill(uint32_t id);
  // Ends it in order, so that a master hands over, and lets it be started again. Does nothing if that is under way.
  void Restart(uint32_t id);
  void Signal(uint32_t id, int number) { replicas_.at(id).process->Signal(number); }

  // Those that have ended since the last call.
  std::vector<uint32_t> Reap();
  // Those that ended some time ago and are to be started again.
  std::vector<uint32_t> Due() const;

  // Ends all in order, and by force if that takes too long: to be called until nobody runs.
  void End();

  ReplicaState StateOf(uint32_t id) const;
  // Whether it was started with a certificate.
  bool IsCertified(uint32_t id) const { return replicas_.at(id).certified; }
  // The latest one.
  const Process& process(uint32_t id) const { return *replicas_.at(id).process; }
  size_t size() const { return replicas_.size(); }
  // The path of this program.
  const std::string& program() const { return program_; }
  size_t running() const;
  // Somebody may start one that does not run: this object, or the user who killed it.
  bool awaits() const;
  bool WillRestart(uint32_t id) const { return replicas_.at(id).restart_at != kNever && !directory_.FindLost(id).has_value(); }

 private:
  struct Replica {
    std::string endpoint;
    std::unique_ptr<Process> process = std::make_unique<Process>();
    Time restart_at = kNever;
    bool killed = false;     // by hand
    bool leaves = false;     // to be started again at once
    bool certified = false;
  };

  std::vector<std::string> CommandLine(uint32_t id, const Replica& replica) const;

  CellDirectory& directory_;
  const CellCertificates& certificates_;
  const Partition& partition_;
  const Options options_;
  const std::string program_;
  std::map<uint32_t, Replica> replicas_;
  Time force_at_ = kNever;  // kNever: not ending
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_REPLICA_PROCESSES_H_
