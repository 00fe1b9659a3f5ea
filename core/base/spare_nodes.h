// SpareNodes: nodes that have left a std::map, kept for later entries. For values that cost more to construct and destroy than to
// fill again. They are no part of their owner's state, so a copy has none.
#ifndef BRAMAH_CORE_BASE_SPARE_NODES_H_
#define BRAMAH_CORE_BASE_SPARE_NODES_H_

#include <cstddef>
#include <utility>
#include <vector>

namespace bramah {

// Keeps at most `kMax` nodes of a `Map`.
template <class Map, size_t kMax>
class SpareNodes {
 public:
  SpareNodes() = default;
  SpareNodes(const SpareNodes&) {}
  SpareNodes& operator=(const SpareNodes&) { return *this; }

  // Adds an entry whose value is a new one or a former one, as that was left. REQUIRES: `key` is above all keys of `map`.
  typename Map::mapped_type& Append(Map& map, const typename Map::key_type& key) {
    if (nodes_.empty()) return map.try_emplace(map.end(), key)->second;
    typename Map::node_type node = std::move(nodes_.back());
    nodes_.pop_back();
    node.key() = key;
    return map.insert(map.end(), std::move(node))->second;
  }

  // Like `map.erase(at)`.
  typename Map::iterator Erase(Map& map, typename Map::iterator at) {
    if (nodes_.size() >= kMax) return map.erase(at);
    nodes_.push_back(map.extract(at++));
    return at;
  }

 private:
  std::vector<typename Map::node_type> nodes_;
};

}  // namespace bramah

#endif  // BRAMAH_CORE_BASE_SPARE_NODES_H_
