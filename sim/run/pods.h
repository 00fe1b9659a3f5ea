// Pods: the founders of a plan with Plan.pods, which take new ids as `bramah server --rejoin` does (core/admin/rejoin.h). A
// process of the world has one id, so a pod is a succession of processes at one endpoint.
#ifndef BRAMAH_SIM_RUN_PODS_H_
#define BRAMAH_SIM_RUN_PODS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "core/admin/rejoin.h"
#include "sim/world/world.h"

namespace bramah::sim {

class OperatorCheckers;

class Pods {
 public:
  // The first two outlive it. `retire` stops a process for ever, and takes away its log. Construct it before the world advances.
  Pods(World& world, OperatorCheckers& checkers, std::function<void(ProcessId)> retire);

  // When Look is to be called next; kNever: the plan has no pods, or they have ended.
  Time due() const { return due_; }
  // Lets each pod act on the status that it asked for earlier, and ask again.
  void Look();
  // The pod of this founder has lost its volume, so the founder's process runs in it again. False if there is no such pod.
  bool Reset(ProcessId founder);
  // The first pod runs `founder` on a restored directory from now on. Returns the number of pods.
  uint32_t Restored(ProcessId founder);
  // No pod takes another id, and the operator repairs the rest.
  void End();

 private:
  struct Pod {
    admin::Slot slot;
    ProcessId process = 0;
    std::optional<v1::StatusReply> answer = {};  // that is on its way
  };

  // Returns nothing unless the replica runs.
  std::optional<v1::StatusReply> StatusOf(ProcessId process) const;
  // Without `own`, the replica has halted.
  void Decide(Pod& pod, const std::optional<v1::StatusReply>& own);
  void MoveTo(Pod& pod, ProcessId process);

  World& world_;
  OperatorCheckers& checkers_;
  const std::function<void(ProcessId)> retire_;
  std::vector<Pod> pods_;
  uint32_t ids_end_ = 0;  // The ids from here on are kept for restores.
  Time due_ = kNever;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_PODS_H_
