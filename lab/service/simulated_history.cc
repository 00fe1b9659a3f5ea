#include "bramah/simulation.h"
#include "lab/service/simulated_application.h"
#include "lab/service/use_service.h"
#include "sim/history/register_history.h"
#include "sim/plan/marks.h"
#include "sim/trace/service_call.h"

namespace bramah {
namespace {

// Puts a stage of a call into the timeline and the page of the run.
void TellOfServiceCall(uint64_t number, sim::ServiceCall::Stage stage, std::string_view text) {
  SimulatedApplication* const host = SimulatedApplication::Running();
  if (host == nullptr) return;
  host->Tell(sim::ServiceCall{number, stage, std::string(text)}.Text());
  if (stage == sim::ServiceCall::kWritten) host->PassMark(sim::kWrittenMark);
  if (stage == sim::ServiceCall::kRead) host->PassMark(sim::kReadMark);
}

}  // namespace

SimulatedHistory::SimulatedHistory() : history_(std::make_unique<sim::RegisterHistory>()) {}
SimulatedHistory::~SimulatedHistory() = default;

sim::RegisterHistory& SimulatedHistory::Present() const {
  if (run_ != lab::RunsOfServices()) *history_ = {};
  run_ = lab::RunsOfServices();
  return *history_;
}

bool SimulatedHistory::IsAsked(uint64_t question) const {
  if (question >= 1 && question <= Present().size()) return true;
  if (SimulatedApplication* const host = SimulatedApplication::Running()) {
    host->Broken("SimulatedHistory has no operation " + std::to_string(question) + "; pass an id that Asked has returned");
  }
  return false;
}

void SimulatedHistory::Clear() { *history_ = {}; }

uint64_t SimulatedHistory::Asked(int user, std::string_view thing) {
  const uint64_t question = Present().Asked(static_cast<uint32_t>(user), thing);
  TellOfServiceCall(question, sim::ServiceCall::kBegins, thing);
  return question;
}

void SimulatedHistory::Writes(uint64_t question, std::string_view value) {
  if (!IsAsked(question)) return;
  history_->Writes(question, value);
  TellOfServiceCall(question, sim::ServiceCall::kWrites, value);
}

void SimulatedHistory::Written(uint64_t question) {
  if (!IsAsked(question)) return;
  history_->Answered(question);
  TellOfServiceCall(question, sim::ServiceCall::kWritten, "");
}

void SimulatedHistory::Read(uint64_t question, std::string_view value) {
  if (!IsAsked(question)) return;
  history_->Answered(question, value);
  TellOfServiceCall(question, sim::ServiceCall::kRead, value);
}

std::string SimulatedHistory::Contradiction() const { return Present().Judge().message; }

}  // namespace bramah
