// Signals and ticks on an event loop. Both are silent from the moment they are destroyed, even if the loop has queued a call.
#ifndef BRAMAH_CLI_PROCESS_LOOP_H_
#define BRAMAH_CLI_PROCESS_LOOP_H_

#include <functional>
#include <memory>
#include <vector>

#include "asio/io_context.hpp"
#include "core/base/time.h"

namespace bramah::cli {

struct Arrival {
  int number = 0;
  bool from_kernel = false;  // a key, a closed terminal, a new window size; else some process sent it
};

// Calls back for each of `numbers` that arrives. Those that this process was told to ignore stay ignored: a shell starts the
// background commands of a script so for SIGINT, and nohup every command for SIGHUP. The latest object gets them all.
class Signals {
 public:
  Signals(asio::io_context& io, const std::vector<int>& numbers, std::function<void(int)> on_signal);
  Signals(asio::io_context& io, const std::vector<int>& numbers, std::function<void(const Arrival&)> on_signal);
  Signals(const Signals&) = delete;
  ~Signals();  // what was done about them before is done again; last made, first destroyed

 private:
  struct State;
  static void Wait(const std::shared_ptr<State>& state);
  const std::shared_ptr<State> state_;
};

// Returns the exit code of a command, unless Ctrl-C at the terminal has ended what it did: then this process ends by SIGINT,
// since a shell goes on with its script after any other end. To be called last.
int EndAsAsked(int code);

// Calls back every `period`.
class Ticker {
 public:
  Ticker(
      asio::io_context& io, Duration period, std::function<void()> tick = [] {});
  Ticker(const Ticker&) = delete;
  ~Ticker();

 private:
  struct State;
  static void Wait(const std::shared_ptr<State>& state);
  const std::shared_ptr<State> state_;
};

// For Options::executor: runs callbacks on `io`, and drops them once that is gone.
std::function<void(std::function<void()>)> ExecutorOf(const std::shared_ptr<asio::io_context>& io);

// Runs the loop until `done`, at which it looks whenever anything has happened there, and every 50 ms.
void RunUntil(const std::function<bool()>& done, asio::io_context& io);
// The same until somebody wants this process to end, too: returns the signal (SIGINT, SIGTERM or SIGHUP), or 0.
// `announce` prints that the command is ready. It is called once signals are caught, since its reader may send one at once.
int AwaitSignal(const std::function<void()>& announce, const std::function<bool()>& over, asio::io_context& io);
int AwaitSignal(const std::function<void()>& announce, const std::function<bool()>& over);  // on a loop of its own

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_PROCESS_LOOP_H_
