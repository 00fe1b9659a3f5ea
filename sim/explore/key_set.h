// KeySet: a set of 64-bit hashes in 11 to 22 bytes each. It grows in small steps, which lets a search keep to a memory limit.
#ifndef BRAMAH_SIM_EXPLORE_KEY_SET_H_
#define BRAMAH_SIM_EXPLORE_KEY_SET_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace bramah::sim::explore {

class KeySet {
 public:
  // Speeds up a later Insert.
  void Prefetch(uint64_t key) const {
    const std::vector<uint64_t>& slots = shards_[key >> kShift].slots;
    __builtin_prefetch(&slots[key & (slots.size() - 1)]);
  }
  // Returns whether the key is new. 0 counts as 1.
  bool Insert(uint64_t key) {
    Shard& shard = shards_[key >> kShift];
    if (!shard.Place(key == 0 ? 1 : key)) return false;
    ++shard.size;
    if (4 * shard.size <= 3 * shard.slots.size()) return true;
    for (const uint64_t kept : std::exchange(shard.slots, std::vector<uint64_t>(2 * shard.slots.size()))) {
      if (kept != 0) shard.Place(kept);
    }
    return true;
  }

 private:
  static constexpr int kShift = 56;
  struct Shard {
    std::vector<uint64_t> slots = std::vector<uint64_t>(4);  // 0: free
    size_t size = 0;

    bool Place(uint64_t key) {
      for (uint64_t at = key;; ++at) {
        uint64_t& slot = slots[at & (slots.size() - 1)];
        if (slot == key) return false;
        if (slot != 0) continue;
        slot = key;
        return true;
      }
    }
  };

  std::array<Shard, 1 << (64 - kShift)> shards_;
};

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_KEY_SET_H_
