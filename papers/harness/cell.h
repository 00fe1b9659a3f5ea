// Cell: the production replicas, proxies and clients in the simulator's world, with the measurements that experiments take.
#ifndef BRAMAH_PAPERS_HARNESS_CELL_H_
#define BRAMAH_PAPERS_HARNESS_CELL_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/client.h"
#include "papers/harness/client.h"
#include "papers/harness/experiment.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::papers {

// The parameters that all experiments on a cell share.
struct CellParameters {
  int replicas = 5;
  Range delay{200 * kMicrosecond, 500 * kMicrosecond};
  Range sync{kMillisecond, kMillisecond};
  Duration election_timeout = 300 * kMillisecond;  // as of `bramah server`

  void Declare(Parameters& parameters);
  // A plan without faults, with the server's timing, but with leases that do not grow with the load.
  v1::Plan Plan(uint64_t seed, int clients) const;
};

class Cell : private sim::Observer {
 public:
  struct Options {
    // Changes the configuration of a client. Unless it does, caches are off and idle sessions stay.
    std::function<void(int client, client::ClientConfig&)> configure = {};
    // Whether clients may cache the answer to a call. If not, the master's permission is removed from the reply.
    std::function<bool(v1::CommandKind, v1::Code)> may_cache = {};
  };

  // Runs until the cell has a master. Of `plan`, operations and workloads are ignored.
  Cell(v1::Plan plan, Options options);

  Time now() const { return world_.now(); }
  // Clients count from 0.
  Client& client(int number);

  // These throw std::runtime_error if the simulator gives up, and RunUntil if `done` is not true within ten minutes.
  void RunFor(Duration duration);
  void RunUntil(std::string_view what, const std::function<bool()>& done);

  // Kills processes. A replica restarts after `down_for`, which may be kNever.
  void KillReplicas(Duration down_for);
  void KillMaster(Duration down_for);
  void KillClient(int number);

  // When a client has reported an event, or any replica; in order.
  std::vector<Time> TimesOf(CoreEvent::Kind kind, int client) const;
  std::vector<Time> TimesOf(CoreEvent::Kind kind) const;

  // Messages that replicas have received from clients and proxies since the last call, by the name of the message, such as
  // "KeepAlive", or of the command of a request, such as "GET_STAT".
  std::map<std::string, uint64_t> TakeTraffic();

  // Requests that reached the fenced resource after one with a newer token, and those of them that it accepted.
  uint64_t stale_requests() const { return stale_requests_; }
  uint64_t stale_requests_accepted() const { return stale_requests_accepted_; }

 private:
  std::unique_ptr<sim::Node> MakeNode(sim::ProcessId process);
  void Stepped(Time at, sim::ProcessId process, const sim::Node& node, const Input& input, const Effects& effects) override;
  void Delivered(Time at, sim::ProcessId from, sim::ProcessId to, const Message& message) override;
  void Requested(Time at, const sim::ResourceRequest& request, bool accepted) override;
  void Report(std::string_view checker, Time at, const std::string& message) override;

  v1::Plan plan_;
  Options options_;
  sim::Nodes nodes_;
  std::map<sim::ProcessId, client::ClientConfig> configs_;
  sim::World world_;
  sim::ProcessId master_ = 0;
  std::map<std::pair<CoreEvent::Kind, int>, std::vector<Time>> events_;  // by client; -1: replicas
  std::map<std::string, uint64_t> traffic_;
  Position newest_token_;
  uint64_t stale_requests_ = 0;
  uint64_t stale_requests_accepted_ = 0;
};

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_HARNESS_CELL_H_
