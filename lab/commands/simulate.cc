// The program of who simulates a service of his own: the verbs of `bramah sim`, with that service at the clients.
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string>

#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "bramah/simulation.h"
#include "lab/commands/sim_common.h"
#include "lab/service/simulated_application.h"
#include "lab/service/use_service.h"
#include "ui/terminal/context.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/shell_word.h"

namespace bramah {
namespace {

// A worker that ends early is noticed by its parent. A run in this process would end without a verdict, perhaps with code 0.
void FailIfServiceExits() {
  static const pid_t kMain = getpid();
  [[maybe_unused]] static const int kRegistered = std::atexit([] {
    if (getpid() != kMain || SimulatedApplication::Running() == nullptr) return;
    std::fflush(stdout);
    std::fprintf(stderr, "violation: c%d has called exit; only a fault may end a simulated process\n",
                 SimulatedApplication::Running()->number());
    _exit(1);
  });
}

}  // namespace

int Simulate(int argc, char** argv, const SimulatedService& service) {
  if (const std::string problem = lab::ProblemOfService(service); !problem.empty()) {
    std::fprintf(stderr, "bramah: %s\n", problem.c_str());
    return net_real::kExitUsage;
  }
  FailIfServiceExits();
  lab::SimArgs defaults;
  defaults.program = CommandOfProgram(ui::Quoted(argc > 0 ? argv[0] : "simulation"));
  lab::UseService(service, defaults.options, defaults.run);
  return lab::RunSimulatorCommand(argc, argv, defaults);
}

int lab::RunSimulatorCommand(int argc, const char* const* argv, const SimArgs& defaults) {
  ui::Context context;
  CLI::App app("Simulate a service with a cell (exit 0: ok, 1: violation, 2: inconclusive)");
  std::string output = "text";
  app.fallthrough();  // it may follow the verb
  app.add_option("-o,--output", output, "Output format: text or json (ignored for plans)")
      ->check(CLI::IsMember({"text", "json"}));
  lab::AddSimulatorVerbs(app, context, defaults);
  ui::ApplyOptionTypes(app);
  try {
    app.parse(argc, argv);
    context.json = output == "json";
    return context.run();
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : net_real::kExitUsage;
  } catch (const std::exception& error) {
    return ui::Report(context, {net_real::kExitInternal, "internal", error.what(), "report it"});
  }
}

}  // namespace bramah
