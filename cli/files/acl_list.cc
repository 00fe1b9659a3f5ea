#include "cli/files/acl_list.h"

#include <vector>

#include "absl/strings/str_split.h"
#include "bramah/handle.h"
#include "bramah/internal/command_line/text.h"
#include "core/lock/acl.h"
#include "net_real/base/words.h"

namespace bramah::cli {
namespace {

bool IsAclFile(std::string_view path) { return path.starts_with("/acl/") && path.rfind('/') == path.find('/', 1); }

std::vector<std::string> PrincipalsIn(std::string_view path, std::string_view contents) {
  if (!IsAclFile(path)) return {};
  return absl::StrSplit(std::string(contents), absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
}

// Returns whether the ACL lists the caller, or may do so because the caller cannot read it.
bool MayAdmitCaller(const Context& context, Session& session, const std::string& cell, const std::string& acl) {
  if (acl == lock::kEveryone || acl == lock::kNobody) return acl == lock::kEveryone;
  const absl::StatusOr<File> list = session.Read(FormatGlobalName(cell, "/acl/" + acl));
  return list.ok() ? lock::Lists(list->contents, context.principal) : absl::IsPermissionDenied(list.status());
}

}  // namespace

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

std::optional<Failure> RefuseLockOut(const Context& context, Session& session, const GlobalName& list,
                                     const std::optional<std::string>& contents) {
  if (!IsAclFile(list.path) || lock::Lists(contents.value_or(""), context.principal)) return std::nullopt;
  const std::string acl(BaseName(list.path));
  const std::string name = FormatGlobalName(list.cell, list.path);
  // A list is put back by a write to its file or, once that is removed, to its directory. A file that the caller may not examine is
  // taken to have the ACLs of that directory, which it has inherited.
  const std::string directory = FormatGlobalName(list.cell, "/acl");
  absl::StatusOr<Stat> guard = session.GetStat(contents.has_value() ? name : directory);
  if (absl::IsPermissionDenied(guard.status())) guard = session.GetStat(directory);
  const auto admits = [&](const std::string& other) { return MayAdmitCaller(context, session, list.cell, other); };
  const auto still_admits = [&](const std::string& other) { return other != acl && admits(other); };
  if (!guard.ok() || !admits(acl) || still_admits(guard->acl.write) || still_admits(guard->acl.change)) return std::nullopt;
  // The cell rejects a caller who may not write the file, with a better error.
  if (!Handle::Open(session, name).ok()) return std::nullopt;
  const bool has_joined_names = !FindJoinedNames(list.path, contents.value_or("")).empty();
  const std::string remedy = has_joined_names ? "separate the names with spaces" : "keep your name in the list";
  return Failure{net_real::kExitConflict, "locked_out",
                 "you, '" + Escaped(context.principal) + "', would no longer be listed in " + name + ", and could not undo that",
                 remedy + ", or add --force"};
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
  verb.add_flag("--force", force, "Write an ACL even if it seems to have a comment, or locks you out");
}

}  // namespace bramah::cli
