// Which disks a cell can lose without having to lose what it promised.
#ifndef BRAMAH_SIM_RUN_SPARE_DISK_H_
#define BRAMAH_SIM_RUN_SPARE_DISK_H_

#include "sim/world/world.h"

namespace bramah::sim {

// Whether `replica`, which is down, is a member whose disk may be lost now: everybody else who takes it for a member knows it by
// that disk, has this in a log that no crash takes away, and no other members are to come; and those who keep their disks are
// enough to elect and to commit. Before that an empty disk could pass for the lost one [D-31].
bool CanSpareDisk(const World& world, ProcessId replica);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_SPARE_DISK_H_
