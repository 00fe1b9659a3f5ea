#include "sim/run/checks/operator_checkers.h"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kOrderOfFork = "the command went to a fork that a restore has replaced";

std::unique_ptr<OrderChecker> NewOrderChecker(uint32_t count, Reporter* reporter) {
  std::set<std::string> operators;
  for (uint32_t number = 1; number <= count; ++number) operators.insert(absl::StrCat("c", number));
  return std::make_unique<OrderChecker>(std::move(operators), reporter);
}

bool HasMember(const v1::Configuration& cell, ReplicaId id) {
  return std::any_of(cell.members().begin(), cell.members().end(),
                     [id](const auto& member) { return member.id() == id.value(); });
}

bool HasRemoved(const v1::Configuration& cell, ReplicaId id) {
  return id.value() <= cell.latest_member() && !HasMember(cell, id);
}

}  // namespace

OperatorCheckers::OperatorCheckers(const OperatorSettings& settings, Nodes& nodes, Checkers& checkers, Grants& grants,
                                   const Timeline& timeline)
    : settings_(settings),
      nodes_(nodes),
      checkers_(checkers),
      grants_(grants),
      timeline_(timeline),
      mistakes_(settings.replicas, settings.founding_wait, checkers.reporter()),
      changes_(settings.replicas, checkers.reporter(), settings.vote_promise),
      lineage_(checkers.reporter()),
      orders_(NewOrderChecker(settings.operators, checkers.reporter())) {
  if (!settings.dead_for.has_value()) return;
  replacements_.emplace(*settings.dead_for, checkers.reporter());
  for (const auto& [joins, leaves] : settings.replaced_by_hand) replacements_->OrderedByHand(joins, leaves);
}

void OperatorCheckers::Booted(Time at, ReplicaId replica) {
  const replica::ServerConfig& config = nodes_.ConfigOf(replica.value() - 1);
  // Each pod is at the address of a founder, whatever its id.
  const auto founders =
      config.dialling.listed.empty() ? static_cast<uint32_t>(config.bootstrap.members_size()) : settings_.replicas;
  mistakes_.Booted(at, replica, config.founding.allowed, config.founding.with_all ? std::min(founders, settings_.replicas) : 0);
}

void OperatorCheckers::Delivered(Time at, ReplicaId from, ReplicaId to, const Message& message) {
  mistakes_.Delivered(from, to, message);
  changes_.Delivered(at, from, to);
  if (replacements_.has_value()) replacements_->Delivered(at, from, to, message);
}

void OperatorCheckers::AfterStep(const ProcessStep& step) {
  const ReplicaId replica(step.number);
  const replica::ServerView& view = *step.server;
  const bool failed = std::holds_alternative<DiskFailed>(step.input);
  if (failed || std::holds_alternative<DiskDone>(step.input)) mistakes_.DiskAnswered(replica, failed);
  mistakes_.AfterStep(step.at, replica, view, step.effects);
  ExcuseFork(step.at);
  changes_.AfterStep(step.at, replica, view, step.effects);
  lineage_.AfterStep(step.at, replica, view, step.effects);
  orders_->AfterStep(step.at, replica, nodes_.ConfigOf(step.number - 1).features, view, step.effects);
  if (traffic_.has_value()) traffic_->AfterStep(step.at, replica, step.effects);
  if (replacements_.has_value()) replacements_->AfterStep(step.at, replica, view, step.effects);
}

void OperatorCheckers::MessageLeft(Time at, ReplicaId replica, const Claim& claim) {
  mistakes_.MessageLeft(at, replica, claim);
  ExcuseFork(at);
}

void OperatorCheckers::ExcuseFork(Time at) {
  if (!forked() || excused_) return;
  excused_ = has_forked_ = true;
  grants_.Forked(at);
  if (timeline_ != nullptr) timeline_(at, "an undetectable mistake: " + mistakes_.fork());
}

void OperatorCheckers::Answered(Time at, ProcessId client, const v1::Outcome& outcome) {
  if (const SessionId session(outcome.session()); session) {
    sessions_[client] = session;
    principals_[session] = nodes_.PrincipalOf(client);
  }
  if (outcome.sessions_size() > 0) orders_->Listed(at, nodes_.PrincipalOf(client), outcome);
}

OrderChecker* OperatorCheckers::OrdersOf(uint32_t incarnation) {
  const auto former = former_orders_.find(incarnation);
  return former == former_orders_.end() ? orders_.get() : former->second.get();
}

// A command is answered by the cell that made its session.
void OperatorCheckers::Ordered(Time at, ProcessId client, const Application::Order& order) {
  OrderChecker* const orders = OrdersOf(IncarnationOf(sessions_[client]));
  if (orders == nullptr) return checkers_.reporter()->NotJudged("operator.done", kOrderOfFork);
  const bool by_watcher = order.command.change().silent_ns() != 0;
  if (replacements_.has_value() && by_watcher) replacements_->Ordered(at, order.command.change(), order.list);
  orders->Waited(at, order.command, order.idle_polls);
  orders->Ended(at, nodes_.PrincipalOf(client), order.command, order.began, order.code,
                principals_[SessionId(order.command.other())]);
}

// A backup is taken from one replica, which was a member when it began.
void OperatorCheckers::BackedUp(Time at, ProcessId client, Time began, v1::Code code, const backup::Backup* saved) {
  const auto replaced = replaced_at_.lower_bound(began);
  OrderChecker* const orders = OrdersOf(replaced == replaced_at_.end() ? incarnation_ : replaced->second);
  if (orders == nullptr) return checkers_.reporter()->NotJudged("operator.done", kOrderOfFork);
  orders->Ended(at, nodes_.PrincipalOf(client), v1::Command(), began, code, "");
  if (saved != nullptr) lineage_.BackedUp(at, began, saved->cell.id(), saved->meta.index);
}

void OperatorCheckers::Lifted() {
  if (settings_.maintenance) replacements_.reset();
  if (settings_.bandwidth_limit) traffic_.emplace(checkers_.reporter());
}

void OperatorCheckers::Restored(Time at, const backup::Backup& from, const backup::Founder& founder,
                                const std::vector<FileOp>& ops, bool is_complete) {
  const bool at_once = founder.wait == 0;
  const uint32_t incarnation = IncarnationOf(Position(founder.origin));
  for (const auto& [id, endpoint] : founder.members) checkers_.DiskEmptied(ReplicaId(id));
  checkers_.Restored(at, incarnation, founder.id, ops, forked());
  // A fork that was founded by replicas with wrong members has no operators.
  const bool open_to_all = forked() && from.cell.EveryoneOperates();
  former_orders_[incarnation_] = forked() ? nullptr : std::move(orders_);
  orders_ = NewOrderChecker(open_to_all ? 0 : settings_.operators, checkers_.reporter());
  mistakes_.Restored();
  excused_ = false;
  replaced_at_.emplace(at, incarnation_);
  incarnation_ = incarnation;
  grants_.Restoring(at, is_complete);
  lineage_.StaysClosed(at + (at_once ? 0 : settings_.opening_wait));
  lineage_.StaysClosedToZooKeeper(at + (at_once ? 0 : settings_.zookeeper_opening_wait));
  lineage_.Restored(at, incarnation, from.cell.id(), from.meta.index, SavedFilesOf(from.cell));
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
  for (uint32_t id = 1; id <= settings_.replicas; ++id) {
    const replica::ServerView* const leader = ServerAt(world, id - 1);
    if (leader == nullptr || leader->role != replica::Role::kLeader) continue;
    for (uint32_t other = 1; other <= settings_.replicas; ++other) {
      if (!reaches(ReplicaId(other), ReplicaId(id))) continue;
      mistakes_.CheckHistory(at, ReplicaId(other), *ServerAt(world, other - 1)->log, ReplicaId(id), *leader->log);
    }
  }
}

}  // namespace bramah::sim
