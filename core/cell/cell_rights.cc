// Who may do what [Chubby §2.3, D-49]. A handle has at most the rights that it was opened with, and of those only the ones that
// the ACLs give at the moment of a call, an event or a grant. A holder keeps its lock, and releasing and closing need no right.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/cell/cell.h"

namespace bramah::cell {
namespace {

// That somebody else wants the lock is told to its holder only, and says nothing of the node.
bool NeedRightToRead(uint32_t events) { return (events & ~static_cast<uint32_t>(v1::EVENT_LOCK_REQUESTED)) != 0; }

}  // namespace

bool Cell::Permit(Entry& entry, const lock::Acl& acl, session::Handle& handle) const {
  const session::Session& session = *entry.session;
  const uint32_t flags = entry.command.open_flags();
  handle.readable = Allows(acl.names.read, session);
  handle.writable = (flags & v1::OPEN_WRITE) != 0;
  handle.changes_acl = (flags & v1::OPEN_CHANGE_ACL) != 0;
  const bool reads = (!handle.writable && !handle.changes_acl) || NeedRightToRead(entry.command.events());
  const bool permitted = (!reads || handle.readable) && (!handle.writable || Allows(acl.names.write, session)) &&
                         (!handle.changes_acl || Allows(acl.names.change, session));
  if (!permitted) entry.Refuse(v1::PERMISSION_DENIED);
  SOMETIMES(entry.probes, kPermissionDenied, !permitted);
  return permitted;
}

bool Cell::Allows(const std::string& acl, const session::Session& session) const {
  return session.Is(session::Session::kSuperuser) || Allows(acl, session.principal());
}

bool Cell::Allows(const std::string& acl, const std::string& principal) const {
  if (acl == lock::kEveryone) return true;
  const lock::Node* const file = AclFile(acl);
  return file != nullptr && lock::Lists(file->contents.view(), principal);
}

bool Cell::StillAllows(const std::string& acl, const session::Session& session) const {
  return !Knows(v1::FEATURE_RIGHTS) || Allows(acl, session);
}

const lock::Node* Cell::AclFile(const std::string& acl) const {
  if (acl == lock::kEveryone || acl == lock::kNobody) return nullptr;
  return tree_.Resolve(PathBelow(lock::kAclDirectory, acl));
}

v1::Code Cell::JudgeRight(const session::Session& session, const session::Handle& handle, const lock::Node& node,
                          v1::CommandKind kind) const {
  const auto code_of = [](bool allowed) { return allowed ? v1::OK : v1::PERMISSION_DENIED; };
  const lock::AclNames& names = node.acl->names;
  switch (RowOf(kind).right) {
    case Right::kNone:
    case Right::kOperate:  // The master checks these, which concern no handle.
    case Right::kOperateOnOthers: return v1::OK;
    case Right::kRead: return code_of(handle.readable && StillAllows(names.read, session));
    case Right::kWrite: return handle.writable ? code_of(StillAllows(names.write, session)) : v1::NOT_WRITABLE;
    case Right::kChangeAcl: return code_of(handle.changes_acl && StillAllows(names.change, session));
  }
  return v1::PERMISSION_DENIED;
}

v1::Code Cell::JudgeList(std::string_view path, std::string_view contents) const {
  const bool is_bad = IsAclFile(path) && Knows(v1::FEATURE_RIGHTS) && !FindBadPrincipal(contents).empty();
  return is_bad ? v1::BAD_PRINCIPAL : v1::OK;
}

void Cell::NoteIfList(const lock::Node& node, Entry& entry) {
  if (IsAclFile(node.path.view())) entry.applied.acl_changes.push_back({std::string(node.path.view()), /*of_list=*/true});
}

// A lock that has a waiter is held, or within a lock-delay.
std::vector<const lock::Node*> Cell::Contested() const {
  std::vector<const lock::Node*> nodes;
  for (const auto& [path, instance] : tree_.locked()) nodes.push_back(tree_.Find(instance));
  std::ranges::sort(nodes, {}, &lock::Node::instance);
  for (const auto& [path, delay] : delays_.table()) {
    const lock::Node* const node = tree_.Resolve(path);
    if (node != nullptr && !node->locked) nodes.push_back(node);
  }
  std::erase_if(nodes, [](const lock::Node* node) { return node->lock.waiters().empty(); });
  return nodes;
}

void Cell::EnforceRights(Entry& entry) {
  if (!Knows(v1::FEATURE_RIGHTS)) return;
  const std::vector<AclChange>& changes = entry.applied.acl_changes;
  if (std::ranges::any_of(changes, &AclChange::of_list)) {
    DenyWaiters(Contested(), entry);
    for (const auto& [instance, subscribers] : subscriptions_.table()) DenySubscribers(instance, entry);
  } else if (!changes.empty()) {
    std::vector<const lock::Node*> nodes;
    nodes.reserve(changes.size());
    for (const AclChange& change : changes) nodes.push_back(tree_.Resolve(change.path));
    std::erase(nodes, nullptr);  // A batch may have removed the last child of an ephemeral directory.
    DenyWaiters(nodes, entry);
    for (const lock::Node* const node : nodes) DenySubscribers(node->instance, entry);
  }
  // Anybody may learn that a node is gone, by opening it.
  std::erase_if(entry.applied.notices, [this](const Notice& notice) {
    if (notice.kind == v1::EVENT_DENIED || !NeedRightToRead(notice.kind)) return false;
    const lock::Node* const node = tree_.Find(notice.instance);
    if (node == nullptr || node->acl->names.read == lock::kEveryone) return false;
    const session::Session* const session = sessions_.Find(notice.session);
    return session == nullptr || !Allows(node->acl->names.read, *session);
  });
}

// Removals come before grants, and both go in the order of paths.
void Cell::DenyWaiters(std::vector<const lock::Node*> nodes, Entry& entry) {
  std::ranges::sort(nodes, {}, [](const lock::Node* node) { return node->path.view(); });
  std::vector<lock::Node*> shortened;
  for (const lock::Node* const found : nodes) {
    lock::Node& node = *tree_.Find(found->instance);
    std::vector<std::pair<Position, lock::Waiter>> denied;
    for (const auto& [since, waiter] : node.lock.waiters()) {
      if (!Allows(node.acl->names.write, *sessions_.Find(waiter.owner.session))) denied.emplace_back(since, waiter);
    }
    for (const auto& [since, waiter] : denied) {
      node.lock.Cancel(since);
      Decide(waiter, Decision::kDenied, node, entry);
    }
    if (!denied.empty()) shortened.push_back(&node);
  }
  for (lock::Node* const node : shortened) Promote(*node, entry);
  SOMETIMES(entry.probes, kWaitDenied, !shortened.empty());
}

// The subscription stays in the state, because this notice can be lost in a failover. Its client would then wait in vain, even
// after it has got the right back.
void Cell::DenySubscribers(Position instance, Entry& entry) const {
  const lock::Subscriptions::Subscribers* const subscribers = subscriptions_.Of(instance);
  const std::string& acl = tree_.Find(instance)->acl->names.read;
  if (subscribers == nullptr || acl == lock::kEveryone) return;
  for (const auto& [owner, events] : *subscribers) {
    if (!NeedRightToRead(events) || Allows(acl, *sessions_.Find(owner.session))) continue;
    entry.applied.notices.push_back({v1::EVENT_DENIED, owner.session, owner.handle, entry.position.value(), instance});
    entry.probes.Reach(PROBE(kSubscriptionDenied));
  }
}

}  // namespace bramah::cell
