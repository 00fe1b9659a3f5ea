#include "sim/trace/availability.h"

#include <algorithm>

#include "sim/world/world.h"

namespace bramah::sim {

void Availability::Measured::AddOutage(Time begin, Time end, const MeasuredPeriod& period) {
  const Time from = std::max(begin, period.since());
  if (from >= end || from >= period.until()) return;
  outages.Add(static_cast<uint64_t>(end - from));
  masterless += std::min(end, period.until()) - from;
}

void Availability::Calls::AddTo(Measures& measures, const std::string& suffix) const {
  const auto add = [&](const std::string& name, const Latencies& latencies) {
    measures.times[name + suffix] = latencies.histogram;
    if (latencies.histogram.counts.empty()) return;
    measures.counts[name + "_ns" + suffix] = latencies.sum;
    measures.counts[name + "_count" + suffix] = latencies.histogram.Count();
  };
  add("read", reads);
  add("write", writes);
  add("grant", grants);
  measures.counts["calls_succeeded" + suffix] = succeeded;
}

Time Availability::ServedUntil() const { return *std::max_element(serves_until_.begin(), serves_until_.end()); }

Duration Availability::PresentOutage(Time now) const { return outages_count_ ? now - ServedUntil() : 0; }

Duration Availability::LongestOutage(Time now) const { return std::max(longest_outage_, PresentOutage(now)); }

void Availability::AddTo(Measures& measures, Time now) const {
  Measured measured = measured_;
  measured.AddOutage(ServedUntil(), now, period_);
  const Time until = std::min(now, period_.until());
  const Time since = std::min(until, period_.since());
  measures.times["outage"] = measured.outages;
  measured.calls.AddTo(measures, "");
  for (const auto& [region, calls] : measured.calls_by_region) calls.AddTo(measures, kRegionMark + region);
  measures.counts.insert({{"measured_since_ns", static_cast<uint64_t>(since)},
                          {"measured_until_ns", static_cast<uint64_t>(until)},
                          {"measured_ns", static_cast<uint64_t>(until - since)},
                          {"masterless_ns", static_cast<uint64_t>(measured.masterless)},
                          {"calls_failed", measured.calls_failed},
                          {"elections", measured.elections},
                          {"sessions_lost", measured.sessions_lost},
                          {"locks_lost", measured.locks_lost}});
}

Duration Availability::SlowestCall(Time now) const {
  Duration slowest = slowest_call_;
  for (const auto& [call, asked] : calls_) slowest = std::max(slowest, asked.may_wait ? 0 : now - asked.at);
  return slowest;
}

void Availability::Attached(const World& world) {
  *this = Availability();
  world_ = &world;
  period_ = MeasuredPeriod(world.plan());
  serves_until_.resize(world.replicas());
  // The regions of generated plans differ from seed to seed, so their measures cannot be pooled.
  if (world.plan().full_strength() && world.plan().region_size() > 0) regions_.emplace(world.plan());
}

void Availability::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) {
  if (!world_->IsReplica(process)) return CountLosses(at, effects);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kBecameCandidate) continue;
    const bool is_new_term = terms_.insert(event.term).second;
    if (is_new_term) ++elections_;
    if (is_new_term && period_.Covers(at)) ++measured_.elections;
  }
  const replica::ServerView& view = *node.server_view();
  if (view.phase != replica::Phase::kServing) return StopServing(at, process);
  const bool unlimited = view.authority_until == kNever || world_->plan().knobs().no_vote_promise();
  const Time until = unlimited ? kNever : world_->ClockOf(process).ToReal(view.authority_until);
  if (until <= at) return StopServing(at, process);
  if (!has_served_ || serves_until_[process] < at) BeginServing(at);
  serves_until_[process] = until;
}

void Availability::BeginServing(Time at) {
  longest_outage_ = LongestOutage(at);
  measured_.AddOutage(ServedUntil(), at, period_);
  if (has_served_) return;
  has_served_ = true;
  outages_count_ = true;
  const bool begins_anew = period_.BeginAtFirstService(at);
  if (begins_anew) measured_ = Measured();
}

// A client drops its locks in the step in which its session ends.
void Availability::CountLosses(Time at, const Effects& effects) {
  uint64_t dropped = 0;
  bool lost = false;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kLockDropped) ++dropped;
    if (event.kind != CoreEvent::kSessionEnded || !event.session) continue;
    lost = event.reason != v1::END_CLOSED && event.reason != v1::END_IDLE;
  }
  if (!lost) return;
  const bool has_named_end = world_->plan().measure().until_ns() != 0;
  if (at < period_.since() || (has_named_end && at > period_.until())) return;
  ++measured_.sessions_lost;
  measured_.locks_lost += dropped;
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
  outages_count_ = true;
  if (strike.fault->kind() != v1::Fault::PAUSE) return;
  for (const ProcessId process : strike.processes) StopServing(at, process);
}

void Availability::Called(Time at, ProcessId process, const Call& call, std::string_view) {
  const v1::CommandKind kind = call.command->kind();
  const auto open = lock_opens_.extract({process, HandleId(call.command->handle())});
  calls_[{process, call.call}] = {.at = kind == v1::ACQUIRE && !open.empty() ? open.mapped() : at,
                                  .kind = kind,
                                  .may_wait = kind == v1::ACQUIRE && !call.command->try_only(),
                                  .opens_lock = kind == v1::OPEN && call.command->mode() != v1::FREE};
}

void Availability::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const auto asked = calls_.extract({process, call});
  if (asked.empty()) return;
  const Duration latency = at - asked.mapped().at;
  if (!asked.mapped().may_wait) slowest_call_ = std::max(slowest_call_, latency);
  const bool has_failed = outcome.code() != v1::OK;
  const auto count_failure = [&] {
    if (has_failed && period_.Covers(at)) ++measured_.calls_failed;
  };
  const auto count_in = [&](Calls& calls, Latencies Calls::*kind) {
    if (period_.Covers(at)) ++calls.succeeded;
    if (!period_.Covers(asked.mapped().at)) return;
    (calls.*kind).histogram.Add(static_cast<uint64_t>(latency));
    (calls.*kind).sum += static_cast<uint64_t>(latency);
  };
  const auto count = [&](Latencies Calls::*kind) {
    if (has_failed) return count_failure();
    count_in(measured_.calls, kind);
    const std::string_view region = regions_.has_value() ? regions_->NameOf(process) : "";
    if (!region.empty()) count_in(measured_.calls_by_region[std::string(region)], kind);
  };
  switch (asked.mapped().kind) {
    case v1::GET_CONTENTS:
    case v1::GET_CONTENTS_AT:
    case v1::GET_STAT:
    case v1::GET_STAT_AT:
    case v1::READ_DIR:
    case v1::READ_DIR_AT:
      return count(&Calls::reads);
    case v1::SET_CONTENTS:
    case v1::SET_CONTENTS_AT:
    case v1::ADD:
    case v1::ADD_AT:
    case v1::DELETE:
    case v1::DELETE_AT:
    case v1::DELETE_FREE_AT:
    case v1::SET_ACL:
    case v1::SET_TREE_ACL:
    case v1::BATCH:
      return count(&Calls::writes);
    case v1::ACQUIRE:
      return count(&Calls::grants);
    case v1::OPEN:
      if (asked.mapped().opens_lock && !has_failed) lock_opens_[{process, HandleId(outcome.handle())}] = asked.mapped().at;
      return count_failure();
    default:
      return;
  }
}

}  // namespace bramah::sim
