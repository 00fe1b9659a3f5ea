// Rejoiner: carries out --rejoin. It asks the master while the replica hears none, and gives the replica a new id and a new
// directory when core/admin/rejoin.h says so.
#ifndef BRAMAH_CLI_SERVER_REJOINER_H_
#define BRAMAH_CLI_SERVER_REJOINER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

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
  // Runs the replica until it stops, or until it is due for a restart.
  std::optional<net_real::Failure> Run(net_real::RealServer& server);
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

  void Watch(const std::stop_token& stop, net_real::RealServer& server);
  std::vector<net_real::ReplicaStatus> Ask(const std::vector<std::string>& endpoints) const;
  std::optional<v1::StatusReply> FindMaster() const;

  const admin::Slot slot_;
  const std::string cell_;
  std::vector<std::string> others_;  // the endpoints of the other slots
  std::string directory_;
  std::shared_ptr<net_real::TlsDirectory> tls_;  // for the asking thread; null: there is no certificate
  std::optional<Change> next_;                   // of the replica's thread
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_REJOINER_H_
