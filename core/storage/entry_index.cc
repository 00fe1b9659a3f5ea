#include "core/storage/entry_index.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"

namespace bramah::storage {
namespace {

// An extent is read whole, and one of this size takes no more records.
constexpr uint64_t kExtentBytesMax = 256 << 10;

}  // namespace

bool Extent::Parse(std::string_view read, std::vector<raft::Entry>* entries) const {
  uint32_t crc = seed;
  for (LogIndex index = first; index <= last; index = index.Next()) {
    const std::optional<Record> record = ParseRecord(read);
    if (!record.has_value() || RecordCrc(record->whole, crc) != record->crc) return false;
    std::optional<raft::Entry> entry = raft::Entry::Parse(Blob(record->body));
    if (!entry.has_value()) return false;
    entries->push_back(*std::move(entry));
    crc = record->crc;
    read.remove_prefix(record->whole.size());
  }
  return true;
}

void EntryIndex::Add(LogIndex index, Position place, uint64_t bytes, uint32_t seed) {
  while (!extents_.empty() && extents_.back().first >= index) extents_.pop_back();
  if (!extents_.empty()) {
    Extent& before = extents_.back();
    const Position end{before.place.seq, before.place.offset + before.bytes};
    if (before.last.Next() == index && end == place && before.bytes < kExtentBytesMax) {
      before.last = index;
      before.bytes += bytes;
      return;
    }
    before.last = std::min(before.last, index.Prev());
  }
  extents_.push_back({index, index, place, bytes, seed});
}

const Extent& EntryIndex::Find(LogIndex index) const {
  const auto found = std::partition_point(extents_.begin(), extents_.end(), [index](const Extent& e) { return e.last < index; });
  BRAMAH_CHECK(found != extents_.end() && found->first <= index);
  return *found;
}

void EntryIndex::Forget(uint64_t seq) {
  std::erase_if(extents_, [seq](const Extent& extent) { return extent.place.seq == seq; });
}

}  // namespace bramah::storage
