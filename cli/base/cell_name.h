// Validation of cell names given on the command line.
#ifndef BRAMAH_CLI_BASE_CELL_NAME_H_
#define BRAMAH_CLI_BASE_CELL_NAME_H_

#include <string>

namespace bramah::cli {

// Why no cell can be called so, in words that follow the name; empty: one can. Control characters would have to be escaped
// wherever the name is shown, and 'local' is whatever cell the endpoints belong to.
std::string ProblemOfCellName(const std::string& name);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_CELL_NAME_H_
