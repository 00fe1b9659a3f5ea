// How the program asks other replicas for their status while its own replica runs.
#ifndef BRAMAH_CLI_SERVER_ASKING_H_
#define BRAMAH_CLI_SERVER_ASKING_H_

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "net_real/query/status.h"

namespace bramah::cli {

// Returns a thread that calls `work` after each `pause`, until the thread is destroyed.
std::jthread Every(std::chrono::seconds pause, std::function<void()> work);

// As net_real::AskStatus, with the certificate that the replica's directory `tls` holds now. Null: it has none.
std::vector<net_real::ReplicaStatus> AskAsReplica(const std::vector<std::string>& endpoints, Duration timeout,
                                                  const std::shared_ptr<net_real::TlsDirectory>& tls);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_ASKING_H_
