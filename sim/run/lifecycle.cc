#include "sim/run/lifecycle.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

std::unique_ptr<OrderChecker> NewOrderChecker(uint32_t count, Reporter* reporter) {
  std::set<std::string> operators;
  for (uint32_t number = 1; number <= count; ++number) operators.insert(absl::StrCat("c", number));
  return std::make_unique<OrderChecker>(std::move(operators), reporter);
}

bool KeepsTime(const v1::Plan& plan) { return !plan.clocks_lie() && !plan.clock_watch(); }

// The least real time that a replica's wait takes; nothing if its clock may jump.
Duration AtLeast(const v1::Plan& plan, Duration wait) { return KeepsTime(plan) ? ShrinkByDrift(wait, RhoOf(plan)) : 0; }

bool HasMember(const v1::Configuration& cell, ReplicaId id) {
  return std::any_of(cell.members().begin(), cell.members().end(),
                     [id](const auto& member) { return member.id() == id.value(); });
}

bool HasRemoved(const v1::Configuration& cell, ReplicaId id) {
  return id.value() <= cell.latest_member() && !HasMember(cell, id);
}

}  // namespace

Lifecycle::Lifecycle(const v1::Plan& plan, Nodes& nodes, Checkers& checkers)
    : plan_(plan),
      nodes_(nodes),
      checkers_(checkers),
      clocks_(MakeClocks(plan)),
      mistakes_(plan.replicas(), AtLeast(plan, plan.knobs().founding_wait_ns()), checkers.reporter()),
      changes_(plan.replicas(), KeepsTime(plan) && plan.knobs().durability() == v1::Knobs::ALWAYS, checkers.reporter()),
      lineage_(checkers.reporter()),
      orders_(NewOrderChecker(plan.operators(), checkers.reporter())),
      strangers_(std::make_unique<ReplicaCheckers>(std::vector<LocalClock>(plan.replicas()), true, checkers.reporter())) {
  clocks_.resize(plan.replicas());
  if (plan.knobs().dead_for_ns() > 0) replacements_.emplace(AtLeast(plan, plan.knobs().dead_for_ns()), checkers.reporter());
}

void Lifecycle::Booted(Time at, ProcessId process) {
  if (process < plan_.replicas()) mistakes_.Booted(at, ReplicaId(process + 1), nodes_.ConfigOf(process).may_found);
}

void Lifecycle::Crashed(ProcessId process) {
  if (process >= plan_.replicas()) return strangers_->Crashed(ReplicaId(process + 1 - plan_.replicas() - plan_.clients()));
  mistakes_.Crashed(ReplicaId(process + 1));
  if (restored_ != nullptr) restored_->Crashed(ReplicaId(process + 1));
}

void Lifecycle::Delivered(Time at, ProcessId from, ProcessId to, const Message& message) {
  if (from >= plan_.replicas() || to >= plan_.replicas()) return;
  mistakes_.Delivered(ReplicaId(from + 1), ReplicaId(to + 1), message);
  changes_.Delivered(at, ReplicaId(from + 1), ReplicaId(to + 1));
  if (replacements_.has_value()) replacements_->Delivered(at, ReplicaId(from + 1), ReplicaId(to + 1), message);
}

void Lifecycle::Stepped(Time at, ProcessId process, const replica::ServerView& view, const Effects& effects) {
  if (process >= plan_.replicas())
    return strangers_->AfterStep(at, ReplicaId(process + 1 - plan_.replicas() - plan_.clients()), view);
  const ReplicaId replica(process + 1);
  mistakes_.AfterStep(at, replica, view, effects);
  NoteFork(at);
  if (forked()) return;
  // By now every lease of the forked cell has run out.
  if (view.phase == replica::Phase::kServing && std::exchange(excusing_, false)) checkers_.JudgeBeliefs(true);
  if (restored_ != nullptr) restored_->AfterStep(at, replica, view);
  changes_.AfterStep(at, replica, view, effects);
  lineage_.AfterStep(at, replica, view, effects);
  orders_->AfterStep(at, replica, nodes_.ConfigOf(process).features, view, effects);
  if (traffic_.has_value()) traffic_->AfterStep(at, replica, effects);
  if (replacements_.has_value()) replacements_->AfterStep(at, replica, view, effects);
}

void Lifecycle::MessageLeft(Time at, ProcessId process, const Claim& claim) {
  mistakes_.MessageLeft(at, ReplicaId(process + 1), claim);
  NoteFork(at);
}

void Lifecycle::NoteFork(Time at) {
  if (!forked() || excusing_) return;
  excusing_ = true;
  ++excuses_.undetectable_mistakes;
  EndFirstCell(at);
  checkers_.JudgeBeliefs(false);
  checkers_.reporter()->Grant(Excuse::kUndetectableMistake, Subject::Cell(), at);
}

void Lifecycle::EndFirstCell(Time at) {
  if (std::exchange(first_cell_, false)) checkers_.EndCell(at);
}

void Lifecycle::Answered(Time at, ProcessId client, const v1::Outcome& outcome) {
  if (outcome.session() != 0) principals_[SessionId(outcome.session())] = nodes_.PrincipalOf(client);
  if (outcome.sessions_size() > 0 && !excusing_) orders_->Listed(at, nodes_.PrincipalOf(client), outcome);
}

// Of a command that began before a restore it is unknown which cell has answered.
void Lifecycle::Ordered(Time at, ProcessId client, const Application::Order& order) {
  if (excusing_ || order.began <= restored_at_) return;
  if (replacements_.has_value() && order.command.change().silent_ns() != 0)
    replacements_->Ordered(at, order.command.change(), order.list);
  orders_->Waited(at, order.command, order.idle_polls);
  orders_->Ended(at, nodes_.PrincipalOf(client), order.command, order.began, order.code,
                 principals_[SessionId(order.command.other())]);
}

void Lifecycle::BackedUp(Time at, ProcessId client, Time began, v1::Code code, const backup::Backup* saved) {
  if (excusing_) return;
  orders_->Ended(at, nodes_.PrincipalOf(client), v1::Command(), began, code, "");
  if (saved != nullptr) lineage_.BackedUp(at, began, saved->cell.id(), saved->meta.index);
}

void Lifecycle::Lifted() {
  if (plan_.maintenance()) replacements_.reset();
  if (plan_.network().bytes_per_second() > 0) traffic_.emplace(checkers_.reporter());
}

void Lifecycle::Restored(Time at, uint32_t incarnation, const backup::Backup& from, bool at_once) {
  EndFirstCell(at);
  mistakes_.Restored();
  checkers_.reporter()->Revoke(Excuse::kUndetectableMistake, Subject::Cell(), at);
  restored_at_ = at;
  restored_ = std::make_unique<ReplicaCheckers>(clocks_, KeepsTime(plan_), checkers_.reporter());
  // A fork that was founded by replicas with wrong members has no operators.
  const bool open_to_all = excusing_ && from.cell.EveryoneOperates();
  orders_ = NewOrderChecker(open_to_all ? 0 : plan_.operators(), checkers_.reporter());
  lineage_.StaysClosed(at + (at_once ? 0 : AtLeast(plan_, 60 * kSecond)));
  if (lineage_.Restored(at, incarnation, from.cell.id(), from.meta.index, from.cell.View().nodes)) ++excuses_.lossy_restores;
}

void Lifecycle::CheckMistakes(Time at, const World& world) {
  mistakes_.CheckStopped(at, [&world](ReplicaId witness, ReplicaId replica) {
    const replica::ServerView* const dials = ServerAt(world, witness.value() - 1);
    const replica::ServerView* const admits = ServerAt(world, replica.value() - 1);
    return dials != nullptr && dials->ready && HasMember(*dials->configuration, replica) && admits != nullptr &&
           !HasRemoved(*admits->configuration, witness);
  });
}

}  // namespace bramah::sim
