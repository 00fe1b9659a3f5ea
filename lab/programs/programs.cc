#include "lab/programs/programs.h"

#include <cstdlib>
#include <map>
#include <utility>

#include "lab/programs/callers.h"
#include "lab/programs/dns.h"
#include "lab/programs/holders.h"
#include "lab/programs/mirrors.h"
#include "lab/programs/trees.h"
#include "lab/service/simulated_application.h"

namespace bramah::programs {
namespace {

class PlanPrograms : public sim::Programs {
 public:
  explicit PlanPrograms(const sim::ProgramWorld& world) : world_(world) {}

  std::unique_ptr<sim::Application> Make(const v1::Program& program, uint32_t cell,
                                         std::vector<const v1::Operation*> operations) override {
    Process& process = processes_[program.client()];
    if (cell != 0) {
      std::unique_ptr<sim::Application> client = process.application->AddCell(CellName(cell));
      process.clients.push_back(static_cast<const SimulatedClient*>(client.get()));
      return client;
    }
    process.service = {.start =
                           [this, &program, &process](SimulatedHost& host) {
                             return Start({host, program, world_, process.clients});
                           },
                       .cells = {CellName(0)}};
    auto made =
        std::make_unique<SimulatedApplication>(&process.service, std::stoi(program.client().substr(1)), std::move(operations));
    process.application = made.get();
    process.clients = {made.get()};
    return made;
  }

  void Changed(uint32_t cell, const std::string& path, const v1::Command& command) override {
    CheckPublication(world_, world_.cells[cell], path, command);
    CheckFencedWrite(world_, world_.cells[cell], path, command);
    if (const auto copy = copies_.find(cell); copy != copies_.end()) copy->second.Changed(path, command);
  }

 private:
  struct Process {
    SimulatedService service;
    SimulatedApplication* application = nullptr;
    std::vector<const SimulatedClient*> clients;
  };

  std::unique_ptr<SimulatedProcess> Start(const Setting& setting) {
    const v1::Program& program = setting.program;
    switch (program.kind()) {
      case v1::Program::CANDIDATE: return StartCandidate(setting, leaders_[program.cell()]);
      case v1::Program::LOCK_COMMAND: return StartLockCommand(setting, commands_[program.cell()]);
      case v1::Program::CALLER: return StartCaller(setting);
      case v1::Program::TRAVELLER: return StartTraveller(setting);
      case v1::Program::TREE_WRITER: return StartTreeWriter(setting);
      case v1::Program::TREE_CACHE: return StartTreeCache(setting);
      case v1::Program::MIRROR:
        return StartMirror(setting, &copies_.try_emplace(program.target_cell(), world_, program).first->second);
      case v1::Program::MIRROR_BACK: return StartMirror(setting, nullptr);
      case v1::Program::COPY_OWNER: return StartCopyOwner(setting);
      default: return StartDnsProgram(setting);
    }
  }

  const sim::ProgramWorld& world_;
  std::map<std::string, Process> processes_;  // by client
  std::map<uint32_t, Holders> leaders_;       // by cell
  std::map<uint32_t, Holders> commands_;      // by cell
  std::map<uint32_t, CopyChecker> copies_;    // by the cell of the copy
};

}  // namespace

void UsePrograms(sim::PlanOptions& plans, sim::RunOptions& run) {
  plans.programs = {"library", HasDns() ? "dns" : "library", "mirror"};
  run.programs = [](const sim::ProgramWorld& world) {
    for (const char* const name : {"BRAMAH_TLS", "BRAMAH_ENDPOINTS", "BRAMAH_PROXIES"}) unsetenv(name);  // the library reads them
    return std::make_unique<PlanPrograms>(world);
  };
}

}  // namespace bramah::programs
