#include "net_real/base/failure.h"

#include <cerrno>
#include <utility>

namespace bramah::net_real {
namespace {

// The failure of that reason, without what the core found.
Failure Describe(HaltReason why, const std::string& directory) {
  const std::string evidence = "keep the directory as evidence and replace this member";
  switch (why) {
    case HaltReason::kForeignDirectory:
      return {kExitDirectory, "foreign_directory", directory + " belongs to another replica",
              "pass the --cell and --id that match this --dir"};
    case HaltReason::kIncompleteFormat:
      return {kExitDirectory, "incomplete_directory", directory + " is incomplete",
              "if the replica never ran, empty the directory and start again"};
    case HaltReason::kCorruptLog: return {kExitBadData, "corrupt_log", "the log in " + directory + " is damaged", evidence};
    case HaltReason::kCorruptVote:
      return {kExitBadData, "corrupt_vote", "both vote slots in " + directory + " are damaged", evidence};
    case HaltReason::kCorruptSnapshot:
      return {kExitBadData, "corrupt_snapshot", "no snapshot in " + directory + " is readable", evidence};
    case HaltReason::kDiskFailure:
      return {kExitIo, "disk_failure", "the disk under " + directory + " failed",
              "check the disk, then start the replica again; what it acknowledged is in its log"};
    case HaltReason::kDivergedState:
      return {kExitInternal, "diverged_state", "this replica's state differs from the others'", evidence};
    case HaltReason::kMisconfigured:
      return {kExitConfig, "misconfigured", "the flags contradict the log in " + directory,
              "pass the --members that the cell was created with"};
    case HaltReason::kLostPromise:
      return {kExitDirectory, "lost_promise", directory + " may lack entries that this replica has acknowledged", evidence};
    case HaltReason::kStaleDirectory:
      return {kExitDirectory, "stale_directory", directory + " is an older copy of this replica's directory", evidence};
    case HaltReason::kOriginalRuns:
      return {kExitConfig, "original_runs", directory + " is a copy of the directory of a running replica",
              "to run a copy of the cell, see 'bramah snapshot restore --help'"};
  }
  return {kExitInternal, "internal", "the replica stopped", "report it"};
}

}  // namespace

Failure FailureOfSystem(const std::system_error& error) {
  const int code = error.code().value();
  if (code != EAGAIN && code != EMFILE && code != ENFILE) {
    return {kExitInternal, "internal", error.what(), "report it with the command line that caused it"};
  }
  const std::string what = code == EAGAIN ? "thread or process" : "file descriptor";
  return {kExitInternal, "no_resources", "this process cannot get another " + what,
          code == EAGAIN ? "raise the limit, such as 'ulimit -u' or TasksMax"
                         : "raise the limit, such as 'ulimit -n' or LimitNOFILE"};
}

Failure Failure::From(int exit_code, std::string code, Problem problem) {
  return {exit_code, std::move(code), std::move(problem.cause), std::move(problem.remedy)};
}

Failure FailureOfHalt(HaltReason why, const Problem& found, const std::string& directory, const std::string& system) {
  Failure failure = Describe(why, directory);
  failure.halt = why;
  if (!found.cause.empty()) failure.cause += ": " + found.cause;
  if (!system.empty()) failure.cause += " (" + system + ")";
  if (!found.remedy.empty()) failure.remedy = found.remedy;
  return failure;
}

Failure FailureOfHalt(HaltReason why, const std::string& detail, const std::string& directory, const std::string& system) {
  return FailureOfHalt(why, Problem::FromLine(detail), directory, system);
}

}  // namespace bramah::net_real
