#include "sim/causes/causes.h"

namespace bramah::sim {

std::vector<std::unique_ptr<Observer>> MakeCauseCheckers(const World&, Reporter*) { return {}; }

}  // namespace bramah::sim
