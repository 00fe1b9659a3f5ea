#include "sim/check/causes/session_loss_checker.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::sim {
namespace {

// [D-57]
constexpr Duration kIdleSessionEnd = 60 * kSecond;

}  // namespace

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
  return found != nullptr && found->lease() != 0 ? found->lease() : settings_->lease;
}

void SessionLossChecker::ReplicaBooted(Time at, uint32_t replica) {
  if (settings_->superuser_until > 0 && at >= settings_->superuser_until) without_superuser_.insert(replica);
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

void SessionLossChecker::AfterReplicaStep(const ProcessStep& step) {
  if (without_superuser_.contains(step.number) && step.Has(CoreEvent::kMasterRecovering)) CheckSuperusers(step);
  Mastership& master = masters_[step.number];
  const auto keep = [&master](SessionId session, Time until) {
    Time& kept = master.keeps_until.try_emplace(session, until).first->second;
    kept = std::max(kept, until);
  };
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kMasterRecovering) master = {step.local, {}, event.epoch};
    if (event.kind == CoreEvent::kSessionClosing) CheckClosing(step, event.session);
    const bool created = event.kind == CoreEvent::kApplied && event.command == v1::CREATE_SESSION && event.effect;
    if (created) keep(event.session, step.local + LeaseOf(step, event.session));
  }
  if (step.server->phase == replica::Phase::kNone) return;
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId, const v1::KeepAliveReply& reply) {
    if (reply.code() != v1::OK) return;
    const SessionId session(reply.session());
    if (reply.lease_ns() > 0) keep(session, step.local + reply.lease_ns());
    // A KeepAlive that leaves nothing unacknowledged earns a whole lease.
    if (reply.items().empty()) keep(session, step.local - reply.hold_ns() + LeaseOf(step, session));
  });
}

void SessionLossChecker::CheckClosing(const ProcessStep& step, SessionId session) {
  if (step.server->cell->zookeeper() != nullptr && !step.server->cell->HasSession(session)) return;  // zk.session checks it
  reporter_->Judged("cause.session");
  const bool first = closed_.insert(session).second;
  if (requests_->IsEndAsked(session)) return;
  const Mastership& master = masters_[step.number];
  const Duration lease = LeaseOf(step, session);
  Time until = master.began + lease;
  if (const auto kept = master.keeps_until.find(session); kept != master.keeps_until.end()) until = std::max(until, kept->second);
  if (step.local < until) {
    return step.Report("cause.session", absl::StrCat("closes ", SessionText(session), " unasked, ", TimeText(until - step.local),
                                                     " before its lease ends"));
  }
  const uint32_t client = requests_->ClientOf(session);
  // The last eighth of a lease is not counted, because a new master's own arrival is no disruption.
  if (client == 0 || disrupted_(client) >= step.at - lease * 7 / 8) return;
  if (std::ranges::any_of(masters_, [&master](const Mastership& other) { return other.epoch > master.epoch; })) {
    if (first) closed_.erase(session);  // Neither the cell nor the client may act on it.
    return reporter_->NotJudged("cause.session", "a deposed master misses the KeepAlives that go to its successor");
  }
  reporter_->Report("cause.session", step.at,
                    absl::StrCat("r", step.number, " closes ", SessionText(session), ", although nothing has kept c", client,
                                 " from it for ", TimeText(step.at - disrupted_(client))),
                    {Subject::Replica(step.number), Subject::Client(client)});
}

void SessionLossChecker::Applied(Time at, const v1::Command& command, size_t ended) {
  const SessionId session(command.session());
  const bool caused = command.kind() == v1::EXPIRE_SESSION ? closed_.contains(session)
                                                           : command.kind() == v1::END_SESSION && requests_->IsEndAsked(session);
  reporter_->Judged("cause.session");
  if (ended <= (caused ? 1U : 0U)) return;
  reporter_->Report("cause.session", at,
                    absl::StrCat(v1::CommandKind_Name(command.kind()), " of ", SessionText(session),
                                 " ends a session that no client gave up and no master closed"));
}

void SessionLossChecker::AfterClientStep(const ProcessStep& step, const cell::Cell* cell) {
  const ClientRecord& record = requests_->Of(step.number);
  if (step.Has(CoreEvent::kSessionJeopardy)) CheckJeopardy(step);
  bool gives_up = step.Has(CoreEvent::kSessionEnded) && cell != nullptr && cell->HasSession(record.session);
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    const v1::Command& command = request.command();
    gives_up = gives_up || (command.kind() == v1::END_SESSION && command.session() == record.session.value());
  });
  if (gives_up && !record.ending) CheckGivingUp(step);
  LocalLease& lease = leases_[step.number];
  if (step.client->lease_end > lease.end) lease.asked_at = std::exchange(lease.renewed_at, step.at);
  lease.end = step.client->lease_end;
  lease.length = step.client->lease_length;
}

// The plan's clocks are a cause too, if they can use up half of the margin: of a hold and a lease, a client deducts 2 rho and may
// lose 2 rho more to drift [L2].
void SessionLossChecker::CheckJeopardy(const ProcessStep& step) {
  const SessionId session = requests_->Of(step.number).session;
  const LocalLease& lease = leases_[step.number];
  const bool asked = requests_->IsEndAsked(session) || closed_.contains(session) || std::holds_alternative<ClockRate>(step.input);
  const bool disrupted = disrupted_(step.number) >= std::min(lease.asked_at, step.at - lease.length);
  const bool drifts = 2 * lease.length / kMillion * 4 * settings_->rho_ppm > settings_->margin_min / 2;
  if (!asked && !disrupted && drifts && step.local >= lease.end)
    return reporter_->NotJudged("cause.timeout", "the bound on drift can use up the margin of a lease");
  reporter_->Judged("cause.timeout");
  if (asked) return;
  if (step.local < lease.end) {
    step.Report("cause.timeout", absl::StrCat("goes into jeopardy ", TimeText(lease.end - step.local), " before its lease ends"));
  } else if (!disrupted) {
    step.Report("cause.timeout", absl::StrCat("goes into jeopardy, although nothing has kept it from the master for ",
                                              TimeText(step.at - disrupted_(step.number))));
  }
}

void SessionLossChecker::CheckGivingUp(const ProcessStep& step) {
  const ClientRecord& record = requests_->Of(step.number);
  const LocalLease& lease = leases_[step.number];
  const auto usable = [](const auto& handle) { return !handle.second.poisoned; };
  const bool idle = step.local - record.used_at >= kIdleSessionEnd &&
                    std::none_of(record.handles.begin(), record.handles.end(), usable) &&
                    step.client->state == client::SessionState::kActive;
  const bool closing = requests_->IsEndAsked(record.session) || closed_.contains(record.session);
  const bool lost = step.local >= lease.end + settings_->grace &&
                    (closing || disrupted_(step.number) >= std::min(lease.asked_at, step.at - settings_->grace - lease.length));
  reporter_->Judged("cause.session");
  if (!idle && !lost) {
    step.Report("cause.session", absl::StrCat("gives up ", SessionText(record.session),
                                              ", which is not idle and was not cut off for its grace period"));
  }
  requests_->AskEnd(step.number);
}

void SessionLossChecker::Opened(Time at, uint32_t client, const v1::Command& open, const cell::Cell& cell) {
  if (open.takes_over() == 0) return;
  reporter_->Judged("cause.feature");
  if (!cell.HasSession(SessionId(open.takes_over()))) return;
  reporter_->Report("cause.feature", at,
                    absl::StrCat("c", client, " has a new session, but the one that it takes over has not ended"),
                    {Subject::Client(client), Subject::ForkedSession(client)});
}

}  // namespace bramah::sim
