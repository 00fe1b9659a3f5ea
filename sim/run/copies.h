// Copies runs the copy of a cell that Fault::START_COPY starts, and the person who tests with it [D-82]. That person changes the
// copy's members, moves its master, and now and then gives a member the address that it has in the original.
#ifndef BRAMAH_SIM_RUN_COPIES_H_
#define BRAMAH_SIM_RUN_COPIES_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/disk/disk.h"
#include "sim/plan/streams.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Copies {
 public:
  // Both outlive it.
  Copies(World& world, Nodes& nodes) : world_(world), nodes_(nodes) {}

  // Starts the stranger of the replica's number on `disk`, a copy of its directory. `has_log`: that is not empty.
  void Start(const v1::Fault& fault, ProcessId replica, Disk disk, bool has_log);

  // When Look has to be called next.
  Time due() const { return due_; }
  // Gives the copy's master the next order.
  void Look();
  void End() { due_ = kNever; }

 private:
  void Order(ProcessId master, Dice& dice);
  v1::Command DrawOrder(const v1::Configuration& members, Dice& dice) const;

  World& world_;
  Nodes& nodes_;
  Time due_ = kNever;
  uint64_t connections_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_COPIES_H_
