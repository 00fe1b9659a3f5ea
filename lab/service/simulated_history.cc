#include "bramah/simulation.h"
#include "lab/service/simulated_application.h"
#include "sim/history/register_history.h"
#include "sim/trace/service_call.h"

namespace bramah {
namespace {

// Puts a stage of a call into the timeline and the page of the run.
void TellOfServiceCall(uint64_t number, sim::ServiceCall::Stage stage, std::string_view text) {
  if (SimulatedHost* const host = SimulatedApplication::Running())
    host->Tell(sim::ServiceCall{number, stage, std::string(text)}.Text());
}

}  // namespace

SimulatedHistory::SimulatedHistory() : history_(std::make_unique<sim::RegisterHistory>()) {}
SimulatedHistory::~SimulatedHistory() = default;

void SimulatedHistory::Clear() { *history_ = {}; }

uint64_t SimulatedHistory::Asked(int user, std::string_view thing) {
  const uint64_t question = history_->Asked(static_cast<uint32_t>(user), thing);
  TellOfServiceCall(question, sim::ServiceCall::kBegins, thing);
  return question;
}

void SimulatedHistory::Writes(uint64_t question, std::string_view value) {
  history_->Writes(question, value);
  TellOfServiceCall(question, sim::ServiceCall::kWrites, value);
}

void SimulatedHistory::Written(uint64_t question) {
  history_->Answered(question);
  TellOfServiceCall(question, sim::ServiceCall::kWritten, "");
}

void SimulatedHistory::Read(uint64_t question, std::string_view value) {
  history_->Answered(question, value);
  TellOfServiceCall(question, sim::ServiceCall::kRead, value);
}

std::string SimulatedHistory::Contradiction() const { return history_->Judge().message; }

}  // namespace bramah
