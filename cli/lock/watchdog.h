// Watchdog: the process that runs the command of a lock, and kills it when the holder cannot.
//
// The watchdog is the command's parent and adopts its orphans, so its descendants are exactly what the command has started. It
// kills them all if the holder dies, or lets a deadline pass because it is stopped or gets no processor. It has a session of its
// own, where no key and no `kill %1` reaches it. The command stays in the holder's group; see cli/process/process.h.
//
// Its other child, the witness, stays in that group too, and only notes signals. From the signals of all three processes, the
// holder can tell whether a sender meant the holder alone, its group, or every process.
#ifndef BRAMAH_CLI_LOCK_WATCHDOG_H_
#define BRAMAH_CLI_LOCK_WATCHDOG_H_

#include <sys/types.h>

#include <optional>
#include <vector>

#include "cli/process/process.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "services/guard/job.h"

namespace bramah::cli {

struct WatchdogState;

// Returns why no watchdog could keep track of a job here, if so.
std::optional<net_real::Failure> CheckSupervision();

// The holder's side of the watchdog. The holder gets SIGCHLD when the command has ended or stopped, when the job is gone, and
// when another process has signalled the watchdog or the witness.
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
  // Whether the job was alive when a deadline passed, so that the watchdog kills it.
  bool is_late() const;
  // Returns the signals that the witness or the watchdog has got since the last call.
  std::vector<int> TakeSignals(guard::Listener listener);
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
  // Returns those that a signal to the holder's group does not reach, either directly or through another holder in that group.
  std::vector<pid_t> ProcessesOutsideGroup() const;
  // Returns what is left of the job. REQUIRES: the command has ended, or the watchdog has died.
  guard::Facts::Rest Rest() const;
  // Sends SIGKILL to all processes, and has the watchdog go on with that.
  void KillProcesses();

 private:
  // Has the watchdog look at the shared state.
  void Wake() const;

  pid_t pid_ = 0;                   // The watchdog's process, or 0 once that is gone.
  int lifeline_ = -1;               // The end of a pipe whose other end the command inherits.
  WatchdogState* state_ = nullptr;  // Memory that all three processes share.
  std::vector<pid_t> inherited_;    // The holder's descendants before the start, such as the logger of a script.
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_WATCHDOG_H_
