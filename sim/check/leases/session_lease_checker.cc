#include "sim/check/leases/session_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"

namespace bramah::sim {
namespace {

// 0: the session has the cell's lease length, or has ended.
Duration LeaseChosenBy(SessionId session, const replica::ServerView& view) {
  return view.cell->HasSession(session) ? view.cell->FindSession(session)->lease() : 0;
}

}  // namespace

// The next master may find the applied value or the proposed one.
Duration SessionLeaseChecker::LeaseMax(const replica::ServerView& view) const {
  return std::max<Duration>(view.configuration->lease_ns(), std::min(view.cell->lease_max(), proposed_max_));
}

void SessionLeaseChecker::TakeOver(Time elected_at, const replica::ServerView& view) {
  latest_end_ = elected_at + LeaseMax(view);
  for (const SessionId session : view.cell->Sessions()) {
    const Duration chosen = LeaseChosenBy(session, view);
    sessions_[session].direct = chosen != 0 ? elected_at + chosen : latest_end_;
  }
}

void SessionLeaseChecker::Granted(const LocalStep& step, const replica::ServerView& view, const SessionGrant& grant,
                                  std::optional<Time> asked_at) {
  const auto fail = [&](const auto&... why) {
    step.Report("lease.session",
                absl::StrCat("grants session ", grant.session.value(), " a lease of ", TimeText(grant.length), why...));
  };
  step.Judged("lease.session");
  if (!asked_at.has_value()) return fail(" without a request");
  if (grant.hold > step.local - *asked_at) {
    fail(" and reports a hold of ", TimeText(grant.hold), "; the request arrived ", TimeText(step.local - *asked_at), " ago");
  }
  if (leader_->proven_until() < *asked_at) return fail(" without proof that it has led since the request arrived");
  if (grant.length == 0 || !view.cell->HasSession(grant.session)) return;
  const Time end = step.local + grant.length;
  const Duration chosen = LeaseChosenBy(grant.session, view);
  const Time assumed = std::min(step.local, leader_->proven_until()) + (chosen != 0 ? chosen : LeaseMax(view));
  if (end > assumed) fail(", which is ", TimeText(end - assumed), " more than the next master has to honour");
  Promises& promises = sessions_[grant.session];
  if (promises.expired && end > promises.direct) fail(" after it has proposed its expiry");
  promises.direct = std::max(promises.direct, end);
  if (chosen == 0) latest_end_ = std::max(latest_end_, end);
}

void SessionLeaseChecker::SentToProxy(const LocalStep& step, const replica::ServerView& view, ConnId proxy,
                                      const v1::Relay& relay) {
  if (relay.renewal().lease_ns() > 0) Renewed(step, view, proxy, relay.renewal().lease_ns());
  if (const v1::KeepAliveReply& reply = relay.keep_alive_reply(); reply.parking() != 0) {
    const SessionId session(reply.session());
    parkings_[reply.parking()] = {proxy, session};
    if (LeaseChosenBy(session, view) != 0) {
      step.Report("lease.proxy", absl::StrCat("parks session ", session.value(), ", which has chosen its lease length"));
    }
  }
  if (const auto recalled = parkings_.find(relay.recalled()); recalled != parkings_.end()) {
    Time& promised = sessions_[recalled->second.session].by_proxy;
    promised = std::max(promised, ParkEnd(proxy));
    parkings_.erase(recalled);
  }
}

void SessionLeaseChecker::Renewed(const LocalStep& step, const replica::ServerView& view, ConnId proxy, Duration length) {
  step.Judged("lease.proxy");
  if (step.local >= leader_->lease_end()) step.Report("lease.proxy", "grants a park lease without a leader lease");
  if (length > LeaseMax(view)) {
    step.Report("lease.proxy", absl::StrCat("grants a park lease of ", TimeText(length), "; the next master has to honour only ",
                                            TimeText(LeaseMax(view))));
  }
  park_ends_.insert_or_assign(proxy, std::max(ParkEnd(proxy), step.local + length));
  latest_end_ = std::max(latest_end_, step.local + length);
}

Time SessionLeaseChecker::ParkEnd(ConnId proxy) const {
  const auto found = park_ends_.find(proxy);
  return found == park_ends_.end() ? kLongAgo : found->second;
}

void SessionLeaseChecker::ProposedLeaseMax(const LocalStep& step, Duration lease_max) {
  proposed_max_ = lease_max;
  if (step.local + lease_max >= latest_end_) return;
  step.Report("lease.session", absl::StrCat("lowers the bound on leases to ", TimeText(lease_max),
                                            " while a lease may last for another ", TimeText(latest_end_ - step.local)));
}

void SessionLeaseChecker::ProposedExpiry(const LocalStep& step, SessionId session, bool awaited) {
  sessions_[session].expired = true;
  const Duration left = PromisedUntil(session) - step.local;
  step.Judged("lease.session");
  if (!awaited || left <= 0) return;
  step.Report(sessions_[session].direct > step.local ? "lease.session" : "lease.proxy",
              absl::StrCat("proposes to expire session ", session.value(), ", whose lease may last another ", TimeText(left)));
}

Time SessionLeaseChecker::PromisedUntil(SessionId session) const {
  const auto found = sessions_.find(session);
  Time until = found == sessions_.end() ? kLongAgo : std::max(found->second.direct, found->second.by_proxy);
  for (const auto& [number, parking] : parkings_) {
    if (parking.session == session) until = std::max(until, ParkEnd(parking.proxy));
  }
  return until;
}

}  // namespace bramah::sim
