// SeqWindow: the numbers (seqs) of a session's commands, and which of them are unanswered [D-56].
#ifndef BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_
#define BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_

#include <cstdint>
#include <deque>

#include "core/base/check.h"

namespace bramah::client {

// How far seqs may run ahead of the first that is unanswered. Far below what a cell remembers per session (1,024), because a
// command beyond that is refused without a trace, and a late copy of it might be executed after all.
inline constexpr uint64_t kSeqWindow = 512;

class SeqWindow {
 public:
  // A new session counts from 1. REQUIRES: nothing is unanswered.
  void Begin() {
    BRAMAH_CHECK(all_answered());
    first_ = 1;
    last_ = 0;
  }
  // The seq of the next command, which is unanswered from now on. REQUIRES: !full(), but for what gives something up.
  uint64_t Next() {
    answered_.push_back(false);
    return ++last_;
  }
  // Also for what is answered already, and for 0, which no command has.
  void Answered(uint64_t seq) {
    if (seq < first_ || seq > last_) return;
    answered_[seq - first_] = true;
    for (; !answered_.empty() && answered_.front(); ++first_) answered_.pop_front();
  }
  void AllAnswered() {
    answered_.clear();
    first_ = last_ + 1;
  }

  bool all_answered() const { return answered_.empty(); }
  bool full() const { return last_ + 1 - first_ >= kSeqWindow; }
  // Everything below is answered, so the cell may forget its answers.
  uint64_t first_outstanding() const { return first_; }

 private:
  uint64_t first_ = 1;
  uint64_t last_ = 0;
  std::deque<bool> answered_;  // from `first_` to `last_`
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_SEQ_WINDOW_H_
