#include "sim/trace/availability.h"

#include <algorithm>

#include "sim/world/world.h"

namespace bramah::sim {

Duration Availability::LongestOutage(Time now) const {
  if (!measuring_) return 0;
  return std::max(longest_outage_, now - *std::max_element(serves_until_.begin(), serves_until_.end()));
}

Duration Availability::SlowestCall(Time now) const {
  Duration slowest = slowest_call_;
  for (const auto& [call, start] : calls_) slowest = std::max(slowest, now - start);
  return slowest;
}

void Availability::Attached(const World& world) {
  *this = Availability();
  world_ = &world;
  serves_until_.resize(world.replicas());
}

void Availability::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) {
  if (!world_->IsReplica(process)) return;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kBecameCandidate && terms_.insert(event.term).second) ++elections_;
  }
  const replica::ServerView& view = *node.server_view();
  if (view.phase != replica::Phase::kServing) return StopServing(at, process);
  const bool unlimited = view.authority_until == kNever || world_->plan().knobs().no_vote_promise();
  const Time until = unlimited ? kNever : world_->ClockOf(process).ToReal(view.authority_until);
  if (until <= at) return StopServing(at, process);
  if (serves_until_[process] < at) longest_outage_ = LongestOutage(at);
  measuring_ = true;
  serves_until_[process] = until;
}

void Availability::StopServing(Time at, ProcessId process) {
  if (world_->IsReplica(process)) serves_until_[process] = std::min(serves_until_[process], at);
}

void Availability::Crashed(Time at, ProcessId process, bool) {
  StopServing(at, process);
  slowest_call_ = SlowestCall(at);
  calls_.erase(calls_.lower_bound({process, CallId()}), calls_.lower_bound({process + 1, CallId()}));
}

void Availability::Struck(Time at, const Strike& strike) {
  if (!strike.skipped.empty()) return;
  measuring_ = true;
  if (strike.fault->kind() != v1::Fault::PAUSE) return;
  for (const ProcessId process : strike.processes) StopServing(at, process);
}

void Availability::Called(Time at, ProcessId process, const Call& call, std::string_view) {
  if (call.command->kind() != v1::ACQUIRE || call.command->try_only()) calls_[{process, call.call}] = at;
}

void Availability::Answered(Time at, ProcessId process, CallId call, const v1::Outcome&) {
  const auto asked = calls_.extract({process, call});
  if (!asked.empty()) slowest_call_ = std::max(slowest_call_, at - asked.mapped());
}

}  // namespace bramah::sim
