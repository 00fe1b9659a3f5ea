// Derives the addresses of a cell's ZooKeeper ports from its replicas' status. Pure.
#ifndef BRAMAH_CLI_ZNODE_ZOOKEEPER_PORTS_H_
#define BRAMAH_CLI_ZNODE_ZOOKEEPER_PORTS_H_

#include <optional>
#include <string>
#include <vector>

#include "cli/client/cell_survey.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

// Sets `ports` to those that this machine can dial, the master's first. Fails if there is none: with exit code 69 if a replica
// that did not respond may have one, and otherwise with 78.
std::optional<net_real::Failure> FindZooKeeperPorts(const CellSurvey& survey, std::vector<std::string>* ports);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ZNODE_ZOOKEEPER_PORTS_H_
