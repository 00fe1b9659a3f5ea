// Operators: the principals that may change the root's ACL [D-75].
#include <string>

#include "core/api/path.h"
#include "core/cell/cell.h"

namespace bramah::cell {

bool Cell::IsOperator(const std::string& principal) const {
  return Allows(tree_.Find(tree_.root())->acl->names.change, principal);
}

bool Cell::EveryoneOperates() const {
  const std::string& name = tree_.Find(tree_.root())->acl->names.change;
  if (name == lock::kEveryone || name == lock::kNobody) return name == lock::kEveryone;
  // A list that is missing can be created by whoever may write the nearest directory that exists.
  const lock::Node* guard = tree_.Resolve(std::string(lock::kAclDirectory) + "/" + name);
  if (guard == nullptr) guard = tree_.Resolve(lock::kAclDirectory);
  if (guard == nullptr) guard = tree_.Find(tree_.root());
  return guard->acl->names.write == lock::kEveryone || guard->acl->names.change == lock::kEveryone;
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
  root.acl = lock::AclPtr(lock::Acl({everyone, everyone, operators}));
  tree_.Refresh(root);
}

}  // namespace bramah::cell
