// The checkers that check each premise of a promise when the promise is made.
#ifndef BRAMAH_SIM_RULES_LEASE_CHECKERS_H_
#define BRAMAH_SIM_RULES_LEASE_CHECKERS_H_

#include <memory>

#include "sim/check/reporter.h"
#include "sim/world/observer.h"

namespace bramah::sim {

// Both arguments outlive the result.
std::unique_ptr<Observer> MakeRuleCheckers(const World& world, Reporter* reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RULES_LEASE_CHECKERS_H_
