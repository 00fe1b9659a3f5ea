// Pods simulates replicas that run as the pods of a StatefulSet, in a plan with Plan.pods. A pod keeps its endpoint for the whole
// run. When its replica has lost its place in the cell, the pod starts anew with an empty directory and a new id, as
// `bramah server --rejoin` does (core/admin/rejoin.h).
//
// Each founder begins as one pod. A process of the world has a fixed id, so a pod is a succession of processes at one endpoint.
#ifndef BRAMAH_SIM_RUN_PODS_H_
#define BRAMAH_SIM_RUN_PODS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "core/admin/rejoin.h"
#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {

class OperatorCheckers;

class Pods {
 public:
  // `world` and `checkers` outlive this object. `retire` stops a process for ever, and takes away its log. Construct this object
  // before the world advances, because it keeps the processes of later ids from starting.
  Pods(World& world, OperatorCheckers& checkers, std::function<void(ProcessId)> retire);

  // Returns when Look is to be called next. kNever if the plan has no pods, or after End.
  Time due() const { return due_; }
  // Lets each pod act on the status that it has asked for earlier, or ask for one if it doubts its place.
  void Look();
  // The pod of this founder has lost its volume, so the founder's process runs in it again. Returns false if there is no such
  // pod.
  bool Reset(ProcessId founder);
  // The first pod runs `founder` on a restored directory from now on. Returns the number of pods.
  uint32_t Restored(ProcessId founder);
  // Stops all rejoining. The operator repairs whatever is still wrong with the members.
  void End();

 private:
  struct Pod {
    admin::Slot slot;
    ProcessId process = 0;                       // The process that runs in the pod now.
    std::optional<v1::StatusReply> answer = {};  // Another pod's status that is on its way to this pod.
  };

  // In Ask and Decide, `own` is the status of the pod's replica. It is empty if that replica has halted.
  // Asks a random pod for its status, which becomes `pod.answer` if that pod can respond.
  void Ask(Pod& pod, const std::optional<v1::StatusReply>& own, Dice& dice);
  // Takes `pod.answer`, and moves the pod to a new id if the product's code decides so.
  void Decide(Pod& pod, const std::optional<v1::StatusReply>& own);
  // Returns the id that a pod with a halted replica is to take, or nothing if it stays as it is.
  std::optional<uint32_t> ChooseAfterHalt(const Pod& pod, const v1::StatusReply& answer);
  // Retires the pod's present process unless it is `process`, and starts `process` at the pod's endpoint.
  void MoveTo(Pod& pod, ProcessId process);

  World& world_;
  OperatorCheckers& checkers_;
  const std::function<void(ProcessId)> retire_;
  std::vector<Pod> pods_;  // Indexed by the ProcessId of each pod's founder.
  uint32_t ids_end_ = 0;   // Pods take only replica ids below this one. The others are kept for a restore or for the operator.
  Time due_ = kNever;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_PODS_H_
