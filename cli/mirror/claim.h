// Claim: the right to write a copy. The *status file* beside the target names its source, and its lock elects one mirror.
//
// Every change of the copy is a Batch that is guarded by the handle which holds that lock. The lock passes to another mirror only
// when the handle is closed or its session has ended, and from then on no such Batch takes effect, however late it comes [L12].
#ifndef BRAMAH_CLI_MIRROR_CLAIM_H_
#define BRAMAH_CLI_MIRROR_CLAIM_H_

#include <functional>
#include <optional>
#include <string>

#include "bramah/batch.h"
#include "bramah/handle.h"
#include "cli/mirror/task.h"

namespace bramah::mirror {

// Behind the target's name: that of the status file.
inline constexpr char kStatusSuffix[] = ".mirror";

class Claim final : public Task {
 public:
  using Task::Task;

  // Refuses trees that overlap, a target that is not this mirror's, and a source that is not the recorded one. Then waits for the
  // lock, and calls `claimed`. Nothing is written before all checks have passed.
  void Begin(std::function<void()> claimed);

  // ---- once it is claimed
  // The name of the read ACL of the source's top.
  const std::string& read_acl() const { return read_acl_; }
  // Fails unless the source is still what the status file says.
  void CheckSource(const std::function<void()>& next);
  // An empty Batch that takes effect only under this claim.
  Batch Guarded() const;
  // The same, but it marks the top of the target as this mirror's, also one that it creates.
  Batch Marked() const;
  // Records that the copy is equal now.
  void WriteStatus(const Tally& tally, const std::function<void()>& next);

 private:
  void CheckOverlap();
  void CheckOrigins(const std::string& path);
  void CheckAncestors(const std::string& path);
  void FindStatus();
  void CreateStatus();
  void Acquire(bool waits);
  // Goes on unless somebody else has made the top of the target anew and filled it. `newer`: than the status file.
  void CheckTop(const std::function<void(bool newer)>& next);
  // Reads the status file, and goes on if it names this source.
  void Verify(const std::function<void()>& next);
  std::string StatusText(const Tally* equal) const;
  std::string StatusPath() const { return PathOf(settings().target) + kStatusSuffix; }

  std::function<void()> claimed_;
  std::string read_acl_;
  std::optional<Handle> status_;
  std::optional<Lock> lock_;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_CLI_MIRROR_CLAIM_H_
