// What a command would change that clients may keep [A-02, D-17]. One function for both who must know: the master, before it
// proposes, and every replica, when it applies. So the two can disagree only because the state has changed in between, and then
// the entry has no effect and the master asks again.
//
// It may name more than the command changes, never less; tests compare every command's touches with what it did.
#include <algorithm>
#include <map>
#include <numeric>
#include <string>

#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/cell/cell.h"
#include "core/wire/frame.h"

namespace bramah::cell {
namespace {

// Lock-delays that one entry ends.
constexpr size_t kDelaysMax = 256;

// A few touches are compared one by one, many through an index.
constexpr size_t kFew = 8;

void Add(Touches& touches, Position instance, uint32_t classes) { touches.push_back({CacheId(instance), classes}); }

// Whether it was executed before, or never will be: then it only asks for the answer.
bool IsSettled(const session::Session& session, const v1::Command& command) {
  const RequestSeq seq(command.seq());
  return seq < session.results.first() || session.results.Find(seq) != nullptr;
}

bool EndsSession(v1::CommandKind kind) { return kind == v1::END_SESSION || kind == v1::EXPIRE_SESSION; }

}  // namespace

bool Cell::HasSettled(const v1::Command& command) const {
  const session::Session* const session = sessions_.Find(SessionId(command.session()));
  return session == nullptr || IsSettled(*session, command);
}

bool Cell::WouldGrowBeyond(uint64_t room, const v1::Command& command) const {
  if (room > uint64_t{2} * kRequestLengthMax) return false;  // more than any command adds
  const session::Session* const session = sessions_.Find(SessionId(command.session()));
  if (session == nullptr || IsSettled(*session, command)) return false;
  const auto growth_of = [&](uint64_t sum, const v1::Command& change) -> uint64_t {
    const bool on_handle = Has(change.kind(), Trait::kOnHandle);
    if (on_handle ? HandleOf(*session, change) == nullptr : !IsCellPath(change.path())) return sum;
    const lock::Node* const node = on_handle ? NodeOf(*session, change) : tree_.Resolve(change.path());
    if (node != nullptr) return sum + (ActOf(change.kind()) == v1::SET_CONTENTS ? Growth(*node, change.contents().size()) : 0);
    const bool creates = !on_handle && ActOf(change.kind()) != v1::DELETE && (change.kind() == v1::CREATE || MayCreate(change));
    return sum + (creates ? zk::kStoredNodeBytes + BaseName(change.path()).size() + change.contents().size() : 0);
  };
  // Only removals count against that: of two batches that remove a node, one fails.
  const auto freed_by = [&](uint64_t sum, const v1::Command& change) -> uint64_t {
    if (ActOf(change.kind()) != v1::DELETE) return sum;
    const bool on_handle = Has(change.kind(), Trait::kOnHandle);
    if (on_handle ? HandleOf(*session, change) == nullptr : !IsCellPath(change.path())) return sum;
    const lock::Node* const node = on_handle ? NodeOf(*session, change) : tree_.Resolve(change.path());
    return node == nullptr ? sum : sum + zk::kStoredNodeBytes + node->contents.size();
  };
  const auto exceeds = [&](const auto& parts) {
    const auto total = [&parts](const auto& add) { return std::accumulate(parts.begin(), parts.end(), uint64_t{0}, add); };
    return total(growth_of) > room + total(freed_by);
  };
  return growth_of(0, command) > room || exceeds(command.parts()) || exceeds(command.otherwise());
}

void Cell::TouchedBy(const v1::Command& command, Time time, Touches& touches) const {
  TouchedBy(command, sessions_.Find(SessionId(command.session())), time, touches);
}

void Cell::TouchedBy(const v1::Command& command, const session::Session* session, Time time, Touches& touches) const {
  touches.clear();
  if (command.kind() == v1::EXPIRE_LOCK_DELAYS) return TouchedByDelays(std::max(time, time_), touches);
  const bool adds_rights = command.kind() == v1::SET_FEATURES && (command.features() & ~features_ & v1::FEATURE_RIGHTS) != 0;
  if (adds_rights) return TouchedByLostRights(touches);
  if (session == nullptr) return;
  if (command.kind() == v1::EXPIRE_SESSION) return TouchedByEnd(*session, touches);
  if (IsSettled(*session, command)) return;
  if (command.kind() == v1::END_SESSION) return TouchedByEnd(*session, touches);
  if (command.kind() == v1::OPEN) return TouchedByOpen(command, touches);
  if (command.kind() == v1::BATCH) return TouchedByBatch(command, *session, time, touches);
  if (command.kind() == v1::SET_TREE_ACL) {
    for (const TreeStep::Change& change : PlanTreeStep(*session, command).changes) TouchedByNames(*change.node, touches);
    return;
  }
  if (Has(command.kind(), Trait::kAtPath)) {
    if (Judge(*session, command, unused_) == v1::OK) TouchedByPart(command, *session, time, touches);
    return;
  }
  const session::Handle* handle = HandleOf(*session, command);
  const lock::Node* node = handle == nullptr ? nullptr : tree_.Find(handle->instance);
  if (node != nullptr) TouchedOnHandle(command, *session, *handle, *node, time, touches);
}

// What would be refused touches nothing: nobody's cache is flushed for it.
void Cell::TouchedOnHandle(const v1::Command& command, const session::Session& session, const session::Handle& handle,
                           const lock::Node& node, Time time, Touches& touches) const {
  if (JudgeRight(session, handle, node, command.kind()) != v1::OK) return;
  const bool holds = node.lock.HoldOf({SessionId(command.session()), HandleId(command.handle())}) != nullptr;
  const bool in_lock = holds || handle.waits;
  switch (command.kind()) {
    case v1::SET_CONTENTS:
      if (command.compare() && command.generation() != node.content_generation) return;
      [[fallthrough]];
    case v1::ADD:
      if (node.HasContents()) TouchedByWrite(command, node, touches);
      return;
    case v1::SET_ACL:
      if (!command.compare() || command.generation() == node.acl_generation) TouchedByNames(node, touches);
      return;
    case v1::DELETE:
      if (v1::Outcome unused; JudgeDelete({v1::OK, &handle, &node}, session, command, unused, command) == v1::OK) {
        TouchedByTaking(node, session.id(), touches);
      }
      return;
    case v1::ACQUIRE:
      return TouchedByAcquire(command, node, in_lock, time, touches);
    case v1::RELEASE:
      if (in_lock) Add(touches, node.instance, v1::CACHE_LOCK_STATE);
      return;
    case v1::CLOSE:
    case v1::POISON:
      if (in_lock) Add(touches, node.instance, v1::CACHE_LOCK_STATE);
      if (node.ephemeral && !handle.observes && node.references <= 1) TouchedByRemoval(node, touches);
      return;
    default:
      return;
  }
}

void Cell::TouchedByPart(const v1::Command& part, const session::Session& session, Time time, Touches& touches) const {
  const lock::Node* node = NodeOf(session, part);
  if (node == nullptr) return TouchedByOpen(part, touches);
  if (ActOf(part.kind()) == v1::DELETE) return TouchedByTaking(*node, SessionId(), touches);
  if (Has(part.kind(), Trait::kOnHandle)) return TouchedOnHandle(part, session, *HandleOf(session, part), *node, time, touches);
  TouchedByWrite(part, *node, touches);
}

void Cell::TouchedByNames(const lock::Node& node, Touches& touches) const {
  const bool ends_waits = Knows(v1::FEATURE_RIGHTS) && !node.lock.waiters().empty();
  Add(touches, node.instance, v1::CACHE_STAT | (ends_waits ? v1::CACHE_LOCK_STATE : 0));
}

// An ADD has no contents, so it counts as taking everybody off a list.
void Cell::TouchedByWrite(const v1::Command& write, const lock::Node& node, Touches& touches) const {
  Add(touches, node.instance, v1::CACHE_DATA | v1::CACHE_STAT);
  Add(touches, node.parent, v1::CACHE_CHILDREN);
  TouchedByList(node, write.contents(), touches);
}

void Cell::TouchedByList(const lock::Node& node, std::string_view contents, Touches& touches) const {
  if (!IsAclFile(node.path.view()) || !Knows(v1::FEATURE_RIGHTS)) return;
  const auto is_unlisted = [&](const auto& waiter) {
    return !lock::Lists(contents, sessions_.Find(waiter.second.owner.session)->principal());
  };
  for (const lock::Node* const contested : Contested()) {
    if (contested->acl->names.write != BaseName(node.path.view())) continue;
    if (std::ranges::any_of(contested->lock.waiters(), is_unlisted)) Add(touches, contested->instance, v1::CACHE_LOCK_STATE);
  }
}

void Cell::TouchedByLostRights(Touches& touches) const {
  for (const auto& [id, session] : sessions_.sessions()) {
    for (const auto& [unused, handle] : session->handles()) {
      const lock::Node* const node = tree_.Find(handle.instance);
      if (node != nullptr && handle.readable && !Allows(node->acl->names.read, *session)) {
        Add(touches, node->instance, v1::CACHE_STAT);
      }
    }
  }
  for (const lock::Node* const node : Contested()) {
    const auto is_denied = [&](const auto& waiter) {
      return !Allows(node->acl->names.write, *sessions_.Find(waiter.second.owner.session));
    };
    if (std::ranges::any_of(node->lock.waiters(), is_denied)) Add(touches, node->instance, v1::CACHE_LOCK_STATE);
  }
}

// Also what others believe who hold the lock.
void Cell::TouchedByTaking(const lock::Node& node, SessionId knows, Touches& touches) const {
  TouchedByRemoval(node, touches);
  for (const auto& [owner, hold] : node.lock.holders()) {
    if (owner.session != knows) touches.push_back({HoldId(owner.session, owner.handle), v1::CACHE_HOLD});
  }
}

std::vector<std::pair<SessionId, uint64_t>> Cell::HoldersToTell(const v1::Command& command) const {
  std::vector<std::pair<SessionId, uint64_t>> holders;
  const session::Session* session = sessions_.Find(SessionId(command.session()));
  if (session == nullptr) return holders;
  const auto add = [&](const lock::Node* node, SessionId knows) {
    if (node == nullptr) return;
    for (const auto& [owner, hold] : node->lock.holders()) {
      if (owner.session != knows) holders.emplace_back(owner.session, HoldId(owner.session, owner.handle));
    }
  };
  const auto add_deleted = [&](const v1::Command& remove, SessionId knows) {
    if (ActOf(remove.kind()) != v1::DELETE) return;
    if (Has(remove.kind(), Trait::kAtPath)) {
      return add(IsCellPath(remove.path()) ? tree_.Resolve(remove.path()) : nullptr, SessionId());
    }
    const session::Handle* handle = HandleOf(*session, remove);
    if (handle != nullptr) add(tree_.Find(handle->instance), knows);
  };
  add_deleted(command, session->id());
  for (const v1::Command& part : command.parts()) add_deleted(part, SessionId());
  for (const v1::Command& part : command.otherwise()) add_deleted(part, SessionId());
  if (!EndsSession(command.kind())) return holders;
  for (const Position instance : tree_.OwnedBy(session->id())) add(tree_.Find(instance), session->id());
  return holders;
}

void Cell::TouchedByDelays(Time time, Touches& touches) const {
  for (const std::string& path : delays_.Due(time)) {
    if (touches.size() >= kDelaysMax) return;
    if (const lock::Node* node = tree_.Resolve(path)) Add(touches, node->instance, v1::CACHE_LOCK_STATE);
  }
}

// The locks and waits of its handles, the nodes that it owns, and every ephemeral node that nobody else refers to.
void Cell::TouchedByEnd(const session::Session& session, Touches& touches) const {
  std::map<Position, uint32_t> references;
  for (const auto& [id, handle] : session.handles()) {
    const lock::Node* node = tree_.Find(handle.instance);
    if (node == nullptr || handle.observes) continue;
    if (handle.waits || node->lock.HoldOf({session.id(), id}) != nullptr) {
      Add(touches, node->instance, v1::CACHE_LOCK_STATE);
    }
    if (node->ephemeral && ++references[node->instance] >= node->references) TouchedByRemoval(*node, touches);
  }
  for (const Position instance : tree_.OwnedBy(session.id())) TouchedByTaking(*tree_.Find(instance), session.id(), touches);
}

void Cell::TouchedByOpen(const v1::Command& command, Touches& touches) const {
  if (command.kind() == v1::OPEN && command.mode() != v1::FREE && IsCellPath(command.path())) {
    const lock::Node* const node = tree_.Resolve(command.path());
    if (node != nullptr && OpenAcquires(command, *node)) Add(touches, node->instance, v1::CACHE_LOCK_STATE);
  }
  if (!MayCreate(command) || !IsCellPath(command.path()) || tree_.Resolve(command.path()) != nullptr) return;
  const lock::Node* parent = tree_.Resolve(ParentPath(command.path()));
  if (parent == nullptr) return;
  touches.push_back({AbsenceId(command.path()), v1::CACHE_ABSENCE});
  Add(touches, parent->instance, v1::CACHE_CHILDREN);
}

// Also one that waits changes the number of those who do. One that is refused, or repeats what its handle has, changes nothing
// but may find that a delay has ended.
void Cell::TouchedByAcquire(const v1::Command& command, const lock::Node& node, bool in_lock, Time time,
                            Touches& touches) const {
  const bool delays_end = delays_.next() <= std::max(time, time_);
  const bool open = node.lock.Grantable(command.mode(), delays_.At(node.path.view()));
  const bool refused = in_lock || (command.try_only() && !open);
  if (!refused || delays_end) Add(touches, node.instance, v1::CACHE_LOCK_STATE);
}

// The node, and with it every ephemeral directory above that may live by its children alone [D-47].
void Cell::TouchedByRemoval(const lock::Node& node, Touches& touches) const {
  for (const lock::Node* next = &node; next != nullptr;) {
    Add(touches, next->instance, kCacheNode);
    TouchedByList(*next, "", touches);
    const lock::Node* parent = tree_.Find(next->parent);
    if (parent == nullptr) return;
    Add(touches, parent->instance, v1::CACHE_CHILDREN);
    next = parent->ephemeral ? parent : nullptr;
  }
}

bool Cell::Covered(Entry& entry) const {
  const SessionId id(entry.command.session());
  TouchedBy(entry.command, entry.session != nullptr ? entry.session : sessions_.Find(id), time_, entry.applied.touches);
  if (entry.applied.touches.empty() || Covers(entry.command, entry.applied.touches)) return true;
  SOMETIMES(entry.probes, kRecheck, true);
  entry.Refuse(v1::RECHECK);
  return false;
}

bool Cell::Covers(const v1::Command& command, const Touches& touches) {
  if (touches.size() > kFew) {
    std::map<uint64_t, uint32_t> covered;
    for (const Touch& touch : CoversOf(command)) covered[touch.id] |= touch.classes;
    return std::all_of(touches.begin(), touches.end(), [&](const Touch& touch) {
      const auto at = covered.find(touch.id);
      return at != covered.end() && (touch.classes & ~at->second) == 0;
    });
  }
  return std::all_of(touches.begin(), touches.end(), [&](const Touch& touch) {
    uint64_t classes = 0;
    for (int i = 0; i + 1 < command.covers_size(); i += 2) {
      if (command.covers(i) == touch.id) classes |= command.covers(i + 1);
    }
    return (touch.classes & ~classes) == 0;
  });
}

}  // namespace bramah::cell
