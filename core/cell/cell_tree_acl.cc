// SET_TREE_ACL: one short step of a walk that gives ACL names to a tree [D-133].
//
// The walk takes a directory before its children, and those by name. So a node that is created behind the cursor inherits the new
// names, and one that is created ahead of it is visited. What a node gets depends only on the command, the node and its
// directory, so a walk that begins again finishes an interrupted one. A node that has its names already needs no right.
#include <algorithm>
#include <string>
#include <utility>

#include "absl/container/btree_map.h"
#include "core/api/path.h"
#include "core/cell/cell.h"
#include "core/cell/command_check.h"

namespace bramah::cell {
namespace {

bool HasTreeFlag(const v1::Command& command, v1::TreeFlag flag) { return (command.tree_flags() & flag) != 0; }

bool IsRestriction(const std::string& name) { return !name.empty() && name != lock::kEveryone; }

// Returns null after the last node below `top`.
const lock::Node* NextInTree(const lock::Tree& tree, const lock::Node& node, const lock::Node& top) {
  if (!node.children().empty()) return tree.Find(node.children().begin()->second);
  for (const lock::Node* at = &node; at != &top; at = tree.Find(at->parent)) {
    const lock::NodeExtras::Children& siblings = tree.Find(at->parent)->children();
    const auto next = siblings.upper_bound(BaseName(at->path.view()));
    if (next != siblings.end()) return tree.Find(next->second);
  }
  return nullptr;
}

struct WantedNames {
  lock::AclNames names;
  bool replaces_restriction = false;
};

// A restriction is void while everyone may change it, so such a node takes `directory_change`.
WantedNames NamesWanted(const v1::Command& command, const lock::AclNames& present, bool is_top,
                        const std::string& directory_change) {
  WantedNames wanted{present};
  const auto give = [&](std::string& name, const std::string& given) {
    const bool is_own = !is_top && IsRestriction(name);
    if (given.empty() || name == given || (is_own && HasTreeFlag(command, v1::TREE_KEEP))) return;
    wanted.replaces_restriction = wanted.replaces_restriction || is_own;
    name = given;
  };
  give(wanted.names.read, command.acl_read());
  give(wanted.names.write, command.acl_write());
  give(wanted.names.change, command.acl_change());
  const bool restricts = IsRestriction(command.acl_read()) || IsRestriction(command.acl_write());
  if (restricts && command.acl_change().empty() && present.change == lock::kEveryone) wanted.names.change = directory_change;
  return wanted;
}

}  // namespace

Cell::TreeStep Cell::PlanTreeStep(const session::Session& session, const v1::Command& command) const {
  if (const v1::Code fault = FaultOfPath(command.path()); fault != v1::OK) return {fault};
  if (!AreAclNames(command)) return {v1::BAD_NAME};
  if (command.path() == "/" && HasTreeFlag(command, v1::TREE_REPLACE)) return {v1::ROOT_IS_PERMANENT};
  const lock::Node* const top = tree_.Resolve(command.path());
  if (top == nullptr) return {v1::NOT_FOUND};
  const lock::Node* const cursor = tree_.Find(Position(command.cursor()));
  const bool resumes = cursor != nullptr && IsBelow(cursor->path.view(), command.path());
  TreeStep step{.top = top, .next = resumes ? cursor : top};
  WalkTree(session, command, step);
  if (step.code != v1::OK) step.changes.clear();
  return step;
}

void Cell::WalkTree(const session::Session& session, const v1::Command& command, TreeStep& step) const {
  absl::btree_map<std::string_view, bool> may_change;  // by ACL, because a list may be long
  const auto allows = [&](const std::string& acl) {
    const auto [known, is_new] = may_change.try_emplace(acl);
    if (is_new) known->second = Allows(acl, session);
    return known->second;
  };
  const auto change_of = [&step](const lock::Node* node) -> const std::string& {
    const auto planned = std::ranges::find(step.changes, node, &TreeStep::Change::node);
    return planned != step.changes.end() ? planned->names.change : node->acl->names.change;
  };
  for (uint32_t visits = 0; step.next != nullptr && visits < limits_->tree_visits_max; ++visits) {
    if (step.changes.size() == limits_->tree_changes_max) return;
    const lock::Node& node = *step.next;
    const bool is_top = &node == step.top;
    const bool compares = is_top && command.compare();
    WantedNames wanted = NamesWanted(command, node.acl->names, is_top, change_of(tree_.Find(node.parent)));
    const bool changes = compares || wanted.names != node.acl->names;
    const bool is_denied = changes && !allows(node.acl->names.change);
    if (is_denied && !is_top && HasTreeFlag(command, v1::TREE_SKIP_DENIED)) {
      ++step.skipped;
    } else if (wanted.replaces_restriction && !HasTreeFlag(command, v1::TREE_REPLACE)) {
      step.code = v1::OTHER_ACL_BELOW;
    } else if (is_denied) {
      step.code = is_top ? v1::PERMISSION_DENIED : v1::DENIED_BELOW;
    } else if (compares && command.generation() != node.acl_generation) {
      step.code = v1::GENERATION_MISMATCH;
    } else if (changes && !HasTreeFlag(command, v1::TREE_CHECK)) {
      step.changes.push_back({&node, std::move(wanted.names), step.skipped});
    }
    if (step.code != v1::OK) return;
    step.next = NextInTree(tree_, node, *step.top);
  }
}

// The tree may have changed since the master invalidated its nodes. To refuse the whole step then could starve it.
void Cell::SetTreeAcl(Entry& entry) {
  TreeStep step = PlanTreeStep(*entry.session, entry.command);
  v1::Outcome& outcome = entry.outcome();
  outcome.set_code(step.code);
  Touches touches;
  for (auto& [node, names, skipped_before] : step.changes) {
    touches.clear();
    TouchedByNames(*node, touches);
    if (!Covers(entry.command, touches)) {
      entry.probes.Reach(PROBE(kTreeStepCutShort));
      step.next = node;
      step.skipped = skipped_before;
      break;
    }
    entry.applied.touches.push_back(touches.front());
    const lock::AclPtr& inherited = tree_.Find(node->parent)->acl;
    SetAcl(entry, *tree_.Find(node->instance), names == inherited->names ? inherited : lock::AclPtr(lock::Acl(std::move(names))));
    if (node != step.top) outcome.set_value(outcome.value() + 1);
  }
  SOMETIMES(entry.probes, kTreeWalkResumed, entry.applied.effect && entry.command.cursor() != 0);
  if (step.next != nullptr) outcome.set_instance(step.next->instance.value());
  if (step.top != nullptr) outcome.set_acl_generation(step.top->acl_generation);
  if (step.code == v1::OK) outcome.set_failed(step.skipped);
}

std::string_view Cell::PathKnownTo(SessionId session, Position instance) const {
  const session::Session* const asker = sessions_.Find(session);
  const lock::Node* const node = tree_.Find(instance);
  if (asker == nullptr || node == nullptr) return {};
  const lock::AclNames& directory = tree_.Find(node->parent)->acl->names;
  return Allows(directory.read, *asker) || Allows(directory.change, *asker) ? node->path.view() : std::string_view();
}

}  // namespace bramah::cell
