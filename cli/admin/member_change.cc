#include "cli/admin/member_change.h"

#include <algorithm>
#include <cstdio>

#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr Duration kPollEvery = 100 * kMillisecond;
constexpr Duration kProgressEvery = kSecond;

v1::Command Question() {
  v1::Command question;
  question.set_kind(v1::GET_MEMBERS);
  return question;
}

Failure RefusalOf(const v1::Outcome& outcome, const v1::MemberChange& change) {
  const uint32_t id = change.has_moves() ? change.moves().id() : change.has_joins() ? change.joins().id() : change.leaves();
  if (outcome.code() == v1::NOT_FOUND) {
    const uint32_t missing = change.has_moves() ? id : change.leaves();
    return {net_real::kExitConflict, "not_found", MemberName(missing) + " is no member of this cell",
            "see 'bramah members list'"};
  }
  return FailureOfOutcome(outcome, MemberName(id));
}

// Follows a change until it is done.
class ChangeFollower {
 public:
  ChangeFollower(const Context& context, CellSession& session) : context_(context), session_(session) {}

  std::optional<Failure> Follow(const v1::MemberChange& change) {
    Time progress_at = net_real::Now();
    uint64_t least_behind = UINT64_MAX;
    for (;;) {
      const v1::Outcome cell = session_.client().Call(Question(), context_.timeout);
      if (cell.code() != v1::OK) return FailureOfOutcome(cell, "the list of members");
      if (IsDone(cell, change)) return std::nullopt;
      const uint64_t behind = BehindOf(cell, change.joins().id());
      if (behind < least_behind) {
        least_behind = behind;
        progress_at = net_real::Now();
      }
      Tell(change, behind);
      if (net_real::Now() - progress_at > context_.timeout) return Unfinished(change);
      session_.client().RunUntil([] { return false; }, net_real::Now() + kPollEvery);
    }
  }

 private:
  static bool IsDone(const v1::Outcome& cell, const v1::MemberChange& change) {
    bool joined = !change.has_joins();
    bool left = true;
    bool moved = true;
    for (const v1::Member& member : cell.configuration().members()) {
      joined = joined || (member.id() == change.joins().id() && member.seat() == v1::SEAT_VOTER);
      left = left && member.id() != change.leaves();
      moved = moved && (member.id() != change.moves().id() || member.endpoint() == change.moves().endpoint());
    }
    return joined && left && moved;
  }
  static uint64_t BehindOf(const v1::Outcome& cell, uint32_t id) {
    for (const v1::MemberState& state : cell.members()) {
      if (state.id() == id) return state.behind();
    }
    return 0;
  }
  static Failure Unfinished(const v1::MemberChange& change) {
    if (!change.has_joins()) {
      return {net_real::kExitConflict, "not_done", MemberName(change.leaves()) + " has not left yet",
              "that goes on by itself: see 'bramah members list'"};
    }
    return {net_real::kExitConflict, "not_done", MemberName(change.joins().id()) + " has not caught up yet",
            "that goes on by itself: see 'bramah members list'; or take it back with 'bramah members remove " +
                std::to_string(change.joins().id()) + "'"};
  }
  // Programs read one object of JSON.
  void Tell(const v1::MemberChange& change, uint64_t behind) {
    if (context_.json || !change.has_joins() || net_real::Now() - told_at_ < kProgressEvery) return;
    told_at_ = net_real::Now();
    std::fprintf(stderr, "%s catches up: %llu entries behind\n", MemberName(change.joins().id()).c_str(),
                 static_cast<unsigned long long>(behind));
  }

  const Context& context_;
  CellSession& session_;
  Time told_at_ = net_real::Now();
};

}  // namespace

std::string MemberName(uint32_t id) { return "replica " + std::to_string(id); }

std::optional<Failure> ReadMembers(CellSession& session, v1::Outcome* cell) {
  return session.Call(Question(), "the list of members", cell);
}

bool IsRefusedForNow(const v1::Outcome& answer, const v1::Configuration& members) {
  return answer.code() == v1::MEMBERS_CHANGING &&
         std::all_of(members.members().begin(), members.members().end(),
                     [](const v1::Member& member) { return member.seat() == v1::SEAT_VOTER; });
}

std::optional<Failure> AskForChange(const Context& context, CellSession& session, const v1::MemberChange& change) {
  v1::Command command;
  command.set_kind(v1::CHANGE_MEMBERS);
  *command.mutable_change() = change;
  const Time give_up_at = net_real::Now() + context.timeout;
  for (;;) {
    const v1::Outcome answer = session.client().Call(command, context.timeout);
    if (answer.code() == v1::OK) return std::nullopt;
    if (answer.code() != v1::MEMBERS_CHANGING || net_real::Now() > give_up_at) return RefusalOf(answer, change);
    const v1::Outcome cell = session.client().Call(Question(), context.timeout);
    if (cell.code() == v1::OK && !IsRefusedForNow(answer, cell.configuration())) return RefusalOf(answer, change);
    session.client().RunUntil([] { return false; }, net_real::Now() + kPollEvery);
  }
}

std::optional<Failure> FollowChange(const Context& context, CellSession& session, const v1::MemberChange& change) {
  return ChangeFollower(context, session).Follow(change);
}

}  // namespace bramah::cli
