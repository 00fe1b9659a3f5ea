#include "sim/disk/bit_flip.h"

#include <string>
#include <vector>

#include "core/base/hash.h"
#include "core/storage/inspection.h"

namespace bramah::sim {
namespace {

// What a replica would find if it started from a disk.
struct FoundAtStart {
  size_t refusals = 0;
  uint64_t snapshot_index = 0;  // 0: there is no whole snapshot
  uint64_t next_index = 0;      // of the entry after the last one that can be read
};

FoundAtStart LookAsAtStart(Disk& disk) {
  const std::vector<FileInfo> files = disk.List();
  std::vector<Blob> contents;
  for (const FileInfo& file : files) disk.Apply({.kind = FileOp::kRead, .file = file.id, .length = file.size}, &contents);
  const storage::Inspection found = storage::Inspect(files, contents);
  return {.refusals = found.refusals.size(),
          .snapshot_index = found.snapshot.has_value() ? found.snapshot->meta.index.value() : 0,
          .next_index = found.first.value() + found.entries.size()};
}

// A mere difference is not enough, because a second flip of one bit repairs the first.
bool IsWorseAtStart(const FoundAtStart& after, const FoundAtStart& before) {
  return after.refusals > before.refusals || after.snapshot_index < before.snapshot_index || after.next_index < before.next_index;
}

}  // namespace

std::optional<uint64_t> FindHarmfulFlip(const Disk& disk, uint64_t draw, std::optional<FileKind> kind) {
  // Even in an idle log, records fill about a tenth of the written sectors, so a search nearly never misses them all.
  constexpr uint64_t kTriesMax = 128;
  Disk intact = disk.Clone();
  const FoundAtStart before = LookAsAtStart(intact);
  for (uint64_t attempt = 0; attempt < kTriesMax; ++attempt) {
    const uint64_t choice = FoldHash(draw, attempt);
    Disk damaged = disk.Clone();
    const std::optional<std::string> flipped = damaged.FlipBit(choice, kind);
    if (!flipped.has_value()) return std::nullopt;
    if (IsWorseAtStart(LookAsAtStart(damaged), before)) return choice;
  }
  return std::nullopt;
}

}  // namespace bramah::sim
