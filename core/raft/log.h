// Log: the suffix of the replicated log behind the last snapshot. Which part of it is durable is storage's business. Of entries
// that are *evicted*, only the term and the time stay in memory [D-107].
#ifndef BRAMAH_CORE_RAFT_LOG_H_
#define BRAMAH_CORE_RAFT_LOG_H_

#include <cstdint>
#include <deque>

#include "absl/types/span.h"
#include "core/base/ids.h"
#include "core/entry/entry.h"

namespace bramah::raft {

// Invariant: entries have indexes base()+1 .. last(), terms and cluster times never fall.
class Log {
 public:
  // The empty log behind `base` (the snapshot's last entry; index 0, term 0 for a new cell).
  void Reset(LogIndex base, Term base_term, Time base_time);
  // Appends at last() + 1.
  void Append(Entry entry);
  // Removes last() .. from. REQUIRES: from > evicted().
  void TruncateFrom(LogIndex from);
  // Forgets entries up to `upto`, which becomes the base. REQUIRES: base() <= upto <= last().
  void CompactTo(LogIndex upto);
  // Evicts the oldest entries, none after `upto`, until at most `resident_bytes` stay. REQUIRES: upto <= last().
  void Evict(LogIndex upto, uint64_t resident_bytes);

  LogIndex base() const { return base_; }
  // The last evicted entry; base() if there is none.
  LogIndex evicted() const { return evicted_; }
  LogIndex last() const { return evicted_ + entries_.size(); }
  Term last_term() const { return entries_.empty() ? TermAt(evicted_) : entries_.back().term(); }
  Time last_time() const { return entries_.empty() ? TimeAt(evicted_) : entries_.back().cluster_time(); }
  // Whether the term at `index` is known: base() <= index <= last().
  bool Knows(LogIndex index) const { return index >= base_ && index <= last(); }
  // REQUIRES: Knows(index).
  Term TermAt(LogIndex index) const;
  Time TimeAt(LogIndex index) const;
  // REQUIRES: evicted() < index <= last().
  const Entry& At(LogIndex index) const;
  // Bytes of all entries, evicted or not.
  uint64_t bytes() const { return bytes_; }

 private:
  struct Header {
    Term term;
    Time time = 0;
    uint64_t bytes = 0;
  };

  void PopOldest();

  LogIndex base_;
  LogIndex evicted_;
  Term base_term_;
  Time base_time_ = 0;
  uint64_t bytes_ = 0;
  uint64_t evicted_bytes_ = 0;
  std::deque<Header> headers_;  // of base_ + 1 .. evicted_
  std::deque<Entry> entries_;   // the later ones
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_LOG_H_
