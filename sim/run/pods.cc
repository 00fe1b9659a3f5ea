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

// The chance that a pod receives the status that is on its way, at each look.
constexpr uint32_t kPodAnswerArrivesPpm = 700'000;
// The chance that a pod's question is answered by a foreign cell.
constexpr uint32_t kPodAnswerIsForeignPpm = 100'000;

// Returns true if a replica with this status asks another pod whether it still has its place in the cell.
bool PodDoubtsItsPlace(const v1::StatusReply& own) {
  const bool knows_leader = own.hears_leader() || own.role() == "leader";
  return own.standing() != v1::STANDING_MEMBER || !knows_leader;
}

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
  for (ProcessId id = 0; id < founders; ++id) {
    pods_.push_back({.slot = {.number = id + 1, .endpoint = EndpointOf(id + 1), .stride = founders}, .process = id});
  }
  // The other replicas stay down until a pod takes their id, except the last one, whose id no pod takes.
  for (ProcessId id = founders; id + 1 < world.replicas(); ++id) world.Restart(id, kNever);
  due_ = ElectionMinOf(world.plan());
  ids_end_ = world.replicas();
  for (const v1::Fault& fault : world.plan().fault()) {
    if (fault.kind() != v1::Fault::RESTORE) continue;
    for (ProcessId id = founders; id < ids_end_; ++id) {
      const bool founds_restored_cell = std::ranges::count(fault.process(), world.NameOf(id)) != 0;
      if (founds_restored_cell) ids_end_ = id + 1;
    }
  }
}

void Pods::Look() {
  due_ = world_.now() + ElectionMinOf(world_.plan());
  Dice dice(world_.plan().seed(), Stream::kPods, static_cast<uint64_t>(world_.now()));
  for (Pod& pod : pods_) {
    const std::optional<v1::StatusReply> own = StatusAt(world_, pod.process);
    if (!own.has_value() && !world_.HaltOf(pod.process).has_value()) continue;
    if (pod.answer.has_value()) {
      if (dice.Hit(kPodAnswerArrivesPpm)) Decide(pod, own);
    } else if (!own.has_value() || PodDoubtsItsPlace(*own)) {
      Ask(pod, own, dice);
    }
  }
}

// The pod that is asked need not be the master, and may be the one that asks.
void Pods::Ask(Pod& pod, const std::optional<v1::StatusReply>& own, Dice& dice) {
  const ProcessId asked = pods_[Below(dice.Roll(), pods_.size())].process;
  const Links& links = world_.links();
  if (!links.IsCut(pod.process, asked) && !links.IsCut(asked, pod.process)) pod.answer = StatusAt(world_, asked);
  const bool misrouted = dice.Hit(kPodAnswerIsForeignPpm);
  const bool has_log = own.has_value() && own->last_index() != 0;
  if (misrouted && has_log && pod.answer.has_value()) MakeForeign(*pod.answer);
}

void Pods::Decide(Pod& pod, const std::optional<v1::StatusReply>& own) {
  const v1::StatusReply answer = std::exchange(pod.answer, std::nullopt).value_or(v1::StatusReply());
  std::optional<uint32_t> id;
  if (own.has_value()) {
    id = admin::PlanRejoin(pod.slot, *own, answer);
    checkers_.RejoinPlanned(world_.now(), *own, answer, id);
  } else {
    id = ChooseAfterHalt(pod, answer);
  }
  if (!id.has_value()) return;
  if (*id >= ids_end_) return;  // The plan has no process left for that id.
  world_.Note(absl::StrCat(world_.NameOf(pod.process), " has lost its place, and rejoins as r", *id));
  MoveTo(pod, *id - 1);
}

// The decision is checked for every reason of a halt, because only a few of them keep a replica down in a simulated run. Only the
// decision for the true reason is carried out.
std::optional<uint32_t> Pods::ChooseAfterHalt(const Pod& pod, const v1::StatusReply& answer) {
  const uint32_t present_id = pod.process + 1;
  std::optional<uint32_t> id;
  for (uint8_t number = 0; number <= static_cast<uint8_t>(HaltReason::kOriginalRuns); ++number) {
    const auto why = static_cast<HaltReason>(number);
    const std::optional<uint32_t> chosen = admin::PlanRejoinAfterHalt(pod.slot, present_id, why, answer);
    checkers_.RejoinPlannedAfterHalt(world_.now(), present_id, why, answer, chosen);
    if (why == world_.HaltOf(pod.process)) id = chosen;
  }
  return id;
}

void Pods::MoveTo(Pod& pod, ProcessId process) {
  pod.answer.reset();
  const ProcessId former = pod.process;
  pod.process = process;
  if (former != process) retire_(former);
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
  pods_.front().process = founder;
  pods_.front().answer.reset();
  world_.Revive(founder);
  return static_cast<uint32_t>(pods_.size());
}

void Pods::End() {
  pods_.clear();
  due_ = kNever;
}

}  // namespace bramah::sim
