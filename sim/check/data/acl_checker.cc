#include "sim/check/data/acl_checker.h"

#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// Replicas that are further behind are seldom of use again.
constexpr size_t kChangesMax = 256;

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

void AclChecker::Applied(const CoreEvent& applied) {
  if (!applied.effect) return;
  const bool judged_again = Is(applied.command, Fact::kTakesAclChanger) || Is(applied.command, Fact::kRemovesNode) ||
                            Is(applied.command, Fact::kAtPath);
  if (judged_again && applied.kind == CoreEvent::kApplied) {  // what the parts of a Batch changed before it is not seen
    changes_[applied.index] = {applied.command, applied.session, applied.handle, applied.instance};
    if (changes_.size() > kChangesMax) changes_.erase(changes_.begin());
  }
  if (applied.command == v1::OPEN) opened_.emplace_back(applied.session, applied.handle);
  if (judged_again || Is(applied.command, Fact::kSetsContents)) opened_.clear();
}

void AclChecker::AfterStep(Time at, const cell::Cell& cell) {
  for (const auto& [session, handle] : opened_) {
    const auto access = cell.AccessOf(session, handle);
    if (access.has_value() && !IsSuperuser(cell, session)) CheckAccess(at, *access);
  }
  opened_.clear();
}

void AclChecker::LookBefore(Time at, LogIndex applied, const cell::Cell& cell) {
  const auto next = changes_.find(applied + 1);
  if (next == changes_.end()) return;
  const Change& change = next->second;
  const auto access =
      change.instance ? cell.AccessTo(change.session, change.instance) : cell.AccessOf(change.session, change.handle);
  if (!access.has_value() || IsSuperuser(cell, change.session)) return;
  const char* const done = Is(change.kind, Fact::kRemovesNode)    ? " deleted "
                           : Is(change.kind, Fact::kSetsContents) ? " wrote "
                                                                  : " changed the ACLs of ";
  const cell::AccessView::List& acl = change.kind == v1::SET_ACL ? access->change : access->write;
  if (Permits(acl, access->principal)) return;
  reporter_->Report("acl.enforced", at,
                    absl::StrCat(access->principal, done, access->path, " at index ",
                                 (applied + 1).value(), ", although the ACL ", acl.name, " no longer listed it"));
}

void AclChecker::CheckRead(Time at, const cell::Cell& cell, SessionId session, Position instance, std::string_view checker) {
  const auto access = cell.AccessTo(session, instance);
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
  check(access.handle.readable, access.read, "read");
  check(access.handle.writable, access.write, "write");
  check(access.handle.changes_acl, access.change, "change the ACLs of");
}

}  // namespace bramah::sim
