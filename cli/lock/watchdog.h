// Watchdog: a process that kills what runs under a lock when its guard cannot: because the guard is stopped (Ctrl-Z, SIGSTOP), or
// gets no processor. So what was stopped longer than its lease is dead before anybody continues it.
#ifndef BRAMAH_CLI_LOCK_WATCHDOG_H_
#define BRAMAH_CLI_LOCK_WATCHDOG_H_

#include <sys/types.h>

#include "core/base/time.h"

namespace bramah::cli {

// The process lives as long as this object, and ends by itself if this process does.
class Watchdog {
 public:
  Watchdog() = default;
  Watchdog(const Watchdog&) = delete;
  ~Watchdog() { Stop(); }

  // Starts it: at `deadline` (net_real::Now) it kills all that this process has started, and whatever is started later, until
  // Stop. An errno if there can be none. REQUIRES: AdoptOrphans() before.
  int Start(Time deadline);
  // Puts the deadline off. Not taken back once it has passed. Starts a new process if somebody has killed it.
  void Feed(Time deadline);
  // Ends it; whether it had to kill.
  bool Stop();

  pid_t pid() const { return pid_; }

 private:
  pid_t pid_ = 0;
  int fd_ = -1;  // carries deadlines
  Time fed_ = 0;
  bool killed_ = false;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCK_WATCHDOG_H_
