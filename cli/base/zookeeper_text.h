// What a replica says of ZooKeeper clients, in words.
#ifndef BRAMAH_CLI_BASE_ZOOKEEPER_TEXT_H_
#define BRAMAH_CLI_BASE_ZOOKEEPER_TEXT_H_

#include <string>

#include "core/wire/wire.pb.h"

namespace bramah::cli {

// One line about its port and, from the leader, about the cell's znodes; empty if there is nothing to say.
std::string ZooKeeperText(const v1::StatusReply& reply);

// What a ZooKeeper session has.
std::string ZooKeeperText(const v1::SessionState& state);

// Whether its ZooKeeper port admits clients without a certificate although its mode is `require`.
bool WaivesTls(const v1::StatusReply& reply);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_ZOOKEEPER_TEXT_H_
