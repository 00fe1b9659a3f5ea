// Which incarnation of a cell made an id.
#ifndef BRAMAH_SIM_BASE_INCARNATION_H_
#define BRAMAH_SIM_BASE_INCARNATION_H_

#include <cstdint>

namespace bramah::sim {

// `id`: a SessionId or a Position. 0 if it is none.
template <class Id>
uint32_t IncarnationOf(Id id) {
  return static_cast<uint32_t>(id.value() >> 48);
}

// The same number for a v1::Configuration or a v1::CellRecord. Two restores of one backup have the same field `incarnation`, but
// the simulated wall clock gives each restore an origin with high bits of its own.
template <class Record>
uint32_t IncarnationOfCell(const Record& cell) {
  return cell.origin() != 0 ? static_cast<uint32_t>(cell.origin() >> 48) : cell.incarnation();
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_INCARNATION_H_
