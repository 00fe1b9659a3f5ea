// `bramah mirror` as a simulated process, and a user who interferes with its copy.
#ifndef BRAMAH_LAB_PROGRAMS_MIRRORS_H_
#define BRAMAH_LAB_PROGRAMS_MIRRORS_H_

#include <memory>

#include "lab/programs/copy_checker.h"

namespace bramah::programs {

// `checker` outlives the process. It is null for MIRROR_BACK, which only provokes a loop.
std::unique_ptr<SimulatedProcess> StartMirror(const Setting& setting, CopyChecker* checker);
std::unique_ptr<SimulatedProcess> StartCopyOwner(const Setting& setting);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_MIRRORS_H_
