#include "sim/diff/key_order.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bramah::sim {
namespace {

// The keys of inputs and effects, in an order that agrees with each object of sim/trace/json.cc. The order decides only how a
// step is shown, so a key that is missing here changes no verdict.
constexpr auto kWrittenKeyOrder = std::to_array<std::string_view>(
    {"input",     "effect",     "event", "files",   "conn",        "hello",   "endpoint", "why",     "message",    "body",
     "after_log", "after_bulk", "timer", "name",    "at_local_ns", "lane",    "ticket",   "ops",     "op",         "error",
     "call",      "outcome",    "term",  "index",   "epoch",       "session", "seq",      "handle",  "generation", "replica",
     "instance",  "reason",     "mode",  "command", "wait",        "code",    "time_ns",  "trusted", "detail",
     "from", "to", "request", "text"});

size_t RankOfTraceKey(std::string_view key) {
  return static_cast<size_t>(std::find(kWrittenKeyOrder.begin(), kWrittenKeyOrder.end(), key) - kWrittenKeyOrder.begin());
}

}  // namespace

bool IsEqualInAnyKeyOrder(const nlohmann::ordered_json& a, const nlohmann::ordered_json& b) {
  if (a.is_array() && b.is_array()) return std::equal(a.begin(), a.end(), b.begin(), b.end(), IsEqualInAnyKeyOrder);
  if (!a.is_object() || !b.is_object()) return a == b;
  if (a.size() != b.size()) return false;
  for (auto field = a.begin(); field != a.end(); ++field) {
    const auto other = b.find(field.key());
    if (other == b.end() || !IsEqualInAnyKeyOrder(*field, *other)) return false;
  }
  return true;
}

nlohmann::ordered_json InWrittenKeyOrder(const nlohmann::ordered_json& part) {
  if (part.is_array()) {
    nlohmann::ordered_json items = nlohmann::ordered_json::array();
    for (const nlohmann::ordered_json& item : part) items.push_back(InWrittenKeyOrder(item));
    return items;
  }
  if (!part.is_object()) return part;
  std::vector<std::pair<size_t, std::string>> keys;
  for (auto field = part.begin(); field != part.end(); ++field) keys.emplace_back(RankOfTraceKey(field.key()), field.key());
  std::sort(keys.begin(), keys.end());
  nlohmann::ordered_json ordered = nlohmann::ordered_json::object();
  for (const auto& [rank, key] : keys) ordered[key] = InWrittenKeyOrder(part[key]);
  return ordered;
}

}  // namespace bramah::sim
