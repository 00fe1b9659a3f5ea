#include "core/raft/log.h"

#include <utility>

#include "core/base/check.h"

namespace bramah::raft {

void Log::Reset(LogIndex base, Term base_term, Time base_time) {
  base_ = evicted_ = base;
  base_term_ = base_term;
  base_time_ = base_time;
  bytes_ = evicted_bytes_ = 0;
  headers_.clear();
  entries_.clear();
}

void Log::Append(Entry entry) {
  bytes_ += entry.bytes().size();
  entries_.push_back(std::move(entry));
}

void Log::TruncateFrom(LogIndex from) {
  BRAMAH_CHECK(from > evicted_);
  while (last() >= from) {
    bytes_ -= entries_.back().bytes().size();
    entries_.pop_back();
  }
}

void Log::CompactTo(LogIndex upto) {
  BRAMAH_CHECK(Knows(upto));
  base_term_ = TermAt(upto);
  base_time_ = TimeAt(upto);
  for (; base_ < upto && base_ < evicted_; base_ = base_.Next()) {
    bytes_ -= headers_.front().bytes;
    evicted_bytes_ -= headers_.front().bytes;
    headers_.pop_front();
  }
  for (; base_ < upto; base_ = base_.Next()) {
    bytes_ -= entries_.front().bytes().size();
    PopOldest();
  }
}

void Log::Evict(LogIndex upto, uint64_t resident_bytes) {
  while (evicted_ < upto && bytes_ - evicted_bytes_ > resident_bytes) {
    const Entry& entry = entries_.front();
    headers_.push_back({entry.term(), entry.cluster_time(), entry.bytes().size()});
    evicted_bytes_ += entry.bytes().size();
    PopOldest();
  }
}

void Log::PopOldest() {
  entries_.pop_front();
  evicted_ = evicted_.Next();
}

Term Log::TermAt(LogIndex index) const {
  BRAMAH_CHECK(Knows(index));
  if (index > evicted_) return entries_[index - evicted_ - 1].term();
  return index == base_ ? base_term_ : headers_[index - base_ - 1].term;
}

Time Log::TimeAt(LogIndex index) const {
  BRAMAH_CHECK(Knows(index));
  if (index > evicted_) return entries_[index - evicted_ - 1].cluster_time();
  return index == base_ ? base_time_ : headers_[index - base_ - 1].time;
}

const Entry& Log::At(LogIndex index) const {
  BRAMAH_CHECK(index > evicted_ && index <= last());
  return entries_[index - evicted_ - 1];
}

}  // namespace bramah::raft
