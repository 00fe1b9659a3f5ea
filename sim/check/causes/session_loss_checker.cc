#include "sim/check/causes/session_loss_checker.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::sim {
namespace {

// The library may end a session that has had no handle and no call for this long [D-57].
constexpr Duration kIdleSessionEnd = 60 * kSecond;

// Returns whether the client's step abandons `session` while the cell still has it, or asks the master to end it.
bool GivesUpSession(const ProcessStep& step, SessionId session, const cell::Cell* cell) {
  if (step.Has(CoreEvent::kSessionEnded) && cell != nullptr && cell->HasSession(session)) return true;
  bool sends_end = false;
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    const v1::Command& command = request.command();
    if (command.kind() == v1::END_SESSION && command.session() == session.value()) sends_end = true;
  });
  return sends_end;
}

// Returns whether the client's session is active, has no usable handle, and has not been used for kIdleSessionEnd.
bool HasIdleSession(const ProcessStep& step, const ClientRecord& record) {
  if (step.client->state != client::SessionState::kActive) return false;
  if (step.local - record.used_at < kIdleSessionEnd) return false;
  return std::ranges::all_of(record.handles, [](const auto& id_and_handle) { return id_and_handle.second.poisoned; });
}

}  // namespace

void SessionLossChecker::Mastership::MustKeep(SessionId session, Time until) {
  Time& kept_until = keeps_until.try_emplace(session, until).first->second;
  kept_until = std::max(kept_until, until);
}

Time SessionLossChecker::Mastership::EarliestClosing(SessionId session, Duration lease) const {
  // A new master owes each session a whole lease, because it does not know what its predecessor has granted.
  const Time first_lease_end = began + lease;
  const auto kept = keeps_until.find(session);
  return kept == keeps_until.end() ? first_lease_end : std::max(first_lease_end, kept->second);
}

SessionLossChecker::SessionLossChecker(const CauseSettings* settings, ClientRequests* requests, LastDisruption disrupted,
                                       Reporter* reporter)
    : settings_(settings),
      requests_(requests),
      disrupted_(std::move(disrupted)),
      reporter_(reporter),
      masters_(settings->replicas + 1),
      leases_(settings->clients + 1) {}

Duration SessionLossChecker::LeaseOf(const ProcessStep& step, SessionId session) const {
  const auto* const found = step.server->cell->FindSession(session);
  const bool has_chosen_lease = found != nullptr && found->lease() != 0;
  return has_chosen_lease ? found->lease() : settings_->lease;
}

bool SessionLossChecker::IsEnding(SessionId session) const { return requests_->IsEndAsked(session) || closed_.contains(session); }

bool SessionLossChecker::IsDeposed(const Mastership& master) const {
  return std::ranges::any_of(masters_, [&master](const Mastership& other) { return other.epoch > master.epoch; });
}

void SessionLossChecker::ReplicaBooted(Time at, uint32_t replica) {
  if (settings_->superuser_until > 0 && at >= settings_->superuser_until) without_superuser_.insert(replica);
}

void SessionLossChecker::AfterReplicaStep(const ProcessStep& step) {
  if (without_superuser_.contains(step.number) && step.Has(CoreEvent::kMasterRecovering)) CheckSuperusers(step);
  Mastership& master = masters_[step.number];
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kMasterRecovering) master = {.began = step.local, .keeps_until = {}, .epoch = event.epoch};
    if (event.kind == CoreEvent::kSessionClosing) CheckClosing(step, event.session);
    const bool creates_session = event.kind == CoreEvent::kApplied && event.command == v1::CREATE_SESSION && event.effect;
    if (creates_session) master.MustKeep(event.session, step.local + LeaseOf(step, event.session));
  }
  if (step.server->phase != replica::Phase::kNone) RecordRenewals(step);
}

void SessionLossChecker::CheckSuperusers(const ProcessStep& step) {
  for (const SessionId id : step.server->cell->Sessions()) {
    if (!step.server->cell->FindSession(id)->Is(session::Session::kSuperuser)) continue;
    requests_->Demote(id);
    reporter_->Judged("acl.enforced");
    const auto closes = [id](const CoreEvent& event) { return event.kind == CoreEvent::kSessionClosing && event.session == id; };
    const auto events = step.effects.events();
    if (std::any_of(events.begin(), events.end(), closes)) continue;
    step.Report("acl.enforced", "has no superuser, but leaves those rights to " + SessionText(id));
  }
}

void SessionLossChecker::RecordRenewals(const ProcessStep& step) {
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId, const v1::KeepAliveReply& reply) {
    if (reply.code() != v1::OK) return;
    Mastership& master = masters_[step.number];
    const SessionId session(reply.session());
    if (reply.lease_ns() > 0) master.MustKeep(session, step.local + reply.lease_ns());
    // A KeepAlive that leaves nothing unacknowledged earns a whole lease from its arrival.
    if (reply.items().empty()) {
      const Time arrived_at = step.local - reply.hold_ns();
      master.MustKeep(session, arrived_at + LeaseOf(step, session));
    }
  });
}

void SessionLossChecker::CheckClosing(const ProcessStep& step, SessionId session) {
  const bool is_zookeeper_session = step.server->cell->zookeeper() != nullptr && !step.server->cell->HasSession(session);
  if (is_zookeeper_session) return;
  reporter_->Judged("cause.session");
  const bool is_first_closing = closed_.insert(session).second;
  if (requests_->IsEndAsked(session)) return;

  const Mastership& master = masters_[step.number];
  const Duration lease = LeaseOf(step, session);
  const Time earliest = master.EarliestClosing(session, lease);
  if (step.local < earliest) {
    step.Report("cause.session", absl::StrCat("closes ", SessionText(session), " unasked, ", TimeText(earliest - step.local),
                                              " before its lease ends"));
    return;
  }

  const uint32_t client = requests_->ClientOf(session);
  if (client == 0) return;
  // A disruption counts only in the last seven eighths of the lease. A new master's lease begins when the election ends, and
  // that election does not explain why the client stays silent afterwards.
  const Time disruptions_count_from = step.at - lease * 7 / 8;
  if (disrupted_(client) >= disruptions_count_from) return;
  if (IsDeposed(master)) {
    // The closing is harmless, but it is no cause for an expiry or a jeopardy later.
    if (is_first_closing) closed_.erase(session);
    reporter_->NotJudged("cause.session", "a deposed master misses the KeepAlives that go to its successor");
    return;
  }
  reporter_->Report("cause.session", step.at,
                    absl::StrCat("r", step.number, " closes ", SessionText(session), ", although nothing has kept c", client,
                                 " from it for ", TimeText(step.at - disrupted_(client))),
                    {Subject::Replica(step.number), Subject::Client(client)});
}

void SessionLossChecker::Applied(Time at, const v1::Command& command, size_t ended) {
  const SessionId session(command.session());
  const bool expires_closed_session = command.kind() == v1::EXPIRE_SESSION && closed_.contains(session);
  const bool ends_on_request = command.kind() == v1::END_SESSION && requests_->IsEndAsked(session);
  const size_t may_end = expires_closed_session || ends_on_request ? 1 : 0;
  reporter_->Judged("cause.session");
  if (ended <= may_end) return;
  reporter_->Report("cause.session", at,
                    absl::StrCat(v1::CommandKind_Name(command.kind()), " of ", SessionText(session),
                                 " ends a session that no client gave up and no master closed"));
}

void SessionLossChecker::AfterClientStep(const ProcessStep& step, const cell::Cell* cell) {
  const ClientRecord& record = requests_->Of(step.number);
  if (step.Has(CoreEvent::kSessionJeopardy)) CheckJeopardy(step);
  if (!record.ending && GivesUpSession(step, record.session, cell)) CheckGivingUp(step);

  LocalLease& lease = leases_[step.number];
  if (step.client->lease_end > lease.end) {
    lease.asked_at = lease.renewed_at;
    lease.renewed_at = step.at;
  }
  lease.end = step.client->lease_end;
  lease.length = step.client->lease_length;
}

// The master's hold of a KeepAlive and the lease that follows last up to two leases together. A client deducts 2 rho of that
// time, and may lose 2 rho more to real drift [L2]. Drift counts as a cause if this loss exceeds half of the margin for a
// renewal.
bool SessionLossChecker::DriftCanUseUpMargin(Duration lease_length) const {
  const Duration hold_and_lease = 2 * lease_length;
  const Duration lost_to_drift = hold_and_lease / kMillion * 4 * settings_->rho_ppm;
  return lost_to_drift > settings_->margin_min / 2;
}

void SessionLossChecker::CheckJeopardy(const ProcessStep& step) {
  const SessionId session = requests_->Of(step.number).session;
  const LocalLease& lease = leases_[step.number];
  const bool is_expected = IsEnding(session) || std::holds_alternative<ClockRate>(step.input);
  const Time disruptions_count_from = std::min(lease.asked_at, step.at - lease.length);
  const bool was_disrupted = disrupted_(step.number) >= disruptions_count_from;
  const bool lease_has_ended = step.local >= lease.end;
  if (!is_expected && !was_disrupted && lease_has_ended && DriftCanUseUpMargin(lease.length)) {
    reporter_->NotJudged("cause.timeout", "the bound on drift can use up the margin of a lease");
    return;
  }
  reporter_->Judged("cause.timeout");
  if (is_expected) return;
  if (!lease_has_ended) {
    step.Report("cause.timeout", absl::StrCat("goes into jeopardy ", TimeText(lease.end - step.local), " before its lease ends"));
  } else if (!was_disrupted) {
    step.Report("cause.timeout", absl::StrCat("goes into jeopardy, although nothing has kept it from the master for ",
                                              TimeText(step.at - disrupted_(step.number))));
  }
}

void SessionLossChecker::CheckGivingUp(const ProcessStep& step) {
  const ClientRecord& record = requests_->Of(step.number);
  const LocalLease& lease = leases_[step.number];
  const bool grace_has_ended = step.local >= lease.end + settings_->grace;
  const Time disruptions_count_from = std::min(lease.asked_at, step.at - settings_->grace - lease.length);
  const bool is_lost = grace_has_ended && (IsEnding(record.session) || disrupted_(step.number) >= disruptions_count_from);
  reporter_->Judged("cause.session");
  if (!is_lost && !HasIdleSession(step, record)) {
    step.Report("cause.session", absl::StrCat("gives up ", SessionText(record.session),
                                              ", which is not idle and was not cut off for its grace period"));
  }
  requests_->AskEnd(step.number);
}

void SessionLossChecker::Opened(Time at, uint32_t client, const v1::Command& open, const cell::Cell& cell) {
  if (open.takes_over() == 0) return;
  reporter_->Judged("cause.feature");
  if (!cell.HasSession(SessionId(open.takes_over()))) return;
  reporter_->Report("cause.feature/takeover_ends_former", at,
                    absl::StrCat("c", client, " has a new session, but the one that it takes over has not ended"),
                    {Subject::Client(client), Subject::ForkedSession(client)});
}

}  // namespace bramah::sim
