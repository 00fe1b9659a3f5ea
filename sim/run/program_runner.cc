#include "sim/run/program_runner.h"

#include <utility>

#include "sim/app/actor.h"
#include "sim/plan/plan.h"

namespace bramah::sim {

ProgramRunner::ProgramRunner(const v1::Plan& plan, const RunOptions& options, Reporter* reporter, std::function<Time()> now)
    : world_{plan, reporter, std::move(now), std::vector<NodeHistory>(plan.other_cells() + 1)},
      programs_(options.programs(world_)) {}

MakeApplication ProgramRunner::ApplicationsOf(uint32_t cell, const v1::Plan& plan) {
  return [this, cell, &plan](uint32_t number, std::vector<const v1::Operation*> operations) -> std::unique_ptr<Application> {
    for (const v1::Program& program : world_.plan.program()) {
      if (program.client() == "c" + std::to_string(number)) return programs_->Make(program, cell, std::move(operations));
    }
    return std::make_unique<Actor>(plan.seed(), number, std::move(operations), ChosenLeaseOf(plan, number));
  };
}

void ProgramRunner::Observe(uint32_t cell, const cell::Cell& state, const v1::Command& command) {
  const session::Session* const author = state.FindSession(SessionId(command.session()));
  for (const std::string& path : world_.cells[cell].Observe(state, author == nullptr ? "" : std::string(author->principal()))) {
    programs_->Changed(cell, path, command);
  }
}

}  // namespace bramah::sim
