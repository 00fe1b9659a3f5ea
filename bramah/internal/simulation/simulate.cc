// The program of who simulates a service of his own: the verbs of `bramah sim`, with that service at the clients.
#include <cstdlib>
#include <exception>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "bramah/internal/command_line/context.h"
#include "bramah/internal/command_line/option_types.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/simulation/sim_common.h"
#include "bramah/internal/simulation/simulated_application.h"
#include "bramah/simulation.h"

namespace bramah {

int Simulate(int argc, char** argv, const SimulatedService& service) {
  // The cell is where the process is, whatever it is called, and has five replicas at most.
  setenv("BRAMAH_ENDPOINTS", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5", 1);
  cli::Context context;
  CLI::App app("Simulate a service with a cell (exit 0: ok, 1: violation, 2: inconclusive)");
  cli::SimArgs defaults;
  defaults.program = cli::Quoted(argc > 0 ? argv[0] : "simulation");
  defaults.options.service = static_cast<uint32_t>(service.processes);
  defaults.options.service_asked = static_cast<uint32_t>(service.asked);
  defaults.options.service_every = absl::ToInt64Nanoseconds(service.every);
  defaults.run.judge = service.end;
  defaults.run.application = [&service](uint32_t number, std::vector<const v1::Operation*> operations) {
    if (number == 1 && service.begin != nullptr) service.begin();
    return std::make_unique<SimulatedApplication>(&service, number, std::move(operations));
  };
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
