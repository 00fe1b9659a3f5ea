#include "cli/client/lock_out.h"

#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/lock/acl.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

Failure LockedOut(const std::string& cause, const std::string& remedy) {
  return {net_real::kExitConflict, "locked_out", cause, remedy};
}

// A list that the caller cannot read may include it.
bool MayList(const AclReader& acls, const std::string& acl) {
  const Listing listing = acls.Read(acl);
  return listing == Listing::kListed || listing == Listing::kUnknown;
}

// Returns whether the caller could write the node `wanted` once the node at `path` has these names.
bool MayWriteAfterwards(const AclReader& acls, const std::string& wanted, const std::string& path, const Acl& names) {
  return wanted == path && !names.write.empty() ? acls.Read(names.write) == Listing::kListed : acls.MayWrite(wanted);
}

// Returns whether the ACL for changes lists nobody, and the caller could not put anybody on it.
bool LeavesNobody(const AclReader& acls, const std::string& path, const Acl& names) {
  switch (acls.Read(names.change)) {
    case Listing::kNobody: return true;
    case Listing::kEmpty: return !acls.MayWrite("/acl/" + names.change);
    case Listing::kMissing: return !MayWriteAfterwards(acls, acls.Exists("/acl") ? "/acl" : "/", path, names);
    default: return false;
  }
}

// Returns whether the caller would lose control of the root or of ACL files to a list that it could not add itself to.
bool HandsOverControl(const AclReader& acls, const std::string& path, const Acl& names) {
  const std::string list = "/acl/" + names.change;
  const bool is_administrative = path == "/" || path == "/acl" || IsAclFile(path);
  return is_administrative && acls.Read(names.change) == Listing::kOthers && acls.MayChangeAcl(path) &&
         !MayWriteAfterwards(acls, list, path, names);
}

// Returns whether the writing of a list is restricted, but that of its directory is not.
bool IsGuardedOnlyByItself(const AclReader& acls, const std::string& list) {
  const absl::StatusOr<Stat> file = acls.GetStat(list);
  return file.ok() && file->acl.write != lock::kEveryone && acls.GetStat("/acl").value_or(Stat()).acl.write == lock::kEveryone;
}

}  // namespace

std::optional<Failure> RefuseLockOutByContents(const AclReader& acls, const std::string& path,
                                               const std::optional<std::string>& contents) {
  if (!IsAclFile(path) || lock::Lists(contents.value_or(""), acls.principal())) return std::nullopt;
  if (!contents.has_value() && IsGuardedOnlyByItself(acls, path) && acls.MayWrite(path)) {
    return Failure{net_real::kExitConflict, "acl_bypass",
                   "every principal could create " + acls.NameOf(path) + " again, and get the rights that it gives",
                   "empty the list instead, or add --force"};
  }
  const std::string acl(BaseName(path));
  // A list is put back by a write to its file or, once that is removed, to its directory. A file that the caller may not examine
  // is taken to have the ACLs of that directory, which it has inherited.
  absl::StatusOr<Stat> guard = acls.GetStat(contents.has_value() ? path : "/acl");
  if (absl::IsPermissionDenied(guard.status())) guard = acls.GetStat("/acl");
  const auto still_lists = [&](const std::string& other) { return other != acl && MayList(acls, other); };
  if (!guard.ok() || !MayList(acls, acl) || still_lists(guard->acl.write) || still_lists(guard->acl.change)) return std::nullopt;
  // The cell rejects a caller who may not write the file, with a better error.
  if (!acls.MayWrite(path)) return std::nullopt;
  return LockedOut(
      "you, '" + Escaped(acls.principal()) + "', would no longer be listed in " + acls.NameOf(path) + ", and could not undo that",
      "keep your name in the list, or add --force");
}

std::optional<Failure> RefuseBadPrincipals(const std::string& path, std::string_view contents) {
  const std::string_view word = IsAclFile(path) ? FindBadPrincipal(contents) : "";
  if (word.empty()) return std::nullopt;
  return Failure{net_real::kExitBadData, "bad_principal",
                 "'" + Escaped(std::string(word)) + "' is not a principal's name, and an ACL has no comments, commas or quotes",
                 std::string("separate the names with white space; ") + kPrincipalNameRule};
}

std::optional<Failure> RefuseLockOutByNames(const AclReader& acls, const std::string& path, const Acl& names) {
  if (names.change.empty()) return std::nullopt;
  const std::string list = acls.NameOfList(names.change);
  if (LeavesNobody(acls, path, names)) {
    const std::string why = names.change == lock::kNobody ? "the ACL 'nobody' denies all principals" : list + " lists nobody";
    return LockedOut("nobody could ever change the ACL of " + acls.NameOf(path) + " again: " + why,
                     "name an ACL that lists you, or add --force if that is what you want");
  }
  if (!HandsOverControl(acls, path, names)) return std::nullopt;
  return LockedOut("you could not undo this, because " + list + " does not list '" + Escaped(acls.principal()) + "'",
                   "add your name to that list first, or add --force");
}

}  // namespace bramah::cli
