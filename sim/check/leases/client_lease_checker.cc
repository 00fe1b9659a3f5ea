#include "sim/check/leases/client_lease_checker.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/check/leases/session_grant.h"

namespace bramah::sim {

void ClientLeaseChecker::AfterStep(const LocalStep& step, const client::ClientView& view) {
  const bool clock_news = std::holds_alternative<ClockRate>(step.input);
  if (clock_news) sent_ = RequestTimes();
  if (session_ != view.session) {
    acquires_.clear();
    unverified_.clear();
  }
  if (std::exchange(session_, view.session) != view.session || clock_news) lease_end_ = cache_lease_end_ = kLongAgo;
  CheckBeliefs(step, view);
  Received(step.received.message);
  const auto happened = [&](const CoreEvent& event) {
    if (event.kind == CoreEvent::kCacheHit) step.Judged("lease.cache");
    if (event.kind != CoreEvent::kCacheHit || step.local < CacheEnd()) return;
    step.Report("lease.cache", absl::StrCat("answers ", v1::CommandKind_Name(event.command), " from its cache without a lease"));
  };
  step.ForEachEffect([&](const Transmission& sent) { Sent(step, sent.message); }, happened);
  const auto check = [&](const char* checker, const char* what, Time claimed, Time justified) {
    const Time limit = std::max(justified, step.local);
    if (claimed == 0 || claimed <= limit) return;
    step.Report(checker, absl::StrCat("relies on its ", what, " for ", TimeText(claimed - limit),
                                      step.doubted ? " while its clock is unreliable" : " longer than the responses allow"));
  };
  check("lease.session", "session", view.lease_end, lease_end_);
  check("lease.cache", "cache", view.cache_end, CacheEnd());
}

// Before the message of the step extends the lease.
void ClientLeaseChecker::CheckBeliefs(const LocalStep& step, const client::ClientView& view) {
  if (view.held == nullptr) return;
  if (const auto* const reply = step.Received<v1::Reply>()) {
    const v1::Code code = reply->outcome().code();
    const bool repeats = code == v1::WRONG_EPOCH || code == v1::NOT_MASTER;
    if (!repeats && code != v1::OK && code != v1::QUEUED) acquires_.erase(reply->id());
    const auto read = reads_.find(reply->id());
    if (!repeats && read != reads_.end() && Epoch(reply->epoch()) >= epoch_) unverified_.erase(reads_.extract(read).mapped());
  }
  const bool lapsed_into_failover = std::exchange(epoch_, view.epoch) != view.epoch && step.local >= lease_end_;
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

// A granted Acquire counts until its lock is given up.
void ClientLeaseChecker::FollowRequest(const v1::Request& request) {
  const v1::CommandKind kind = request.command().kind();
  const HandleId handle(request.command().handle());
  if (kind == v1::ACQUIRE) acquires_[request.id()] = handle;
  if (kind == v1::GET_STAT && unverified_.contains(handle)) reads_[request.id()] = handle;
  if (kind != v1::RELEASE && kind != v1::CLOSE && kind != v1::POISON) return;
  std::erase_if(acquires_, [&](const auto& acquire) { return acquire.second == handle && acquire.first < request.id(); });
}

void ClientLeaseChecker::Sent(const LocalStep& step, const Message& message) {
  if (const auto* request = message.As<v1::Request>()) FollowRequest(*request);
  if (const auto* keep_alive = message.As<v1::KeepAlive>()) needs_cache_lease_ = keep_alive->caches();
  if (!step.doubted && message.kind != MessageKind::kRequest) sent_.Note(step.local, message);
}

Time ClientLeaseChecker::CacheEnd() const { return needs_cache_lease_ ? std::min(lease_end_, cache_lease_end_) : lease_end_; }

}  // namespace bramah::sim
