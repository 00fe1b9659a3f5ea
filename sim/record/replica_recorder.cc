#include "sim/record/replica_recorder.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

constexpr Duration kLogSampleEvery = 100 * kMillisecond;  // outside the detailed steps
constexpr size_t kTermRunsKept = 8;

Look RoleLook(const replica::ServerView& view) {
  if (!view.ready) return {"starting", "starting"};
  const char* const leading = view.phase == replica::Phase::kServing ? "master" : "leader";
  const char* const other = view.role == replica::Role::kCandidate ? "candidate" : "follower";
  const char* const role = view.role == replica::Role::kLeader ? leading : other;
  return {role, absl::StrCat(role, ", term ", view.term.value())};
}

Look LogLook(const replica::ServerView& view) {
  const LogIndex last = view.log->last();
  if (!last) return {};
  const std::string entry = absl::StrCat("entry ", last.value(), " of term ", view.log->TermAt(last).value());
  return view.commit < last ? Look{"unsure", entry + ", uncommitted"} : Look{"call", entry};
}

void FollowLog(const replica::ServerView& view, LogSample& sample) {
  const raft::Log& log = *view.log;
  uint64_t from = std::min(sample.last, log.last().value()) + 1;
  if (view.changed_from) from = std::min(from, view.changed_from.value());
  if (from <= log.base().value()) sample.terms.clear();
  while (!sample.terms.empty() && sample.terms.back().first >= from) sample.terms.pop_back();
  for (uint64_t index = std::max(from, log.base().value() + 1); index <= log.last().value(); ++index) {
    const uint64_t term = log.TermAt(LogIndex(index)).value();
    if (sample.terms.empty() || sample.terms.back().second != term) sample.terms.emplace_back(index, term);
  }
  while (sample.terms.size() > 1 && sample.terms[1].first <= log.base().value()) sample.terms.erase(sample.terms.begin());
  sample.base = log.base().value();
  sample.last = log.last().value();
  sample.durable = view.durable.value();
  sample.commit = view.commit.value();
  sample.applied = view.applied.value();
}

}  // namespace

ReplicaRecorder::Replica& ReplicaRecorder::ReplicaAt(ProcessId process) {
  if (const auto found = replicas_.find(process); found != replicas_.end()) return found->second;
  const Track role(&recording_.lanes[{"", process, LaneKey::kRole}]);
  const Track lease(&recording_.lanes[{"", process, LaneKey::kLeaderLease}]);
  const Track log_end(&recording_.lanes[{"", process, LaneKey::kLog}]);
  return replicas_.emplace(process, Replica{role, lease, log_end}).first->second;
}

void ReplicaRecorder::SetLeaseEnd(Time at, Time end, Replica& replica) {
  if (replica.lease_end <= at) replica.lease.Set(replica.lease_end, {});
  replica.lease_end = end;
  replica.lease.Set(at, end > at ? Look{"lease", "has the leader lease"} : Look());
}

void ReplicaRecorder::Crashed(Time at, ProcessId process, bool machine) {
  if (!replicas_.contains(process)) return;
  Replica& replica = ReplicaAt(process);
  replica.role.Set(at, {"down", machine ? "machine down" : "process down"});
  SetLeaseEnd(at, replica.local_lease_end = 0, replica);
  replica.log = {};
}

void ReplicaRecorder::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects&) {
  const replica::ServerView* const view = node.server_view();
  if (view == nullptr) return;
  Replica& replica = ReplicaAt(process);
  replica.role.Set(at, RoleLook(*view));
  replica.local_lease_end = view->authority_until;
  ClockChanged(at, process, world_->ClockOf(process));
  if (view->ready && view->log != nullptr) SampleLog(at, process, *view);
}

void ReplicaRecorder::ClockChanged(Time at, ProcessId process, const LocalClock& clock) {
  if (!replicas_.contains(process)) return;
  Replica& replica = ReplicaAt(process);
  SetLeaseEnd(at, replica.local_lease_end == 0 ? 0 : clock.ToReal(replica.local_lease_end), replica);
}

void ReplicaRecorder::SampleLog(Time at, ProcessId process, const replica::ServerView& view) {
  LogSample& log = ReplicaAt(process).log;
  FollowLog(view, log);
  if (recording_.small_plan) ReplicaAt(process).log_end.Set(at, LogLook(view));
  log.at = at;
  std::vector<LogSample>& samples = recording_.logs[process];
  if (!samples.empty()) {
    const auto numbers = [](const LogSample& s) { return std::tie(s.base, s.last, s.durable, s.commit, s.applied); };
    const LogSample& before = samples.back();
    const bool same_term = log.terms.empty() || (!before.terms.empty() && before.terms.back() == log.terms.back());
    const bool due = recording_.IsDetailed(recording_.steps.size() - 1) || at - before.at >= kLogSampleEvery;
    if (same_term && (numbers(before) == numbers(log) || !due)) return;
  }
  auto& terms = samples.emplace_back(log).terms;
  if (terms.size() > kTermRunsKept) terms.erase(terms.begin(), terms.end() - kTermRunsKept);
}

void ReplicaRecorder::Finish(Time at) {
  for (auto& [process, replica] : replicas_) SetLeaseEnd(at, replica.lease_end, replica);
}

}  // namespace bramah::sim
