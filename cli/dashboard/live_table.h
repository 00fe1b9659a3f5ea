// A table of the live page. All its cells are finished text.
#ifndef BRAMAH_CLI_DASHBOARD_LIVE_TABLE_H_
#define BRAMAH_CLI_DASHBOARD_LIVE_TABLE_H_

#include <string>
#include <vector>

#include "core/base/time.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text.h"

namespace bramah::cli {

struct LiveTable {
  std::vector<std::string> columns = {};
  std::vector<std::vector<std::string>> rows = {};
  Time read_at = kNever;     // on this process's clock; kNever: not yet
  std::string problem = {};  // why rows are missing or old

  nlohmann::ordered_json Json(Time now) const {
    const int64_t age = read_at == kNever ? -1 : (now - read_at) / kMicrosecond;
    return {{"columns", columns}, {"rows", rows}, {"age", age}, {"problem", problem}};
  }
};

// "1m5s"
inline std::string SecondsText(Duration duration) { return FormatDuration(duration / kSecond * kSecond); }

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DASHBOARD_LIVE_TABLE_H_
