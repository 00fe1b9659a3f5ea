#include "sim/plan/generator/settings.h"

namespace bramah::sim {

void AddRegions(v1::Plan&) {}

}  // namespace bramah::sim
