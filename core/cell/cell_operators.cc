// Operators: the principals that may change the root's ACL [D-75].
#include <string>
#include <string_view>

#include "core/api/path.h"
#include "core/cell/cell.h"

namespace bramah::cell {
namespace {

const lock::Node* ListOf(const lock::Tree& tree, const std::string& acl) {
  return tree.Resolve(std::string(lock::kAclDirectory) + "/" + acl);
}

// The node whose ACL says who may write that list. A missing list can be created in the nearest directory that exists.
const lock::Node& GuardOf(const lock::Tree& tree, const std::string& acl) {
  const lock::Node* guard = ListOf(tree, acl);
  if (guard == nullptr) guard = tree.Resolve(lock::kAclDirectory);
  return guard == nullptr ? *tree.Find(tree.root()) : *guard;
}

bool ListsNobody(const lock::Tree& tree, const std::string& acl) {
  if (acl == lock::kEveryone || acl == lock::kNobody) return acl == lock::kNobody;
  const lock::Node* const list = ListOf(tree, acl);
  return list == nullptr || list->contents.view().find_first_not_of(" \t\r\n") == std::string_view::npos;
}

}  // namespace

bool Cell::IsOperator(const std::string& principal) const {
  return Allows(tree_.Find(tree_.root())->acl->names.change, principal);
}

bool Cell::EveryoneOperates() const {
  const std::string& name = tree_.Find(tree_.root())->acl->names.change;
  if (name == lock::kEveryone || name == lock::kNobody) return name == lock::kEveryone;
  const auto& guard = GuardOf(tree_, name).acl->names;
  return guard.write == lock::kEveryone || guard.change == lock::kEveryone;
}

bool Cell::NobodyOperates() const {
  const std::string& name = tree_.Find(tree_.root())->acl->names.change;
  if (name == lock::kEveryone || name == lock::kNobody) return name == lock::kNobody;
  const auto& guard = GuardOf(tree_, name).acl->names;
  return ListsNobody(tree_, name) && ListsNobody(tree_, guard.write) && ListsNobody(tree_, guard.change);
}

// The directory takes the position of entry 1, which holds the configuration and creates nothing else.
void Cell::NameOperators(Entry& entry) {
  const Position directory = PositionOf(LogIndex(1));
  const std::string& list = entry.command.contents();
  const bool is_new = tree_.root() == PositionOf(LogIndex()) && node_count() == 0 && directory < entry.position;
  if (!is_new || list.size() > kContentBytesMax) return;
  const std::string everyone(lock::kEveryone);
  const std::string operators(lock::kOperators);
  const lock::AclPtr closed(lock::Acl({everyone, operators, operators}));
  lock::NodeKind kind;
  kind.directory = true;
  tree_.Create(directory, time_, tree_.root(), BaseName(lock::kAclDirectory), kind, "", closed);
  tree_.Create(entry.position, time_, directory, operators, lock::NodeKind(), list, closed);
  lock::Node& root = *tree_.Find(tree_.root());
  tree_.SetAcl(root, lock::AclPtr(lock::Acl({everyone, everyone, operators})));
  tree_.Refresh(root);
}

}  // namespace bramah::cell
