// Cell lists: a rejection names the file, and in an accepted list each endpoint leads to exactly one valid cell.
#include <string>

#include "bramah/internal/client/cell_list.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzCells(std::string_view bytes) {
  const auto list = ParseCellList(bytes, "cells.txt");
  if (!list.ok()) {
    BRAMAH_CHECK(absl::IsInvalidArgument(list.status()) && list.status().message().find("cells.txt") != std::string::npos);
    return;
  }
  BRAMAH_CHECK(!list->cells.empty() && (list->local.empty() || list->cells.contains(list->local)));
  for (const auto& [name, cell] : list->cells) {
    BRAMAH_CHECK(IsCellName(name) && name != "local");
    BRAMAH_CHECK(cell.id.empty() || (cell.id.size() == 16 && cell.id.find_first_not_of("0123456789abcdef") == std::string::npos));
    BRAMAH_CHECK(!cell.endpoints.empty() || !cell.proxies.empty());
    for (const std::string& endpoint : cell.endpoints) BRAMAH_CHECK(CellAt(*list, {endpoint}) == name);
    for (const std::string& proxy : cell.proxies) BRAMAH_CHECK(CellAt(*list, {proxy}) == name);
  }
}

}  // namespace bramah::fuzz
