#include "core/admission/overload.h"

#include <algorithm>

#include "core/api/step.h"

namespace bramah::admission {

// The next timer is probably as late, and says so only then.
void Overload::OnTimer(Time now, Duration late) {
  if (late >= TimerFired::kLateMin) Add(now - late, now + std::min(late, policy_.window));
}

// After a master has vanished silently, an idle client returns with a quarter of its lease left.
void Overload::OnReconnect(Time now, SessionId session, Time end, Duration length) {
  if (end - now > std::min(policy_.window, length / 6)) return;
  std::erase_if(late_, [&](const auto& earlier) { return earlier.second == session || earlier.first < now - policy_.window; });
  late_.emplace_back(now, session);
  if (late_.size() < policy_.crowd) return;
  late_.erase(late_.begin());
  Add(now - policy_.window, now + policy_.window);
}

void Overload::Add(Time from, Time to) {
  Duration before = total();
  for (; !periods_.empty() && periods_.back().to >= from; periods_.pop_back()) {
    from = std::min(from, periods_.back().from);
    to = std::max(to, periods_.back().to);
    before -= periods_.back().to - periods_.back().from;
  }
  periods_.push_back({from, to, before + to - from});
  while (total() - periods_.front().total > policy_.credit_max) periods_.erase(periods_.begin());
}

Time Overload::Postponed(Time end, Duration length) const {
  const Time began = end - length;
  const auto first = std::partition_point(periods_.begin(), periods_.end(), [began](const Period& p) { return p.to <= began; });
  if (first == periods_.end()) return end;
  return end + std::min(policy_.credit_max, first->to - std::max(first->from, began) + total() - first->total);
}

}  // namespace bramah::admission
