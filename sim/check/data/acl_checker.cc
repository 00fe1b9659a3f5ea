#include "sim/check/data/acl_checker.h"

#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

bool Permits(const cell::AccessView::List& acl, const std::string& principal) {
  if (acl.name == "everyone") return true;
  if (acl.name == "nobody" || !acl.contents.has_value()) return false;
  std::istringstream words(*acl.contents);
  for (std::string word; words >> word;) {
    if (word == principal) return true;
  }
  return false;
}

bool IsSuperuser(const cell::Cell& cell, SessionId id) { return cell.FindSession(id)->Is(session::Session::kSuperuser); }

}  // namespace

void AclChecker::AfterChange(Time at, const CoreEvent& change, const cell::Cell& cell) {
  if (!change.effect || change.command != v1::OPEN) return;
  const auto access = cell.AccessOf(change.session, change.handle);
  if (access.has_value() && !IsSuperuser(cell, change.session)) CheckAccess(at, *access);
}

void AclChecker::BeforeChange(Time at, const CoreEvent& change, const cell::Cell& cell) {
  const v1::CommandKind kind = change.command;
  if (!change.effect || !(Is(kind, Fact::kTakesAclChanger) || Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kAtPath))) return;
  const auto access =
      change.instance ? cell.AccessTo(change.session, change.instance) : cell.AccessOf(change.session, change.handle);
  if (!access.has_value() || IsSuperuser(cell, change.session)) return;
  const char* const done = Is(kind, Fact::kRemovesNode)    ? " deleted "
                           : Is(kind, Fact::kSetsContents) ? " wrote "
                                                           : " changed the ACLs of ";
  const cell::AccessView::List& acl = kind == v1::SET_ACL ? access->change : access->write;
  reporter_->Judged("acl.enforced");
  if (Permits(acl, access->principal)) return;
  reporter_->Report("acl.enforced", at,
                    absl::StrCat(access->principal, done, access->path, " at index ",
                                 change.index.value(), ", although the ACL ", acl.name, " no longer listed it"));
}

void AclChecker::CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance, std::string_view checker) {
  const auto access = cell.AccessTo(session, instance);
  if (access.has_value()) reporter_->Judged("acl.enforced");
  if (!access.has_value() || Permits(access->read, access->principal) || IsSuperuser(cell, session)) return;
  reporter_->Report(checker, at,
                    absl::StrCat(access->principal, " reads ", access->path, " by its path, although the ACL ",
                                 access->read.name, " does not list it"),
                    {Subject::AnyClient()});
}

void AclChecker::CheckAccess(Time at, const cell::AccessView& access, std::string_view checker) {
  const auto check = [&](bool has, const cell::AccessView::List& acl, const char* right) {
    if (!has || Permits(acl, access.principal)) return;
    reporter_->Report(checker, at,
                      absl::StrCat(access.principal, " may ", right, " ", access.path, " through handle ",
                                   access.handle.handle.value(), ", although the ACL ", acl.name, " does not list it"),
                      {Subject::AnyClient()});
  };
  reporter_->Judged("acl.enforced");
  check(access.handle.readable, access.read, "read");
  check((access.handle.events & ~uint32_t{v1::EVENT_LOCK_REQUESTED}) != 0, access.read, "watch");
  check(access.handle.writable, access.write, "write");
  check(access.handle.changes_acl, access.change, "change the ACLs of");
}

}  // namespace bramah::sim
