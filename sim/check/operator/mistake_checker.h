// What replicas do after an operator's mistake [INV-19, INV-20].
//
//   operator.stale_stops  a replica on an older copy stops once a witness has rejected it, and stays stopped; a witness that runs
//                         reaches it when faults have ended; no other replica stops as stale; a witness rejects the copy's
//                         greeting, and every replica that of a member on another disk than the recorded one
//   operator.founding     an empty replica founds no cell if that is forbidden, before its wait is over, or after it has met a
//                         replica of a cell or a founder with other members; nor, if it needs all members, while one has its cell
//
// A witness is a running replica that was told, before the mistake, of more than the copy holds. If a replica votes,
// acknowledges, leads or founds before any such evidence has reached it, the mistake is one of those that cannot be detected: the
// run is then *forked*, which the excuse undetectable_mistake covers.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_MISTAKE_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_MISTAKE_CHECKER_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/replica/view.h"
#include "sim/base/claim.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class MistakeChecker {
 public:
  enum class Mistake : uint8_t { kNone, kOlderCopy, kEmptied, kWrongMembers };

  // `founding_wait`: in real time, rounded down.
  MistakeChecker(uint32_t replicas, Duration founding_wait, Reporter* reporter);

  // From its next start on the replica runs with this mistake. kNone: the mistake was corrected.
  void Made(ReplicaId replica, Mistake mistake);
  // `may_found`: false if it was told never to found a cell. `awaited`: it was told to found one only together with the
  // replicas up to that number, as far as they run; 0: with a majority.
  void Booted(Time at, ReplicaId replica, bool may_found = true, uint32_t awaited = 0);
  void Crashed(ReplicaId replica);
  // A message or a greeting of one replica reaches another; AfterStep of that step follows.
  void Delivered(ReplicaId from, ReplicaId to, const Message& message);
  // A batch of its disk has ended; AfterStep of that step follows.
  void DiskAnswered(ReplicaId replica, bool failed);
  void AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  void MessageLeft(Time at, ReplicaId from, const Claim& claim);
  // Faults have ended long ago. `dials(witness, replica)`: whether the first dials the second, and is admitted.
  template <class Dials>
  void CheckStopped(Time at, const Dials& dials) {
    for (uint32_t replica = 1; replica <= seen_.size(); ++replica) {
      for (uint32_t other = 1; other <= seen_.size(); ++other) {
        if (HasEvidenceAgainst(ReplicaId(other), ReplicaId(replica)) && dials(ReplicaId(other), ReplicaId(replica))) {
          ReportRunning(at, ReplicaId(replica), ReplicaId(other));
        }
      }
    }
  }

  // Likewise for a copy that leads, and whose log has grown past what the witness knows, with other entries.
  void CheckHistory(Time at, ReplicaId witness, const raft::Log& known, ReplicaId replica, const raft::Log& log);

  // An undetectable mistake has taken effect.
  bool forked() const { return !fork_.empty(); }
  // Which, in a line.
  const std::string& fork() const { return fork_; }
  // A restore has replaced the cell.
  void Restored() { fork_.clear(); }

 private:
  struct Seen {
    Mistake mistake = Mistake::kNone;
    bool stopped = false;         // The replica has halted as stale.
    bool elected_late = false;    // The replica won with an empty log while another had a cell, and has no cell id yet.
    std::vector<LogIndex> heard;  // by replica: what this boot was told that it holds, while that one had made no mistake
    // What it has learnt in this directory, if its disk was idle afterwards. It had the time to record that, so no crash clears it.
    bool knows_claim = false;
    bool knows_evidence = false;
    // Of this boot.
    int batches = 0;  // at its disk
    bool disk_failed = false;
    bool claimed = false;  // The replica has met a replica of a cell while it was empty.
    bool ready = false;
    Time booted_at = 0;
    bool may_found = true;
    uint32_t awaited = 0;
    uint64_t boot = 0;     // as its greetings name it
    LogIndex commit;
    LogIndex boot_last;    // of its log
    uint64_t cell_id = 0;  // The cell that the replica knew when it had recovered.
    uint64_t cell_now = 0;  // evidence has to name the cell of its receiver [D-78]
    bool empty = true;     // Whether the log was empty before the present step.
    bool exposed = false;  // evidence has reached it
    bool met_cell = false;
    bool hears_other_list = false;  // During this step, a founder with other members greets it.
    std::optional<Time> other_list_at;  // When that happened last.
    std::set<ReplicaId> witnesses_greeted;  // A rejection by one of these replicas is evidence, whatever it says.
  };

  Seen& Of(ReplicaId replica) { return seen_[replica.value() - 1]; }
  const Seen& Of(ReplicaId replica) const { return seen_[replica.value() - 1]; }
  bool HasEvidenceAgainst(ReplicaId witness, ReplicaId replica) const;
  void FollowRecords(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  void CheckRejection(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects);
  void Acted(Time at, ReplicaId replica, const char* how);
  // Reports if an intact replica has a cell other than `cell_id`, which is 0 for a cell that has no id yet.
  void CheckOnlyCell(Time at, ReplicaId replica, uint64_t cell_id);
  void Founded(Time at, ReplicaId replica);
  void Fork(ReplicaId replica, const char* how);
  void ReportRunning(Time at, ReplicaId replica, ReplicaId witness);

  Duration founding_wait_;
  Reporter* reporter_;
  std::vector<Seen> seen_;
  const v1::Hello* greeting_ = nullptr;  // of a replica with a mistake, during the step that takes it
  std::string fork_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_MISTAKE_CHECKER_H_
