// Claim: the right to write a copy. The *status file* beside the target names its source, and its lock elects one mirror.
//
// Every change of the copy is a Batch that is guarded by the handle which holds that lock. The lock passes to another mirror only
// when the handle is closed or its session has ended, and from then on no such Batch takes effect, however late it comes [L12].
// A handle on the top of the target guards it too, so that it never changes a directory that has replaced the copy.
#ifndef BRAMAH_SERVICES_MIRROR_CLAIM_H_
#define BRAMAH_SERVICES_MIRROR_CLAIM_H_

#include <functional>
#include <optional>
#include <string>

#include "bramah/batch.h"
#include "bramah/handle.h"
#include "services/mirror/status_file.h"
#include "services/mirror/task.h"

namespace bramah::mirror {

// What a process has accepted last. It outlives attempts, because a restore of the target can undo the status file.
struct Binding {
  StatusFile status;
  std::string target_cell_id;  // empty: no check has passed yet
  bool adopts = false;         // `status` is what the process found at its start, and --adopt has not been used yet
  std::string overridden{};    // the status that was recorded then; --adopt overrides no other
};

class Claim final : public Task {
 public:
  using Next = std::function<void()>;

  // `binding` outlives it.
  Claim(Shared shared, Binding& binding) : Task(std::move(shared)), binding_(binding) {}

  // Refuses trees that overlap, a target that is not this mirror's, and a source that is not the recorded one. Then waits for the
  // lock, creates the target if it is missing, and calls `claimed`. Nothing is written before all checks have passed.
  void Begin(Next claimed);

  // ---- once it is claimed
  // The name of the read ACL of the source's top.
  const std::string& read_acl() const { return found_.read_acl; }
  // Whether a node of the copy with this read ACL would show a restricted source to everyone, and the refusal of such a node.
  bool Exposes(const std::string& acl_of_copy) const;
  absl::Status OpenTarget(const std::string& name) const;
  // Repeats all checks.
  void Recheck(const Next& next);
  // An empty Batch that takes effect only under this claim.
  Batch Guarded() const;
  // Records that the copy is equal now.
  void WriteStatus(const Tally& tally, const Next& next);
  // Tests the right to change `path` in the target's cell, or to create it. `done` gets OK or the denial.
  void CheckWritable(const std::string& path, const std::function<void(const absl::Status&)>& done);

 private:
  // Each step of a check calls the following one.
  void Check(const Next& next);
  void CheckOrigins(const std::string& path, const Next& next);
  void CheckAncestors(const std::string& path, const Next& next);
  void LookAtTarget(const Next& next);
  void FindInheritedAcl(const std::string& path, const Next& next);
  void LookAtStatus(const Next& next);
  // `recorded`: none if there is no status file.
  void Judge(std::optional<StatusFile> recorded, const Next& next);
  absl::Status JudgeSource(const StatusFile& recorded) const;
  absl::Status JudgeTarget(const StatusFile& recorded) const;

  // Fails unless the principal may write the status file.
  void CheckRight(const Next& next);
  void OpenStatus();
  void Acquire(bool waits);
  void TakeTop();
  void Record(const Next& next);
  void ProtectStatus(const Next& next);
  std::string StatusPath() const { return PathOf(settings().target) + kStatusSuffix; }

  Binding& binding_;
  Next claimed_;
  StatusFile found_;       // the trees as of the latest check, as are the next three
  Stat top_stat_;          // without an instance if it is missing
  Stat status_stat_;       // likewise
  bool recorded_ = false;  // the status file agrees with `found_`
  std::optional<Handle> status_;
  std::optional<Lock> lock_;
  std::optional<Handle> top_;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_CLAIM_H_
