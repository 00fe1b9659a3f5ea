// The checkers that check that every failure has a cause that the world knows.
#ifndef BRAMAH_SIM_CAUSES_CAUSES_H_
#define BRAMAH_SIM_CAUSES_CAUSES_H_

#include <memory>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/world/observer.h"

namespace bramah::sim {

// Both arguments outlive the result.
std::vector<std::unique_ptr<Observer>> MakeCauseCheckers(const World& world, Reporter* reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CAUSES_CAUSES_H_
