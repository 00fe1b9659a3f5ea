#include "sim/check/causes/master_service_checker.h"

#include <algorithm>
#include <variant>

#include "core/base/time_text.h"
#include "sim/base/command_facts.h"
#include "sim/check/causes/client_requests.h"

namespace bramah::sim {

void MasterServiceChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  timer_overdue_ = step.local > timer_due_;
  if (timer_overdue_ && step.local - timer_due_ > settings_->election_min / 2) stalled_until_ = step.local;
  FollowRequests(step);
  FollowTimer(step);
  if (view.phase == replica::Phase::kNone) {
    removals_.clear();
  } else {
    FollowRemovals(step);
  }

  // The rules apply only if the master served with a leader lease when the step began, and still serves.
  const bool served = step.local < serves_until_;
  const bool serves = view.phase == replica::Phase::kServing && !view.hands_over;
  serves_until_ = serves ? view.authority_until : INT64_MIN;
  if (!served || !serves) {
    renewals_.clear();
    return;
  }

  CheckRedirects(step);
  FollowRenewals(step);
  if (settings_->client_cache) {
    if (const auto* const ping = step.Received<v1::Ping>()) CheckCacheLease(step, *ping);
    if (const auto* const request = step.Received<v1::Request>()) CheckCacheableRead(step, *request);
  }
  const bool holds_write = view.held_since != kNever;
  if (holds_write) {
    CheckHeldWrite(step);
    CheckWriteWait(step);
  }
  writing_ = holds_write || view.applied != view.log->last();
}

void MasterServiceChecker::FollowRequests(const ProcessStep& step) {
  const auto* const request = step.Received<v1::Request>();
  if (request != nullptr && settings_->request_rate != 0) first_epochs_.try_emplace(KeyOf(step, *request), request->epoch());
}

void MasterServiceChecker::FollowTimer(const ProcessStep& step) {
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired != nullptr && fired->timer == TimerId::kSessions) timer_due_ = kNever;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kArm && ref.op != Effects::Op::kCancel) continue;
    if (step.effects.timer(ref).timer != TimerId::kSessions) continue;
    timer_due_ = ref.op == Effects::Op::kArm ? step.effects.timer(ref).at : kNever;
  }
}

// ---- cause.refusal

MasterServiceChecker::RequestKey MasterServiceChecker::KeyOf(const ProcessStep& step, const v1::Request& request) {
  return {step.received.conn, request.command().session(), request.id()};
}

void MasterServiceChecker::CheckRedirects(const ProcessStep& step) const {
  if (const auto* const request = step.Received<v1::Request>()) {
    step.ForEachSent<v1::Reply>([&](ConnId to, const v1::Reply& reply) {
      // Under a rate limit, the step may also answer requests that were delayed.
      if (settings_->request_rate != 0) {
        if (reply.id() != request->id() || reply.session() != request->command().session()) return;
        if (first_epochs_.at(KeyOf(step, *request)) != request->epoch()) {
          return step.NotJudged("cause.refusal", "a copy of the request for another epoch may have waited for the rate limit");
        }
      }
      CheckNotRedirected(step, to, request->epoch(), reply.outcome().code());
    });
  } else if (const auto* const keep_alive = step.Received<v1::KeepAlive>()) {
    step.ForEachSent<v1::KeepAliveReply>(
        [&](ConnId to, const v1::KeepAliveReply& reply) { CheckNotRedirected(step, to, keep_alive->epoch(), reply.code()); });
  }
}

void MasterServiceChecker::CheckNotRedirected(const ProcessStep& step, ConnId to, uint64_t epoch, v1::Code code) {
  if (to != step.received.conn || epoch != step.server->epoch.value()) return;
  if (code != v1::NOT_MASTER && code != v1::WRONG_EPOCH) return;
  step.Report("cause.refusal", "responds " + v1::Code_Name(code) + ", although it is the master of that epoch");
}

// ---- cause.feature

void MasterServiceChecker::FollowRenewals(const ProcessStep& step) {
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    std::erase_if(renewals_, [down](const auto& renewal) { return renewal.second.conn == down->conn; });
  }
  if (std::holds_alternative<Deliver>(step.input)) FollowSettling(step.received);
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId conn, const v1::KeepAliveReply& reply) {
    renewals_[reply.session()] = {.conn = reply.code() == v1::OK ? conn : ConnId(), .nonce = reply.nonce(), .settled = false};
  });
  for (const CoreEvent& event : step.effects.events()) {
    const bool ends = event.kind == CoreEvent::kSessionClosing || Is(event.command, Fact::kEndsSession);
    if (ends) renewals_.erase(event.session.value());
  }
}

void MasterServiceChecker::FollowSettling(const Transmission& received) {
  const Message message = Unwrapped(received.message);
  const auto* const keep_alive = message.As<v1::KeepAlive>();
  const auto* const request = message.As<v1::Request>();
  uint64_t session = 0;
  if (keep_alive != nullptr) session = keep_alive->session();
  if (request != nullptr) session = request->command().session();
  const auto renewal = renewals_.find(session);
  if (renewal == renewals_.end()) return;

  const bool moved = renewal->second.conn != received.conn;
  // An Acquire invalidates its own session's cache, and may then wait unseen.
  const bool acquires = request != nullptr && request->command().kind() == v1::ACQUIRE;
  if (moved || acquires) {
    renewals_.erase(renewal);
  } else if (keep_alive != nullptr && keep_alive->nonce() > renewal->second.nonce) {
    renewal->second.settled = true;
  }
}

bool MasterServiceChecker::IsSettled(const ProcessStep& step, uint64_t session) const {
  if (writing_) return false;
  const auto renewal = renewals_.find(session);
  return renewal != renewals_.end() && renewal->second.settled && renewal->second.conn == step.received.conn;
}

void MasterServiceChecker::JudgeCaching(const ProcessStep& step, bool kept, std::string_view clause,
                                        const std::string& message) const {
  if (kept) return step.Judged("cause.feature");
  // In each of these three cases an invalidation may be waiting unseen, while the master still holds the KeepAlive.
  if (settings_->quorum_reads) return step.NotJudged("cause.feature", "an invalidation may wait for a quorum round");
  if (settings_->session_cache_max != 0) return step.NotJudged("cause.feature", "the session's cache may be full");
  if (timer_overdue_) return step.NotJudged("cause.feature", "the master's timer is overdue");
  step.Judged("cause.feature");
  step.Report(clause, message);
}

void MasterServiceChecker::CheckCacheLease(const ProcessStep& step, const v1::Ping& ping) const {
  if (ping.epoch() != step.server->epoch.value() || !IsSettled(step, ping.session())) return;
  step.ForEachSent<v1::Ping>([&](ConnId, const v1::Ping& response) {
    JudgeCaching(step, /*kept=*/response.cache_ns() > 0, "cause.feature/cache_lease",
                 "grants no cache lease to " + SessionText(SessionId(ping.session())));
  });
}

void MasterServiceChecker::CheckCacheableRead(const ProcessStep& step, const v1::Request& request) const {
  const v1::Command& read = request.command();
  if (!IsSettled(step, read.session())) return;
  const bool is_read = Is(read.kind(), Fact::kQuestion);
  if (!is_read || !read.sequencer().empty()) return;
  const bool shows_only_contents = ThroughHandle(read.kind()) == v1::GET_CONTENTS && !read.with_stat();
  if (!shows_only_contents) return step.NotJudged("cause.feature", "an Acquire may be waiting unseen for what the read shows");

  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const bool answers = reply.id() == request.id() && reply.session() == read.session() && reply.outcome().code() == v1::OK;
    if (!answers) return;
    const bool cacheable = reply.classes() != 0;
    const bool write_begins = step.Has(CoreEvent::kEntryAppended) || step.Has(CoreEvent::kWriteHeld);
    if (!cacheable && write_begins) return step.NotJudged("cause.feature", "a delayed write has begun in the same step");
    JudgeCaching(step, /*kept=*/cacheable, "cause.feature/cacheable_read",
                 "does not let " + SessionText(SessionId(read.session())) + " cache a read, although no write is under way");
  });
}

void MasterServiceChecker::CheckHeldWrite(const ProcessStep& step) const {
  const auto may_owe_acknowledgement = [this](SessionId session) {
    const auto renewal = renewals_.find(session.value());
    return renewal == renewals_.end() || !renewal->second.settled;
  };
  const bool invalidations_due = timer_due_ <= step.local;
  const bool has_cause = invalidations_due || std::ranges::any_of(step.server->cell->Sessions(), may_owe_acknowledgement);
  if (!has_cause) {
    // The timer that sends the invalidations is armed only after the last of the messages that were read together.
    const bool just_held = step.server->held_since == step.local || step.Has(CoreEvent::kWriteHeld);
    if (just_held) return step.NotJudged("cause.feature", "the invalidations of a write that was just held are not sent yet");
    if (settings_->proxies > 0) return step.NotJudged("cause.feature", "a proxy may owe an acknowledgement");
  }
  JudgeCaching(step, /*kept=*/has_cause, "cause.feature/held_write",
               "holds a write, although all sessions have acknowledged their invalidations");
}

// ---- cache.write_wait

void MasterServiceChecker::FollowRemovals(const ProcessStep& step) {
  if (!removals_.empty()) removing_at_ = step.local;
  const bool repeated = NoteRemovalRequest(step);
  for (const CoreEvent& event : step.effects.events()) {
    // The end of a session removes the nodes that the session owns.
    const RemovalKey end_of_session{event.session.value(), 0};
    if (event.kind == CoreEvent::kSessionClosing) removals_[end_of_session] = 0;
    if (event.kind != CoreEvent::kApplied) continue;
    if (event.seq && event.code != v1::RECHECK) removals_.erase({event.session.value(), event.seq.value()});
    if (Is(event.command, Fact::kEndsSession) && event.code == v1::OK) removals_.erase(end_of_session);
  }

  if (removals_.empty()) return;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const v1::Code code = reply.outcome().code();
    const bool answers_older_copy = code == v1::WRONG_EPOCH;
    const bool first_copy_waits_on = repeated && (code == v1::SESSION_CLOSING || code == v1::SESSION_EXPIRED);
    if (answers_older_copy || first_copy_waits_on) return;
    std::erase_if(removals_, [&reply](const auto& removal) {
      const auto& [key, request_id] = removal;
      return key.session == reply.session() && request_id == reply.id();
    });
  });
}

bool MasterServiceChecker::NoteRemovalRequest(const ProcessStep& step) {
  const auto* const request = Unwrapped(step.received.message).As<v1::Request>();
  if (request == nullptr || request->epoch() != step.server->epoch.value()) return false;
  const v1::Command& command = request->command();
  const v1::CommandKind kind = command.kind();
  const bool may_remove = Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kEndsSession) || kind == v1::BATCH;
  if (!may_remove) return false;
  const bool is_new = removals_.insert_or_assign({command.session(), command.seq()}, request->id()).second;
  return !is_new;
}

void MasterServiceChecker::CheckWriteWait(const ProcessStep& step) const {
  const cell::Cell& cell = *step.server->cell;
  // A cache lease ends with the leader lease, within an election timeout.
  const Duration allowed = settings_->election_min * 3 / 2;
  // The time after the master's timer was due does not count, and a master that has stalled sends its invalidations only then.
  const Time waited_until = std::min(step.local, timer_due_);
  const Duration waited = waited_until - std::max(step.server->held_since, stalled_until_);
  if (waited <= allowed) return step.Judged("cache.write_wait");

  if (timer_overdue_) return step.NotJudged("cache.write_wait", "the master's timer is overdue");
  if (std::ranges::any_of(cell.Sessions(), [&cell](SessionId session) { return cell.Caches(session); })) {
    return step.NotJudged("cache.write_wait", "a client caches by its session, so only the bound of a session lease holds");
  }
  const bool recent_removal = !removals_.empty() || waited_until - allowed <= removing_at_;
  if (recent_removal) {
    return step.NotJudged("cache.write_wait",
                          "the write may wait for or behind a removal, which outwaits the holders of its lock");
  }
  step.Judged("cache.write_wait");
  step.Report("cache.write_wait", "holds a write for " + TimeText(waited) + ", longer than any cache lease");
}

}  // namespace bramah::sim
