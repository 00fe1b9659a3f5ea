#include "bramah/simulation.h"
#include "sim/history/register_history.h"

namespace bramah {

SimulatedHistory::SimulatedHistory() : history_(std::make_unique<sim::RegisterHistory>()) {}
SimulatedHistory::~SimulatedHistory() = default;

void SimulatedHistory::Clear() { *history_ = {}; }

uint64_t SimulatedHistory::Asked(int user, std::string_view thing) { return history_->Asked(static_cast<uint32_t>(user), thing); }
void SimulatedHistory::Writes(uint64_t question, std::string_view value) { history_->Writes(question, value); }
void SimulatedHistory::Written(uint64_t question) { history_->Answered(question); }
void SimulatedHistory::Read(uint64_t question, std::string_view value) { history_->Answered(question, value); }
std::string SimulatedHistory::Contradiction() const { return history_->Judge().message; }

}  // namespace bramah
