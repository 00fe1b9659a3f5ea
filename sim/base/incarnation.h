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

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_INCARNATION_H_
