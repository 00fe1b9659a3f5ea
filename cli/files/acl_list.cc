#include "cli/files/acl_list.h"

#include <vector>

#include "absl/strings/str_split.h"
#include "net_real/base/words.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

std::vector<std::string> PrincipalsIn(std::string_view path, std::string_view contents) {
  if (!IsAclFile(path)) return {};
  return absl::StrSplit(std::string(contents), absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
}

}  // namespace

bool IsAclFile(std::string_view path) { return path.starts_with("/acl/") && path.rfind('/') == path.find('/', 1); }

std::optional<Failure> RefuseAclComment(std::string_view path, std::string_view contents) {
  for (const std::string& word : PrincipalsIn(path, contents)) {
    const std::string trimmed(net_real::Trimmed(word));
    if (!trimmed.starts_with('#') && !trimmed.ends_with('#') && !trimmed.starts_with("//")) continue;
    return Failure{net_real::kExitBadData, "acl_comment",
                   "an ACL has no comments, so '" + Escaped(word) + "' and each word after it would be a principal",
                   "remove the comment, or add --force"};
  }
  return std::nullopt;
}

std::string FindJoinedNames(std::string_view path, std::string_view contents) {
  for (const std::string& word : PrincipalsIn(path, contents)) {
    if (net_real::SplitWords(word) != std::vector{word}) return word;
  }
  return "";
}

void WarnOfAclList(const Context& context, std::string_view path, std::string_view contents) {
  const std::string word = FindJoinedNames(path, contents);
  if (word.empty()) return;
  const char* const what = word.find(',') == std::string::npos ? "an unusual space" : "a comma";
  Warn(context, std::string(what) + " in an ACL is part of a name, as in '" + Escaped(word) + "'",
       "separate the names with spaces or line breaks");
}

void AddAclForceFlag(CLI::App& verb, bool& force) {
  verb.add_flag("--force", force, "Write an ACL file even if the change looks like a mistake");
}

}  // namespace bramah::cli
