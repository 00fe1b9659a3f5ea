// The client library as commands use it: what the user said of the cell goes in, and what it refuses comes out in his words.
#ifndef BRAMAH_CLI_CLIENT_LIBRARY_H_
#define BRAMAH_CLI_CLIENT_LIBRARY_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "bramah/internal/command_line/context.h"
#include "core/api/path.h"

namespace bramah::cli {

// "/ls/demo/a" -> {"demo", "/a"}; a Failure (64) that shows the grammar otherwise.
std::optional<Failure> ParseTarget(const std::string& text, GlobalName* target);

// What a status of the library, which is not OK, means on the command line.
Failure FailureOf(const absl::Status& status);
// Reports what is not OK, and returns the exit code.
int Finish(const Context& context, const absl::Status& status);

// Whether there are endpoints, and a principal whom a server can read.
absl::Status CheckGlobals(const Context& context);
// Of that cell, or "local". All calls of the session together take no longer than --timeout.
Options OptionsOf(const Context& context, const std::string& cell);
absl::StatusOr<Session> OpenSession(const Context& context, const std::string& cell, bool only_stale = false);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_LIBRARY_H_
