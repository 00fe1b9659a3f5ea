// How long one change takes to reach 24 cells, each with a mirror of its own. For fan_out.plan, in which no process restarts.
#ifndef BRAMAH_CLI_MIRROR_TESTING_FAN_OUT_H_
#define BRAMAH_CLI_MIRROR_TESTING_FAN_OUT_H_

#include "bramah/simulation.h"

namespace bramah::mirror {

// Its promise is one second, from the start of the write to the last mirror's response from its cell.
SimulatedService FanOut();

}  // namespace bramah::mirror

#endif  // BRAMAH_CLI_MIRROR_TESTING_FAN_OUT_H_
