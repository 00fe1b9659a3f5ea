#include "sim/world/pending_faults.h"

#include <algorithm>

namespace bramah::sim {

bool PendingFaults::Waiting::IsAt(Place other) const {
  if (place.detail != other.detail) return false;
  if (from.empty()) return place.process == other.process;
  return std::binary_search(from.begin(), from.end(), other.process) && std::binary_search(to.begin(), to.end(), other.to);
}

void PendingFaults::Add(const Strike& strike, Place place, Time until) {
  std::vector<Waiting>& list = waiting_[strike.fault->kind()];
  // The oldest fault is taken first. The exception is a HOLD, because a new one replaces the one that its link has.
  const auto at = strike.fault->kind() == v1::Fault::HOLD ? list.begin() : list.end();
  list.insert(at, {.number = strike.number, .until = until, .place = place, .from = strike.from, .to = strike.to});
}

std::vector<uint32_t> PendingFaults::Take(Time now, v1::Fault::Kind kind, Place place) {
  const bool is_used_up =
      kind == v1::Fault::FAIL_SYNC || kind == v1::Fault::FAIL_WRITE || kind == v1::Fault::HOLD || kind == v1::Fault::GARBLE;
  std::vector<uint32_t> taken;
  std::vector<Waiting>& list = waiting_[kind];
  auto waiting = list.begin();
  while (waiting != list.end()) {
    if (waiting->until < now) {
      waiting = list.erase(waiting);  // The fault has ended without any effect.
    } else if (waiting->IsAt(place)) {
      taken.push_back(waiting->number);
      waiting = list.erase(waiting);
      if (is_used_up) break;
    } else {
      ++waiting;
    }
  }
  return taken;
}

void PendingFaults::EndAt(ProcessId process) {
  const auto is_of_process = [process](const Waiting& waiting) {
    return waiting.from.empty() && waiting.place.process == process;
  };
  for (std::vector<Waiting>& list : waiting_) std::erase_if(list, is_of_process);
}

}  // namespace bramah::sim
