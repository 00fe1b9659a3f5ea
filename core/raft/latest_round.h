// LatestRound: the newest round that a follower has heard of. Late messages of earlier ones do not show that a leader lives.
#ifndef BRAMAH_CORE_RAFT_LATEST_ROUND_H_
#define BRAMAH_CORE_RAFT_LATEST_ROUND_H_

#include <cstdint>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace bramah::raft {

class LatestRound {
 public:
  // False for a message that a later round of its term overtook, if that round was last heard more than `timeout` ago.
  bool Admits(Time now, Term term, uint64_t round, Duration timeout) {
    if (term < term_) return true;
    if (term == term_ && round < round_) return now - heard_at_ <= timeout;
    term_ = term;
    round_ = round;
    heard_at_ = now;
    return true;
  }

 private:
  Term term_;
  uint64_t round_ = 0;
  Time heard_at_ = 0;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_LATEST_ROUND_H_
