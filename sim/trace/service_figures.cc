#include "sim/trace/service_figures.h"

#include <optional>

#include "sim/trace/service_call.h"

namespace bramah::sim {

void ServiceFigures::ServiceDid(Time at, ProcessId /*process*/, const std::string& what) {
  const std::optional<ServiceCall> call = ServiceCall::Parse(what);
  if (!call.has_value() || call->stage == ServiceCall::kWrites) return;
  if (call->stage == ServiceCall::kBegins) {
    operations_[call->number] = {.from = at};
    return;
  }
  const auto begun = operations_.find(call->number);
  if (begun == operations_.end() || begun->second.to != kNever) return;
  begun->second.to = at;
  begun->second.reads = call->stage == ServiceCall::kRead;
}

void ServiceFigures::Marked(Time /*at*/, ProcessId /*process*/, std::string_view mark) {
  if (!mark.starts_with('@') && !marks_.contains(mark)) marks_.emplace(mark);
}

void ServiceFigures::AddTo(Measures& measures) const {
  if (operations_.empty()) return;
  uint64_t& completed = measures.counts["service_completed"];
  uint64_t& unanswered = measures.counts["service_unanswered"];
  for (const auto& [number, operation] : operations_) {
    if (period_.Covers(operation.to)) ++completed;
    if (!period_.Covers(operation.from)) continue;
    if (operation.to == kNever) {
      ++unanswered;
    } else {
      measures.times[operation.reads ? "service_read" : "service_write"].Add(
          static_cast<uint64_t>(operation.to - operation.from));
    }
  }
}

}  // namespace bramah::sim
