#include "cli/server/asking.h"

#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <utility>

#include "net_real/base/clock.h"

namespace bramah::cli {

std::jthread Every(std::chrono::seconds pause, std::function<void()> work) {
  return std::jthread([pause, work = std::move(work)](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    while (!stopped.wait_for(lock, stop, pause, [&stop] { return stop.stop_requested(); })) work();
  });
}

std::vector<net_real::ReplicaStatus> AskAsReplica(const std::vector<std::string>& endpoints, Duration timeout,
                                                  const std::shared_ptr<net_real::TlsDirectory>& tls) {
  if (tls != nullptr) tls->Refresh(net_real::Now());
  const bool encrypts = tls != nullptr && tls->current().mode != net_real::TlsMode::kAccept;
  return net_real::AskStatus(endpoints, timeout, encrypts ? tls : nullptr);
}

}  // namespace bramah::cli
