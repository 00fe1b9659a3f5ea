#include "cli/admin/run_procedure.h"

#include <cstdio>

#include "absl/strings/str_cat.h"
#include "net_real/base/clock.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr Duration kPollEvery = 100 * kMillisecond;
constexpr Duration kProgressEvery = kSecond;
constexpr char kSeeMembers[] = "see 'bramah members list'";

Failure RefusalOf(const Context& context, const v1::Command& order, v1::Code code) {
  if (code == v1::PERMISSION_DENIED) return NoOperator(context);
  v1::Outcome outcome;
  outcome.set_code(code);
  if (order.kind() == v1::EVICT_SESSION) {
    const std::string session = absl::StrCat("session ", absl::Hex(order.other(), absl::kZeroPad16));
    if (code != v1::NOT_FOUND) return FailureOfOutcome(outcome, session);
    return {net_real::kExitConflict, "not_found", "there is no " + session, "see 'bramah sessions list'"};
  }
  if (order.kind() == v1::HAND_OVER) {
    if (code != v1::NOT_FOUND && code != v1::QUORUM_AT_RISK) return FailureOfOutcome(outcome, "the master");
    const std::string who = order.successor() == 0 ? "no other replica can" : MemberName(order.successor()) + " cannot";
    const std::string why = code == v1::NOT_FOUND ? ": it is not a member of this cell" : "";
    return {net_real::kExitConflict, "no_successor", who + " take over now" + why, kSeeMembers};
  }
  const v1::MemberChange& change = order.change();
  const uint32_t existing = change.has_moves() ? change.moves().id() : change.leaves();
  if (code != v1::NOT_FOUND) return FailureOfOutcome(outcome, MemberName(change.has_joins() ? change.joins().id() : existing));
  return {net_real::kExitConflict, "not_found", MemberName(existing) + " is not a member of this cell", kSeeMembers};
}

Failure Unfinished(const Context& context, const admin::Procedure& procedure) {
  const v1::MemberChange& change = procedure.order().change();
  const auto not_done = [](const std::string& cause, const std::string& remedy) {
    return Failure{net_real::kExitConflict, "not_done", cause, remedy};
  };
  if (procedure.order().kind() == v1::HAND_OVER) {
    const std::string lag = ": the successor is " + std::to_string(procedure.behind()) + " entries behind";
    return not_done(MemberName(procedure.master()) + " is still the master" + (procedure.behind() == 0 ? "" : lag),
                    std::string(kSeeMembers) + ", then retry");
  }
  if (!procedure.accepted()) return RefusalOf(context, procedure.order(), v1::MEMBERS_CHANGING);
  const std::string continues = std::string("the change continues in the background: ") + kSeeMembers;
  if (change.has_moves()) return not_done("the move of " + MemberName(change.moves().id()) + " is not committed yet", continues);
  if (!change.has_joins()) return not_done(MemberName(change.leaves()) + " has not left yet", continues);
  return not_done(MemberName(change.joins().id()) + " has not caught up yet",
                  continues + "; or cancel it with 'bramah members remove " + std::to_string(change.joins().id()) + "'");
}

}  // namespace

std::string MemberName(uint32_t id) { return "replica " + std::to_string(id); }

std::optional<Failure> ReadMembers(CellSession& session, v1::Outcome* cell) {
  v1::Command question;
  question.set_kind(v1::GET_MEMBERS);
  return session.Call(question, "the list of members", cell);
}

Failure NoOperator(const Context& context) {
  return {net_real::kExitPermission, "permission_denied",
          "the principal '" + Escaped(context.principal) + "' is not an operator of this cell",
          "use a principal that may change the ACL of the root; 'bramah acl /ls/local' names that list"};
}

std::optional<Failure> RunProcedure(const Context& context, CellSession& session, admin::Procedure& procedure,
                                    const std::function<bool()>& abandoned) {
  using Next = admin::Procedure::Next;
  const uint32_t joins = procedure.order().change().joins().id();
  Time progress_at = net_real::Now();
  Time reported_at = progress_at;
  uint64_t least_behind = UINT64_MAX;
  for (;;) {
    const Next next = procedure.Take(session.client().Call(procedure.call(), context.timeout));
    if (next == Next::kDone) return std::nullopt;
    if (next == Next::kRefused) return RefusalOf(context, procedure.order(), procedure.refusal());
    if (next == Next::kCall) continue;
    const Time now = net_real::Now();
    if (joins != 0 && procedure.behind() != 0 && procedure.behind() < least_behind) {
      least_behind = procedure.behind();
      progress_at = now;
    }
    if (!context.json && joins != 0 && procedure.accepted() && now - reported_at >= kProgressEvery) {
      reported_at = now;
      // The count stands still while a snapshot is sent.
      const char* const stuck =
          now - progress_at > 3 * kProgressEvery ? ", as before; unless it is receiving a snapshot, see the master's log" : "";
      std::fprintf(stderr, "%s is catching up: %s entries behind%s\n", MemberName(joins).c_str(),
                   std::to_string(procedure.behind()).c_str(), stuck);
    }
    if (now - progress_at > context.timeout || (abandoned != nullptr && abandoned())) return Unfinished(context, procedure);
    session.client().RunUntil([] { return false; }, now + kPollEvery);
  }
}

}  // namespace bramah::cli
