#include "sim/check/excuses.h"

#include <algorithm>

#include "sim/check/checker_ids.h"

namespace bramah::sim {
namespace {

constexpr ExcuseInfo kExcuses[kExcuseCount] = {
    {"undetectable_mistake", "an operator's mistake took effect where no replica could expose it", "*", 6},
    {"lossy_restore", "a cell is restored from a backup that lacks acknowledged writes", "cell.acknowledged_writes", 10},
    {"clock_beyond_bound", "a clock runs faster or slower than the cell's bound allows", "lease.* cause.* liveness.majority", 0},
    {"damaged_disk", "a stored bit has flipped", "cause.halt", 15},
    {"late_sync", "a machine crashed while its log was not synced", "cause.halt", 10},
};

}  // namespace

absl::Span<const ExcuseInfo> KnownExcuses() { return kExcuses; }

std::optional<Excuse> FindExcuse(std::string_view id) {
  for (size_t i = 0; i < kExcuseCount; ++i) {
    if (kExcuses[i].id == id) return static_cast<Excuse>(i);
  }
  return std::nullopt;
}

bool Covers(Excuse excuse, std::string_view checker) {
  if (!MayBeIgnored(checker)) return false;
  for (std::string_view rest = kExcuses[static_cast<size_t>(excuse)].checkers; !rest.empty();) {
    const std::string_view name = rest.substr(0, rest.find(' '));
    if (name.ends_with('*') ? checker.starts_with(name.substr(0, name.size() - 1)) : checker == name) return true;
    rest.remove_prefix(std::min(rest.size(), name.size() + 1));
  }
  return false;
}

}  // namespace bramah::sim
