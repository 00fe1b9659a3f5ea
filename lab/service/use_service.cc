#include "lab/service/use_service.h"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "lab/service/simulated_application.h"

namespace bramah::lab {

void UseService(const SimulatedService& service, sim::PlanOptions& plans, sim::RunOptions& run) {
  // The cell is where the process is, whatever it is called, and has five replicas at most.
  setenv("BRAMAH_ENDPOINTS", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5", 1);
  plans.service = static_cast<uint32_t>(service.processes);
  plans.service_asked = static_cast<uint32_t>(service.asked);
  plans.service_every = absl::ToInt64Nanoseconds(service.every);
  plans.service_cells = static_cast<uint32_t>(std::max<size_t>(1, service.cells.size()));
  run.application_elsewhere = [&service](uint32_t cell, sim::Application& first) {
    const std::string name = cell < service.cells.size() ? service.cells[cell] : "unnamed";
    return static_cast<SimulatedApplication&>(first).AddCell(name);
  };
  run.judge = service.end;
  run.application = [&service](uint32_t number, std::vector<const v1::Operation*> operations) {
    if (number == 1 && service.begin != nullptr) service.begin();
    return std::make_unique<SimulatedApplication>(&service, number, std::move(operations));
  };
}

}  // namespace bramah::lab
