#include "sim/rules/rules.h"

namespace bramah::sim {

std::vector<std::unique_ptr<Observer>> MakeRuleCheckers(const World&, Reporter*) { return {}; }

}  // namespace bramah::sim
