// How much of a replica its clients may use.
#ifndef BRAMAH_CORE_ADMISSION_LIMITS_H_
#define BRAMAH_CORE_ADMISSION_LIMITS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/admission/overload.h"

namespace bramah::admission {

struct Limits {
  size_t clients = 100'000;      // connected at a time
  size_t spare = 16;             // more connections, for clients that already have a session or only query the status
  bool few_descriptors = false;  // the limit of open files has lowered `clients`; a rejection says so
  uint32_t rate = 500'000;       // requests, and 4 KiB units of responses, per second and principal; 0: no limit
  OverloadPolicy overload = {};

  // Connections of one principal: half of all, because a fleet often shares one name.
  size_t clients_of_one() const { return std::max<size_t>(1, clients / 2); }
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_LIMITS_H_
