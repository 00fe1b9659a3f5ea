// ProcessLoop: the client library on the thread of a real process. As in the simulator, work that the library posts never runs
// within the call that posts it, and no callback reaches a process that has died.
#ifndef BRAMAH_BRAMAH_INTERNAL_PROCESS_PROCESS_LOOP_H_
#define BRAMAH_BRAMAH_INTERNAL_PROCESS_PROCESS_LOOP_H_

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "bramah/internal/client/asio_loop.h"

namespace bramah {

class ProcessLoop final : public AsioLoop {
 public:
  using AsioLoop::AsioLoop;

  // From now on the library's callbacks are dropped. The library itself goes on, so that it can close its sessions.
  void Die() { *alive_ = false; }
  // Destroys the connections to cells. An unanswered call would otherwise keep its session for ever.
  void DropClients();

  // Returns a function that calls `work` unless the process has died.
  template <class Work>
  auto WhileAlive(Work work) const {
    return [alive = alive_, work = std::move(work)](const auto&... arguments) {
      if (*alive) work(arguments...);
    };
  }

  bool RunsAtOnce() const override { return false; }
  Executor ExecutorFor(Executor program) const override;
  std::unique_ptr<Client> MakeClient(net_real::ClientOptions options) override;

 private:
  class DroppableClient;

  const std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
  std::vector<std::weak_ptr<std::unique_ptr<Client>>> clients_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_PROCESS_PROCESS_LOOP_H_
