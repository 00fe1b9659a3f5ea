// The cause of a violation: what stays the same when one bug fails with other processes, paths and times.
#ifndef BRAMAH_SIM_CHECK_CAUSE_H_
#define BRAMAH_SIM_CHECK_CAUSE_H_

#include <string>

#include "sim/check/violation.h"

namespace bramah::sim {

// The message with "N" for each number and "PATH" for each path; for a liveness checker, without the time that it waited.
// Shrinking preserves the cause, and campaigns group failures by it.
std::string CauseOf(const Violation& violation);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSE_H_
