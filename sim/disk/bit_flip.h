// A bit flip at full strength. Most bytes of a log are padding, and a vote is stored twice, so a flip at a drawn place seldom
// does any harm. The place is therefore drawn again until the flip damages something that a replica needs.
#ifndef BRAMAH_SIM_DISK_BIT_FLIP_H_
#define BRAMAH_SIM_DISK_BIT_FLIP_H_

#include <cstdint>
#include <optional>

#include "core/api/files.h"
#include "sim/disk/disk.h"

namespace bramah::sim {

// Returns a choice, derived from `draw`, with which Disk::FlipBit makes a replica refuse `disk`, or lose entries or a snapshot of
// it. Returns nothing if a bounded search finds none. `kind` is as for Disk::FlipBit.
std::optional<uint64_t> FindHarmfulFlip(const Disk& disk, uint64_t draw, std::optional<FileKind> kind);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_DISK_BIT_FLIP_H_
