// The commands of an operator, carried out by the procedures that the `bramah` program runs (core/admin).
#include <algorithm>
#include <utility>

#include "sim/app/actor.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// As the `bramah` program does. The operator of a plan gives up soon, to go on with the next command.
constexpr Duration kOrderPoll = 100 * kMillisecond;
constexpr uint32_t kPlannedPolls = 20;
constexpr uint32_t kUnplannedPolls = 300;

admin::Procedure ProcedureOf(const v1::Command& order) {
  if (order.kind() == v1::CHANGE_MEMBERS) return admin::Procedure::ChangeMembers(order.change());
  if (order.kind() == v1::HAND_OVER) return admin::Procedure::Transfer(order.successor());
  return admin::Procedure::EndSession(order.other());
}

v1::Command MemberChangeOf(const v1::Operation& operation) {
  v1::Command order;
  order.set_kind(v1::CHANGE_MEMBERS);
  v1::MemberChange& change = *order.mutable_change();
  change.set_leaves(operation.leaves());
  if (operation.joins() == 0 && operation.moves() == 0) return order;
  const bool moves = operation.moves() != 0;
  v1::Member& member = moves ? *change.mutable_moves() : *change.mutable_joins();
  member.set_id(moves ? operation.moves() : operation.joins());
  member.set_endpoint(EndpointOf(operation.in_pod() != 0 ? operation.in_pod() : member.id(), moves));
  return order;
}

}  // namespace

void Actor::BeginOrder(uint32_t task) {
  const v1::Operation& operation = OperationOf(tasks_[task]);
  v1::Command order;
  if (operation.kind() == v1::Operation::BACKUP || operation.kind() == v1::Operation::REPLACE) {
    tasks_[task].stage = Stage::kOrdering;
    NewCall(task, v1::GET_MEMBERS, "");
    return;
  }
  if (operation.kind() == v1::Operation::TRANSFER) {
    order.set_kind(v1::HAND_OVER);
    order.set_successor(operation.successor());
  } else if (operation.kind() == v1::Operation::EVICT || operation.kind() == v1::Operation::ZK_EVICT) {
    if (learned_.session == 0) return EndTask(task);
    order.set_kind(v1::EVICT_SESSION);
    order.set_other(learned_.session);
  } else {
    order = MemberChangeOf(operation);
  }
  // A replacement often comes with a transfer, and with a new secret, because the old disk may be read by anybody.
  if (operation.joins() != 0 && operation.leaves() != 0) {
    NewCall(kNoTask, v1::HAND_OVER, "");
    NewCall(kNoTask, v1::NEW_SECRET, "");
  }
  Follow(task, order, operation.at_ns());
}

bool Actor::Command(const v1::Command& order, Time now) {
  if (session_ != Session::kOpen) return false;
  const uint32_t task = NewTask(kUnplanned);
  tasks_[task].session = session_ordinal_;
  Follow(task, order, now);
  return true;
}

void Actor::Follow(uint32_t task, const v1::Command& order, Time began) {
  tasks_[task].stage = Stage::kOrdering;
  following_[task] = {ProcedureOf(order), began, tasks_[task].operation == kUnplanned ? kUnplannedPolls : kPlannedPolls};
  CallForOrder(task);
}

void Actor::CallForOrder(uint32_t task) {
  const v1::Command& call = following_[task].procedure.call();
  NewCall(task, call.kind(), "") = call;
}

void Actor::OnOrderAnswer(uint32_t task, const v1::Outcome& outcome) {
  using Next = admin::Procedure::Next;
  const auto at = following_.find(task);
  if (at == following_.end()) {
    if (OperationOf(tasks_[task]).kind() == v1::Operation::BACKUP) return OnBackupListed(task, outcome);
    return OnMembersWatched(task, outcome);
  }
  Following& following = at->second;
  const auto& members = outcome.configuration().members();
  const bool idle = !members.empty() && std::all_of(members.begin(), members.end(),
                                                    [](const v1::Member& member) { return member.seat() == v1::SEAT_VOTER; });
  following.idle_polls = idle ? following.idle_polls + 1 : 0;
  const Next next = following.procedure.Take(outcome);
  if (next == Next::kCall) return CallForOrder(task);
  if (next == Next::kPoll && following.polls_left > 0) {
    --following.polls_left;
    wishes_.push_back({Wish::kWake, task, kOrderPoll});
    return;
  }
  wishes_.push_back({Wish::kOrdered, static_cast<uint32_t>(orders_.size())});
  orders_.push_back({following.procedure.order(), following.began,
                     next == Next::kPoll ? v1::TIMED_OUT : following.procedure.refusal(), "", 0, following.idle_polls,
                     std::move(following.list), &OperationOf(tasks_[task])});
  following_.erase(at);
  EndTask(task);
}

void Actor::LookedUp(const v1::Operation& operation, const std::vector<admin::Listed>& list, Duration dead_for) {
  lists_[operation.at_ns()] = list;
  dead_for_ = dead_for;
}

// Carries out one round of `bramah members watch`.
void Actor::OnMembersWatched(uint32_t task, const v1::Outcome& members) {
  const Time began = OperationOf(tasks_[task]).at_ns();
  std::vector<admin::Listed> list = std::move(lists_[began]);
  lists_.erase(began);
  v1::Command order;
  order.set_kind(v1::CHANGE_MEMBERS);
  *order.mutable_change() = admin::PlanReplacement(members, list, dead_for_).change;
  if (order.change().leaves() == 0) return EndTask(task);
  Follow(task, order, began);
  following_[task].list = std::move(list);
}

// Any member will do, also one that lags or has been cut off.
void Actor::OnBackupListed(uint32_t task, const v1::Outcome& members) {
  const Time began = OperationOf(tasks_[task]).at_ns();
  EndTask(task);
  const auto& listed = members.configuration().members();
  if (members.code() != v1::OK || listed.empty()) return;
  wishes_.push_back({Wish::kBackup, static_cast<uint32_t>(orders_.size())});
  orders_.push_back(
      {v1::Command(), began, v1::OK, listed.Get(static_cast<int>(began % listed.size())).endpoint(), members.applied_index()});
  orders_.back().members = members.configuration();
}

}  // namespace bramah::sim
