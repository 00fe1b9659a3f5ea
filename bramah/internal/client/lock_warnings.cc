#include "bramah/internal/client/lock_warnings.h"

namespace bramah {

void LockWarnings::Add(Warning warning) {
  const uint64_t number = ++added_;
  by_notice_.emplace(warning.notice, number);
  by_handle_.emplace(warning.handle, number);
  if (warning.of_leader) of_leaders_.insert(number);
  warnings_.emplace(number, std::move(warning));
}

void LockWarnings::Dropped(uint64_t handle) {
  for (auto at = by_handle_.lower_bound({handle, 0}); at != by_handle_.end() && at->first == handle; ++at)
    due_.insert(at->second);
}

std::vector<LockWarnings::Warning> LockWarnings::TakeDue(Duration lease_left, bool leaders_stop) {
  for (auto at = by_notice_.lower_bound({lease_left, 0}); at != by_notice_.end(); ++at) due_.insert(at->second);
  if (leaders_stop) due_.insert(of_leaders_.begin(), of_leaders_.end());
  std::vector<Warning> taken;
  for (const uint64_t number : std::exchange(due_, {})) {
    const Warning& warning = taken.emplace_back(std::move(warnings_.extract(number).mapped()));
    by_notice_.erase({warning.notice, number});
    by_handle_.erase({warning.handle, number});
    of_leaders_.erase(number);
  }
  return taken;
}

std::optional<Duration> LockWarnings::LongestNotice() const {
  return by_notice_.empty() ? std::nullopt : std::optional(by_notice_.rbegin()->first);
}

}  // namespace bramah
