#include "sim/check/causes/cause_checkers.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/check/causes/admission_checker.h"
#include "sim/check/causes/cache_hit_checker.h"
#include "sim/check/causes/clients/client_call_checker.h"
#include "sim/check/causes/clients/client_session_checker.h"
#include "sim/check/causes/clients/relay_checker.h"
#include "sim/check/causes/clients/survey_checker.h"
#include "sim/check/causes/compaction_checker.h"
#include "sim/check/causes/deadlines/event_deadline_checker.h"
#include "sim/check/causes/deadlines/silence_checker.h"
#include "sim/check/causes/deadlines/timer_checker.h"
#include "sim/check/causes/expiry_checker.h"
#include "sim/check/causes/fault_detection_checker.h"
#include "sim/check/causes/master_service_checker.h"
#include "sim/check/causes/premises/cache_premise_checker.h"
#include "sim/check/causes/premises/request_limit_checker.h"
#include "sim/check/causes/proxy_service_checker.h"
#include "sim/check/causes/spare_use_checker.h"
#include "sim/check/data/stale_checker.h"

namespace bramah::sim {

// These checkers start anew with their process.
struct CauseCheckers::OfProcess {
  AdmissionChecker admission;
  CompactionChecker compaction;
  MasterServiceChecker master;
  ProxyServiceChecker proxy;
  SpareUseChecker spares;
  ExpiryChecker expiry;
  EventDeadlineChecker events;
  RequestLimitChecker limits;
  TimerChecker timers;
  SilenceChecker silences;
  ClientSessionChecker session;
  SurveyChecker survey;
  ClientCallChecker calls = {};
  RelayChecker relays = {};
  CachePremiseChecker premises = {};
  CacheHitChecker cache = {};
  FaultDetectionChecker detection = {};
};

CauseCheckers::CauseCheckers(const CauseSettings* settings, const CellReplay* replay, const LastDisruption& disrupted,
                             Reporter* reporter)
    : settings_(settings),
      replay_(replay),
      disrupted_(disrupted),
      reporter_(reporter),
      requests_(settings->clients),
      sessions_(settings, &requests_, disrupted, reporter),
      locks_(&requests_, reporter),
      refusals_(*settings, &requests_, reporter),
      processes_(settings->replicas + settings->clients, Fresh()) {}

CauseCheckers::~CauseCheckers() = default;

CauseCheckers::OfProcess CauseCheckers::Fresh() const {
  return {AdmissionChecker(settings_),
          CompactionChecker(settings_),
          MasterServiceChecker(settings_),
          ProxyServiceChecker(settings_, disrupted_),
          SpareUseChecker(settings_->dead_for, reporter_),
          ExpiryChecker(settings_),
          EventDeadlineChecker(settings_, disrupted_),
          RequestLimitChecker(settings_),
          TimerChecker(settings_),
          SilenceChecker(settings_),
          ClientSessionChecker(settings_),
          SurveyChecker(settings_)};
}

CauseCheckers::OfProcess& CauseCheckers::Of(ProcessName process) {
  return processes_[(process.kind == ProcessName::kClient ? settings_->replicas : 0) + process.number - 1];
}

void CauseCheckers::Crashed(ProcessName process) {
  Of(process) = Fresh();
  if (process.kind == ProcessName::kClient) requests_.Stopped(process.number);
}

void CauseCheckers::Resumed(ProcessName process) {
  Of(process).compaction.Resumed();
  Of(process).silences.Resumed();
  if (process.kind == ProcessName::kReplica) Of(process).timers = TimerChecker(settings_);
  Of(process).spares = SpareUseChecker(settings_->dead_for, reporter_);
}

void CauseCheckers::Busy(ProcessName replica) { Of(replica).expiry.Busy(); }

Duration CauseCheckers::CreditSince(ProcessName replica, Time since) { return Of(replica).expiry.CreditSince(since); }

void CauseCheckers::Garbled(ProcessName process) { Of(process).detection.Garbled(); }

void CauseCheckers::DeliveredToReplica(const replica::ServerView& view, const Message& message) {
  const auto* const request = Unwrapped(message).As<v1::Request>();
  if (request != nullptr && request->stale()) CollectFromBacklog(view);
}

// A replica greets without an id until its cell is founded.
void CauseCheckers::DeliveredToClient(Time at, uint32_t client, const Message& message) {
  if (const auto* const reply = message.As<v1::Reply>()) StaleChecker::CheckIndex(at, client, *reply, reporter_);
  uint64_t cell = 0;
  if (const auto* const hello = message.As<v1::Hello>()) cell = hello->cell_id();
  if (const auto* const created = message.As<v1::CreateSessionReply>()) cell = created->cell_id();
  if (cell != 0) requests_.Of(client).cells.insert(cell);
}

// The replica's next step may answer a stale read from this state, and then leave it.
void CauseCheckers::CollectFromBacklog(const replica::ServerView& view) {
  if (view.ready && view.applied < view.commit) refusals_.CollectCauses(*view.cell, SessionId());
}

void CauseCheckers::CollectFromNewest(const ProcessStep& step) {
  refusals_.CollectForRefused(step, [this](SessionId session) { return replay_->CellOf(session); });
}

// Other deadlines grow with the replica's bound on leases, so the sessions that the log has shown must explain it [D-25, D-120].
void CauseCheckers::CheckLeaseLength(const ProcessStep& step) {
  if (step.server->lease_max <= longest_lease_) return;
  longest_lease_ = step.server->lease_max;
  const Duration needed = 8 * static_cast<Duration>(most_sessions_) * settings_->keepalive_spacing + settings_->margin;
  step.Judged("cause.limit");
  if (longest_lease_ <= std::max(settings_->lease, std::min(needed, 60 * kSecond))) return;
  step.Report("cause.limit", absl::StrCat("allows leases of ", TimeText(longest_lease_), " for ", most_sessions_, " sessions"));
}

void CauseCheckers::AfterReplicaStep(const ProcessStep& step) {
  OfProcess& own = Of({ProcessName::kReplica, step.number});
  own.admission.AfterStep(step);
  own.compaction.AfterStep(step);
  own.detection.AfterStep(step);
  own.silences.AfterStep(step);
  if (!step.server->ready) return;
  CheckLeaseLength(step);
  own.master.AfterStep(step);
  own.limits.AfterStep(step);
  own.timers.AfterReplicaStep(step);
  if (settings_->client_cache || settings_->proxies > 0) own.premises.AfterReplicaStep(step);
  epoch_ = std::max(epoch_, step.server->epoch);
  sessions_.AfterReplicaStep(step);
  own.expiry.AfterStep(step);
  if (step.Received<v1::ZkSegment>() != nullptr)
    own.timers.CheckTtls(step, [&](Time since) { return own.expiry.ZooKeeperCreditSince(since); });
  refusals_.AfterReplicaStep(step);
  if (settings_->request_rate != 0) CollectFromBacklog(*step.server);
  step_has_entry_ = false;
}

void CauseCheckers::BeforeEntry(const ProcessStep& step, const AppliedEntry& entry, const cell::Cell& cell) {
  const CoreEvent& applied = entry.event;
  if (!std::exchange(step_has_entry_, true)) CollectFromNewest(step);
  if (applied.code != v1::OK && applied.code != v1::QUEUED) refusals_.CollectCauses(cell, applied.session);
  locks_.BeforeEntry(cell);
  changes_.Follow(cell.tree());  // A restore or a fork may have replaced the tree.
  sessions_before_entry_ = cell.session_count();
}

void CauseCheckers::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  const v1::Command& command = entry.command;
  const CoreEvent& applied = entry.event;
  const size_t sessions = cell.session_count();
  most_sessions_ = std::max(most_sessions_, sessions);
  if (sessions < sessions_before_entry_) sessions_.Applied(entry.at, command, sessions_before_entry_ - sessions);
  locks_.AfterEntry(entry.at, cell, command);
  requests_.Applied(cell.last());
  AdmissionChecker::CheckQuotas(entry, cell, settings_->limits, reporter_);
  for (const NodeChange& change : changes_.Follow(cell.tree())) {
    CachePremiseChecker::AfterEntry(entry, cell, change, reporter_);
    for (uint32_t client = 1; client <= settings_->clients; ++client)
      Of({ProcessName::kClient, client}).events.AfterEntry(entry, cell, change, requests_.Of(client).session);
  }
  if (command.kind() == v1::OPEN && applied.effect) refusals_.Opened(entry.at, cell, command);
  // An Acquire first grants the lock to those whose lock-delay has passed.
  if (command.kind() == v1::ACQUIRE && applied.effect && command.try_only()) refusals_.CollectCauses(cell, applied.session);
}

void CauseCheckers::AfterClientStep(const ProcessStep& step) {
  OfProcess& own = Of({ProcessName::kClient, step.number});
  const ClientRecord& record = requests_.Of(step.number);
  if (step.number <= settings_->proxies) {
    own.admission.AfterStep(step);
    own.proxy.AfterStep(step);
    own.relays.AfterStep(step);
    CollectFromNewest(step);
  }
  if (settings_->client_cache) own.cache.AfterStep(step, record);
  own.spares.AfterStep(step);
  const bool cached = own.premises.AfterClientStep(step);
  own.events.AfterStep(step, record, epoch_);
  const cell::Cell* const cell = replay_->CellOf(record.session);
  if (cell != nullptr) own.events.CheckKeptLocks(step, record, *cell);
  own.timers.AfterClientStep(step);
  own.silences.AfterStep(step);
  sessions_.AfterClientStep(step, cell);
  locks_.AfterClientStep(step);
  own.calls.AfterStep(step, record, cached);
  own.session.AfterStep(step, record);
  own.survey.AfterStep(step);
  requests_.AfterStep(step);
}

void CauseCheckers::ReplacementBegins(Time at, ProcessName client, std::vector<v1::Member> spares) {
  Of(client).spares.Looks(at, std::move(spares));
}

// The library may answer an Open with a handle that it has kept [C-48].
void CauseCheckers::CheckOpened(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const ClientRecord& record = requests_.Of(client);
  const auto asked = record.calls.find(call);
  if (outcome.code() != v1::OK || asked == record.calls.end()) return;
  const cell::Cell* const maker =
      asked->second.command.kind() == v1::OPEN_SESSION ? replay_->CellOf(SessionId(outcome.session())) : nullptr;
  if (maker != nullptr) sessions_.Opened(at, client, asked->second.command, *maker);
  if (asked->second.command.kind() != v1::OPEN) return;
  const cell::Cell* const cell = replay_->CellOf(record.session);
  const session::Session* const session = cell == nullptr ? nullptr : cell->FindSession(record.session);
  const session::Handle* const handle =
      session == nullptr ? nullptr : session->Find(client::AtMaster(HandleId(outcome.handle())));
  if (handle == nullptr) return reporter_->NotJudged("cache.premise", "the cell no longer has the opened handle");
  const v1::Command& open = asked->second.command;
  reporter_->Judged("cache.premise");
  const bool rights = handle->writable == ((open.open_flags() & v1::OPEN_WRITE) != 0) &&
                      handle->changes_acl == ((open.open_flags() & v1::OPEN_CHANGE_ACL) != 0);
  if (rights && handle->lock_delay == std::min<Duration>(open.lock_delay_ns(), 60 * kSecond)) return;
  reporter_->Report("cache.premise", at,
                    absl::StrCat("c", client, " gets a handle on ", open.path(), " with other options than it has asked for"),
                    {Subject::Client(client)});
}

// A removal that was asked for explains the loss of a belief, but the holder can still release what the cell counts for it.
void CauseCheckers::CheckNotHeld(Time at, uint32_t client, const v1::Outcome& outcome) {
  const ClientRecord& record = requests_.Of(client);
  const auto handle = record.handles.find(outcome.handle());
  const cell::Cell* const cell = replay_->CellOf(record.session);
  if (handle == record.handles.end() || !handle->second.holds || cell == nullptr) return;
  const lock::Node* const node = cell->tree().Find(handle->second.instance);
  reporter_->Judged("cause.lock");
  if (node == nullptr || node->lock.HoldOf({record.session, client::AtMaster(HandleId(handle->first))}) == nullptr) return;
  reporter_->Report("cause.lock", at,
                    absl::StrCat("c", client, " is told that it does not hold its lock of ", handle->second.path),
                    {Subject::Client(client), Subject::ForkedSession(client)});
}

void CauseCheckers::Answered(Time at, ProcessName client, CallId call, const v1::Outcome& outcome) {
  CheckOpened(at, client.number, call, outcome);
  const auto& calls = requests_.Of(client.number).calls;
  if (outcome.code() == v1::LOCK_NOT_HELD && calls.contains(call) && calls.at(call).command.kind() == v1::RELEASE)
    CheckNotHeld(at, client.number, outcome);
  refusals_.Answered(at, client.number, call, outcome, replay_->CellOf(requests_.Of(client.number).session));
  Of(client).spares.Answered(at, call, outcome);
  requests_.Answered(client.number, call, outcome);
}

}  // namespace bramah::sim
