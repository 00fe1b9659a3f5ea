// bramah cell up: a whole cell of real processes on this machine, in the foreground.
#include <csignal>
#include <memory>
#include <string>

#include "bramah/internal/command_line/context.h"
#include "cli/admin/verbs.h"
#include "cli/base/cell_name.h"
#include "cli/local_cell/cell_up.h"
#include "cli/local_cell/verbs.h"

namespace bramah::cli {
namespace {

// `named`: --tls DIR, the option of clients, stood on the command line.
int RunUp(const Context& context, const CellUpOptions& options, bool named) {
  const std::string problem = options.name.empty() ? "" : ProblemOfCellName(options.name);
  if (!problem.empty()) return Report(context, UsageFailure("'" + options.name + "' " + problem, "pass another --name"));
  if (!options.processes.server.empty() && !options.processes.server[0].starts_with("-")) {
    return Report(context, UsageFailure("'" + options.processes.server[0] + "' is no option of a replica",
                                        "leave it out: --tls takes no value here, and those options stand after --"));
  }
  if (named && !options.tls) {
    Warn(context, "--tls DIR is for clients, and this cell is not encrypted", "write 'bramah cell up --tls' for that");
  }
  std::signal(SIGPIPE, SIG_IGN);  // nobody reading the output is no reason to stop
  return RunCellUp(context, options);
}

}  // namespace

void AddCellVerbs(CLI::App& app, Context& context) {
  CLI::App* cell = app.add_subcommand("cell", "A whole cell on this machine");
  cell->require_subcommand(1);
  CLI::App* up = cell->add_subcommand("up", "Start the replicas as processes and stay in the foreground until SIGINT or SIGTERM");
  auto options = std::make_shared<CellUpOptions>();
  up->add_option("-n,--replicas", options->replicas, "Number of replicas, 5 unless the directory remembers another")
      ->check(CLI::Range(1, 15))
      ->type_name("N");
  up->add_option("--dir", options->directory,
                 "Data and ports; used again by a restart. Without it a temporary one, removed at the end")
      ->type_name("DIR");
  up->add_option("--name", options->name, "Name of the cell, demo unless the directory remembers another")->type_name("NAME");
  up->add_flag("--tls", options->tls,
               "Encrypt everything, with certificates in the directory of the cell, which goes on so at the next start");
  up->add_flag("--restart", options->processes.restart,
               "Start a replica again if it ends, unless its directory is gone or 'cell kill' ended it");
  up->add_option("options", options->processes.server, "After --: options for every replica, see 'bramah server --help'")
      ->type_name("...");
  up->callback([options, &context] {
    const bool named = !context.tls_directory.empty();  // the environment is read later
    context.run = [options, named, &context] { return RunUp(context, *options, named); };
  });
  AddCellFaultVerbs(*cell, context);
  AddCellMemberVerbs(*cell, context);
  AddCellTlsVerb(*cell, context);
  AddCellSecretVerb(*cell, context);
}

}  // namespace bramah::cli
