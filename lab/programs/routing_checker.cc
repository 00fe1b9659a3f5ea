#include "lab/programs/routing_checker.h"

#include "bramah/explanation.h"
#include "lab/programs/program.h"

namespace bramah::programs {

void CheckReadReachesCell(const sim::ProgramWorld& world, const std::string& path, const std::string& cell,
                          const absl::StatusOr<File>& result) {
  const bool right = result.ok() ? result->contents == cell : Explain(result.status()).word != "wrong_cell";
  Expect(world, "name.right_cell", right, path + " does not reach " + cell);
}

}  // namespace bramah::programs
