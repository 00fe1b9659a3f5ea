// bramah cell up: a whole cell of real processes on this machine.
#include <csignal>
#include <memory>
#include <string>

#include "cli/admin/verbs.h"
#include "cli/base/cell_name.h"
#include "cli/local_cell/cell_up.h"
#include "cli/local_cell/local_cell.h"
#include "cli/local_cell/verbs.h"
#include "ui/terminal/context.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// `named`: --tls DIR, the option of clients, stood on the command line.
int RunUp(const Context& context, const CellUpOptions& options, bool named) {
  const std::string problem = options.name.empty() ? "" : ProblemOfCellName(options.name);
  if (!problem.empty()) return Report(context, UsageFailure("'" + options.name + "' " + problem, "pass another --name"));
  if (!options.processes.server.empty() && !options.processes.server[0].starts_with("-")) {
    const std::string& word = options.processes.server[0];
    const std::string remedy = ParseInteger(word).has_value()
                                   ? "write -n " + word + " for the number of replicas"
                                   : "omit it: --tls and --zookeeper take no value here, and replica options follow --";
    return Report(context, UsageFailure("'" + word + "' is not a replica option", remedy));
  }
  if (options.detach && options.dashboard) {
    return Report(context, UsageFailure("--dashboard needs a cell in the foreground", "run 'bramah dashboard' separately"));
  }
  if (named && !options.tls) {
    Warn(context, "--tls DIR is for clients, and this cell is not encrypted", "use 'bramah cell up --tls' to encrypt it");
  }
  // The shell's next eval would lose the only record of where that cell is.
  nlohmann::json running;
  if (options.detach && options.directory.empty() && !LocalCell(context, "").Tell({{"do", "status"}}, &running).has_value()) {
    const std::string directory = running.value("directory", "");
    Warn(context, "the cell in " + directory + " still runs", "stop it with 'bramah cell down --dir " + Quoted(directory) + "'");
  }
  std::signal(SIGPIPE, SIG_IGN);  // nobody reading the output is no reason to stop
  return RunCellUp(context, options);
}

}  // namespace

void AddCellVerbs(CLI::App& app, Context& context) {
  CLI::App* cell = app.add_subcommand("cell", "Run and control a local cell, or rotate the secret of the cell at --endpoints");
  cell->require_subcommand(1);
  CLI::App* up = cell->add_subcommand("up", "Start a cell of local processes and run it until SIGINT, SIGTERM or 'cell down'");
  auto options = std::make_shared<CellUpOptions>();
  up->add_option("-n,--replicas", options->replicas, "Number of replicas (default: as saved in --dir, otherwise 5)")
      ->check(CLI::Range(1, 15))
      ->type_name("N");
  up->add_option("--dir", options->directory,
                 "Directory for data and ports, reused on restart (default: temporary, removed on exit)")
      ->type_name("DIR");
  up->add_option("--name", options->name, "Name of the cell (default: as saved in --dir, otherwise demo)")->type_name("NAME");
  up->add_flag("--tls", options->tls,
               "Use TLS, with certificates in the cell's directory; persists across restarts");
  up->add_flag("--detach", options->detach,
               "Run in the background, logging to DIR/cell.log; once a master serves, print only the export lines and return");
  up->add_flag("--dashboard", options->dashboard,
               "Also serve a live web page of the cell, and print its address; not with --detach");
  up->add_flag("--zookeeper", options->processes.zookeeper, "Also listen for ZooKeeper clients, and print ZOOKEEPER_HOSTS");
  up->add_flag("--restart", options->processes.restart,
               "Restart a replica that exits, unless its directory is lost or 'cell kill' stopped it");
  up->add_option("options", options->processes.server, "After --: options for every replica; see 'bramah server --help'")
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
