// Programs that change and follow the tree below /top.
#ifndef BRAMAH_LAB_PROGRAMS_TREES_H_
#define BRAMAH_LAB_PROGRAMS_TREES_H_

#include <memory>
#include <string>

#include "lab/programs/program.h"

namespace bramah::programs {

inline constexpr char kTop[] = "/top";

// Whether everyone may now read `path` and the directories above it.
bool IsPublic(const sim::NodeHistory& history, const std::string& path);

std::unique_ptr<SimulatedProcess> StartTreeWriter(const Setting& setting);
std::unique_ptr<SimulatedProcess> StartTreeCache(const Setting& setting);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_TREES_H_
