// The list of cells that bramah/cells.h describes, as a value. Pure.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CELL_LIST_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CELL_LIST_H_

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace bramah {

struct ListedCell {
  std::vector<std::string> endpoints;
  std::vector<std::string> proxies;
  std::string tls;
  std::string id;  // 16 lower-case hexadecimal digits, or empty
};

struct CellList {
  std::map<std::string, ListedCell, std::less<>> cells;
  std::string local;  // the name of the cell with that mark; empty: none has it
};

// `file` is for messages. kInvalidArgument names the first line that is wrong.
absl::StatusOr<CellList> ParseCellList(std::string_view text, const std::string& file);

// The name of the cell that lists one of these endpoints, as a replica or as a proxy; empty if none does.
std::string CellAt(const CellList& list, const std::vector<std::string>& endpoints);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CELL_LIST_H_
