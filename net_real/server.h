// RealServer: one replica as a real process: a pure core, one event loop, two disk lanes, one data directory.
#ifndef BRAMAH_NET_REAL_SERVER_H_
#define BRAMAH_NET_REAL_SERVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "asio/io_context.hpp"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/metrics/replica_metrics.h"
#include "net_real/server_options.h"

namespace bramah::net_real {

class RealServer {
 public:
  // REQUIRES: !Validate(options).
  explicit RealServer(ServerOptions options);
  ~RealServer();

  // Takes the directory and the port. Nothing is promised yet.
  std::optional<Failure> Prepare();
  // The port taken; useful if the endpoint said 0.
  uint16_t port() const;
  uint16_t zookeeper_port() const;  // 0: there is none
  // What the operator should know although Prepare succeeded, one line with what to do; empty: nothing.
  const std::string& warning() const;

  // Runs until RequestStop or until the core halts; then everything is closed and the disk is idle. Once, after Prepare.
  std::optional<Failure> Run();
  // Returns the applied state as a backup file, or "" if there is none. REQUIRES: Run has returned.
  std::string BackupOfMemory() const;
  // From any thread or signal handler of the loop; safe before and during Run. A master first has another replica take its place, for
  // the time of two elections at most; asked once more, it stops at once.
  void RequestStop();
  // From any thread. Calls `ends` on the replica's thread with its status, and if that returns true, stops before the next input.
  void StopIf(std::function<bool(const v1::StatusReply& own)> ends);

  // What the replica measures, as of now; none if its thread does not answer for `patience`. From any other thread.
  std::optional<ReplicaMetrics> Measure(Duration patience);

  // For signal handlers and timers that share the replica's thread.
  asio::io_context& io();

 private:
  class Host;
  std::unique_ptr<asio::io_context> io_;  // first: everything in host_ uses it
  std::unique_ptr<Host> host_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SERVER_H_
