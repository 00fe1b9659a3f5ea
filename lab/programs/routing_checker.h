// Judges whether a call through bramah::Cells has reached the cell that its path names.
//
// The promise is name.right_cell [D-96]. Programs write the name of each cell into a file of that cell. The shortest run that
// would break the promise: a program reads /ls/cell2/name and gets "cell1", or the error wrong_cell.
//
// A read that fails for another reason passes, because it does not show which cell it has reached. The program in callers.cc
// also checks that all paths of a cell share one session.
#ifndef BRAMAH_LAB_PROGRAMS_ROUTING_CHECKER_H_
#define BRAMAH_LAB_PROGRAMS_ROUTING_CHECKER_H_

#include <string>

#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "sim/run/programs.h"

namespace bramah::programs {

// Judges the `result` of a read of `path`, which is the file that holds the name of `cell`.
void CheckReadReachesCell(const sim::ProgramWorld& world, const std::string& path, const std::string& cell,
                          const absl::StatusOr<File>& result);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_ROUTING_CHECKER_H_
