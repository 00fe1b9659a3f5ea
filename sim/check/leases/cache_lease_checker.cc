#include "sim/check/leases/cache_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "core/wire/relay.h"

namespace bramah::sim {

void CacheLeaseChecker::TakeOver(const replica::ServerView& view, const std::map<SessionId, Epoch>& presented) {
  epoch_ = view.epoch;
  for (const SessionId session : view.cell->Sessions()) {
    const bool knows_epoch = presented.contains(session) && presented.at(session) == epoch_;
    if (view.cell->Caches(session) && !knows_epoch) unflushed_.insert(session);
  }
}

void CacheLeaseChecker::Received(const Message& message) {
  if (const auto* keep_alive = message.As<v1::KeepAlive>(); keep_alive != nullptr && Epoch(keep_alive->epoch()) == epoch_) {
    const SessionId session(keep_alive->session());
    uint64_t& acknowledged = cachers_[session].acknowledged;
    acknowledged = std::max(acknowledged, keep_alive->acknowledged());
    unflushed_.erase(session);
  } else if (const auto* request = message.As<v1::Request>()) {
    if (request->command().kind() == v1::END_SESSION) cachers_[SessionId(request->command().session())].leaving = true;
  }
}

void CacheLeaseChecker::Sent(const LocalStep& step, const Message& message) {
  if (const auto* reply = message.As<v1::KeepAliveReply>()) {
    RecordInvalidations(*reply);
  } else if (const auto* grant = message.As<v1::Ping>(); grant != nullptr && grant->cache_ns() > 0) {
    Granted(step, grant->cache_ns());
    CheckRequester(step);
  } else if (message.kind == MessageKind::kTimeoutNow && step.local < leased_until_) {
    step.Report("lease.cache",
                absl::StrCat("transfers leadership ", TimeText(leased_until_ - step.local), " before a cache lease ends"));
  }
}

void CacheLeaseChecker::RecordInvalidations(const v1::KeepAliveReply& reply) {
  for (const v1::SessionItem& item : reply.items()) {
    if (item.kind() != v1::ITEM_INVALIDATE && item.kind() != v1::ITEM_FLUSH) continue;
    cachers_[SessionId(reply.session())].invalidated = item.number();
    // An invalidation carries the id of its Touch in the field `generation`.
    if ((item.classes() & v1::CACHE_HOLD) != 0) revoked_.try_emplace(item.generation(), item.number());
  }
}

void CacheLeaseChecker::CheckRequester(const LocalStep& step) {
  const auto* request = Unwrapped(step.received.message).As<v1::Ping>();
  if (request == nullptr) return step.Report("lease.cache", "grants a cache lease without a request");
  const Cacher& cacher = cachers_[SessionId(request->session())];
  const bool knows_epoch = Epoch(request->epoch()) == epoch_;
  const bool has_dropped_stale_answers = cacher.acknowledged >= cacher.invalidated || cacher.leaving;
  if (knows_epoch && has_dropped_stale_answers) return;
  step.Report("lease.cache", absl::StrCat("grants a cache lease to session ", request->session(),
                                          ", which has not acknowledged an invalidation or the failover"));
}

void CacheLeaseChecker::ReceivedFromProxy(ConnId proxy, const v1::Relay& relay) {
  std::multimap<uint64_t, Invalidation>& unacknowledged = proxies_[proxy].unacknowledged;
  unacknowledged.erase(unacknowledged.begin(), unacknowledged.upper_bound(relay.acknowledged()));
}

void CacheLeaseChecker::SentToProxy(const LocalStep& step, ConnId proxy, const v1::Relay& relay) {
  Proxy& known = proxies_[proxy];
  if (relay.has_item()) known.Invalidate(relay.item());
  if (const v1::Reply& reply = relay.reply(); reply.has_question()) {
    for (const Touch& touch : {DependsOn(reply.question(), reply.outcome()), AclFileOf(reply.outcome())}) {
      known.cached[touch.id] |= touch.classes;
    }
  }
  const Duration cache_lease = relay.renewal().cache_ns();
  if (cache_lease <= 0) return;
  known.leased_until = std::max(known.leased_until, step.local + cache_lease);
  Granted(step, cache_lease);
}

void CacheLeaseChecker::Proxy::Invalidate(const v1::SessionItem& item) {
  const Touch touch{.id = item.generation(), .classes = item.classes()};
  const bool is_flush = item.kind() == v1::ITEM_FLUSH;
  const bool was_cached = (cached[touch.id] & touch.classes) != 0;
  cached[touch.id] &= ~touch.classes;
  if (is_flush) cached.clear();

  // A flush that is under way does the work of an invalidation, unless the node was cached after that flush.
  const auto flush = std::ranges::find_if(unacknowledged, [](const auto& each) { return each.second.touch.classes == 0; });
  const bool is_done_by_flush = flush != unacknowledged.end() && !is_flush && !was_cached;
  if (is_done_by_flush) {
    unacknowledged.emplace(flush->first, Invalidation{touch, flush->second.until});
  } else {
    unacknowledged.emplace(item.number(), Invalidation{touch, leased_until});
  }
}

bool CacheLeaseChecker::Proxy::MayHaveCached(const Touch& touch, Time now) const {
  const auto found = cached.find(touch.id);
  if (found != cached.end() && (found->second & touch.classes) != 0) return true;
  return std::ranges::any_of(unacknowledged, [&](const auto& each) {
    const Invalidation& invalidation = each.second;
    const bool overlaps = invalidation.touch.id == touch.id && (invalidation.touch.classes & touch.classes) != 0;
    return overlaps && now < invalidation.until;
  });
}

void CacheLeaseChecker::CheckProxies(const LocalStep& step, const v1::Command& command) const {
  for (const auto& [conn, proxy] : proxies_) {
    if (step.local >= proxy.leased_until) continue;
    for (const Touch& touch : CoversOf(command)) {
      if (!proxy.MayHaveCached(touch, step.local)) continue;
      step.Report("lease.cache",
                  absl::StrCat("proposes ", v1::CommandKind_Name(command.kind()), " while a proxy may use its cache",
                               " for another ", TimeText(proxy.leased_until - step.local)));
    }
  }
}

void CacheLeaseChecker::Granted(const LocalStep& step, Duration length) {
  leased_until_ = std::max(leased_until_, step.local + length);
  const Duration left = std::max<Duration>(leader_->lease_end() - step.local, 0);
  step.Judged("lease.cache");
  if (length <= left) return;
  step.Report("lease.cache",
              absl::StrCat("grants a cache lease of ", TimeText(length), " with ", TimeText(left), " of its leader lease left"));
}

void CacheLeaseChecker::Proposed(const LocalStep& step, const cell::Cell& cell, const v1::Command& command,
                                 LeaseLeft lease_left) {
  if (command.covers().empty()) return;
  step.Judged("lease.cache");
  for (const SessionId session : unflushed_) {
    if (lease_left(session) <= 0) continue;
    step.Report("lease.cache", absl::StrCat("proposes ", v1::CommandKind_Name(command.kind()), " while session ", session.value(),
                                            " may use what it cached under an earlier master"));
  }
  // Each of those sessions has now lapsed or been reported.
  unflushed_.clear();
  CheckProxies(step, command);
  CheckHolders(step, cell, command, lease_left);
}

void CacheLeaseChecker::CheckHolders(const LocalStep& step, const cell::Cell& cell, const v1::Command& command,
                                     LeaseLeft lease_left) {
  for (const auto& [holder, hold] : cell.HoldersToTell(command)) {
    // An entry that does not cover a hold leaves it alone.
    if (std::find(command.covers().begin(), command.covers().end(), hold) == command.covers().end()) continue;
    const Duration left = lease_left(holder);
    const Cacher& cacher = cachers_[holder];
    if (left <= 0 || cacher.leaving) continue;
    const auto revoked = revoked_.find(hold);
    const bool knows = revoked != revoked_.end() && revoked->second <= cacher.acknowledged;
    const bool reserves_enough = command.trusted_ns() >= left;
    if (knows && reserves_enough) continue;
    step.Report("lease.cache",
                absl::StrCat("proposes ", v1::CommandKind_Name(command.kind()), ", which removes a lock that session ",
                             holder.value(), " may rely on for another ", TimeText(left),
                             knows ? "; the entry reserves it for less" : "; the session has not acknowledged the removal"));
  }
}

}  // namespace bramah::sim
