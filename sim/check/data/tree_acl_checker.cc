#include "sim/check/data/tree_acl_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/wire/relay.h"
#include "sim/check/data/acl_checker.h"

namespace bramah::sim {
namespace {

std::vector<const lock::Node*> NodesOfTree(const cell::Cell& cell, const std::string& top) {
  std::vector<const lock::Node*> nodes;
  if (const lock::Node* const found = IsCellPath(top) ? cell.tree().Resolve(top) : nullptr) nodes.push_back(found);
  for (size_t i = 0; i < nodes.size(); ++i) {
    for (const auto& [name, instance] : nodes[i]->children()) nodes.push_back(cell.tree().Find(instance));
  }
  return nodes;
}

bool NamesAcls(const v1::Command& command) {
  return !command.acl_read().empty() || !command.acl_write().empty() || !command.acl_change().empty() ||
         std::ranges::any_of(command.parts(), NamesAcls) || std::ranges::any_of(command.otherwise(), NamesAcls);
}

// Returns what identifies the step of a walk that begins at `cursor`.
std::string KeyOfTreeStep(const v1::Command& walk, uint64_t cursor) {
  return absl::StrCat(walk.session(), "/", cursor, "/", walk.tree_flags(), "/", walk.acl_read(), "/", walk.acl_write(), "/",
                      walk.acl_change(), walk.path());
}

bool IsAclRestriction(const std::string& name) { return !name.empty() && name != "everyone"; }

}  // namespace

void TreeAclChecker::BeforeEntry(const v1::Command& command, const cell::Cell& cell) {
  denied_.clear();
  if (command.kind() != v1::SET_TREE_ACL) return;
  for (const lock::Node* const node : NodesOfTree(cell, command.path())) {
    if (AclChecker::HasRight(cell, SessionId(command.session()), node->instance, &cell::AccessView::change)) continue;
    denied_.emplace_back(node->instance, node->acl->names);
  }
}

void TreeAclChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  const v1::Command& command = entry.command;
  const bool is_step = command.kind() == v1::SET_TREE_ACL && entry.outcome != nullptr;
  const bool is_whole =
      is_step && (command.cursor() == 0 || std::erase(next_steps_, KeyOfTreeStep(command, command.cursor())) > 0);
  if (!next_steps_.empty() && entry.event.effect && NamesAcls(command)) next_steps_.clear();
  if (!is_step) return;
  CheckRights(entry, cell);
  if (entry.outcome->code() != v1::OK || (command.tree_flags() & v1::TREE_CHECK) != 0) return;
  const bool may_skip = (command.tree_flags() & v1::TREE_SKIP_DENIED) != 0;
  if (!is_whole || (may_skip && entry.outcome->failed() > 0)) {
    return reporter_->NotJudged("acl.tree", "the walk has skipped nodes, or another command has named ACLs meanwhile");
  }
  if (entry.outcome->instance() != 0) return next_steps_.push_back(KeyOfTreeStep(command, entry.outcome->instance()));
  CheckNames(entry, cell);
}

void TreeAclChecker::CheckRights(const AppliedEntry& entry, const cell::Cell& cell) {
  const auto report = [&](const std::string& what) {
    reporter_->Report("acl.tree", entry.at, absl::StrCat("a walk through ", entry.command.path(), " ", what));
  };
  for (const auto& [instance, names] : denied_) {
    const lock::Node& node = *cell.tree().Find(instance);
    if (node.acl->names != names) report(absl::StrCat("changes ", std::string(node.path.view()), " without the right to"));
  }
  const SessionId session(entry.command.session());
  for (const Effects::Ref ref : entry.effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const auto* const reply = Unwrapped({entry.effects.send(ref).kind, entry.effects.send(ref).body}).As<v1::Reply>();
    if (reply == nullptr || reply->session() != session.value() || reply->outcome().seq() != entry.command.seq()) continue;
    const lock::Node* const named = reply->outcome().path().empty() ? nullptr : cell.tree().Resolve(reply->outcome().path());
    if (named == nullptr || AclChecker::HasRight(cell, session, named->parent, &cell::AccessView::read)) continue;
    if (!AclChecker::HasRight(cell, session, named->parent, &cell::AccessView::change))
      report("reveals " + reply->outcome().path());
  }
}

void TreeAclChecker::CheckNames(const AppliedEntry& entry, const cell::Cell& cell) {
  const v1::Command& walk = entry.command;
  reporter_->Judged("acl.tree");
  for (const lock::Node* const node : NodesOfTree(cell, walk.path())) {
    const bool may_keep = (walk.tree_flags() & v1::TREE_KEEP) != 0 && node->path.view() != walk.path();
    const auto fits = [may_keep](const std::string& name, const std::string& given) {
      return given.empty() || name == given || (may_keep && IsAclRestriction(name));
    };
    const lock::AclNames& names = node->acl->names;
    const bool restricts = walk.acl_change().empty() && (IsAclRestriction(walk.acl_read()) || IsAclRestriction(walk.acl_write()));
    const bool is_below_guarded =
        node->path.view() != walk.path() && IsAclRestriction(cell.tree().Find(node->parent)->acl->names.change);
    const bool can_be_reopened = restricts && is_below_guarded && names.change == "everyone";
    const bool has_names =
        fits(names.read, walk.acl_read()) && fits(names.write, walk.acl_write()) && fits(names.change, walk.acl_change());
    if (has_names && !can_be_reopened) continue;
    reporter_->Report("acl.tree", entry.at,
                      absl::StrCat("a walk through ", walk.path(), " has ended, but ", std::string(node->path.view()),
                                   " has the ACLs ", names.read, ", ", names.write, " and ", names.change));
  }
}

}  // namespace bramah::sim
