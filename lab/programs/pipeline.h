// A pipeline is a burst (burst.h) of up to 32 random calls by path, of which several are in flight at a time. The library
// promises that such calls take effect in the order in which they were made [D-103], so a sequential model of the tree
// (pipeline_model.h) predicts their results. Pipelines are cases of the checker library.order.
//
// A call is wrong if its result differs from the model's. It is also wrong if it has not waited for an earlier change of a
// related path, even though its result is right. The shortest run that breaks the promise: Write of /d/f, then Remove of /d/f,
// and the library sends the Remove before the Write is answered.
//
// As in any burst, there is no verdict after an unknown outcome. The order of two Adds is not checked, because they commute.
#ifndef BRAMAH_LAB_PROGRAMS_PIPELINE_H_
#define BRAMAH_LAB_PROGRAMS_PIPELINE_H_

#include <cstdint>
#include <string>

#include "bramah/client.h"
#include "lab/programs/burst.h"
#include "lab/service/simulated_client.h"

namespace bramah::programs {

// Adds the calls that `seed` determines to `burst`. They stay below `top`, which nobody else may use. `core` is the simulated
// client that carries the requests of `session`. Both have to outlive `burst`.
void StartPipeline(Burst& burst, Session& session, const SimulatedClient& core, const std::string& top, uint64_t seed);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_PIPELINE_H_
