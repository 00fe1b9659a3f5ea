// The writing end of the log: buffers entries, lays them out in batches and segments, and knows which of them are durable.
//
// One batch at a time: AppendWrite builds it, Completed says that all its operations are done. What is buffered meanwhile goes into
// the next one (group commit), or into several if a segment would not hold it [ST-20]. A batch lies in one segment; if it does not
// fit into the current one it goes to the spare:
//
//   write the batch, sync; write the header, sync; write the roll record to the segment before, sync
//
// A header makes a segment part of the log, so it is written when what belongs to it is durable; and a roll record always has a
// durable successor [ST-07].
#ifndef BRAMAH_CORE_STORAGE_WAL_WRITER_H_
#define BRAMAH_CORE_STORAGE_WAL_WRITER_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/base/ids.h"
#include "core/entry/entry.h"
#include "core/storage/format.h"
#include "core/storage/log_chain.h"

namespace bramah::storage {

// A segment that holds part of the log.
struct LiveSegment {
  uint64_t seq = 0;
  uint64_t size = 0;   // bytes allocated
  LogIndex max_index;  // highest index of a record in it, superseded ones included
};

// A segment that is created, filled with zeros and synced, as is its directory entry, and waits to be used.
struct Spare {
  uint64_t seq = 0;
  uint64_t size = 0;
};

class WalWriter {
 public:
  WalWriter() = default;
  // The log is durable up to `end` and continues there, in the last of `segments`, which are in order.
  WalWriter(const Owner& owner, std::vector<LiveSegment> segments, const LogPoint& end);
  // There is no log yet: it starts behind `base`.
  WalWriter(const Owner& owner, LogIndex base, Term base_term);

  // ---- buffering
  // Each batch fits into a segment of `segment_bytes`, unless one entry is larger. REQUIRES: 1 <= first <= last() + 1.
  void Append(LogIndex first, absl::Span<const raft::Entry> entries, uint64_t segment_bytes = UINT64_MAX);
  // The next batch may be nothing but a durability mark [ST-05].
  void RequestMark() { mark_requested_ = true; }
  // The next batch begins a new segment even if the current one has room.
  void RequestRoll() { roll_requested_ = true; }
  // The next batch starts the log anew behind `base`, in a segment that supersedes all others. REQUIRES: !pending(), no batch in
  // flight.
  void StartOver(LogIndex base, Term base_term);

  // ---- batches
  bool pending() const { return HasBatch() || roll_requested_ || starts_over_; }
  // Size of the spare that the next batch needs; 0 if it fits into the current segment.
  uint64_t SpareNeeded() const;
  // Builds the next batch. REQUIRES: pending(), no batch in flight, and a `spare` of the needed size, which is
  // taken if it was needed. `sync`: else the batch may only be written when it is completed.
  void AppendWrite(std::optional<Spare>* spare, std::vector<FileOp>* ops, bool sync = true);
  // The batch is durable, or written if that was all that was asked for.
  void Completed();
  // The segment where written() lies was synced since then.
  void Synced(Position upto) { durable_ = std::max(durable_, upto); }

  // ---- state
  // Last index, buffered entries included.
  LogIndex last() const;
  // The log up to here is as durable as was asked for, and not about to be superseded.
  LogIndex durable() const { return durable_index_; }
  // Behind the newest batch with entries that was completed.
  Position written() const { return written_; }
  // What was completed is not all durable.
  bool HasUnsynced() const { return durable_ < written_; }
  // Nor what is in flight.
  bool AwaitsSync() const { return durable_ < data_end_; }
  // How many more batches it takes to write all buffered entries with index <= upto. Each of them will be built.
  uint64_t BatchesUpTo(LogIndex upto) const;
  // Whether such an entry is in the batch in flight.
  bool InFlightUpTo(LogIndex upto) const { return in_flight_first_ && in_flight_first_ <= upto; }
  // Entries are durable that no mark on disk says so of, and nothing is under way that will.
  bool NeedsMark() const;
  const std::vector<LiveSegment>& segments() const { return segments_; }
  // The size of all segments but the current one, and that of the buffered entries.
  uint64_t closed_bytes() const { return closed_bytes_; }
  uint64_t buffered_bytes() const { return buffered_bytes_; }
  // The mean size of a batch in the segment before the current one; 0 if this writer built none there.
  uint64_t mean_batch_bytes() const { return mean_batch_bytes_; }
  // Of all batches that were built.
  EntryIndex& index() { return index_; }
  // Forgets and returns the segments wholly at or below `upto` that the durable log does not need.
  std::vector<uint64_t> TakeCovered(LogIndex upto);

 private:
  // The entries of one batch. Only the last part changes: messages already wait for the tickets of the others.
  struct Part {
    LogIndex first;
    std::vector<raft::Entry> entries = {};
    uint64_t bytes = 0;  // of their records
  };

  uint64_t BatchBytes() const { return !HasBatch() ? 0 : kBatchRecordBytes + (buffer_.empty() ? 0 : buffer_.front().bytes); }
  bool HasBatch() const { return !buffer_.empty() || mark_requested_; }
  void AppendBatch(std::vector<FileOp>* ops, bool sync);
  void AppendSegment(const Spare& spare, std::vector<FileOp>* ops);
  void StoreBatch(char* to, uint64_t offset);

  Owner owner_;
  std::vector<LiveSegment> segments_;
  uint64_t closed_bytes_ = 0;
  struct {
    uint64_t batches = 0;
    uint64_t bytes = 0;
  } built_;  // in the current segment
  uint64_t mean_batch_bytes_ = 0;
  EntryIndex index_;
  uint32_t salt_ = 0;      // All batches of the current segment have this salt.
  LogPoint end_;           // of what was built so far, the batch in flight included
  Position marked_;        // highest synced_through written
  Position data_end_;      // behind the newest batch that holds entries
  Position written_;
  Position durable_;       // everything before is durable
  LogIndex durable_index_;
  LogIndex in_flight_first_;
  bool in_flight_synced_ = true;

  std::vector<Part> buffer_;  // none is empty
  uint64_t buffered_bytes_ = 0;
  bool mark_requested_ = false;
  bool roll_requested_ = false;
  bool starts_over_ = false;  // the next batch does not continue segments_
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_WAL_WRITER_H_
