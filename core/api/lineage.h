// How cells of one name descend from each other by restores [D-135].
#ifndef BRAMAH_CORE_API_LINEAGE_H_
#define BRAMAH_CORE_API_LINEAGE_H_

#include <algorithm>
#include <cstdint>

#include "google/protobuf/repeated_field.h"

namespace bramah {

struct Lineage {
  uint64_t cell_id;  // A restored cell gets it from its first master; until then it is 0.
  uint64_t origin;   // Greater for a later restore [D-80].
  const google::protobuf::RepeatedField<uint64_t>& ancestors;
};

inline bool DescendsFrom(const Lineage& cell, const Lineage& ancestor) {
  return std::ranges::contains(cell.ancestors, ancestor.cell_id);
}

inline bool ShareAnAncestor(const Lineage& a, const Lineage& b) {
  return std::ranges::find_first_of(a.ancestors, b.ancestors) != a.ancestors.end();
}

// Returns whether `cell` has had a master, and is a restore of `other` or a later restore of the same ancestor.
inline bool HasReplaced(const Lineage& cell, const Lineage& other) {
  return cell.cell_id != 0 && (DescendsFrom(cell, other) || (ShareAnAncestor(cell, other) && cell.origin > other.origin));
}

}  // namespace bramah

#endif  // BRAMAH_CORE_API_LINEAGE_H_
