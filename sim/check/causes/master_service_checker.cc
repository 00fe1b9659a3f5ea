#include "sim/check/causes/master_service_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/time_text.h"
#include "sim/base/command_facts.h"
#include "sim/check/causes/client_requests.h"

namespace bramah::sim {

void MasterServiceChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  overdue_ = step.local > news_due_;
  FollowRequests(step);
  FollowTimer(step);
  view.phase == replica::Phase::kNone ? removals_.clear() : FollowRemovals(step);
  const bool serves = view.phase == replica::Phase::kServing && !view.hands_over;
  const Time before = std::exchange(serves_until_, serves ? view.authority_until : INT64_MIN);
  if (!serves || step.local >= before) {
    cachers_.clear();
    askers_.clear();
    return;
  }
  CheckRedirects(step);
  CheckRepetitions(step);
  FollowCachers(step);
  if (settings_->client_cache) CheckCaching(step);
  if (view.held_since != kNever) CheckHeldWrite(step);
  if (view.held_since != kNever) CheckCacheWait(step);
  writing_ = view.held_since != kNever || view.applied != view.log->last();
}

void MasterServiceChecker::FollowTimer(const ProcessStep& step) {
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired != nullptr && fired->timer == TimerId::kSessions) news_due_ = kNever;
  for (const Effects::Ref ref : step.effects.ops()) {
    const bool arms = ref.op == Effects::Op::kArm;
    if ((arms || ref.op == Effects::Op::kCancel) && step.effects.timer(ref).timer == TimerId::kSessions)
      news_due_ = arms ? step.effects.timer(ref).at : kNever;
  }
}

MasterServiceChecker::RequestKey MasterServiceChecker::KeyOf(const ProcessStep& step, const v1::Request& request) {
  return {std::get<Deliver>(step.input).conn, request.command().session(), request.id()};
}

void MasterServiceChecker::FollowRequests(const ProcessStep& step) {
  const auto* const request = step.Received<v1::Request>();
  if (request != nullptr && settings_->request_rate != 0) first_epochs_.try_emplace(KeyOf(step, *request), request->epoch());
  if (const auto* const alive = step.Received<v1::KeepAlive>()) {
    uint64_t& newest = newest_nonces_[alive->session()];
    newest = std::max(newest, alive->nonce());
  }
}

void MasterServiceChecker::CheckRedirects(const ProcessStep& step) const {
  const auto check = [&](ConnId conn, uint64_t epoch, v1::Code code) {
    if (conn != std::get<Deliver>(step.input).conn || epoch != step.server->epoch.value()) return;
    if (code != v1::NOT_MASTER && code != v1::WRONG_EPOCH) return;
    step.Report("cause.refusal", "responds " + v1::Code_Name(code) + ", although it is the master of that epoch");
  };
  if (const auto* const request = step.Received<v1::Request>()) {
    step.ForEachSent<v1::Reply>([&](ConnId to, const v1::Reply& reply) {
      if (settings_->request_rate == 0) return check(to, request->epoch(), reply.outcome().code());
      if (reply.id() != request->id() || reply.session() != request->command().session()) return;
      if (first_epochs_.at(KeyOf(step, *request)) == request->epoch()) return check(to, request->epoch(), reply.outcome().code());
      step.NotJudged("cause.refusal", "a copy of the request for another epoch may have waited for the rate limit");
    });
  } else if (const auto* const alive = step.Received<v1::KeepAlive>()) {
    step.ForEachSent<v1::KeepAliveReply>([&](ConnId to, const auto& reply) { check(to, alive->epoch(), reply.code()); });
  }
}

// While the leader lease lasts, a round is confirmed within two election timeouts. The proof may need the round after the next.
void MasterServiceChecker::CheckRepetitions(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const auto is_held = [&view](uint64_t id) { return view.LeaseOf(SessionId(id)).value_or(replica::LeaseView()).keepalive_held; };
  if (const auto* const alive = step.Received<v1::KeepAlive>(); alive != nullptr && is_held(alive->session())) {
    const ConnId conn = step.received.conn;
    Asker& asker = askers_[alive->session()];
    if (alive->nonce() < newest_nonces_.at(alive->session())) {
      step.NotJudged("cause.session", "a later KeepAlive of the session has overtaken this one");
    } else if (alive->nonce() > asker.nonce) {
      asker = {conn, alive->nonce()};
    } else if (alive->nonce() == asker.nonce && conn >= asker.conn) {
      asker = {conn, asker.nonce, conn == asker.conn ? std::min(asker.repeated_at, step.local) : step.local};
    }
  }
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId, const v1::KeepAliveReply& reply) {
    const auto asker = askers_.find(reply.session());
    if (asker == askers_.end()) return;
    if (asker->second.repeated_at != kNever) step.Judged("cause.session");
    askers_.erase(asker);
  });
  if (!std::holds_alternative<TimerFired>(step.input)) return;
  for (auto& [session, asker] : askers_) {
    if (asker.repeated_at >= step.local - 4 * settings_->election_min) continue;
    asker.repeated_at = kNever;
    if (!is_held(session)) {
      step.NotJudged("cause.session", "a repeated KeepAlive has ended with its connection or its session");
      continue;
    }
    step.Judged("cause.session");
    step.Report("cause.session", "leaves a repeated KeepAlive of " + SessionText(SessionId(session)) + " unanswered");
  }
}

void MasterServiceChecker::FollowCachers(const ProcessStep& step) {
  if (const auto* const down = std::get_if<ConnDown>(&step.input))
    std::erase_if(cachers_, [down](const auto& cacher) { return cacher.second.conn == down->conn; });
  if (const auto* const deliver = std::get_if<Deliver>(&step.input)) {
    const Message message = Unwrapped(deliver->message);
    const auto* const alive = message.As<v1::KeepAlive>();
    const auto* const request = message.As<v1::Request>();
    const uint64_t of_request = request != nullptr ? request->command().session() : 0;
    const auto cacher = cachers_.find(alive != nullptr ? alive->session() : of_request);
    // An Acquire invalidates its own session's cache, and may then wait unseen.
    const bool acquires = request != nullptr && request->command().kind() == v1::ACQUIRE;
    if (cacher != cachers_.end() && (cacher->second.conn != deliver->conn || acquires)) {
      cachers_.erase(cacher);
    } else if (cacher != cachers_.end() && alive != nullptr && alive->nonce() > cacher->second.nonce) {
      cacher->second.settled = true;
    }
  }
  step.ForEachSent<v1::KeepAliveReply>([&](ConnId conn, const v1::KeepAliveReply& reply) {
    cachers_[reply.session()] = {reply.code() == v1::OK ? conn : ConnId(), reply.nonce(), false};
  });
  for (const CoreEvent& event : step.effects.events()) {
    const bool ends = event.kind == CoreEvent::kSessionClosing || Is(event.command, Fact::kEndsSession);
    if (ends) cachers_.erase(event.session.value());
  }
}

bool MasterServiceChecker::IsSettled(const ProcessStep& step, uint64_t session) const {
  const auto cacher = cachers_.find(session);
  return !writing_ && cacher != cachers_.end() && cacher->second.settled &&
         cacher->second.conn == std::get<Deliver>(step.input).conn;
}

// In each of these cases an invalidation may be waiting unseen, while the KeepAlive is still held.
void MasterServiceChecker::JudgeCaching(const ProcessStep& step, bool allowed, const std::string& otherwise) const {
  if (allowed) return step.Judged("cause.feature");
  if (settings_->quorum_reads) return step.NotJudged("cause.feature", "an invalidation may wait for a quorum round");
  if (settings_->session_cache_max != 0) return step.NotJudged("cause.feature", "the session's cache may be full");
  if (overdue_) return step.NotJudged("cause.feature", "the master's timer is overdue");
  step.Judged("cause.feature");
  step.Report("cause.feature", otherwise);
}

void MasterServiceChecker::CheckCaching(const ProcessStep& step) const {
  const auto* const ping = step.Received<v1::Ping>();
  if (ping != nullptr && ping->epoch() == step.server->epoch.value() && IsSettled(step, ping->session())) {
    step.ForEachSent<v1::Ping>([&](ConnId, const v1::Ping& pong) {
      JudgeCaching(step, pong.cache_ns() > 0, "grants no cache lease to " + SessionText(SessionId(ping->session())));
    });
  }
  const auto* const request = step.Received<v1::Request>();
  if (request == nullptr || !IsSettled(step, request->command().session())) return;
  const v1::Command& read = request->command();
  if (!Is(read.kind(), Fact::kQuestion) || !read.sequencer().empty()) return;
  if (ThroughHandle(read.kind()) != v1::GET_CONTENTS || read.with_stat())
    return step.NotJudged("cause.feature", "an Acquire may be waiting unseen for what the read shows");
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const bool answers = reply.id() == request->id() && reply.session() == read.session() && reply.outcome().code() == v1::OK;
    if (!answers) return;
    const bool writes = step.Has(CoreEvent::kEntryAppended) || step.Has(CoreEvent::kWriteHeld);
    if (reply.classes() == 0 && writes) return step.NotJudged("cause.feature", "a delayed write has begun in the same step");
    JudgeCaching(step, reply.classes() != 0,
                 "does not let " + SessionText(SessionId(read.session())) + " cache a read, although no write is under way");
  });
}

// The end of a session removes the nodes that it owns. It has the seq 0 here.
void MasterServiceChecker::FollowRemovals(const ProcessStep& step) {
  if (!removals_.empty()) removing_at_ = step.local;
  bool repeated = false;
  if (const auto* const request = Unwrapped(step.received.message).As<v1::Request>()) {
    const v1::Command& command = request->command();
    const bool removes = Is(command.kind(), Fact::kRemovesNode) || Is(command.kind(), Fact::kEndsSession);
    if ((removes || command.kind() == v1::BATCH) && request->epoch() == step.server->epoch.value())
      repeated = !removals_.insert_or_assign({command.session(), command.seq()}, request->id()).second;
  }
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind == CoreEvent::kSessionClosing) removals_[{event.session.value(), 0}] = 0;
    if (event.kind == CoreEvent::kApplied && event.seq && event.code != v1::RECHECK)
      removals_.erase({event.session.value(), event.seq.value()});
    if (event.kind == CoreEvent::kApplied && Is(event.command, Fact::kEndsSession) && event.code == v1::OK)
      removals_.erase({event.session.value(), 0});
  }
  if (removals_.empty()) return;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const v1::Code code = reply.outcome().code();
    if (code == v1::WRONG_EPOCH) return;                                                   // That answers an older copy.
    if (repeated && (code == v1::SESSION_CLOSING || code == v1::SESSION_EXPIRED)) return;  // The first copy goes on waiting.
    const auto is_answered = [&reply](const auto& removal) {
      return removal.first.first == reply.session() && removal.second == reply.id();
    };
    std::erase_if(removals_, is_answered);
  });
}

// A cache lease ends with the leader lease, within an election timeout.
void MasterServiceChecker::CheckCacheWait(const ProcessStep& step) const {
  const cell::Cell& cell = *step.server->cell;
  const Duration waited = std::min(step.local, news_due_) - step.server->held_since;
  const Duration bound = settings_->election_min * 3 / 2;
  if (waited <= bound) return step.Judged("cache.write_wait");
  if (overdue_) return step.NotJudged("cache.write_wait", "the master's timer is overdue");
  if (std::ranges::any_of(cell.Sessions(), [&cell](SessionId session) { return cell.Caches(session); }))
    return step.NotJudged("cache.write_wait", "a client caches by its session, so only the bound of a session lease holds");
  if (!removals_.empty() || std::min(step.local, news_due_) - bound <= removing_at_)
    return step.NotJudged("cache.write_wait",
                          "the write may wait for or behind a removal, which outwaits the holders of its lock");
  step.Judged("cache.write_wait");
  step.Report("cache.write_wait", "holds a write for " + TimeText(waited) + ", longer than any cache lease");
}

void MasterServiceChecker::CheckHeldWrite(const ProcessStep& step) const {
  const auto may_owe = [this](SessionId session) {
    const auto cacher = cachers_.find(session.value());
    return cacher == cachers_.end() || !cacher->second.settled;
  };
  // The timer that sends the invalidations is armed after the last of the messages that were read together.
  const bool begins = step.server->held_since == step.local || step.Has(CoreEvent::kWriteHeld);
  const bool caused = news_due_ <= step.local || std::ranges::any_of(step.server->cell->Sessions(), may_owe);
  if (!caused && begins)
    return step.NotJudged("cause.feature", "the invalidations of a write that was just held are not sent yet");
  if (!caused && settings_->proxies > 0) return step.NotJudged("cause.feature", "a proxy may owe an acknowledgement");
  JudgeCaching(step, caused, "holds a write, although all sessions have acknowledged their invalidations");
}

}  // namespace bramah::sim
