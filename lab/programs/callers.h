// Programs that make single calls of the library.
#ifndef BRAMAH_LAB_PROGRAMS_CALLERS_H_
#define BRAMAH_LAB_PROGRAMS_CALLERS_H_

#include <memory>

#include "lab/programs/program.h"

namespace bramah::programs {

// Pipelines calls whose results are known if they keep their order, and gives calls up.
std::unique_ptr<SimulatedProcess> StartCaller(const Setting& setting);
// Writes the name of each cell into a file there, and reads it back.
std::unique_ptr<SimulatedProcess> StartTraveller(const Setting& setting);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_CALLERS_H_
