// Progress: the leader's knowledge of one follower. Invariant: match < next.
#ifndef BRAMAH_CORE_RAFT_PROGRESS_H_
#define BRAMAH_CORE_RAFT_PROGRESS_H_

#include <cstdint>
#include <optional>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/entry/entry.h"
#include "core/raft/send_window.h"

namespace bramah::raft {

struct Progress {
  enum State : uint8_t {
    kProbe,      // `next` is a guess: one message per round or answer until it is confirmed
    kReplicate,  // `next` is optimistic: entries are pipelined [Diss §10.2.2]
    kSnapshot,   // the entries it needs are gone: a snapshot is on its way
  };
  State state = kProbe;
  LogIndex match;           // durable there and equal to our log; never falls within a term
  LogIndex next;            // first entry of the next message
  uint64_t acked_round = 0;  // latest of our rounds that it answered
  std::optional<Time> heard_at;  // when it answered last; none: it never did
  std::optional<Time> added_at;  // when this leader made it a member; none: it was one before
  std::optional<Time> current_at;  // when it last had every committed entry; none: not under this leader

  // A learner: it has caught up when it has everything up to here soon enough [D-59].
  LogIndex catch_up_to;  // none: nobody looked yet
  Time catch_up_since = 0;

  // kSnapshot: what is being sent. The blob is kept so that a newer snapshot of ours does not disturb the transfer.
  Snapshot sending;
  uint64_t offset = 0;  // up to which it has arrived
  uint64_t sent = 0;    // up to which it was sent; at least `offset`
  bool recovering = false;  // from the start of a snapshot transfer until it has every committed entry
  uint32_t transfers = 0;   // of snapshots, that have begun since it last had every committed entry
  // While it is behind: by then the writes that it has not made up for would have trickled in.
  Time paid_until = INT64_MIN;

  SendWindow window;  // of entries by index, or in kSnapshot of chunks by offset

  // The follower has stored everything up to `index`.
  void Matched(LogIndex index) {
    if (index > match) match = index;
    if (next <= match) next = match.Next();
    if (state == kProbe) {
      state = kReplicate;
      next = match.Next();
      window.Forget();
    }
  }
  // The follower refused; `guess` is the largest previous index worth trying.
  void Refused(LogIndex guess) {
    next = guess.Next() > match ? guess.Next() : match.Next();
    state = kProbe;
    window.Forget();
  }
  void StartSnapshot(const Snapshot& snapshot) {
    state = kSnapshot;
    sending = snapshot;
    recovering = true;
    ++transfers;
    Rewind(0);
  }
  void CaughtUp(Time now) {
    current_at = now;
    transfers = 0;
  }
  // The snapshot is sent on from `to`.
  void Rewind(uint64_t to) {
    offset = sent = to;
    window.Forget();
  }
  void FinishSnapshot() {
    state = kProbe;
    Matched(sending.meta.index);
    sending = Snapshot();
  }
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_PROGRESS_H_
