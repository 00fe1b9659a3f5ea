// Monitor: /livez, /readyz and /metrics of a replica, for programs that look after it.
#ifndef BRAMAH_CLI_SERVER_MONITOR_H_
#define BRAMAH_CLI_SERVER_MONITOR_H_

#include <functional>
#include <optional>
#include <string>
#include <thread>

#include "cli/server/listed_members.h"
#include "cli/server/metrics_text.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/metrics/http_listener.h"
#include "net_real/server_options.h"

namespace bramah::cli {

class Monitor {
 public:
  // How a replica is asked what it measures; see RealServer::Measure.
  using Measure = std::function<std::optional<net_real::ReplicaMetrics>(Duration patience)>;

  Monitor(const net_real::ServerOptions& options, Measure measure);

  // Answers from now on; see HttpListener.
  std::optional<net_real::Failure> Listen(const std::string& endpoint);
  // Where it listens.
  const std::string& address() const { return http_.address(); }

  net_real::HttpAnswer AnswerTo(const std::string& path) const;

 private:
  std::optional<net_real::ReplicaMetrics> MeasureReplica() const;

  const std::string cell_;
  const uint32_t replica_;
  const std::string directory_;
  const bool exposed_;
  const Measure measure_;
  ListedMembers listed_;
  std::jthread asker_;  // of `listed_`
  net_real::HttpListener http_;  // last: its threads use all of the above
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_MONITOR_H_
