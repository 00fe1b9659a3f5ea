// EntryIndex: where the entries of the log lie in its segments, so that they can be read again [D-107].
#ifndef BRAMAH_CORE_STORAGE_ENTRY_INDEX_H_
#define BRAMAH_CORE_STORAGE_ENTRY_INDEX_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/entry/entry.h"
#include "core/storage/format.h"

namespace bramah::storage {

// Entry records that follow each other in one batch.
struct Extent {
  LogIndex first;
  LogIndex last;
  Position place;
  uint64_t bytes = 0;  // may include superseded records after `last`
  uint32_t seed = 0;   // CRC of the record before

  // Appends its entries to `entries`. False if `read`, the bytes at its place, is damaged.
  bool Parse(std::string_view read, std::vector<raft::Entry>* entries) const;
};

class EntryIndex {
 public:
  // The record of entry `index` supersedes that entry and all later ones.
  void Add(LogIndex index, Position place, uint64_t bytes, uint32_t seed);
  // The extent that holds the entry; valid until the next change. REQUIRES: it was added, and not forgotten.
  const Extent& Find(LogIndex index) const;
  // The segment is being removed.
  void Forget(uint64_t seq);

 private:
  std::vector<Extent> extents_;  // by index
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_ENTRY_INDEX_H_
