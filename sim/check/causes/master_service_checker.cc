#include "sim/check/causes/master_service_checker.h"

#include <utility>
#include <variant>

#include "sim/base/command_facts.h"
#include "sim/check/causes/client_requests.h"

namespace bramah::sim {

void MasterServiceChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  // On a busy processor an invalidation can wait for its timer, while the KeepAlive is still held.
  writing_ = writing_ || step.local > news_due_;
  FollowTimer(step);
  const bool serves = view.phase == replica::Phase::kServing && view.lets_cache && !view.hands_over;
  const Time before = std::exchange(serves_until_, serves ? view.authority_until : INT64_MIN);
  if (!serves || step.local >= before) {
    cachers_.clear();
    return;
  }
  CheckRedirects(step);
  // With quorum reads news wait for a round, and a full cache is flushed: neither can be seen from outside.
  if (!settings_->client_cache || settings_->quorum_reads || settings_->session_cache_max != 0) return;
  FollowCachers(step);
  CheckCaching(step);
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

void MasterServiceChecker::CheckRedirects(const ProcessStep& step) const {
  const auto check = [&](ConnId conn, uint64_t epoch, v1::Code code) {
    if (conn != std::get<Deliver>(step.input).conn || epoch != step.server->epoch.value()) return;
    if (code != v1::NOT_MASTER && code != v1::WRONG_EPOCH) return;
    step.Report("cause.refusal", "responds " + v1::Code_Name(code) + ", although it is the master of that epoch");
  };
  if (const auto* const request = step.Received<v1::Request>(); request != nullptr && settings_->request_rate == 0) {
    step.ForEachSent<v1::Reply>([&](ConnId to, const v1::Reply& reply) { check(to, request->epoch(), reply.outcome().code()); });
  } else if (const auto* const alive = step.Received<v1::KeepAlive>()) {
    step.ForEachSent<v1::KeepAliveReply>([&](ConnId to, const auto& reply) { check(to, alive->epoch(), reply.code()); });
  }
}

void MasterServiceChecker::FollowCachers(const ProcessStep& step) {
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

void MasterServiceChecker::CheckCaching(const ProcessStep& step) const {
  const auto* const ping = step.Received<v1::Ping>();
  if (ping != nullptr && ping->epoch() == step.server->epoch.value() && IsSettled(step, ping->session())) {
    step.ForEachSent<v1::Ping>([&](ConnId, const v1::Ping& pong) {
      step.Judged("cause.feature");
      if (pong.cache_ns() > 0) return;
      step.Report("cause.feature", "grants no cache lease to " + SessionText(SessionId(ping->session())));
    });
  }
  const auto* const request = step.Received<v1::Request>();
  if (request == nullptr || !IsSettled(step, request->command().session())) return;
  const v1::Command& read = request->command();
  // Metadata includes the lock, for which an Acquire may be waiting unseen.
  if (ThroughHandle(read.kind()) != v1::GET_CONTENTS || read.with_stat() || !read.sequencer().empty()) return;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const bool answers = reply.id() == request->id() && reply.session() == read.session() && reply.outcome().code() == v1::OK;
    if (answers) step.Judged("cause.feature");
    if (!answers || reply.classes() != 0) return;
    step.Report("cause.feature",
                "does not let " + SessionText(SessionId(read.session())) + " cache a read, although no write is under way");
  });
}

}  // namespace bramah::sim
