// Holder: the event loop, the signals and the messages of `lock` and `elect`, from their start to their exit.
//
// No signal that can be caught ends the process before it has left the queue or released the lock, and no message blocks it.
#ifndef BRAMAH_CLI_LOCK_HOLDER_H_
#define BRAMAH_CLI_LOCK_HOLDER_H_

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "bramah/client.h"
#include "bramah/pending.h"
#include "cli/process/background_writer.h"
#include "cli/process/loop.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

class Holder {
 public:
  // Throws std::system_error if the process lacks a thread or descriptors.
  explicit Holder(Context context);
  Holder(const Holder&) = delete;

  // Its errors and warnings are written in the background.
  const Context& context() const { return context_; }
  const std::shared_ptr<asio::io_context>& io() const { return io_; }
  void FlushMessages() { messages_.Flush(); }

  // Returns the first signal that has arrived and would have ended the process, or 0.
  int signal() const { return signals_.empty() ? 0 : signals_.front(); }
  // Returns all such signals, and forgets them.
  std::vector<int> TakeSignals() { return std::exchange(signals_, {}); }

  // Has the loop run a handler when `lock` is lost, so that Sleep returns and Await looks again.
  void WakeAtLoss(Lock& lock) {
    lock.WarnBefore(absl::ZeroDuration(), [io = io_] { asio::post(*io, [] {}); });
  }
  // Waits until the loop has run a handler, for `most` at most.
  void Sleep(Duration most) { io_->run_one_for(std::chrono::nanoseconds(most)); }

  // Runs the loop until the result is there. Returns nothing if a signal arrives first, or `over` is true after a handler.
  template <class T>
  std::optional<typename Pending<T>::Result> Await(Pending<T> pending, const std::function<bool()>& over = nullptr) {
    using Result = typename Pending<T>::Result;
    const auto result = std::make_shared<std::optional<Result>>();  // The result may come when nobody waits any more.
    pending.Then([io = io_, result](Result came) {
      asio::post(*io, [result, came = std::move(came)]() mutable { result->emplace(std::move(came)); });
    });
    while (!result->has_value() && signal() == 0 && (over == nullptr || !over())) io_->run_one();
    return std::move(*result);
  }

 private:
  BackgroundWriter messages_;
  Context context_;
  const std::shared_ptr<asio::io_context> io_ = std::make_shared<asio::io_context>();
  std::vector<int> signals_;
  const Signals catcher_;
};

// Returns the signals that end a process by default, except SIGKILL, SIGPIPE and those that report a fault of the process.
std::vector<int> FatalSignals();

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_HOLDER_H_
