// The programs of the default swarm: users of the client library, DNS servers, mirrors and the guard of `bramah lock`.
#ifndef BRAMAH_LAB_PROGRAMS_PROGRAMS_H_
#define BRAMAH_LAB_PROGRAMS_PROGRAMS_H_

#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::programs {

// Lets `plans` draw them, and `run` run and judge them.
void UsePrograms(sim::PlanOptions& plans, sim::RunOptions& run);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_PROGRAMS_H_
