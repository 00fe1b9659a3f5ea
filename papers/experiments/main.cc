// Runs one experiment and prints its figure as JSON; papers/run calls it. On stderr it compares the result with the published
// one. Exit codes: 0 they agree, 1 they do not, 64 wrong parameters.
#include <array>
#include <deque>
#include <exception>
#include <iostream>
#include <memory>
#include <string>

#include "CLI/CLI.hpp"
#include "papers/experiments/experiments.h"

namespace bramah::papers {
namespace {

struct Listed {
  const char* name;
  std::unique_ptr<Experiment> (*make)();
  const char* description;
};
constexpr std::array<Listed, 10> kExperiments = {{
    {"raft_lan", MakeRaftLan, "Raft: time without a leader on a LAN"},
    {"raft_wan", MakeRaftWan, "Raft: elections on a WAN"},
    {"split_votes", MakeSplitVotes, "Raft: the probability of a split vote"},
    {"outage", MakeOutage, "Chubby: a session through an outage"},
    {"keepalives", MakeKeepAlives, "Chubby: KeepAlive load against leases, proxies and invalidations"},
    {"overload", MakeOverload, "Chubby: sessions that an overloaded master loses, with and without remedies"},
    {"workload", MakeWorkload, "Chubby: its workload, with each cache switched off"},
    {"batching", MakeBatching, "Paxos Made Live: throughput by batching"},
    {"clock_error", MakeClockError, "Bramah: wrong clocks, two believers and fencing"},
    {"cache_lease", MakeCacheLease, "Bramah: what cache leases save at a failover"},
}};

void PrintNames() {
  for (const Listed& listed : kExperiments) std::cout << listed.name << '\n';
  throw CLI::Success();
}

int RunAndCompare(const std::string& name, const Experiment& experiment, const Parameters& parameters) {
  const Figure figure = experiment.Run(parameters);
  std::cout << ToJson(figure) << '\n';
  if (!parameters.has_enough_trials()) {
    std::cerr << name << ": plotted, with too few trials to check it\n";
    return 0;
  }
  const Comparison comparison = Compare(figure);
  for (const std::string& line : comparison.disagreements) std::cerr << name << ": " << line << '\n';
  if (!comparison.disagreements.empty()) return 1;
  std::cerr << name << ": "
            << (comparison.checked > 0 ? "all checks agree: " + std::to_string(comparison.checked)
                                       : "plotted, with no independent value to check")
            << (comparison.fitted > 0 ? "; fitted values that still fit: " + std::to_string(comparison.fitted) : "")
            << (parameters.as_published() ? "\n" : "; the set-up is not the default one\n");
  return 0;
}

int Main(int argc, char** argv) {
  CLI::App app("Reproduces the figures of the papers with the production core. Without an experiment, runs all.", "papers/run");
  app.footer(
      "Writes NAME.csv and NAME.svg to bin/papers, or to the folder that PAPERS_OUT names.\n"
      "Exit codes: 0 success, 1 a result differs from the published one, 64 wrong parameters.");
  app.require_subcommand(1);
  app.add_flag_callback("--list", PrintNames, "Print the names of the experiments")->trigger_on_parse();
  std::deque<Parameters> parameters;
  int exit_code = 0;
  for (const Listed& listed : kExperiments) {
    CLI::App& command = *app.add_subcommand(listed.name, listed.description);
    const std::shared_ptr<Experiment> experiment = listed.make();
    Parameters& own = parameters.emplace_back(command);
    experiment->Declare(own);
    command.callback([&exit_code, &listed, &own, experiment] { exit_code = RunAndCompare(listed.name, *experiment, own); });
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    if (app.get_subcommands().empty()) {
      std::cerr << "papers/run: the first word must be the name of an experiment; see papers/run --list\n";
    } else {
      std::cerr << "papers/run: " << error.what() << "; options follow the experiment; see papers/run EXPERIMENT --help\n";
    }
    return 64;
  }
  return exit_code;
}

}  // namespace
}  // namespace bramah::papers

int main(int argc, char** argv) {
  try {
    return bramah::papers::Main(argc, argv);
  } catch (const std::exception& error) {
    std::cerr << "papers/run: " << error.what() << '\n';
    return 64;
  }
}
