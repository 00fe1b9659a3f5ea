// SeqWindow: the numbers (seqs) of a session's commands, and which of them are unanswered [D-56].
#ifndef BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_
#define BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_

#include <cstdint>

#include "absl/container/btree_set.h"
#include "core/base/check.h"

namespace bramah::client {

// How far seqs may run ahead of the first that is unanswered. Far below what a cell remembers per session (1,024), because a
// command beyond that is refused without a trace, and a late copy of it might be executed after all.
inline constexpr uint64_t kSeqWindow = 512;

class SeqWindow {
 public:
  // A new session counts from 1. REQUIRES: nothing is unanswered.
  void Begin() {
    BRAMAH_CHECK(unanswered_.empty());
    last_ = 0;
  }
  // The seq of the next command, which is unanswered from now on. REQUIRES: !full(), but for what gives something up.
  uint64_t Next() {
    unanswered_.insert(++last_);
    return last_;
  }
  // Also for what is answered already, and for 0, which no command has.
  void Answered(uint64_t seq) { unanswered_.erase(seq); }
  void AllAnswered() { unanswered_.clear(); }

  bool all_answered() const { return unanswered_.empty(); }
  bool full() const { return !unanswered_.empty() && last_ - *unanswered_.begin() + 1 >= kSeqWindow; }
  // Everything below is answered, so the cell may forget its answers.
  uint64_t first_outstanding() const { return unanswered_.empty() ? last_ + 1 : *unanswered_.begin(); }

 private:
  uint64_t last_ = 0;
  absl::btree_set<uint64_t> unanswered_;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_
