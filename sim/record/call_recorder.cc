#include "sim/record/call_recorder.h"

#include <optional>
#include <string>

#include "sim/trace/event_text.h"
#include "sim/trace/narrator.h"

namespace bramah::sim {

void CallRecorder::Called(Time at, ProcessId process, const Call& call, std::string_view path) {
  in_flight_[{process, call.call}] = recording_.calls.size();
  recording_.calls.push_back(
      {process, call.call, call.command->kind(), std::string(path), at, kNever, std::nullopt, "no response"});
}

void CallRecorder::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const auto asked = in_flight_.extract({process, call});
  if (asked.empty()) return;
  RecordedCall& recorded = recording_.calls[asked.mapped()];
  recorded.to = at;
  recorded.code = outcome.code();
  recorded.outcome = OutcomeText(outcome);
}

void CallRecorder::Crashed(Time at, ProcessId process, bool) {
  auto call = in_flight_.lower_bound({process, CallId()});
  for (; call != in_flight_.end() && call->first.first == process; call = in_flight_.erase(call))
    recording_.calls[call->second].to = at;
}

void CallRecorder::Requested(Time at, const ResourceRequest& request, bool accepted) {
  const auto client = recording_.sessions.find(request.session);
  if (client == recording_.sessions.end()) return;
  const std::string text = "token " + PositionText(request.token.value()) + (accepted ? " accepted" : " refused");
  recording_.lanes[{request.path, client->second, LaneKey::kRequests}].push_back({at, at, {"request", text}});
}

}  // namespace bramah::sim
