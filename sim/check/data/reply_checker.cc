#include "sim/check/data/reply_checker.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/wire/relay.h"

namespace bramah::sim {

void ReplyChecker::AfterStep(Time at, LogIndex applied, const cell::Cell& cell, const Effects& effects) {
  CheckReads(at, applied, cell, effects);
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const Message sent = Unwrapped({effects.send(ref).kind, effects.send(ref).body});
    if (const auto* kept = sent.As<v1::KeepAliveReply>()) {
      CheckLease(at, cell, SessionId(kept->session()), kept->lease_ns());
    } else if (const auto* created = sent.As<v1::CreateSessionReply>()) {
      CheckLease(at, cell, SessionId(created->session()), created->lease_ns());
    } else if (const auto* status = sent.As<v1::StatusReply>(); status != nullptr && status->applied_index() >= applied.value()) {
      const bool same = status->applied_index() == applied.value() && status->state_digest() == cell.digest() &&
                        status->sessions() == cell.session_count() && status->nodes() == cell.node_count();
      if (!same) reporter_->Report("state.digest", at, "the master's status does not describe its state");
    }
  }
}

void ReplyChecker::CheckReads(Time at, LogIndex applied, const cell::Cell& cell, const Effects& effects) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const auto* reply = Unwrapped({effects.send(ref).kind, effects.send(ref).body}).As<v1::Reply>();
    if (reply == nullptr || reply->session() == 0 || reply->applied_index() > applied.value()) continue;
    if (cell.PositionOf(LogIndex(reply->applied_index())) >= cell.last()) CheckRead(at, cell, *reply);
  }
}

// Only reads of a node tell its permits without a seq, and only those by path do so without a handle.
void ReplyChecker::CheckRead(Time at, const cell::Cell& cell, const v1::Reply& reply) {
  const v1::Outcome& outcome = reply.outcome();
  const SessionId session(reply.session());
  if (outcome.seq() == 0 && (outcome.handle() == 0 || AclChecker::CoversHandles(cell)) && outcome.permits() != 0) {
    acls_.CheckRead(at, cell, session, Position(outcome.instance()));
  }
  for (const v1::LockStatus& listed : outcome.locks()) {
    acls_.CheckRead(at, cell, session, Position(listed.instance()));
    CheckListed(at, cell, listed);
  }
}

void ReplyChecker::CheckListed(Time at, const cell::Cell& cell, const v1::LockStatus& listed) {
  const cell::CellView view = cell.View();
  const auto node = std::find_if(view.nodes.begin(), view.nodes.end(),
                                 [&listed](const cell::NodeView& each) { return each.path == listed.path(); });
  const cell::LockView lock = node == view.nodes.end() ? cell::LockView() : node->lock;
  const auto agree = [](const auto& said, size_t count, const auto& parties) {
    const auto same = [](const v1::LockParty& party, const auto& truth) { return party.session() == truth.session.value(); };
    return count == parties.size() && static_cast<size_t>(said.size()) <= count && said.empty() == parties.empty() &&
           std::equal(said.begin(), said.end(), parties.begin(), same);
  };
  reporter_->Judged("lock.listing");
  if (agree(listed.holders(), listed.holder_count(), lock.holders) &&
      agree(listed.waiters(), listed.waiter_count(), lock.waiters)) {
    return;
  }
  reporter_->Report("lock.listing", at,
                    absl::StrCat(listed.path(), " is listed with the wrong holders or waiters; the actual counts are ",
                                 lock.holders.size(), " and ", lock.waiters.size()));
}

void ReplyChecker::CheckLease(Time at, const cell::Cell& cell, SessionId session, Duration granted) {
  const auto* const known = cell.FindSession(session);
  if (known == nullptr || known->lease() == 0) return;
  reporter_->Judged("session.chosen_lease");
  if (granted <= known->lease()) return;
  reporter_->Report("session.chosen_lease", at,
                    absl::StrCat("session ", session.value(), " chose leases of ", TimeText(known->lease()), " and was granted ",
                                 TimeText(granted - known->lease()), " more"));
}

}  // namespace bramah::sim
