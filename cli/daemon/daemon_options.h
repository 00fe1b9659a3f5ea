// The options that all long-running subcommands have.
#ifndef BRAMAH_CLI_DAEMON_DAEMON_OPTIONS_H_
#define BRAMAH_CLI_DAEMON_DAEMON_OPTIONS_H_

#include <functional>
#include <optional>
#include <string>

#include "CLI/CLI.hpp"
#include "cli/daemon/daemon_log.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// How operators follow what a daemon does.
struct DaemonOptions {
  std::string metrics;  // endpoint; empty: none
  std::string log_format = "text";
  bool plaintext = false;  // allows unencrypted ports that other machines can reach

  LogFormat format() const { return log_format == "json" ? LogFormat::kJson : LogFormat::kText; }
};

// Adds --metrics and --log-format. `options` outlives `verb`.
void AddDaemonOptions(CLI::App& verb, DaemonOptions& options);

// Returns why --metrics would be refused, as far as that is known without a look-up. For --print-config.
std::optional<Failure> ProblemOfMetrics(const DaemonOptions& options, bool plaintext);

// Completes a daemon that is a client of a cell: adds those options and the configuration file, and makes `run` its action.
// `check` judges the daemon's own options, before `run` and for --print-config. Call it before adding required options, which the
// file may supply.
void MakeDaemonVerb(CLI::App& verb, Context& context, std::function<std::optional<Failure>()> check,
                    std::function<int(const DaemonOptions&)> run);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_DAEMON_OPTIONS_H_
