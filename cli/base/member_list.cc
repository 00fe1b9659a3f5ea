#include "cli/base/member_list.h"

#include <vector>

#include "CLI/Error.hpp"
#include "absl/strings/str_split.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

std::map<uint32_t, std::string> ParseMemberList(const std::string& text) {
  std::map<uint32_t, std::string> members;
  for (const std::string& member : std::vector<std::string>(absl::StrSplit(text, ',', absl::SkipEmpty()))) {
    const auto entry = ParseMemberEntry(member);
    if (!entry.has_value() || !members.insert(*entry).second) {
      throw CLI::ValidationError("--members", "'" + member + "' is not ID=host:port with a new ID");
    }
  }
  return members;
}

}  // namespace bramah::cli
