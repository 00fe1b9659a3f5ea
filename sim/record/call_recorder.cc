#include "sim/record/call_recorder.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/trace/event_text.h"
#include "sim/trace/narrator.h"
#include "sim/trace/service_call.h"

namespace bramah::sim {

std::string RecordedCall::Name() const {
  if (!of_service) return absl::StrCat("call ", CallNumber(id.value()), " ", v1::CommandKind_Name(kind));
  if (kind == v1::SET_CONTENTS) return absl::StrCat("call ", id.value(), " write ", written);
  return absl::StrCat("call ", id.value(), kind == v1::NONE ? "" : " read");
}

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

void CallRecorder::ServiceDid(Time at, ProcessId process, const std::string& what) {
  const std::optional<ServiceCall> told = ServiceCall::Parse(what);
  if (!told.has_value()) return;
  recording_.story.back().of_call = true;
  if (told->stage == ServiceCall::kBegins) {
    of_service_[told->number] = recording_.calls.size();
    recording_.calls.push_back(
        {process, CallId(told->number), v1::NONE, told->text, at, kNever, std::nullopt, "no response", true});
    return;
  }
  const auto begun = of_service_.find(told->number);
  if (begun == of_service_.end()) return;
  RecordedCall& call = recording_.calls[begun->second];
  const std::string value = "'" + told->text + "'";
  call.kind = told->stage == ServiceCall::kRead ? v1::GET_CONTENTS : v1::SET_CONTENTS;
  if (told->stage == ServiceCall::kWrites) {
    call.written = value;
    return;
  }
  call.to = at;
  call.code = v1::OK;
  call.outcome = told->stage == ServiceCall::kRead ? value : "OK";
}

void CallRecorder::Requested(Time at, const ResourceRequest& request, bool accepted) {
  const auto client = recording_.sessions.find(request.session);
  if (client == recording_.sessions.end()) return;
  const std::string text = "token " + PositionText(request.token.value()) + (accepted ? " accepted" : " refused");
  recording_.lanes[{request.path, client->second, LaneKey::kRequests}].push_back({at, at, {"request", text}});
}

}  // namespace bramah::sim
