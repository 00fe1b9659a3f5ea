#include "cli/base/cell_name.h"

#include "bramah/internal/command_line/text.h"
#include "core/api/path.h"

namespace bramah::cli {

std::string ProblemOfCellName(const std::string& name) {
  if (!IsCellName(name)) return "is no name for a cell: 1 to 255 bytes of UTF-8 without '/'";
  if (HasControls(name)) return "is no name for a cell: it has control characters";
  return name == "local" ? "is no name for a cell: it stands for any cell" : "";
}

}  // namespace bramah::cli
