#include "sim/run/checks/operator_checkers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/incarnation.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

std::unique_ptr<OrderChecker> NewOrderChecker(uint32_t count, Reporter* reporter) {
  std::set<std::string> operators;
  for (uint32_t number = 1; number <= count; ++number) operators.insert(absl::StrCat("c", number));
  return std::make_unique<OrderChecker>(std::move(operators), reporter);
}

// The least real time that a replica's wait takes, on the fastest clock of the plan.
Duration AtLeast(const v1::Plan& plan, Duration wait) {
  int64_t slew_ppm = 0;
  for (const v1::Fault& fault : plan.fault()) {
    if (fault.kind() == v1::Fault::FAST_CLOCK) slew_ppm = std::max(slew_ppm, static_cast<int64_t>(fault.amount()));
  }
  return ShrinkByDrift(wait, RhoOf(plan) + slew_ppm);
}

bool HasMember(const v1::Configuration& cell, ReplicaId id) {
  return std::any_of(cell.members().begin(), cell.members().end(),
                     [id](const auto& member) { return member.id() == id.value(); });
}

bool HasRemoved(const v1::Configuration& cell, ReplicaId id) {
  return id.value() <= cell.latest_member() && !HasMember(cell, id);
}

}  // namespace

OperatorCheckers::OperatorCheckers(const v1::Plan& plan, Nodes& nodes, Checkers& checkers, Grants& grants,
                                   const Timeline& timeline)
    : plan_(plan),
      nodes_(nodes),
      checkers_(checkers),
      grants_(grants),
      timeline_(timeline),
      mistakes_(plan.replicas(), AtLeast(plan, plan.knobs().founding_wait_ns()), checkers.reporter()),
      changes_(plan.replicas(), checkers.reporter(), !plan.knobs().no_vote_promise()),
      lineage_(checkers.reporter()),
      orders_(NewOrderChecker(plan.operators(), checkers.reporter())) {
  if (plan.knobs().dead_for_ns() > 0) replacements_.emplace(AtLeast(plan, plan.knobs().dead_for_ns()), checkers.reporter());
  for (const v1::Operation& operation : plan.operation()) {
    if (replacements_.has_value() && operation.leaves() != 0)
      replacements_->OrderedByHand(ReplicaId(operation.joins()), ReplicaId(operation.leaves()));
  }
}

void OperatorCheckers::Booted(Time at, ProcessId process) {
  if (process < plan_.replicas()) mistakes_.Booted(at, ReplicaId(process + 1), nodes_.ConfigOf(process).may_found);
}

void OperatorCheckers::Crashed(ProcessId process) {
  if (process < plan_.replicas()) mistakes_.Crashed(ReplicaId(process + 1));
}

void OperatorCheckers::Delivered(Time at, ProcessId from, ProcessId to, const Message& message) {
  if (from >= plan_.replicas() || to >= plan_.replicas()) return;
  mistakes_.Delivered(ReplicaId(from + 1), ReplicaId(to + 1), message);
  changes_.Delivered(at, ReplicaId(from + 1), ReplicaId(to + 1));
  if (replacements_.has_value()) replacements_->Delivered(at, ReplicaId(from + 1), ReplicaId(to + 1), message);
}

void OperatorCheckers::Stepped(Time at, ProcessId process, const replica::ServerView& view, const Effects& effects) {
  const ReplicaId replica(process + 1);
  mistakes_.AfterStep(at, replica, view, effects);
  ExcuseFork(at);
  changes_.AfterStep(at, replica, view, effects);
  lineage_.AfterStep(at, replica, view, effects);
  orders_->AfterStep(at, replica, nodes_.ConfigOf(process).features, view, effects);
  if (traffic_.has_value()) traffic_->AfterStep(at, replica, effects);
  if (replacements_.has_value()) replacements_->AfterStep(at, replica, view, effects);
}

void OperatorCheckers::MessageLeft(Time at, ProcessId process, const Claim& claim) {
  mistakes_.MessageLeft(at, ReplicaId(process + 1), claim);
  ExcuseFork(at);
}

void OperatorCheckers::ExcuseFork(Time at) {
  if (!forked() || std::exchange(excused_, true)) return;
  grants_.Forked(at);
  if (timeline_ != nullptr) timeline_(at, "an undetectable mistake: " + mistakes_.fork());
}

void OperatorCheckers::Answered(Time at, ProcessId client, const v1::Outcome& outcome) {
  if (outcome.session() != 0) principals_[sessions_[client] = SessionId(outcome.session())] = nodes_.PrincipalOf(client);
  if (outcome.sessions_size() > 0) orders_->Listed(at, nodes_.PrincipalOf(client), outcome);
}

OrderChecker* OperatorCheckers::OrdersOf(uint32_t incarnation) {
  const auto former = former_orders_.find(incarnation);
  return former == former_orders_.end() ? orders_.get() : former->second.get();
}

// A command is answered by the cell that made its session.
void OperatorCheckers::Ordered(Time at, ProcessId client, const Application::Order& order) {
  OrderChecker* const orders = OrdersOf(IncarnationOf(sessions_[client]));
  if (orders == nullptr) return;
  if (replacements_.has_value() && order.command.change().silent_ns() != 0)
    replacements_->Ordered(at, order.command.change(), order.list);
  orders->Waited(at, order.command, order.idle_polls);
  orders->Ended(at, nodes_.PrincipalOf(client), order.command, order.began, order.code,
                principals_[SessionId(order.command.other())]);
}

// A backup is taken from one replica, which was a member when it began.
void OperatorCheckers::BackedUp(Time at, ProcessId client, Time began, v1::Code code, const backup::Backup* saved) {
  const auto replaced = replaced_at_.lower_bound(began);
  OrderChecker* const orders = OrdersOf(replaced == replaced_at_.end() ? incarnation_ : replaced->second);
  if (orders == nullptr) return;
  orders->Ended(at, nodes_.PrincipalOf(client), v1::Command(), began, code, "");
  if (saved != nullptr) lineage_.BackedUp(at, began, saved->cell.id(), saved->meta.index);
}

void OperatorCheckers::Lifted() {
  if (plan_.maintenance()) replacements_.reset();
  if (plan_.network().bytes_per_second() > 0) traffic_.emplace(checkers_.reporter());
}

void OperatorCheckers::Restored(Time at, const backup::Backup& from, const backup::Founder& founder,
                                const std::vector<FileOp>& ops, bool at_once) {
  checkers_.Restored(at, founder.incarnation, founder.id, ops, forked());
  // A fork that was founded by replicas with wrong members has no operators.
  const bool open_to_all = forked() && from.cell.EveryoneOperates();
  former_orders_[incarnation_] = forked() ? nullptr : std::move(orders_);
  orders_ = NewOrderChecker(open_to_all ? 0 : plan_.operators(), checkers_.reporter());
  mistakes_.Restored();
  excused_ = false;
  replaced_at_.emplace(at, std::exchange(incarnation_, founder.incarnation));
  grants_.Restoring(at);
  lineage_.StaysClosed(at + (at_once ? 0 : AtLeast(plan_, 60 * kSecond)));
  lineage_.StaysClosedToZooKeeper(at + (at_once ? 0 : AtLeast(plan_, ZkTimeoutMaxOf(plan_))));
  lineage_.Restored(at, founder.incarnation, from.cell.id(), from.meta.index, SavedFilesOf(from.cell));
  grants_.Restored(at);
}

void OperatorCheckers::CheckMistakes(Time at, const World& world) {
  const auto reaches = [&world](ReplicaId witness, ReplicaId replica) {
    const replica::ServerView* const dials = ServerAt(world, witness.value() - 1);
    const replica::ServerView* const admits = ServerAt(world, replica.value() - 1);
    return dials != nullptr && dials->ready && HasMember(*dials->configuration, replica) && admits != nullptr &&
           !HasRemoved(*admits->configuration, witness);
  };
  mistakes_.CheckStopped(at, reaches);
  for (uint32_t id = 1; id <= plan_.replicas(); ++id) {
    const replica::ServerView* const leader = ServerAt(world, id - 1);
    for (uint32_t other = 1; leader != nullptr && leader->role == replica::Role::kLeader && other <= plan_.replicas(); ++other) {
      if (!reaches(ReplicaId(other), ReplicaId(id))) continue;
      mistakes_.CheckHistory(at, ReplicaId(other), *ServerAt(world, other - 1)->log, ReplicaId(id), *leader->log);
    }
  }
}

}  // namespace bramah::sim
