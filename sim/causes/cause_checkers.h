// The checkers that check that every failure has a cause that the world knows.
#ifndef BRAMAH_SIM_CAUSES_CAUSE_CHECKERS_H_
#define BRAMAH_SIM_CAUSES_CAUSE_CHECKERS_H_

#include <memory>

#include "sim/check/entry_observer.h"
#include "sim/check/reporter.h"
#include "sim/world/observer.h"

namespace bramah::sim {

// They replay each entry on a copy of the state, and show that to `entries` too. All arguments outlive the result.
std::unique_ptr<Observer> MakeCauseCheckers(const World& world, EntryObserver* entries, Reporter* reporter);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CAUSES_CAUSE_CHECKERS_H_
