// Watchdog: the process that runs the command of a lock, and kills it when the holder cannot.
//
// The watchdog is the command's parent and adopts its orphans, so its descendants are exactly what the command has started. It
// kills them all if the holder dies, or lets a deadline pass because it is stopped or gets no processor. It has a session of its
// own, where no key and no `kill %1` reaches it. The command stays in the holder's group; see cli/process/process.h.
#ifndef BRAMAH_CLI_LOCK_WATCHDOG_H_
#define BRAMAH_CLI_LOCK_WATCHDOG_H_

#include <sys/types.h>

#include <cstddef>
#include <vector>

#include "cli/process/process.h"
#include "core/base/time.h"

namespace bramah::cli {

struct WatchdogState;

// The holder's side of the watchdog. The holder gets SIGCHLD when the command has ended or stopped, and every signal that
// another process sends to the watchdog.
class Watchdog {
 public:
  Watchdog() = default;
  Watchdog(const Watchdog&) = delete;
  // Ends the watchdog. What an ended command has left behind runs on.
  ~Watchdog();

  // Starts the watchdog and its command, and returns 0 or an errno. `deadline` is a time of net_real::Now. The watchdog closes
  // all files but `kept_file`, which may be -1. REQUIRES: it has not been started.
  int Start(const SpawnOptions& command, Time deadline, int kept_file = -1);

  // All of the following REQUIRE that Start has succeeded.

  // Sets another deadline. That has no effect once the watchdog has seen one pass.
  void Feed(Time deadline);
  // Reaps the holder's children, and continues the watchdog if it was stopped. Returns true if it has been killed.
  bool HasDied();
  // Whether a deadline has passed, so that it kills the command's processes.
  bool is_late() const;
  pid_t pid() const { return pid_; }

  pid_t command() const;
  bool command_ended() const;
  bool command_stopped() const;
  // Returns the wait status of the command. REQUIRES: it has ended.
  int command_status() const;
  // Does nothing if the command has ended.
  void SignalCommand(int number);

  // Returns the command and all that it has started, as Descendants does, even after the watchdog has died.
  std::vector<pid_t> Processes() const;
  // Sends SIGKILL to all of those, and returns how many could be signalled.
  size_t KillProcesses();

 private:
  pid_t pid_ = 0;                   // The watchdog's process, or 0 once that is gone.
  WatchdogState* state_ = nullptr;  // Memory that both processes share.
  std::vector<pid_t> inherited_;    // The holder's descendants before the start, such as the logger of a script.
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_WATCHDOG_H_
