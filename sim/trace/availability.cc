#include "sim/trace/availability.h"

#include <algorithm>

#include "sim/world/world.h"

namespace bramah::sim {

void Availability::Outages::Add(Duration length, Time end, Time measured_until) {
  if (length <= 0) return;
  lengths.Add(static_cast<uint64_t>(length));
  total += std::min(end, measured_until) - std::min(end - length, measured_until);
}

Duration Availability::PresentOutage(Time now) const {
  return measuring_ ? now - *std::max_element(serves_until_.begin(), serves_until_.end()) : 0;
}

Duration Availability::LongestOutage(Time now) const {
  return std::max(static_cast<Duration>(outages_.lengths.max), PresentOutage(now));
}

void Availability::AddTo(Measures& measures, Time now) const {
  Outages outages = outages_;
  const Time until = world_->plan().duration_ns();
  outages.Add(PresentOutage(now), now, until);
  measures.times.insert({{"outage", outages.lengths}, {"read", reads_}, {"write", writes_}, {"grant", grants_}});
  measures.counts.insert({{"measured_ns", static_cast<uint64_t>(std::min(now, until))},
                          {"masterless_ns", static_cast<uint64_t>(outages.total)},
                          {"calls_succeeded", calls_succeeded_},
                          {"sessions_lost", sessions_lost_},
                          {"locks_lost", locks_lost_}});
}

Duration Availability::SlowestCall(Time now) const {
  Duration slowest = slowest_call_;
  for (const auto& [call, asked] : calls_) slowest = std::max(slowest, asked.may_wait ? 0 : now - asked.at);
  return slowest;
}

void Availability::Attached(const World& world) {
  *this = Availability();
  world_ = &world;
  serves_until_.resize(world.replicas());
}

void Availability::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) {
  if (!world_->IsReplica(process)) return CountLosses(effects);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kBecameCandidate) continue;
    const bool is_new_term = terms_.insert(event.term).second;
    if (is_new_term) ++elections_;
  }
  const replica::ServerView& view = *node.server_view();
  if (view.phase != replica::Phase::kServing) return StopServing(at, process);
  const bool unlimited = view.authority_until == kNever || world_->plan().knobs().no_vote_promise();
  const Time until = unlimited ? kNever : world_->ClockOf(process).ToReal(view.authority_until);
  if (until <= at) return StopServing(at, process);
  if (serves_until_[process] < at) outages_.Add(PresentOutage(at), at, world_->plan().duration_ns());
  measuring_ = true;
  serves_until_[process] = until;
}

// A client drops its locks in the step in which its session ends.
void Availability::CountLosses(const Effects& effects) {
  uint64_t dropped = 0;
  bool lost = false;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kLockDropped) ++dropped;
    if (event.kind != CoreEvent::kSessionEnded || !event.session) continue;
    lost = event.reason != v1::END_CLOSED && event.reason != v1::END_IDLE;
  }
  if (!lost) return;
  ++sessions_lost_;
  locks_lost_ += dropped;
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
  const v1::CommandKind kind = call.command->kind();
  calls_[{process, call.call}] = {at, kind, kind == v1::ACQUIRE && !call.command->try_only()};
}

void Availability::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const auto asked = calls_.extract({process, call});
  if (asked.empty()) return;
  const Duration latency = at - asked.mapped().at;
  if (!asked.mapped().may_wait) slowest_call_ = std::max(slowest_call_, latency);
  if (outcome.code() != v1::OK) return;
  const auto count = [&](Histogram& latencies) {
    latencies.Add(static_cast<uint64_t>(latency));
    if (at <= world_->plan().duration_ns()) ++calls_succeeded_;
  };
  switch (asked.mapped().kind) {
    case v1::GET_CONTENTS:
    case v1::GET_CONTENTS_AT:
    case v1::GET_STAT:
    case v1::GET_STAT_AT:
    case v1::READ_DIR:
    case v1::READ_DIR_AT:
      return count(reads_);
    case v1::SET_CONTENTS:
    case v1::SET_CONTENTS_AT:
    case v1::ADD:
    case v1::ADD_AT:
    case v1::DELETE:
    case v1::DELETE_AT:
    case v1::SET_ACL:
    case v1::BATCH:
      return count(writes_);
    case v1::ACQUIRE:
      return count(grants_);
    default:
      return;
  }
}

}  // namespace bramah::sim
