// What every verb shares: global options, how failures are told, how a verb is added.
#ifndef BRAMAH_UI_TERMINAL_CONTEXT_H_
#define BRAMAH_UI_TERMINAL_CONTEXT_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/tls/tls_directory.h"
#include "ui/terminal/text.h"

// Only declared, because the load generator uses Context and would spend seconds on compiling CLI11.
namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace bramah {
class Cells;
}

namespace bramah::inline ui {

using net_real::Failure;

struct Context {
  std::vector<std::string> endpoints;  // of the local cell, as the next
  std::vector<std::string> proxies;
  std::string cells_file;              // the list of cells; empty: there is none
  std::string local;                   // the listed cell that the user has chosen as local; empty: none
  std::shared_ptr<const Cells> cells;  // that list, read; see LoadCells
  Duration timeout = 10 * kSecond;
  bool timeout_given = false;
  bool json = false;
  bool offline = false;   // with these options, the subcommand connects to no cell
  std::string principal;  // who the user is, for ACLs
  bool principal_given = false;
  std::string tls_directory;  // of the certificate that proves it; empty: nothing is encrypted
  std::shared_ptr<net_real::TlsDirectory> tls;  // the same, opened; see OpenTls
  // What followed `--`, for the verbs that run a command.
  std::vector<std::string> command;
  // Gets each error and warning, without a line feed. Null: they go to stderr.
  std::function<void(const std::string&)> print_message;
  // Set by the verb that was chosen; returns the exit code.
  std::function<int()> run;
};

// Prints the one error line `bramah: CODE: cause; remedy`, or its JSON form, to stderr and returns the exit code.
int Report(const Context& context, const Failure& failure);

// Prints what the user should know although the command goes on: `bramah: warning: cause; remedy`, or {"warning":{...}} as JSON.
void Warn(const Context& context, const std::string& cause, const std::string& remedy);
// That line, without a line feed.
std::string WarningLine(const Context& context, const std::string& cause, const std::string& remedy);

// Reads the certificate that --tls or BRAMAH_TLS names, if one does. Its principal is who the user is. For verbs that connect to a cell.
std::optional<Failure> OpenTls(Context& context);

Failure UsageFailure(std::string cause, std::string remedy);

// An option that takes a duration; a bad one is a usage error that names the option.
CLI::Option* AddDuration(CLI::App& app, const std::string& name, Duration* value, const std::string& help,
                         bool may_be_zero = false, Duration longest = kDurationMax);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_CONTEXT_H_
