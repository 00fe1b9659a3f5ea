// Detachment: the two processes of `cell up --detach`. The caller's process waits until the cell serves and then exits. Its
// child, the supervisor, runs the cell in a session of its own.
//
// They share a socket. The supervisor sends the text to print, and the caller's process acknowledges it once it is printed. If
// the socket closes without that, nobody knows of the cell, so the supervisor stops it.
#ifndef BRAMAH_CLI_LOCAL_CELL_DETACHMENT_H_
#define BRAMAH_CLI_LOCAL_CELL_DETACHMENT_H_

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>

#include "ui/terminal/context.h"

namespace bramah::cli {

class Detachment {
 public:
  // Forks, and returns the exit code in both processes. The supervisor runs `supervise`. The caller's process returns 0 after
  // Announce. After a failure, a signal or --timeout, it returns another code once the supervisor has exited.
  static int Run(const Context& context, const std::function<int(Detachment&)>& supervise);

  Detachment(const Detachment&) = delete;
  // After a failed start, this gives the caller's standard error back to the process, for the report of an exception.
  ~Detachment();

  // Appends all further output of this process and its children to the file `path`.
  std::optional<Failure> LogTo(const std::string& path);
  // Has the caller's process print `text` and exit. REQUIRES: `text` is not empty.
  void Announce(const std::string& text);
  // Returns whether the caller's process has gone, or given up, without printing the announcement.
  bool IsAbandoned() const;

 private:
  explicit Detachment(int socket) : socket_(socket) {}

  // Copies the errors and warnings that were logged so far to the caller's standard error.
  void CopyProblems() const;

  const int socket_;
  int caller_stderr_ = -1;  // It is open from LogTo until Announce.
  off_t log_start_ = 0;     // The log's size before this start.
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_DETACHMENT_H_
