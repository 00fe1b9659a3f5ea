#include "sim/check/leases/session_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"

namespace bramah::sim {
namespace {

// Returns the lease length that the session has chosen. Returns 0 if it has the cell's lease length, or has ended.
Duration LeaseChosenBy(SessionId session, const replica::ServerView& view) {
  return view.cell->HasSession(session) ? view.cell->FindSession(session)->lease() : 0;
}

}  // namespace

// The next master may find the applied value or the proposed one. The configuration's lease length is a lower bound of both.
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
  const Duration held = step.local - *asked_at;
  if (grant.hold > held) fail(" and reports a hold of ", TimeText(grant.hold), "; the request arrived ", TimeText(held), " ago");
  if (leader_->proven_until() < *asked_at) return fail(" without proof that it has led since the request arrived");
  if (grant.length == 0 || !view.cell->HasSession(grant.session)) return;

  const Time end = step.local + grant.length;
  const Duration chosen = LeaseChosenBy(grant.session, view);
  const Time earliest_failover = std::min(step.local, leader_->proven_until());
  const Time honoured_until = earliest_failover + (chosen != 0 ? chosen : LeaseMax(view));
  if (end > honoured_until) fail(", which is ", TimeText(end - honoured_until), " more than the next master has to honour");

  Promises& promises = sessions_[grant.session];
  if (promises.expiry_proposed && end > promises.direct) fail(" after it has proposed its expiry");
  promises.direct = std::max(promises.direct, end);
  if (chosen == 0) latest_end_ = std::max(latest_end_, end);
}

void SessionLeaseChecker::SentToProxy(const LocalStep& step, const replica::ServerView& view, ConnId proxy,
                                      const v1::Relay& relay) {
  if (relay.renewal().lease_ns() > 0) GrantedParkLease(step, view, proxy, relay.renewal().lease_ns());
  if (const v1::KeepAliveReply& reply = relay.keep_alive_reply(); reply.parking() != 0) {
    const SessionId session(reply.session());
    parkings_[reply.parking()] = {proxy, session};
    if (LeaseChosenBy(session, view) != 0) {
      step.Report("lease.proxy", absl::StrCat("parks session ", session.value(), ", which has chosen its lease length"));
    }
  }
  if (const auto recalled = parkings_.find(relay.recalled()); recalled != parkings_.end()) {
    // The proxy may go on promising until the recall arrives, but only within the park lease that it has now.
    Time& promised = sessions_[recalled->second.session].by_proxy;
    promised = std::max(promised, ParkEnd(proxy));
    parkings_.erase(recalled);
  }
}

void SessionLeaseChecker::GrantedParkLease(const LocalStep& step, const replica::ServerView& view, ConnId proxy,
                                           Duration length) {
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

void SessionLeaseChecker::ProposedExpiry(const LocalStep& step, SessionId session, bool must_wait) {
  Promises& promises = sessions_[session];
  promises.expiry_proposed = true;
  const Duration left = PromisedUntil(session) - step.local;
  step.Judged("lease.session");
  if (!must_wait || left <= 0) return;
  const bool breaks_direct_lease = promises.direct > step.local;
  step.Report(breaks_direct_lease ? "lease.session" : "lease.proxy",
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
