#include "sim/check/leases/client_lease_checker.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/check/leases/session_grant.h"

namespace bramah::sim {
namespace {

// Reports under `checker` if the client relies on `what` until `claimed`, and that is both in the future and later than
// `justified`. A `claimed` of 0 means that the client has no such lease.
void CheckClientClaim(const LocalStep& step, const char* checker, const char* what, Time claimed, Time justified) {
  const Time limit = std::max(justified, step.local);
  if (claimed == 0 || claimed <= limit) return;
  step.Report(checker, absl::StrCat("relies on its ", what, " for ", TimeText(claimed - limit),
                                    step.doubted ? " while its clock is unreliable" : " longer than the responses allow"));
}

}  // namespace

void ClientLeaseChecker::AfterStep(const LocalStep& step, const client::ClientView& view) {
  ForgetVoidLeases(step, view.session);
  CheckBeliefs(step, view);
  Received(step.received.message);
  const auto on_sent = [&](const Transmission& sent) { Sent(step, sent.message); };
  const auto on_event = [&](const CoreEvent& event) {
    if (event.kind == CoreEvent::kCacheHit) CheckCacheHit(step, event);
  };
  step.ForEachEffect(on_sent, on_event);
  CheckClientClaim(step, "lease.session", "session", view.lease_end, lease_end_);
  CheckClientClaim(step, "lease.cache", "cache", view.cache_end, CacheEnd());
}

void ClientLeaseChecker::ForgetVoidLeases(const LocalStep& step, SessionId session) {
  const bool has_clock_news = std::holds_alternative<ClockRate>(step.input);
  const bool has_new_session = session != session_;
  if (has_clock_news) sent_ = RequestTimes();
  if (has_new_session) {
    session_ = session;
    acquires_.clear();
    unverified_.clear();
  }
  if (has_clock_news || has_new_session) {
    lease_end_ = kLongAgo;
    cache_lease_end_ = kLongAgo;
  }
}

void ClientLeaseChecker::CheckCacheHit(const LocalStep& step, const CoreEvent& hit) const {
  step.Judged("lease.cache");
  if (step.local < CacheEnd()) return;
  step.Report("lease.cache", absl::StrCat("answers ", v1::CommandKind_Name(hit.command), " from its cache without a lease"));
}

void ClientLeaseChecker::CheckBeliefs(const LocalStep& step, const client::ClientView& view) {
  if (view.held == nullptr) return;
  if (const auto* const reply = step.Received<v1::Reply>()) FollowReply(*reply);
  const bool lapsed_into_failover = view.epoch != epoch_ && step.local >= lease_end_;
  epoch_ = view.epoch;
  if (lapsed_into_failover) {
    for (const auto& [id, handle] : acquires_) unverified_.insert(handle);
  }
  for (const client::HeldLock& lock : *view.held) {
    const HandleId handle = client::AtMaster(lock.handle);
    if (lapsed_into_failover) unverified_.insert(handle);
    if (!unverified_.contains(handle) || view.state != client::SessionState::kActive) continue;
    step.Report("lease.session", absl::StrCat("believes in ", lock.path, " after a lapse, without having asked the new master"));
  }
}

void ClientLeaseChecker::FollowReply(const v1::Reply& reply) {
  const v1::Code code = reply.outcome().code();
  const bool will_be_repeated = code == v1::WRONG_EPOCH || code == v1::NOT_MASTER;
  if (will_be_repeated) return;
  const bool is_refusal = code != v1::QUEUED && (code != v1::OK || reply.outcome().lock_generation() == 0);
  if (const auto acquire = acquires_.find(reply.id()); is_refusal && acquire != acquires_.end()) {
    ForgetIfUnasked(acquires_.extract(acquire).mapped());
  }
  const auto read = reads_.find(reply.id());
  if (read == reads_.end() || Epoch(reply.epoch()) < epoch_) return;
  unverified_.erase(read->second);
  reads_.erase(read);
}

void ClientLeaseChecker::Received(const Message& message) {
  const auto extend = [&](Time& end, Duration promised) {
    if (const std::optional<Time> sent_at = sent_.Of(message)) end = std::max(end, *sent_at + settings_.Claimable(promised));
  };
  if (const auto grant = SessionGrantIn(message); grant.has_value() && grant->session == session_) {
    extend(lease_end_, grant->hold + grant->length);
  } else if (const auto* ping = message.As<v1::Ping>(); ping != nullptr && ping->cache_ns() > 0) {
    extend(cache_lease_end_, ping->cache_ns());
  }
}

void ClientLeaseChecker::FollowRequest(const v1::Request& request) {
  const v1::CommandKind kind = request.command().kind();
  const HandleId handle(request.command().handle());
  if (kind == v1::ACQUIRE || (kind == v1::OPEN && request.command().mode() != v1::FREE)) acquires_[request.id()] = handle;
  if (kind == v1::GET_STAT && unverified_.contains(handle)) reads_[request.id()] = handle;
  const bool gives_up_lock = kind == v1::RELEASE || kind == v1::CLOSE || kind == v1::POISON;
  if (!gives_up_lock) return;
  // An Acquire with a higher id was made later, so a retransmission of this request does not undo it.
  std::erase_if(acquires_, [&](const auto& acquire) { return acquire.second == handle && acquire.first < request.id(); });
  ForgetIfUnasked(handle);
}

void ClientLeaseChecker::ForgetIfUnasked(HandleId handle) {
  if (!unverified_.contains(handle)) return;
  const auto is_of_handle = [handle](const auto& acquire) { return acquire.second == handle; };
  if (std::ranges::none_of(acquires_, is_of_handle)) unverified_.erase(handle);
}

void ClientLeaseChecker::Sent(const LocalStep& step, const Message& message) {
  if (const auto* request = message.As<v1::Request>()) FollowRequest(*request);
  if (const auto* keep_alive = message.As<v1::KeepAlive>()) needs_cache_lease_ = keep_alive->caches();
  if (!step.doubted && message.kind != MessageKind::kRequest) sent_.Note(step.local, message);
}

Time ClientLeaseChecker::CacheEnd() const { return needs_cache_lease_ ? std::min(lease_end_, cache_lease_end_) : lease_end_; }

}  // namespace bramah::sim
