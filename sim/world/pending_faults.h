// PendingFaults: the faults that are in force but have changed nothing yet, such as a cut that no packet has met. The world uses
// them to tell its observers when a fault of the plan first takes effect.
#ifndef BRAMAH_SIM_WORLD_PENDING_FAULTS_H_
#define BRAMAH_SIM_WORLD_PENDING_FAULTS_H_

#include <array>
#include <cstdint>
#include <vector>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class PendingFaults {
 public:
  // Where a fault acts: at a process, or on a link.
  struct Place {
    ProcessId process = 0;  // The process, or the sender on a link.
    ProcessId to = 0;       // The receiver on a link. Unused for a fault of a process.
    int detail = 0;         // The input of a GARBLE, or the kind of message of a DROP. Otherwise 0.
  };

  // Adds a fault that can take effect up to and including the time `until`. The fault of a process waits at `place`. A fault of
  // links waits on every link of `strike`, and uses only the detail of `place`.
  void Add(const Strike& strike, Place place, Time until);
  // Returns false if Take would find no fault of this kind anywhere. It is cheap enough to be called for every packet.
  bool Has(v1::Fault::Kind kind) const { return !waiting_[kind].empty(); }
  // Removes the faults of this kind that wait at `place`, because they take effect now, and returns their positions in the plan.
  // If one effect uses up such a fault, as a failed write uses up a FAIL_WRITE, only one fault is taken.
  std::vector<uint32_t> Take(Time now, v1::Fault::Kind kind, Place place);
  // Removes the faults of this process, because they have ended. The faults of its links stay.
  void EndAt(ProcessId process);
  void Clear() { waiting_ = {}; }

 private:
  struct Waiting {
    bool IsAt(Place other) const;

    uint32_t number = 0;  // The position of the fault in the plan.
    Time until = kNever;  // The last time at which the fault can take effect.
    Place place;
    std::vector<ProcessId> from;  // The senders of a fault of links, sorted. Empty for the fault of a process.
    std::vector<ProcessId> to;    // The receivers, likewise.
  };

  // The faults of each kind, in the order in which Take considers them.
  std::array<std::vector<Waiting>, v1::Fault::Kind_ARRAYSIZE> waiting_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_PENDING_FAULTS_H_
