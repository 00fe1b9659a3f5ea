#include "sim/check/cases.h"

namespace bramah::sim {

void Cases::Skip(size_t checker, std::string_view reason, uint64_t count) {
  if (count == 0) return;
  not_judged.at(checker) += count;
  Reasons& known = reasons[checker];
  const auto found = known.find(reason);
  if (found != known.end()) {
    found->second += count;
  } else {
    known.emplace(reason, count);
  }
}

void Cases::Add(const Cases& other) {
  for (size_t i = 0; i < kCheckerCount; ++i) {
    judged.at(i) += other.judged.at(i);
    not_judged.at(i) += other.not_judged.at(i);
  }
  for (const auto& [checker, counts] : other.reasons) {
    for (const auto& [reason, count] : counts) reasons[checker][reason] += count;
  }
}

}  // namespace bramah::sim
