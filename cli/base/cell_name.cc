#include "cli/base/cell_name.h"

#include "core/api/path.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

std::string ProblemOfCellName(const std::string& name) {
  if (!IsCellName(name)) return "is not a valid cell name: 1 to 255 bytes of UTF-8 without '/'";
  if (HasControls(name)) return "is not a valid cell name: it has control characters";
  return name == "local" ? "is not a valid cell name: it is reserved for the local cell" : "";
}

}  // namespace bramah::cli
