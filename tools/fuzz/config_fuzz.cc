// Configuration files: every line has a key or a problem, line endings do not matter, and a printed value is read back unchanged.
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "cli/daemon/config_text.h"
#include "core/base/check.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzConfig(std::string_view bytes) {
  const std::string text(bytes);
  const std::vector<cli::ConfigLine> lines = cli::ParseConfig(text);
  const std::vector<cli::ConfigLine> windows = cli::ParseConfig(absl::StrReplaceAll(text, {{"\r\n", "\r\n"}, {"\n", "\r\n"}}));
  BRAMAH_CHECK(windows.size() == lines.size());
  for (size_t i = 0; i < lines.size(); ++i) {
    const cli::ConfigLine& line = lines[i];
    BRAMAH_CHECK(line.number > (i == 0 ? 0 : lines[i - 1].number));
    BRAMAH_CHECK(!line.key.empty() || !line.problem.empty());
    BRAMAH_CHECK(windows[i].number == line.number && windows[i].key == line.key && windows[i].value == line.value);
    const bool has_both_quotes = line.value.contains('\'') && line.value.contains('"');
    if (has_both_quotes || line.value.find_first_of("\r\n") != std::string::npos) continue;
    const std::vector<cli::ConfigLine> again = cli::ParseConfig("key = " + cli::ConfigValue(line.value));
    BRAMAH_CHECK(again.size() == 1 && again[0].problem.empty() && again[0].value == line.value);
  }
}

}  // namespace bramah::fuzz
