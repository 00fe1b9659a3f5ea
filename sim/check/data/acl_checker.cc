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
  const bool always = kind == v1::SET_ACL || Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kAtPath);
  if (!change.effect || !(always || (Is(kind, Fact::kTakesWriter) && CoversHandles(cell)))) return;
  const auto access =
      change.instance ? cell.AccessTo(change.session, change.instance) : cell.AccessOf(change.session, change.handle);
  if (!access.has_value() || IsSuperuser(cell, change.session)) return;
  const char* const done = Is(kind, Fact::kRemovesNode)    ? " deleted "
                           : Is(kind, Fact::kSetsContents) ? " wrote "
                           : kind == v1::ACQUIRE           ? " asked for the lock of "
                                                           : " changed the ACLs of ";
  const bool reads_too = ThroughHandle(kind) == v1::ADD && CoversHandles(cell) && Permits(access->write, access->principal);
  const cell::AccessView::List& acl = kind == v1::SET_ACL ? access->change : reads_too ? access->read : access->write;
  reporter_->Judged("acl.enforced");
  if (Permits(acl, access->principal)) return;
  reporter_->Report("acl.enforced", at,
                    absl::StrCat(access->principal, done, access->path, " at index ", change.index.value(),
                                 ", although the ACL ", acl.name, " no longer listed it"));
}

void AclChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  if (!CoversHandles(cell)) return;
  const auto check = [&](const lock::Owner& owner, cell::AccessView::List cell::AccessView::*right, const char* what) {
    const auto access = cell.AccessOf(owner.session, owner.handle);
    if (!access.has_value() || IsSuperuser(cell, owner.session)) return;
    reporter_->Judged("acl.enforced");
    if (Permits(*access.*right, access->principal)) return;
    reporter_->Report("acl.enforced", entry.at,
                      absl::StrCat(access->principal, what, access->path, ", although the ACL ", (*access.*right).name,
                                   " does not list it"));
  };
  for (const cell::Notice& notice : entry.notices) {
    const bool tells_of_node = notice.kind != v1::EVENT_LOCK_REQUESTED && notice.kind != v1::EVENT_DENIED;
    if (tells_of_node) check({notice.session, notice.handle}, &cell::AccessView::read, " gets an event of ");
  }
  for (const auto& [path, instance] : cell.tree().locked()) {
    const lock::Node& node = *cell.tree().Find(instance);
    if (node.acl->names.write == "everyone") continue;
    for (const auto& [since, waiter] : node.lock.waiters()) check(waiter.owner, &cell::AccessView::write, " waits for ");
  }
}

bool AclChecker::HasLostRead(const cell::Cell& cell, SessionId session, Position instance) {
  const lock::Node* const node = cell.tree().Find(instance);
  if (!CoversHandles(cell) || node == nullptr || node->acl->names.read == "everyone") return false;
  const auto access = cell.AccessTo(session, instance);
  return access.has_value() && !Permits(access->read, access->principal) && !IsSuperuser(cell, session);
}

bool AclChecker::HasLostWrite(const cell::Cell& cell, SessionId session, Position instance) {
  const lock::Node* const node = cell.tree().Find(instance);
  if (!CoversHandles(cell) || node == nullptr || node->acl->names.write == "everyone") return false;
  const auto access = cell.AccessTo(session, instance);
  return access.has_value() && !Permits(access->write, access->principal) && !IsSuperuser(cell, session);
}

bool AclChecker::HasRight(const cell::Cell& cell, SessionId session, Position instance,
                          cell::AccessView::List cell::AccessView::*right) {
  const auto access = cell.AccessTo(session, instance);
  return access.has_value() && (Permits(*access.*right, access->principal) || IsSuperuser(cell, session));
}

void AclChecker::CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance, std::string_view checker) {
  const auto access = cell.AccessTo(session, instance);
  if (access.has_value()) reporter_->Judged("acl.enforced");
  if (!access.has_value() || Permits(access->read, access->principal) || IsSuperuser(cell, session)) return;
  reporter_->Report(checker, at,
                    absl::StrCat(access->principal, " reads ", access->path, ", although the ACL ",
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
