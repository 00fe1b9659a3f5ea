// DiffInput: an input of `sim diff`. It is either a file, which holds a trace or a plan, or the trace of a run in a child
// process. Traces are read piece by piece, so two runs advance together and stop at their first difference, and neither trace is
// ever held whole.
#ifndef BRAMAH_LAB_COMMANDS_DIFF_INPUT_H_
#define BRAMAH_LAB_COMMANDS_DIFF_INPUT_H_

#include <sys/types.h>

#include <optional>
#include <string>

#include "lab/commands/sim_common.h"

namespace bramah::lab {

class DiffInput {
 public:
  DiffInput() = default;
  DiffInput(const DiffInput&) = delete;
  DiffInput& operator=(const DiffInput&) = delete;
  // Kills a run that has not ended.
  ~DiffInput();

  // Opens a file, a pipe or "-", and reads its beginning to tell a trace from a plan. Fails with exit code 74 if it cannot be
  // read, and with 65 if it is empty.
  std::optional<Failure> Open(const std::string& path);
  // Returns whether the opened file begins like JSON, which a trace does and no plan does.
  bool is_trace() const { return is_trace_; }
  // If the opened file is not a trace: a path under which it can be read repeatedly while this object lives, even if it came
  // through a pipe.
  const std::string& plan_path() const { return plan_path_; }

  // Starts a child process that runs `plan`, and whose trace Read returns. Fails with exit code 70 if no process can be started.
  // REQUIRES: Open was not called.
  std::optional<Failure> Start(const v1::Plan& plan, sim::RunOptions options);

  // Blocks for the next bytes of the trace. Returns none at its end, or after an error, which failure() then describes.
  std::string Read();
  const std::optional<Failure>& failure() const { return failure_; }

 private:
  // Reads until there is more than white space, which a pipe may deliver by itself.
  std::string ReadBeginning();
  // Reads the rest of a plan that can be read only once, and copies the whole plan to a file in memory for `plan_path_`.
  std::optional<Failure> CopyPlan();
  // Describes the error in errno.
  Failure Unreadable() const;

  std::string name_;                // The input's name in error messages.
  int fd_ = -1;                     // The opened file, the copy of a plan, or the pipe from the child.
  pid_t child_ = 0;                 // The process of the run. Not positive if there is none.
  std::string unread_;              // The bytes that Open has read, which Read returns first.
  bool is_trace_ = false;           // See is_trace().
  std::string plan_path_;           // See plan_path().
  std::optional<Failure> failure_;  // The error of Read, if it had one.
};

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_DIFF_INPUT_H_
