// Failure: why a command ends without success, in the words a user reads. One failure is one line: what happened, and what to do.
#ifndef BRAMAH_NET_REAL_BASE_FAILURE_H_
#define BRAMAH_NET_REAL_BASE_FAILURE_H_

#include <optional>
#include <string>
#include <system_error>

#include "core/api/effects.h"
#include "core/base/problem.h"

namespace bramah::net_real {

// Exit codes of every verb; the meanings follow sysexits(3) where it has one.
enum ExitCode : int {
  kExitOk = 0,
  kExitUsage = 64,        // usage or malformed path
  kExitBadData = 65,      // log, plan, history, contents
  kExitUnavailable = 69,  // no master could be reached
  kExitInternal = 70,
  kExitDirectory = 73,  // wrong or foreign data directory
  kExitIo = 74,
  kExitConflict = 75,  // the cell's state refuses the request, or time ran out
  kExitLockLost = 76,  // lost, or no longer certain
  kExitPermission = 77,
  kExitConfig = 78,  // configuration, or port in use
};

struct Failure {
  int exit_code = kExitInternal;
  std::string code;    // one lower-case word that scripts may compare, "port_in_use"
  std::string cause;   // one line, without a full stop
  std::string remedy;  // one line, imperative; never empty
  // This is set only if a replica has halted.
  std::optional<HaltReason> halt = std::nullopt;

  // Returns a failure with the cause and remedy of `problem`, which must have a remedy.
  static Failure From(int exit_code, std::string code, Problem problem);
};

// Describes an exception of the standard library or of Asio, which mostly means that the process lacks a thread or a descriptor.
Failure FailureOfSystem(const std::system_error& error);

// Describes why a replica halted. `found` is the core's report; its remedy, if any, replaces the default for `why`. `directory`
// is the replica's data directory, and `system` the operating system's error text, if an operation failed.
Failure FailureOfHalt(HaltReason why, const Problem& found, const std::string& directory, const std::string& system = "");
// Does the same for the `detail` of Effects::Halt, which is a Problem::Line().
Failure FailureOfHalt(HaltReason why, const std::string& detail, const std::string& directory, const std::string& system = "");

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_FAILURE_H_
