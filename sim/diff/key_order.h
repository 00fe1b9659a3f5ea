// The order of the keys in a JSON object has no meaning, and tools such as `jq -S` change it.
#ifndef BRAMAH_SIM_DIFF_KEY_ORDER_H_
#define BRAMAH_SIM_DIFF_KEY_ORDER_H_

#include <nlohmann/json.hpp>

namespace bramah::sim {

// Returns whether `a` and `b` are equal but for the order of keys, at any depth. Copies nothing.
bool IsEqualInAnyKeyOrder(const nlohmann::ordered_json& a, const nlohmann::ordered_json& b);

// Returns `part`, the input or an effect of a step, with its keys in the order in which the simulator writes them, at any depth.
// Unknown keys follow in alphabetical order.
nlohmann::ordered_json InWrittenKeyOrder(const nlohmann::ordered_json& part);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_DIFF_KEY_ORDER_H_
