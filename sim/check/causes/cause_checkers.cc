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

// The checkers of one process. They start anew when the process crashes. Each process has all of them, but AfterReplicaStep and
// AfterClientStep call only those that apply to it.
struct CauseCheckers::ProcessCheckers {
  // NewProcessCheckers constructs these checkers.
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
  // These checkers need no arguments.
  ClientCallChecker calls = {};
  RelayChecker relays = {};
  CachePremiseChecker premises = {};
  CacheHitChecker cache = {};
  FaultDetectionChecker detection = {};
};

CauseCheckers::ProcessCheckers CauseCheckers::NewProcessCheckers() const {
  return {.admission = AdmissionChecker(settings_),
          .compaction = CompactionChecker(settings_),
          .master = MasterServiceChecker(settings_),
          .proxy = ProxyServiceChecker(settings_, disrupted_),
          .spares = SpareUseChecker(settings_->dead_for, reporter_),
          .expiry = ExpiryChecker(settings_),
          .events = EventDeadlineChecker(settings_, disrupted_),
          .limits = RequestLimitChecker(settings_),
          .timers = TimerChecker(settings_),
          .silences = SilenceChecker(settings_),
          .session = ClientSessionChecker(settings_),
          .survey = SurveyChecker(settings_)};
}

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
      processes_(settings->replicas + settings->clients, NewProcessCheckers()) {}

CauseCheckers::~CauseCheckers() = default;

CauseCheckers::ProcessCheckers& CauseCheckers::CheckersOf(ProcessName process) {
  const uint32_t first_of_kind = process.kind == ProcessName::kClient ? settings_->replicas : 0;
  return processes_[first_of_kind + process.number - 1];
}

Duration CauseCheckers::CreditSince(ProcessName replica, Time since) { return CheckersOf(replica).expiry.CreditSince(since); }

// ---- What the world does to a process.

void CauseCheckers::Crashed(ProcessName process) {
  CheckersOf(process) = NewProcessCheckers();
  if (process.kind == ProcessName::kClient) requests_.Stopped(process.number);
}

// A process that did not run could not keep a deadline, so these checkers must not count that time.
void CauseCheckers::Resumed(ProcessName process) {
  ProcessCheckers& own = CheckersOf(process);
  own.compaction.Resumed();
  own.silences.Resumed();
  if (process.kind == ProcessName::kReplica) own.timers = TimerChecker(settings_);
  own.spares = SpareUseChecker(settings_->dead_for, reporter_);
}

void CauseCheckers::Busy(ProcessName replica) { CheckersOf(replica).expiry.Busy(); }

void CauseCheckers::Garbled(ProcessName process) { CheckersOf(process).detection.Garbled(); }

void CauseCheckers::DeliveredToReplica(const replica::ServerView& view, const Message& message) {
  const auto* const request = Unwrapped(message).As<v1::Request>();
  if (request != nullptr && request->stale()) CollectCausesFromBacklog(view);
}

void CauseCheckers::DeliveredToClient(Time at, uint32_t client, const Message& message) {
  if (const auto* const reply = message.As<v1::Reply>()) StaleChecker::CheckIndex(at, client, *reply, reporter_);
  // A replica's handshake has no cell id until the cell is founded, so a client may learn the id only with its session.
  uint64_t cell_id = 0;
  if (const auto* const hello = message.As<v1::Hello>()) cell_id = hello->cell_id();
  if (const auto* const created = message.As<v1::CreateSessionReply>()) cell_id = created->cell_id();
  if (cell_id != 0) requests_.Of(client).cells.insert(cell_id);
}

// ---- Steps and entries.

void CauseCheckers::AfterReplicaStep(const ProcessStep& step) {
  ProcessCheckers& own = CheckersOf({ProcessName::kReplica, step.number});
  own.admission.AfterStep(step);
  own.compaction.AfterStep(step);
  own.detection.AfterStep(step);
  own.silences.AfterStep(step);

  // The other checkers need a replica that has recovered its state.
  if (!step.server->ready) return;
  CheckLongestLease(step);
  own.master.AfterStep(step);
  own.limits.AfterStep(step);
  own.timers.AfterReplicaStep(step);
  if (settings_->client_cache || settings_->proxies > 0) own.premises.AfterReplicaStep(step);
  latest_epoch_ = std::max(latest_epoch_, step.server->epoch);
  sessions_.AfterReplicaStep(step);
  own.expiry.AfterStep(step);
  if (step.Received<v1::ZkSegment>() != nullptr) {
    own.timers.CheckTtls(step, [&](Time since) { return own.expiry.ZooKeeperCreditSince(since); });
  }
  refusals_.AfterReplicaStep(step);
  // Under a rate limit, any later step may answer a stale read that was delayed.
  if (settings_->request_rate != 0) CollectCausesFromBacklog(*step.server);
  step_has_entry_ = false;
}

void CauseCheckers::BeforeEntry(const ProcessStep& step, const AppliedEntry& entry, const cell::Cell& cell) {
  if (!step_has_entry_) {
    step_has_entry_ = true;
    CollectCausesFromReplay(step);
  }
  const CoreEvent& applied = entry.event;
  const bool refused = applied.code != v1::OK && applied.code != v1::QUEUED;
  if (refused) refusals_.CollectCauses(cell, applied.session);
  locks_.BeforeEntry(cell);
  changes_.Follow(cell.tree());  // A restore or a fork may have replaced the tree. Such changes are not the entry's.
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
  CheckNodeChanges(entry, cell);
  if (command.kind() == v1::OPEN && applied.effect) refusals_.Opened(entry.at, cell, command);
  // An Acquire first grants the lock to waiters whose lock-delay has passed. Only the state after the entry then shows why a try
  // has failed.
  if (command.kind() == v1::ACQUIRE && applied.effect && command.try_only()) refusals_.CollectCauses(cell, applied.session);
}

void CauseCheckers::CheckNodeChanges(const AppliedEntry& entry, const cell::Cell& cell) {
  for (const NodeChange& change : changes_.Follow(cell.tree())) {
    CachePremiseChecker::AfterEntry(entry, cell, change, reporter_);
    for (uint32_t client = 1; client <= settings_->clients; ++client) {
      CheckersOf({ProcessName::kClient, client}).events.AfterEntry(entry, cell, change, requests_.Of(client).session);
    }
  }
}

void CauseCheckers::AfterClientStep(const ProcessStep& step) {
  ProcessCheckers& own = CheckersOf({ProcessName::kClient, step.number});
  const ClientRecord& record = requests_.Of(step.number);
  const bool is_proxy = step.number <= settings_->proxies;
  if (is_proxy) {
    own.admission.AfterStep(step);
    own.proxy.AfterStep(step);
    own.relays.AfterStep(step);
    CollectCausesFromReplay(step);
  }
  if (settings_->client_cache) own.cache.AfterStep(step, record);
  own.spares.AfterStep(step);
  const bool cached_an_answer = own.premises.AfterClientStep(step);
  own.events.AfterStep(step, record, latest_epoch_);
  const cell::Cell* const cell = replay_->CellOf(record.session);
  if (cell != nullptr) own.events.CheckKeptLocks(step, record, *cell);
  own.timers.AfterClientStep(step);
  own.silences.AfterStep(step);
  sessions_.AfterClientStep(step, cell);
  locks_.AfterClientStep(step);
  own.calls.AfterStep(step, record, cached_an_answer);
  own.session.AfterStep(step, record);
  own.survey.AfterStep(step);

  // The record is updated last, because the checkers compare the step with what was known before it.
  requests_.AfterStep(step);
}

// A replica with committed entries to apply may answer a stale read from this state in its next step, and then leave the state.
void CauseCheckers::CollectCausesFromBacklog(const replica::ServerView& view) {
  if (view.ready && view.applied < view.commit) refusals_.CollectCauses(*view.cell, SessionId());
}

// During a replica's step, the replay still has the state before the step's entries. During a proxy's step it has the newest.
void CauseCheckers::CollectCausesFromReplay(const ProcessStep& step) {
  refusals_.CollectForRefused(step, [this](SessionId session) { return replay_->CellOf(session); });
}

// ---- What applications do.

void CauseCheckers::ReplacementBegins(Time at, ProcessName client, std::vector<v1::Member> spares) {
  CheckersOf(client).spares.RoundBegins(at, std::move(spares));
}

void CauseCheckers::Answered(Time at, ProcessName client, CallId call, const v1::Outcome& outcome) {
  const ClientRecord& record = requests_.Of(client.number);
  const auto asked = record.calls.find(call);
  if (asked != record.calls.end()) CheckOutcome(at, client.number, asked->second.command, outcome);
  refusals_.Answered(at, client.number, call, outcome, replay_->CellOf(record.session));
  CheckersOf(client).spares.Answered(at, call, outcome);

  // The record is updated last, because it then forgets the call.
  requests_.Answered(client.number, call, outcome);
}

void CauseCheckers::CheckOutcome(Time at, uint32_t client, const v1::Command& command, const v1::Outcome& outcome) {
  if (command.kind() == v1::OPEN_SESSION && outcome.code() == v1::OK) {
    const cell::Cell* const cell = replay_->CellOf(SessionId(outcome.session()));
    if (cell != nullptr) sessions_.Opened(at, client, command, *cell);
  } else if (command.kind() == v1::OPEN && outcome.code() == v1::OK) {
    CheckHandleOptions(at, client, command, outcome);
  } else if (command.kind() == v1::RELEASE && outcome.code() == v1::LOCK_NOT_HELD) {
    CheckLockNotHeld(at, client, outcome);
  }
}

// ---- The class's own rules.

// The deadlines of other checkers grow with the replica's bound on leases, so a bug could gain time by raising that bound.
void CauseCheckers::CheckLongestLease(const ProcessStep& step) {
  constexpr Duration kHolderWeight = 8;                  // A session that holds a lock counts as eight [D-120].
  constexpr Duration kLeaseUnderLoadMax = 60 * kSecond;  // [D-25]
  // The replay of entries follows only one side of a fork, but a restore may continue the other.
  most_sessions_ = std::max(most_sessions_, step.server->cell->session_count());
  if (step.server->lease_max <= longest_lease_) return;
  longest_lease_ = step.server->lease_max;

  const Duration weighted_sessions = kHolderWeight * static_cast<Duration>(most_sessions_);
  const Duration needed_for_load = weighted_sessions * settings_->keepalive_spacing + settings_->margin;
  const Duration allowed = std::max(settings_->lease, std::min(needed_for_load, kLeaseUnderLoadMax));
  step.Judged("cause.limit");
  if (longest_lease_ <= allowed) return;
  step.Report("cause.limit", absl::StrCat("allows leases of ", TimeText(longest_lease_), " for ", most_sessions_, " sessions"));
}

void CauseCheckers::CheckHandleOptions(Time at, uint32_t client, const v1::Command& open, const v1::Outcome& outcome) {
  constexpr Duration kLongestLockDelay = 60 * kSecond;  // [C-36]
  const SessionId session_id = requests_.Of(client).session;
  const cell::Cell* const cell = replay_->CellOf(session_id);
  const session::Session* const session = cell == nullptr ? nullptr : cell->FindSession(session_id);
  const session::Handle* const handle =
      session == nullptr ? nullptr : session->Find(client::AtMaster(HandleId(outcome.handle())));
  if (handle == nullptr) return reporter_->NotJudged("cache.premise", "the cell no longer has the opened handle");

  reporter_->Judged("cache.premise");
  const bool asked_to_write = (open.open_flags() & v1::OPEN_WRITE) != 0;
  const bool asked_to_change_acl = (open.open_flags() & v1::OPEN_CHANGE_ACL) != 0;
  const Duration asked_delay = std::min<Duration>(open.lock_delay_ns(), kLongestLockDelay);
  if (handle->writable == asked_to_write && handle->changes_acl == asked_to_change_acl && handle->lock_delay == asked_delay)
    return;
  reporter_->Report("cache.premise", at,
                    absl::StrCat("c", client, " gets a handle on ", open.path(), " with other options than it has asked for"),
                    {Subject::Client(client)});
}

// LockLossChecker lets a client drop a lock once somebody has asked to remove the node. While the cell still counts the client as
// a holder, the client must nevertheless be able to release the lock.
void CauseCheckers::CheckLockNotHeld(Time at, uint32_t client, const v1::Outcome& outcome) {
  const ClientRecord& record = requests_.Of(client);
  const auto found = record.handles.find(outcome.handle());
  const cell::Cell* const cell = replay_->CellOf(record.session);
  if (found == record.handles.end() || !found->second.holds || cell == nullptr) return;

  const OwnedHandle& handle = found->second;
  const lock::Node* const node = cell->tree().Find(handle.instance);
  const lock::Owner owner{record.session, client::AtMaster(HandleId(outcome.handle()))};
  reporter_->Judged("cause.lock");
  if (node == nullptr || node->lock.HoldOf(owner) == nullptr) return;
  reporter_->Report("cause.lock", at, absl::StrCat("c", client, " is told that it does not hold its lock of ", handle.path),
                    {Subject::Client(client), Subject::ForkedSession(client)});
}

}  // namespace bramah::sim
