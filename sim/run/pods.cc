#include "sim/run/pods.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// Turns a status into that of another cell with the same name and ids.
void MakeForeign(v1::StatusReply& status) {
  status.set_cell_id(~status.cell_id());
  for (v1::Member& member : *status.mutable_configuration()->mutable_members()) member.set_disk_low(~member.disk_low());
}

}  // namespace

Pods::Pods(World& world, OperatorCheckers& checkers, std::function<void(ProcessId)> retire)
    : world_(world), checkers_(checkers), retire_(std::move(retire)) {
  if (!world.plan().pods()) return;
  const uint32_t founders = FoundersOf(world.plan());
  for (ProcessId id = 0; id < founders; ++id) pods_.push_back({{id + 1, EndpointOf(id + 1), founders}, id});
  for (ProcessId id = founders; id + 1 < world.replicas(); ++id) world.Restart(id, kNever);
  due_ = ElectionMinOf(world.plan());
  ids_end_ = world.replicas();
  for (const v1::Fault& fault : world.plan().fault()) {
    for (ProcessId id = founders; id < ids_end_ && fault.kind() == v1::Fault::RESTORE; ++id) {
      if (std::ranges::count(fault.process(), world.NameOf(id)) != 0) ids_end_ = id + 1;
    }
  }
}

std::optional<v1::StatusReply> Pods::StatusOf(ProcessId process) const {
  const auto* const node = static_cast<const ServerNode*>(world_.NodeOf(process));
  if (node == nullptr || !node->view().ready || node->view().halted || world_.IsPaused(process)) return std::nullopt;
  return node->server().Status(world_.ClockOf(process).ToLocal(world_.now()));
}

// A pod asks any other one, master or not, and the answer takes one look or several.
void Pods::Look() {
  due_ = world_.now() + ElectionMinOf(world_.plan());
  Dice dice(world_.plan().seed(), Stream::kPods, static_cast<uint64_t>(world_.now()));
  for (Pod& pod : pods_) {
    const std::optional<v1::StatusReply> own = StatusOf(pod.process);
    if (!own.has_value() && !world_.HaltOf(pod.process).has_value()) continue;
    if (pod.answer.has_value()) {
      if (dice.Hit(700'000)) Decide(pod, own);
    } else if (!own.has_value() || own->standing() != v1::STANDING_MEMBER || (!own->hears_leader() && own->role() != "leader")) {
      const ProcessId asked = pods_[Below(dice.Roll(), pods_.size())].process;
      const Links& links = world_.links();
      if (!links.IsCut(pod.process, asked) && !links.IsCut(asked, pod.process)) pod.answer = StatusOf(asked);
      const bool misrouted = dice.Hit(100'000) && own.has_value() && own->last_index() != 0;
      if (misrouted && pod.answer.has_value()) MakeForeign(*pod.answer);
    }
  }
}

void Pods::Decide(Pod& pod, const std::optional<v1::StatusReply>& own) {
  const v1::StatusReply answer = std::exchange(pod.answer, std::nullopt).value_or(v1::StatusReply());
  std::optional<uint32_t> id;
  if (own.has_value()) {
    id = admin::PlanRejoin(pod.slot, *own, answer);
    checkers_.RejoinPlanned(world_.now(), *own, answer, id);
  } else {
    // Few reasons keep a replica down in this world, so the decision is judged for each, and carried out for the true one.
    for (uint8_t number = 0; number <= static_cast<uint8_t>(HaltReason::kStaleDirectory); ++number) {
      const auto why = static_cast<HaltReason>(number);
      const std::optional<uint32_t> chosen = admin::PlanRejoinAfterHalt(pod.slot, pod.process + 1, why, answer);
      checkers_.RejoinPlannedAfterHalt(world_.now(), pod.process + 1, why, answer, chosen);
      if (why == world_.HaltOf(pod.process)) id = chosen;
    }
  }
  if (!id.has_value() || *id >= ids_end_) return;  // The plan has no process left for that id.
  world_.Note(absl::StrCat(world_.NameOf(pod.process), " has lost its place, and rejoins as r", *id));
  MoveTo(pod, *id - 1);
}

void Pods::MoveTo(Pod& pod, ProcessId process) {
  pod.answer.reset();
  if (pod.process != process) retire_(std::exchange(pod.process, process));
  world_.SetEndpoint(process, pod.slot.endpoint);
  world_.Revive(process);
}

bool Pods::Reset(ProcessId founder) {
  if (founder >= pods_.size()) return false;
  MoveTo(pods_[founder], founder);
  return true;
}

uint32_t Pods::Restored(ProcessId founder) {
  if (pods_.empty()) return 0;
  ids_end_ = world_.replicas();
  pods_.front() = {pods_.front().slot, founder};
  world_.Revive(founder);
  return static_cast<uint32_t>(pods_.size());
}

void Pods::End() {
  pods_.clear();
  due_ = kNever;
}

}  // namespace bramah::sim
