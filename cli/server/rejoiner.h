// Rejoiner: carries out --rejoin. It asks the master while the replica hears none, and gives the replica a new id and a new
// directory when core/admin/rejoin.h says so.
#ifndef BRAMAH_CLI_SERVER_REJOINER_H_
#define BRAMAH_CLI_SERVER_REJOINER_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/daemon/daemon_log.h"
#include "core/admin/rejoin.h"
#include "net_real/query/status.h"
#include "net_real/server.h"

namespace bramah::cli {

// Returns why --rejoin cannot work with these members. REQUIRES: the options are valid otherwise.
std::optional<net_real::Failure> ProblemOfSlots(const net_real::ServerOptions& options);

class Rejoiner {
 public:
  // `options` are those of the command line, and have no ProblemOfSlots.
  explicit Rejoiner(const net_real::ServerOptions& options);

  // Gives `options` the id of the directory. Fails if the directory or the certificate would not allow another id.
  std::optional<net_real::Failure> Prepare(net_real::ServerOptions& options);
  // Runs the replica until it stops, or until it is due for a restart. Meanwhile former directories give way to it.
  std::optional<net_real::Failure> Run(net_real::RealServer& server, DaemonLog& log);
  // Call this with each event of the replica.
  void Hear(const CoreEvent& event);
  // The replica `id` has ended with `failure`. Returns nothing if it is due for a restart on a new directory.
  std::optional<net_real::Failure> Overcome(net_real::Failure failure, uint32_t id);
  bool due() const { return next_.has_value(); }
  // Sets the directory aside if the id changes, and makes `options` those of the spare. REQUIRES: due(), and no replica runs.
  std::optional<net_real::Failure> BecomeSpare(net_real::ServerOptions& options);

  // These are lines for the log. The first REQUIRES due().
  std::string Announcement() const;
  std::string Invitation(uint32_t id) const;

 private:
  struct Change {
    uint32_t from = 0;
    uint32_t to = 0;
    bool has_log = false;
    std::string cause = "the cell has no place for this directory";
  };

  void Look(net_real::RealServer& server, DaemonLog& log);
  // Whether a former directory takes space that the replica lacks, or that limits its state.
  bool NeedsRoom(const v1::StatusReply& own) const;
  // Deletes the oldest former directory if the replica is a member, and else names it in the log.
  void MakeRoom(const v1::StatusReply& own, DaemonLog& log);
  std::vector<net_real::ReplicaStatus> Ask(const std::vector<std::string>& endpoints) const;
  std::optional<v1::StatusReply> FindMaster() const;

  const admin::Slot slot_;
  const std::string cell_;
  std::vector<std::string> others_;  // the endpoints of the other slots
  std::string directory_;
  uint32_t id_ = 0;  // of the replica that runs on it
  std::shared_ptr<net_real::TlsDirectory> tls_;  // for the asking thread; null: there is no certificate
  std::atomic<bool> lacks_room_ = false;         // also while the replica starts, when it has no status
  std::string named_;                            // of the asking thread: the former directory that the log named last
  std::optional<Change> next_;                   // of the replica's thread
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_REJOINER_H_
