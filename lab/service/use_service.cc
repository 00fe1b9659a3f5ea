#include "lab/service/use_service.h"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "lab/service/simulated_application.h"

namespace bramah::lab {
namespace {

thread_local uint64_t runs_of_services = 0;

}  // namespace

uint64_t RunsOfServices() { return runs_of_services; }

std::string ProblemOfService(const SimulatedService& service) {
  constexpr int kProcessesMax = 1'000;
  const auto problem = [](const auto&... words) { return absl::StrCat("SimulatedService::", words...); };
  if (service.processes < 1 || service.processes > kProcessesMax) {
    return problem("processes is ", service.processes, "; set it to a number from 1 to ", kProcessesMax);
  }
  if (service.start == nullptr) return problem("start is not set; pass a function that creates a process");
  if (service.asked < 0 || service.asked > service.processes) {
    return problem("asked is ", service.asked, "; set it to a number from 0 to ", service.processes);
  }
  if (service.every <= absl::ZeroDuration()) return problem("every is ", absl::FormatDuration(service.every), "; set it above 0");
  for (const std::string& mark : service.marks) {
    if (mark.empty() || mark.starts_with('@')) return problem("marks has '", mark, "'; use names that do not begin with @");
  }
  const bool are_distinct = std::set(service.cells.begin(), service.cells.end()).size() == service.cells.size();
  return are_distinct ? "" : problem("cells has a name twice; remove one");
}

void UseService(const SimulatedService& service, sim::PlanOptions& plans, sim::RunOptions& run) {
  // The cell is where the process is, whatever it is called, and has five replicas at most.
  setenv("BRAMAH_ENDPOINTS", "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5", 1);
  plans.service = static_cast<uint32_t>(service.processes);
  plans.service_asked = static_cast<uint32_t>(service.asked);
  plans.service_every = absl::ToInt64Nanoseconds(service.every);
  plans.service_cells = static_cast<uint32_t>(std::max<size_t>(1, service.cells.size()));
  plans.service_marks = run.marks = service.marks;
  run.application_elsewhere = [&service](uint32_t cell, sim::Application& first) {
    const std::string name = cell < service.cells.size() ? service.cells[cell] : "unnamed";
    return static_cast<SimulatedApplication&>(first).AddCell(name);
  };
  run.judge = service.end;
  run.application = [&service](uint32_t number, std::vector<const v1::Operation*> operations) {
    if (number == 1) ++runs_of_services;
    if (number == 1 && service.begin != nullptr) service.begin();
    return std::make_unique<SimulatedApplication>(&service, number, std::move(operations));
  };
}

}  // namespace bramah::lab
