#include "cli/znode/zookeeper_ports.h"

#include <algorithm>

#include "cli/base/wildcard.h"
#include "net_real/base/endpoint.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// Returns where this machine reaches the replica's port, or nothing. The loopback address of another machine would lead to
// whatever listens here, and give it the user's passwords.
std::optional<std::string> DialledZooKeeperPort(const net_real::ReplicaStatus& replica) {
  const std::string& listens = replica.reply.zookeeper().endpoint();
  const std::optional<net_real::HostPort> port = net_real::ParseEndpoint(listens);
  const std::optional<net_real::HostPort> reached = net_real::ParseEndpoint(replica.endpoint);
  if (!port.has_value() || !reached.has_value()) return std::nullopt;
  const bool here = net_real::IsLoopback(*reached) || IsWildcard(replica.endpoint);
  if (IsWildcard(listens)) return here ? LoopbackFor(listens) : net_real::FormatEndpoint({reached->host, port->port});
  return here || !net_real::IsLoopback(*port) ? std::optional(listens) : std::nullopt;
}

}  // namespace

std::optional<net_real::Failure> FindZooKeeperPorts(const CellSurvey& survey, std::vector<std::string>* ports) {
  const std::vector<net_real::ReplicaStatus>& replicas = survey.status.replicas;
  if (auto failure = FindMixture(replicas)) return failure;
  if (std::ranges::none_of(replicas, &net_real::ReplicaStatus::reachable)) {
    net_real::Failure failure = WhyNoResponse(replicas);
    failure.remedy += ", or name a ZooKeeper port with --zookeeper";
    return failure;
  }
  ports->clear();
  std::string out_of_reach;
  for (const net_real::ReplicaStatus& replica : replicas) {
    if (const std::optional<std::string> port = DialledZooKeeperPort(replica)) {
      ports->insert(replica.reply.member() == survey.status.master ? ports->begin() : ports->end(), *port);
    } else if (!replica.reply.zookeeper().endpoint().empty()) {
      out_of_reach = Escaped(replica.reply.zookeeper().endpoint());
    }
  }
  if (!ports->empty()) return std::nullopt;
  if (!out_of_reach.empty()) {
    return net_real::Failure{net_real::kExitConfig, "no_zookeeper_port", "the cell serves ZooKeeper clients only on loopback",
                             "run this command on a replica's machine with --zookeeper " + out_of_reach};
  }
  const char* const remedy = "start a replica with --zookeeper HOST:PORT, or a local cell with 'bramah cell up --zookeeper'";
  if (survey.silent.empty())
    return net_real::Failure{net_real::kExitConfig, "no_zookeeper_port", "no replica has a ZooKeeper port", remedy};
  return net_real::Failure{net_real::kExitUnavailable, "unavailable", "no replica that responds has a ZooKeeper port", remedy};
}

}  // namespace bramah::cli
