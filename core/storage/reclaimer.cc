#include "core/storage/reclaimer.h"

#include <algorithm>
#include <utility>

#include "core/storage/file_ops.h"

namespace bramah::storage {
namespace {

constexpr size_t kRemovedMax = 2;  // files of one batch: giving back much at once keeps a disk from the log

}  // namespace

void Reclaimer::RemoveCovered(const Reader& reader, EntryIndex& index) {
  for (const uint64_t segment : std::exchange(covered_, {})) {
    if (reader.Needs(index, segment)) {
      Cover(segment);
    } else {
      Remove(SegmentFile(segment));
      index.Forget(segment);
    }
  }
}

void Reclaimer::RemoveReserve() {
  if (reserve_) Remove(SnapshotTemporary(std::exchange(reserve_, LogIndex())));
  if (replaced_) Remove({FileKind::kSnapshot, std::exchange(replaced_, LogIndex()).value()});
}

bool Reclaimer::NextBatch(std::vector<FileOp>* ops) {
  if (removals_.empty() && !replaced_) return false;
  if (replaced_) {
    if (reserve_) Remove(SnapshotTemporary(reserve_));
    ops->push_back(RenameFile({FileKind::kSnapshot, replaced_.value()}, SnapshotTemporary(replaced_)));
    reserve_ = std::exchange(replaced_, LogIndex());
  }
  const size_t left = removals_.size() - std::min(removals_.size(), kRemovedMax);
  for (size_t i = left; i < removals_.size(); ++i) ops->push_back(UnlinkFile(removals_[i]));
  ops->push_back(SyncDirectory());
  removals_.resize(left);
  return true;
}

}  // namespace bramah::storage
