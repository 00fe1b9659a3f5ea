#include "cli/files/bypasses.h"

#include <set>

#include "core/lock/acl.h"
#include "ui/terminal/shell_word.h"

namespace bramah::cli {
namespace {

Failure Bypass(const std::string& way, const std::string& remedy) {
  return {net_real::kExitConflict, "acl_bypass", "every principal could still " + way, remedy + ", or add --force"};
}

bool Restricts(const std::string& acl) { return !acl.empty() && acl != lock::kEveryone; }

// Returns the node's ACL for changes or for writes, or else that of the operators, if it restricts and lists the caller; empty:
// there is none. Readers must not get the right to change ACLs.
std::string OwnersOf(const AclReader& acls, const Acl& names, const std::string& present_change) {
  const std::string operators = acls.GetStat("/").value_or(Stat()).acl.change;
  for (const std::string& acl : {names.change.empty() ? present_change : names.change, names.write, operators}) {
    if (Restricts(acl) && acls.Read(acl) == Listing::kListed) return acl;
  }
  return "";
}

// `path` gets `names`, and may be the list itself or the directory in which that would be created.
std::optional<Failure> CloseList(const AclReader& acls, const std::string& acl, const std::string& owners,
                                 const std::string& path, Closure* closure) {
  const std::string list = "/acl/" + acl;
  const absl::StatusOr<Stat> file = acls.GetStat(list);
  if (absl::IsNotFound(file.status())) {
    const std::string directory = acls.Exists("/acl") ? "/acl" : "/";
    const absl::StatusOr<Stat> guard = acls.GetStat(directory);
    if (!guard.ok() || guard->acl.write != lock::kEveryone || (directory == path && Restricts(closure->names.write))) return {};
    return Bypass("create the missing list " + acls.NameOf(list),
                  "create it first: " + QuotedLine({"bramah", "put", "--parents", acls.NameOf(list), acls.principal()}));
  }
  if (!file.ok()) return std::nullopt;
  const Acl given = list == path ? closure->names : Acl();
  const bool all_write = file->acl.write == lock::kEveryone && given.write.empty();
  const bool all_change = file->acl.change == lock::kEveryone && given.change.empty();
  if (!all_write && !all_change) return std::nullopt;
  if (owners.empty() || !acls.MayChangeAcl(list)) {
    return Bypass("add itself to " + acls.NameOf(list),
                  acls.MayChangeAcl(list) ? "add --change with an ACL that lists you" : "ask its owner to restrict it");
  }
  closure->lists[list] = {.write = all_write ? owners : "", .change = all_change ? owners : ""};
  return std::nullopt;
}

}  // namespace

std::optional<Failure> CloseBypasses(const AclReader& acls, const std::string& path, const Acl& names, bool force,
                                     Closure* closure) {
  closure->names = names;
  const absl::StatusOr<Stat> node = acls.GetStat(path);
  // The cell refuses these calls with a better error, unless the caller finishes a command that has given the node away.
  if (absl::IsNotFound(node.status())) return std::nullopt;
  force = force || !acls.MayChangeAcl(path);
  const std::string change = node.ok() ? node->acl.change : "";
  const std::string owners = OwnersOf(acls, names, change);
  for (const std::string& acl : std::set{names.read, names.write, names.change}) {
    if (!Restricts(acl) || acl == lock::kNobody) continue;
    if (auto failure = CloseList(acls, acl, owners, path, closure); failure.has_value() && !force) return failure;
  }
  const bool restricts = Restricts(names.read) || Restricts(names.write);
  if (!restricts || !names.change.empty() || change != lock::kEveryone) return std::nullopt;
  closure->names.change = owners;
  if (!owners.empty() || force) return std::nullopt;
  return Bypass("change the ACL of " + acls.NameOf(path), "add --change with an ACL that lists you");
}

}  // namespace bramah::cli
