// LockWarnings: the callbacks of a session that wait for a lock to become uncertain. All its locks share one lease, so the
// warning with the longest notice is due first.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_LOCK_WARNINGS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_LOCK_WARNINGS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace bramah {

class LockWarnings {
 public:
  struct Warning {
    uint64_t handle = 0;
    Duration notice = 0;  // it is due when its lock is certain for no longer than this
    std::function<void()> tell;
    bool of_leader = false;  // it is also due when leaders have to stop
  };

  void Add(Warning warning);
  // The handle's present warnings are due, whatever is left of the lease.
  void Dropped(uint64_t handle);
  // Removes the warnings that are due, and returns them in the order of Add.
  std::vector<Warning> TakeDue(Duration lease_left, bool leaders_stop);
  // Empty if there is no warning.
  std::optional<Duration> LongestNotice() const;
  bool has_leaders() const { return !of_leaders_.empty(); }

 private:
  uint64_t added_ = 0;
  std::map<uint64_t, Warning> warnings_;  // by number; the sets have these numbers
  std::set<std::pair<Duration, uint64_t>> by_notice_;
  std::set<std::pair<uint64_t, uint64_t>> by_handle_;
  std::set<uint64_t> of_leaders_;
  std::set<uint64_t> due_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_LOCK_WARNINGS_H_
