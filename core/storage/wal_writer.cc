#include "core/storage/wal_writer.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/storage/file_ops.h"

namespace bramah::storage {

WalWriter::WalWriter(const Owner& owner, std::vector<LiveSegment> segments, const LogPoint& end)
    : owner_(owner),
      segments_(std::move(segments)),
      salt_(BatchSalt(owner, end.place.seq)),
      end_(end),
      marked_(end.place),
      data_end_(end.place),
      durable_(end.place),
      durable_index_(end.last) {
  for (size_t i = 1; i < segments_.size(); ++i) closed_bytes_ += segments_[i - 1].size;
}

WalWriter::WalWriter(const Owner& owner, LogIndex base, Term base_term) : owner_(owner), durable_index_(base) {
  StartOver(base, base_term);
}

void WalWriter::Append(LogIndex first, absl::Span<const raft::Entry> entries, uint64_t segment_bytes) {
  BRAMAH_CHECK(first && first <= last().Next());
  if (entries.empty()) return;
  durable_index_ = std::min(durable_index_, first.Prev());
  if (buffer_.empty()) buffer_.push_back({first});
  for (Part& part = buffer_.back(); !part.entries.empty() && last() >= first; part.entries.pop_back()) {
    const uint64_t bytes = EntryRecordBytes(part.entries.back().bytes().size());
    part.bytes -= bytes;
    buffered_bytes_ -= bytes;
  }
  if (buffer_.back().entries.empty()) buffer_.back().first = first;
  // The header, the batch record and the roll record take a block each at most.
  const uint64_t part_bytes = segment_bytes - 3 * kBlockBytes;
  for (const raft::Entry& entry : entries) {
    const uint64_t bytes = EntryRecordBytes(entry.bytes().size());
    if (buffer_.back().bytes > 0 && buffer_.back().bytes + bytes > part_bytes) buffer_.push_back({last().Next()});
    buffer_.back().entries.push_back(entry);
    buffer_.back().bytes += bytes;
    buffered_bytes_ += bytes;
  }
}

void WalWriter::StartOver(LogIndex base, Term base_term) {
  BRAMAH_CHECK(!pending() && !in_flight_first_);
  starts_over_ = true;
  end_.last = base;
  end_.last_term = base_term;
}

LogIndex WalWriter::last() const { return buffer_.empty() ? end_.last : buffer_.back().first + buffer_.back().entries.size() - 1; }

uint64_t WalWriter::BatchesUpTo(LogIndex upto) const {
  size_t batches = buffer_.size();
  while (batches > 0 && buffer_[batches - 1].first > upto) --batches;
  return batches;
}

// Room for the roll record always remains.
uint64_t WalWriter::SpareNeeded() const {
  const uint64_t bytes = BatchBytes();
  const bool must_roll = starts_over_ || roll_requested_;
  if (!must_roll && NextBlock(NextBlock(end_.place.offset) + bytes) + kRollRecordBytes <= segments_.back().size) return 0;
  return NextBlock(kBlockBytes + bytes) + kRollRecordBytes;
}

void WalWriter::AppendWrite(std::optional<Spare>* spare, std::vector<FileOp>* ops, bool sync) {
  BRAMAH_CHECK(pending() && !in_flight_first_);
  const uint64_t needed = SpareNeeded();
  in_flight_synced_ = sync || needed != 0;
  if (needed == 0) {
    AppendBatch(ops, sync);
  } else {
    BRAMAH_CHECK(spare->has_value() && (*spare)->size >= needed);
    AppendSegment(*std::exchange(*spare, std::nullopt), ops);
  }
}

// Writes the first part behind end_.
void WalWriter::AppendBatch(std::vector<FileOp>* ops, bool sync) {
  const FileId file = SegmentFile(end_.place.seq);
  const uint64_t at = NextBlock(end_.place.offset);
  Blob batch = Blob::Make(BatchBytes(), [&](char* to) { StoreBatch(to, at); });
  ++built_.batches;
  built_.bytes += batch.size();
  ops->push_back(WriteFile(file, at, std::move(batch)));
  if (sync) ops->push_back(SyncFile(file));
}

void WalWriter::AppendSegment(const Spare& spare, std::vector<FileOp>* ops) {
  const LogPoint before = end_;
  // The header says that all before it is durable, which includes a mark that was written without a sync.
  if (durable_ < before.place && !starts_over_) ops->push_back(SyncFile(SegmentFile(before.place.seq)));
  const LogPoint link = starts_over_ ? LogPoint() : before;
  const SegmentHeader header{owner_, spare.seq, link.place, link.crc, before.last.Next(), before.last_term};
  Blob head = Blob::Make(kSegmentHeaderBytes, [&](char* to) { end_.crc = StoreSegmentHeader(to, header); });
  end_.place = {spare.seq, kSegmentHeaderBytes};
  salt_ = BatchSalt(owner_, spare.seq);
  if (!segments_.empty()) closed_bytes_ += segments_.back().size;
  segments_.push_back({spare.seq, spare.size, {}});
  mean_batch_bytes_ = built_.bytes / std::max<uint64_t>(built_.batches, 1);
  built_ = {};
  if (HasBatch()) AppendBatch(ops, true);
  ops->push_back(WriteFile(SegmentFile(spare.seq), 0, std::move(head)));
  ops->push_back(SyncFile(SegmentFile(spare.seq)));
  roll_requested_ = false;
  if (std::exchange(starts_over_, false)) {
    // Nothing of the older segments belongs to the log any more.
    for (LiveSegment& segment : segments_) {
      if (segment.seq != spare.seq) segment.max_index = LogIndex();
    }
  }
  // A superseded log gets a roll record too, or it would pass for the current one if the new segment were lost.
  if (before.place.seq != 0) AppendRoll(before.place, before.crc, before.last.Next(), spare.seq, ops);
}

// Stores the first part as one batch whose place in the current segment is `offset`, and takes it out of the buffer.
void WalWriter::StoreBatch(char* to, uint64_t offset) {
  end_.crc = StoreBatchRecord(to, offset, {durable_, end_.crc, BatchBytes()}, salt_);
  uint64_t at = kBatchRecordBytes;
  const Part part = buffer_.empty() ? Part() : std::move(buffer_.front());
  LogIndex index = part.first;
  for (const raft::Entry& entry : part.entries) {
    index_.Add(index, {end_.place.seq, offset + at}, EntryRecordBytes(entry.bytes().size()), end_.crc);
    end_.crc = StoreEntryRecord(to + at, index, entry.bytes().view(), end_.crc);
    at += EntryRecordBytes(entry.bytes().size());
    index = index.Next();
  }
  end_.place.offset = offset + at;
  marked_ = durable_;
  mark_requested_ = false;
  if (buffer_.empty()) return;
  in_flight_first_ = part.first;
  end_.last = index.Prev();
  end_.last_term = part.entries.back().term();
  data_end_ = end_.place;
  segments_.back().max_index = std::max(segments_.back().max_index, end_.last);
  buffered_bytes_ -= part.bytes;
  buffer_.erase(buffer_.begin());
}

void WalWriter::Completed() {
  in_flight_first_ = LogIndex();
  written_ = data_end_;
  if (in_flight_synced_) durable_ = end_.place;
  durable_index_ = end_.last;
  for (const Part& part : buffer_) durable_index_ = std::min(durable_index_, part.first.Prev());
}

bool WalWriter::NeedsMark() const { return marked_ < data_end_ && data_end_ <= durable_ && !pending(); }

std::vector<uint64_t> WalWriter::TakeCovered(LogIndex upto) {
  std::vector<uint64_t> covered;
  auto keep = segments_.begin();
  for (; keep->seq < durable_.seq && keep->max_index <= upto; ++keep) {
    covered.push_back(keep->seq);
    closed_bytes_ -= keep->size;
  }
  segments_.erase(segments_.begin(), keep);
  return covered;
}

}  // namespace bramah::storage
