#include "core/admin/procedure.h"

#include <algorithm>

namespace bramah::admin {
namespace {

// An accepted change shows as soon as its first entry is committed. After so many polls it is taken as lost.
constexpr uint32_t kPollsUnseenMax = 5;

const v1::Member* MemberWithId(const v1::Configuration& members, uint32_t id) {
  const auto has_id = [id](const v1::Member& member) { return member.id() == id; };
  const auto at = std::find_if(members.members().begin(), members.members().end(), has_id);
  return at == members.members().end() ? nullptr : &*at;
}

bool ShowsWhole(const v1::Configuration& members, const v1::MemberChange& change) {
  const v1::Member* const joining = MemberWithId(members, change.joins().id());
  const v1::Member* const moving = MemberWithId(members, change.moves().id());
  const bool joined = !change.has_joins() || (joining != nullptr && joining->seat() == v1::SEAT_VOTER);
  const bool moved = !change.has_moves() || (moving != nullptr && moving->endpoint() == change.moves().endpoint());
  return joined && moved && MemberWithId(members, change.leaves()) == nullptr;
}

bool ShowsBegun(const v1::Configuration& members, const v1::MemberChange& change) {
  const v1::Member* const member = MemberWithId(members, change.has_joins() ? change.joins().id() : change.leaves());
  return member != nullptr && member->seat() != v1::SEAT_VOTER;
}

bool AllVote(const v1::Configuration& members) {
  return std::all_of(members.members().begin(), members.members().end(),
                     [](const v1::Member& member) { return member.seat() == v1::SEAT_VOTER; });
}

}  // namespace

Procedure Procedure::ChangeMembers(const v1::MemberChange& change) {
  Procedure procedure;
  procedure.order_.set_kind(v1::CHANGE_MEMBERS);
  *procedure.order_.mutable_change() = change;
  procedure.call_ = procedure.order_;
  return procedure;
}

Procedure Procedure::Transfer(uint32_t successor) {
  Procedure procedure;
  procedure.order_.set_kind(v1::HAND_OVER);
  procedure.order_.set_successor(successor);
  procedure.call_.set_kind(v1::GET_MEMBERS);
  return procedure;
}

Procedure Procedure::EndSession(uint64_t session) {
  Procedure procedure;
  procedure.order_.set_kind(v1::EVICT_SESSION);
  procedure.order_.set_other(session);
  procedure.call_.set_kind(v1::GET_SESSIONS);
  procedure.call_.set_other(session - 1);
  return procedure;
}

Procedure::Next Procedure::Take(const v1::Outcome& outcome) {
  const v1::CommandKind kind = call_.kind();
  if (kind == v1::EVICT_SESSION && outcome.code() == v1::NOT_FOUND && found_) return Next::kDone;
  if (kind == v1::CHANGE_MEMBERS && outcome.code() == v1::MEMBERS_CHANGING) {
    accepted_ = false;
    return ListMembers(Next::kCall);
  }
  if (outcome.code() != v1::OK) return Refuse(outcome.code());
  if (kind == v1::GET_MEMBERS) return TakeMembers(outcome);
  if (kind == v1::GET_SESSIONS) {
    found_ = outcome.sessions_size() > 0 && outcome.sessions(0).session() == order_.other();
    if (found_) lease_ns_ = outcome.sessions(0).lease_ns();
    return Order(Next::kCall);
  }
  accepted_ = true;
  polls_unseen_ = 0;
  return kind == v1::EVICT_SESSION ? Next::kDone : ListMembers(kind == v1::HAND_OVER ? Next::kPoll : Next::kCall);
}

Procedure::Next Procedure::Refuse(v1::Code code) {
  refusal_ = code;
  return Next::kRefused;
}

Procedure::Next Procedure::Order(Next when) {
  call_ = order_;
  return when;
}

Procedure::Next Procedure::ListMembers(Next when) {
  call_.Clear();
  call_.set_kind(v1::GET_MEMBERS);
  return when;
}

Procedure::Next Procedure::TakeMembers(const v1::Outcome& cell) {
  for (const v1::MemberState& state : cell.members()) {
    if (state.leads()) master_ = state.id();
    if (state.id() == order_.change().joins().id() || state.id() == order_.successor()) behind_ = state.behind();
  }
  if (order_.kind() == v1::CHANGE_MEMBERS) return FollowChange(cell.configuration());
  if (!accepted_) {
    first_master_ = master_;
    return Order(Next::kCall);
  }
  const bool done = order_.successor() == 0 ? master_ != first_master_ : master_ == order_.successor();
  return done ? Next::kDone : Next::kPoll;
}

// If nobody joins or leaves, MEMBERS_CHANGING only meant that an entry about the members was not committed yet. If the change
// under way is this one, a later copy of the same request has begun it.
Procedure::Next Procedure::FollowChange(const v1::Configuration& members) {
  if (!accepted_)
    return AllVote(members) || ShowsBegun(members, order_.change()) ? Order(Next::kPoll) : Refuse(v1::MEMBERS_CHANGING);
  if (ShowsWhole(members, order_.change())) return Next::kDone;
  polls_unseen_ = ShowsBegun(members, order_.change()) ? 0 : polls_unseen_ + 1;
  return polls_unseen_ < kPollsUnseenMax ? Next::kPoll : Order(Next::kCall);
}

}  // namespace bramah::admin
