#include "core/storage/segment_scan.h"

#include <algorithm>
#include <cstring>
#include <string_view>

namespace bramah::storage {
namespace {

bool AllZeros(std::string_view bytes) {
  return bytes.empty() || (bytes[0] == 0 && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0);
}

// The good batch record at `at`, wherever the chain is.
std::optional<Record> BatchAt(std::string_view bytes, uint64_t at, uint32_t salt) {
  if (at >= bytes.size()) return std::nullopt;
  std::optional<Record> record = ParseRecord(bytes.substr(at));
  if (!record.has_value() || record->kind != RecordKind::kBatch || record->value != at) return std::nullopt;
  if (RecordCrc(record->whole, salt) != record->crc) return std::nullopt;
  return record;
}

// The good record at `at` that follows one whose CRC is `crc`.
std::optional<Record> ChainedAt(std::string_view bytes, uint64_t at, RecordKind kind, uint32_t crc) {
  if (at >= bytes.size()) return std::nullopt;
  std::optional<Record> record = ParseRecord(bytes.substr(at));
  if (!record.has_value() || record->kind != kind) return std::nullopt;
  if (RecordCrc(record->whole, crc) != record->crc) return std::nullopt;
  return record;
}

// Where a segment's chain ends, and what was found there.
struct ChainEnd {
  uint64_t offset = 0;
  uint32_t crc = 0;  // of the last record
};

// How long a segment is at least that holds a batch from `at` to `end`: room for the roll record always remains.
uint64_t LengthFor(uint64_t at, uint64_t end) {
  return (at % kBlockBytes == 0 ? NextBlock(end) : NextSector(end)) + kRollRecordBytes;
}

// The entries of the batch record `batch` at `at`.
ChainEnd FollowBatch(std::string_view bytes, const Record& batch, uint64_t at, SegmentScan& scan) {
  const BatchMark mark = ParseBatchBody(batch);
  scan.mark = std::max(scan.mark, mark.synced_through);
  scan.needs = std::max(scan.needs, LengthFor(at, at + mark.bytes));
  ChainEnd end{at + kBatchRecordBytes, batch.crc};
  const std::string_view written = bytes.substr(0, at + std::min<uint64_t>(mark.bytes, bytes.size() - at));
  while (const std::optional<Record> entry = ChainedAt(written, end.offset, RecordKind::kEntry, end.crc)) {
    scan.entries.push_back({LogIndex(entry->value), end.offset, Blob(entry->body), end.crc});
    end = {end.offset + entry->whole.size(), entry->crc};
  }
  return end;
}

// Follows one batch after the other until the next one is not the successor of the last. Returns where something else may begin.
//
// The next block is looked at before the next sector, where a directory of version 2 goes on: if that was continued in place, the
// mark that it ended with is still there.
uint64_t FollowChain(std::string_view bytes, uint32_t salt, SegmentScan& scan) {
  ChainEnd end{kSegmentHeaderBytes, scan.header->crc};
  for (bool goes_on = true; goes_on;) {
    scan.boundaries.push_back({end.offset, end.crc, scan.entries.size()});
    goes_on = false;
    for (const uint64_t at : {NextBlock(end.offset), NextSector(end.offset)}) {
      if (const std::optional<Record> roll = ChainedAt(bytes, at, RecordKind::kRoll, end.crc)) {
        scan.rolls_to = ParseRollBody(*roll);
        return at + kRollRecordBytes;
      }
      const std::optional<Record> batch = BatchAt(bytes, at, salt);
      if (!batch.has_value() || ParseBatchBody(*batch).previous_crc != end.crc) continue;
      end = FollowBatch(bytes, *batch, at, scan);
      goes_on = true;
      break;
    }
  }
  return end.offset;
}

// Looks for batch records from `behind` on, where the chain has ended: one whose mark lies beyond that end proves that synced
// bytes are damaged [ST-05, ST-06]. Its own offset, the salt and the CRC make a chance hit next to impossible.
void SearchBehind(std::string_view bytes, uint64_t behind, uint32_t salt, SegmentScan& scan) {
  scan.residue = behind < bytes.size() && !AllZeros(bytes.substr(behind));
  if (!scan.residue) return;
  for (uint64_t at = NextSector(behind); at < bytes.size(); at += kSectorBytes) {
    const std::optional<Record> batch = BatchAt(bytes, at, salt);
    if (batch.has_value()) scan.mark = std::max(scan.mark, ParseBatchBody(*batch).synced_through);
  }
}

}  // namespace

const SegmentScan::Boundary* SegmentScan::FindBoundary(uint64_t offset) const {
  const auto found = std::ranges::lower_bound(boundaries, offset, {}, &Boundary::offset);
  return found != boundaries.end() && found->offset == offset ? &*found : nullptr;
}

SegmentScan ScanSegment(const Owner& owner, uint64_t seq, uint64_t file_bytes, const Blob& bytes) {
  SegmentScan scan;
  scan.seq = seq;
  scan.file_bytes = file_bytes;
  const uint32_t salt = BatchSalt(owner, seq);
  scan.header = ParseSegmentHeader(bytes.view());
  if (scan.header.has_value() && (scan.header->owner != owner || scan.header->seq != seq)) scan.header.reset();
  if (scan.header.has_value()) scan.mark = scan.header->previous;
  SearchBehind(bytes.view(), scan.header.has_value() ? FollowChain(bytes.view(), salt, scan) : 0, salt, scan);
  return scan;
}

}  // namespace bramah::storage
