#include "core/admission/overload.h"

#include <algorithm>
#include <iterator>

#include "core/api/step.h"

namespace bramah::admission {

// A wait makes all earlier ones that are no longer useless. Whole milliseconds bound the number of the others.
void Overload::Report(Scope scope, Time now, Duration wait) {
  if (wait < TimerFired::kLateMin) return;
  if (scope < Scope::kUnplaced) total_ += now - std::max(now - wait, std::exchange(counted_until_, now));
  const Duration length = (std::min(wait, policy_.credit_max) + kMillisecond - 1) / kMillisecond * kMillisecond;
  std::vector<Wait>& waits = queues_[scope].waits;
  while (!waits.empty() && waits.back().to - waits.back().from <= length) waits.pop_back();
  waits.push_back({now - length, now});
}

// After a master has vanished silently, an idle client returns with a quarter of its lease left.
void Overload::OnReconnect(Scope port, Time now, SessionId session, Time end, Duration length) {
  if (end - now > std::min(policy_.window, length / 6)) return;
  auto& late = queues_[port].late;
  std::erase_if(late, [&](const auto& earlier) { return earlier.second == session || earlier.first < now - policy_.window; });
  late.emplace_back(now, session);
  const bool crowd = late.size() >= policy_.crowd;
  if (crowd) late.erase(late.begin());
  if (crowd || LongestSince(Scope::kAll, now - policy_.window) > 0) Report(port, now, now - (end - length));
}

Duration Overload::LongestSince(Scope scope, Time since) const {
  const auto queue = queues_.find(scope);
  if (queue == queues_.end()) return 0;
  const std::vector<Wait>& waits = queue->second.waits;
  const auto whole = std::partition_point(waits.begin(), waits.end(), [since](const Wait& wait) { return wait.from < since; });
  const Duration partial = whole == waits.begin() ? 0 : std::prev(whole)->to - since;
  return std::min(policy_.credit_max, std::max(partial, whole == waits.end() ? 0 : whole->to - whole->from));
}

Time Overload::Postponed(Time end, Duration length, Scope port, Scope way) const {
  const Time began = end - length;
  return end + std::max({LongestSince(Scope::kAll, began), LongestSince(port, began), LongestSince(way, began)});
}

}  // namespace bramah::admission
