#include "sim/check/checker_ids.h"

#include <algorithm>
#include <iterator>

namespace bramah::sim {

bool IsChecker(std::string_view id) {
  return std::any_of(std::begin(kCheckers), std::end(kCheckers), [id](const CheckerInfo& known) { return known.id == id; });
}

std::string_view TakeChecker(std::string& message, std::string_view otherwise) {
  for (const CheckerInfo& known : kCheckers) {
    if (!message.starts_with(known.id) || message.compare(known.id.size(), 2, ": ") != 0) continue;
    message.erase(0, known.id.size() + 2);
    return known.id;
  }
  return otherwise;
}

bool MayBeIgnored(std::string_view id) { return id != "core.check" && id != "resource.bounded"; }

}  // namespace bramah::sim
