// Mirror: keeps a copy of a directory, usually in another cell [Chubby §2.12, D-97].
//
// Each copied file holds what its source once held, and never goes back. When faults and changes stop, the trees become equal.
// Any failure ends the present attempt and gives up its lock. The next one compares everything, and reads only what differs.
#ifndef BRAMAH_SERVICES_MIRROR_MIRROR_H_
#define BRAMAH_SERVICES_MIRROR_MIRROR_H_

#include <memory>
#include <optional>

#include "bramah/session_keeper.h"
#include "services/mirror/claim.h"
#include "services/mirror/copier.h"
#include "services/mirror/task.h"

namespace bramah::mirror {

// Lives on the one thread on which the callbacks of both keepers run.
class Mirror {
 public:
  // Both keepers outlive it; they may be the same.
  Mirror(SessionKeeper& source, SessionKeeper& target, Settings settings);
  Mirror(const Mirror&) = delete;
  Mirror& operator=(const Mirror&) = delete;

  // Whether it has ever had the right to write the copy.
  bool has_claimed() const { return has_claimed_; }
  // The nodes that the present attempt is known to have written or removed.
  uint64_t changes() const { return copier_.has_value() ? copier_->changes() : 0; }

 private:
  void Attempt();
  void Fail(const absl::Status& status, bool refused);

  Settings settings_;
  std::shared_ptr<Session> source_;  // the latest
  std::shared_ptr<Session> target_;
  Binding binding_;
  std::optional<Claim> claim_;
  std::optional<Copier> copier_;
  bool has_claimed_ = false;
  absl::Duration pause_;
  std::shared_ptr<char> retry_;  // expires when the next attempt is no longer due
  std::optional<Subscription> source_sessions_;
  std::optional<Subscription> target_sessions_;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_MIRROR_H_
