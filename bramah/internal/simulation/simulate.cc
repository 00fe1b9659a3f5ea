// The program of who simulates a service of his own: the verbs of `bramah sim`, with that service at the clients.
#include <exception>
#include <string>

#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "bramah/internal/command_line/context.h"
#include "bramah/internal/command_line/option_types.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/simulation/sim_common.h"
#include "bramah/internal/simulation/use_service.h"
#include "bramah/simulation.h"

namespace bramah {

int Simulate(int argc, char** argv, const SimulatedService& service) {
  cli::Context context;
  CLI::App app("Simulate a service with a cell (exit 0: ok, 1: violation, 2: inconclusive)");
  cli::SimArgs defaults;
  defaults.program = cli::Quoted(argc > 0 ? argv[0] : "simulation");
  cli::UseService(service, defaults.options, defaults.run);
  std::string output = "text";
  app.fallthrough();  // it may follow the verb
  app.add_option("-o,--output", output, "Output format: text or json (ignored for plans)")
      ->check(CLI::IsMember({"text", "json"}));
  cli::AddSimulatorVerbs(app, context, defaults);
  cli::ApplyOptionTypes(app);
  try {
    app.parse(argc, argv);
    context.json = output == "json";
    return context.run();
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : net_real::kExitUsage;
  } catch (const std::exception& error) {
    return cli::Report(context, {net_real::kExitInternal, "internal", error.what(), "report it"});
  }
}

}  // namespace bramah
