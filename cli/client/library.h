// The client library as commands use it: what the user said of the cell goes in, and what it refuses comes out in his words.
#ifndef BRAMAH_CLI_CLIENT_LIBRARY_H_
#define BRAMAH_CLI_CLIENT_LIBRARY_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "core/api/path.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// "/ls/demo/a" -> {"demo", "/a"}; a Failure (64) that shows the grammar otherwise.
std::optional<Failure> ParseTarget(const std::string& text, GlobalName* target);

// The same for a node that is to be locked or restricted. It refuses "/ls/demo/", which an empty variable leaves of a longer
// path.
std::optional<Failure> ParseNode(const std::string& text, GlobalName* target);

// Adds the option --sequencer, which fences the changes of `verb`. `sequencer` has to outlive it.
void AddSequencerOption(CLI::App& verb, std::optional<std::string>& sequencer);
// Returns a Failure (65) if `sequencer` is set but empty or malformed.
std::optional<Failure> CheckSequencerForm(const std::optional<std::string>& sequencer);

// What a status of the library, which is not OK, means on the command line.
Failure FailureOf(const absl::Status& status);
// Reports what is not OK, and returns the exit code.
int Finish(const Context& context, const absl::Status& status);

// Reads the list of cells, if the user has named one, and makes the endpoints, proxies and certificate of `context` those of the
// local cell.
std::optional<Failure> LoadCells(Context& context);

// Makes that cell the local one of `context`, for commands that use its endpoints directly. Nothing changes without a list.
std::optional<Failure> ChooseCell(const std::string& cell, Context& context);

// Whether the endpoints of that cell are known, and there is a principal whom a server can read.
absl::Status CheckGlobals(const Context& context, const std::string& cell = "local");
// The same for a command that no proxy relays.
std::optional<Failure> NeedReplicas(const Context& context, const std::string& cell = "local");
// Exit 69 unless the cell that has answered is the one that the list means by `cell`. `name` may be empty and `id` 0: not known.
std::optional<Failure> JudgeListed(const Context& context, const std::string& cell, const std::string& name, uint64_t id);
// Of that cell, or "local". All calls of the session together take no longer than --timeout. REQUIRES: CheckGlobals.
Options OptionsOf(const Context& context, const std::string& cell);
// The destructor of such a session waits for the cell only if the session holds something.
absl::StatusOr<Session> OpenSession(const Context& context, const std::string& cell);
absl::StatusOr<Session> OpenSession(const Options& options);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_LIBRARY_H_
