// Sessions of a cell: beginning, end, and what the master may ask about them.
#include <algorithm>

#include "absl/container/btree_set.h"
#include "core/api/path.h"
#include "core/cell/cell.h"

namespace bramah::cell {
namespace {

// Only the master knows what it has told; a client's word for it does not count.
absl::btree_set<HandleId> UntoldBy(const v1::Command& command) {
  absl::btree_set<HandleId> untold;
  if (command.kind() != v1::EXPIRE_SESSION) return untold;
  for (const uint64_t handle : command.untold()) untold.insert(HandleId(handle));
  return untold;
}

}  // namespace

void Cell::CreateSession(Entry& entry) {
  const session::Nonce nonce{entry.command.nonce_high(), entry.command.nonce_low()};
  SessionId id = sessions_.WithNonce(nonce);
  if (id && sessions_.Find(id)->principal() != entry.command.principal()) {
    return entry.Refuse(v1::PERMISSION_DENIED);
  } else if (id) {
    entry.applied.duplicate = true;
    SOMETIMES(entry.probes, kDuplicateAnswered, true);
  } else if (SessionsLeft() == 0) {
    return entry.Refuse(v1::TOO_MANY_SESSIONS);
  } else {
    id = SessionId(entry.position.value());
    session::Session* made = sessions_.Create(id, nonce, entry.command.principal(), entry.command.caches());
    if (made == nullptr) return entry.Refuse(v1::MALFORMED);
    if (entry.command.superuser() && Knows(v1::FEATURE_OPERATORS)) made->AddFlags(session::Session::kSuperuser);
    if (IsChosenLease(entry.command.lease_ns()) && Knows(v1::FEATURE_LEASES)) made->ChooseLease(entry.command.lease_ns());
    SOMETIMES(entry.probes, kLeaseChosen, made->lease() != 0);
    sessions_.Refresh(*made);
    entry.applied.effect = true;
  }
  entry.outcome().set_session(id.value());
}

void Cell::ExpireSession(Entry& entry) {
  const SessionId id(entry.command.session());
  if (sessions_.Find(id) == nullptr) return entry.Refuse(v1::SESSION_EXPIRED);
  if (!Covered(entry)) return;
  EndSession(id, /*lost=*/true, entry);
  SOMETIMES(entry.probes, kSessionExpired, true);
}

void Cell::CloseSession(Entry& entry) {
  if (zookeeper_ && zookeeper_->Evict(SessionId(entry.command.session()))) return;
  session::Session* const session = sessions_.Find(SessionId(entry.command.session()));
  if (session == nullptr) return entry.Refuse(v1::SESSION_EXPIRED);
  entry.applied.effect = !session->Is(session::Session::kClosing);
  session->AddFlags(session::Session::kClosing);
  sessions_.Refresh(*session);
}

// It binds masters, present and future; here it is only kept [D-08].
void Cell::SetLeaseMax(Entry& entry) {
  const Duration wanted = entry.command.lease_max_ns();
  SOMETIMES(entry.probes, kLeaseMaxRaised, wanted > lease_max_);
  SOMETIMES(entry.probes, kLeaseMaxLowered, wanted < lease_max_);
  entry.applied.effect = wanted != lease_max_;
  lease_max_ = wanted;
}

// An entry raises a generation by one at most, and a restore of 0.6 by less than it raises the positions.
uint64_t Cell::BoundOfLostGenerations(Position now) const {
  constexpr uint64_t kBaseOfNewCell = uint64_t{1} << kIndexBits;
  bool has_lost_nodes = base_ > kBaseOfNewCell;
  for (const auto& [instance, node] : tree_.nodes())
    has_lost_nodes = has_lost_nodes || node->children_made() > node->children().size();
  return has_lost_nodes ? now.value() - kBaseOfNewCell : 0;
}

// They only become more: whoever joins later has to know them.
void Cell::SetFeatures(Entry& entry) {
  if (!Covered(entry)) return;
  const uint64_t added = entry.command.features() & ~features_;
  entry.applied.effect = added != 0;
  features_ |= added;
  if ((added & v1::FEATURE_GENERATIONS) != 0) generation_floor_ = BoundOfLostGenerations(entry.position);
  if ((added & v1::FEATURE_RIGHTS) == 0) return;
  DenyWaiters(Contested(), entry);
  for (const auto& [instance, subscribers] : subscriptions_.table()) DenySubscribers(instance, entry);
}

// One entry, removals before grants: first no waiter of the session is left anywhere, then its locks are released, then the nodes
// that it owns go, then the queues of others move, in path order [A-06, PR-22]. So nothing is granted to a session that is ending
// [LK-03], and nobody is granted the lock of a node that goes.
void Cell::EndSession(SessionId id, bool lost, Entry& entry) {
  session::Session& session = *sessions_.Find(id);
  const absl::btree_set<HandleId> untold = UntoldBy(entry.command);
  std::vector<lock::Node*> touched;
  for (const auto& [handle_id, handle] : session.handles()) {
    subscriptions_.Remove(handle.instance, {id, handle_id});  // it is told nothing of its own end
    lock::Node* node = tree_.Find(handle.instance);
    if (node != nullptr && handle.waits) {
      node->lock.Cancel(handle.waits);
      touched.push_back(node);
    }
  }
  for (const auto& [handle_id, handle] : session.handles()) {
    lock::Node* node = tree_.Find(handle.instance);
    const lock::Hold* hold = node == nullptr ? nullptr : node->lock.HoldOf({id, handle_id});
    if (hold != nullptr) {
      // Who never heard that it holds has sent nothing under the lock [C-36].
      if (lost && !untold.contains(handle_id)) StartLockDelay(*node, *hold, handle.lock_delay, entry);
      node->lock.Release({id, handle_id});
      TellReleased(*node, entry);
      touched.push_back(node);
      SOMETIMES(entry.probes, kLockRevokedByExpiry, true);
    }
  }
  const auto by_path = [](const lock::Node* a, const lock::Node* b) { return a->path.view() < b->path.view(); };
  std::sort(touched.begin(), touched.end(), by_path);
  touched.erase(std::unique(touched.begin(), touched.end()), touched.end());
  std::erase_if(touched, [id](const lock::Node* node) { return node->owner() == id; });
  const absl::btree_set<Position> owned = tree_.OwnedBy(id);
  for (const Position instance : owned) TakeNode(*tree_.Find(instance), entry);
  for (lock::Node* node : touched) Promote(*node, entry);
  for (const auto& [handle_id, handle] : session.handles()) DropReference(handle, entry);
  sessions_.Remove(id);
  entry.applied.ended = id;
  entry.applied.effect = true;
}

bool Cell::CreatedWith(SessionId session, const session::Nonce& nonce, const std::string& principal) const {
  const session::Session* found = sessions_.Find(session);
  return found != nullptr && found->nonce() == nonce && found->principal() == principal;
}

bool Cell::Caches(SessionId session) const {
  const session::Session* found = sessions_.Find(session);
  return found != nullptr && found->caches();
}

bool Cell::HasSession(SessionId session) const { return sessions_.Find(session) != nullptr; }

std::vector<SessionId> Cell::Sessions() const {
  std::vector<SessionId> ids;
  ids.reserve(sessions_.size());
  for (const auto& [id, session] : sessions_.sessions()) ids.push_back(id);
  return ids;
}

std::vector<SessionId> Cell::AllSessions() const {
  std::vector<SessionId> ids = Sessions();
  if (!zookeeper_) return ids;
  for (const auto& [id, session] : zookeeper_->sessions()) ids.push_back(id);
  std::inplace_merge(ids.begin(), ids.begin() + static_cast<std::ptrdiff_t>(sessions_.size()), ids.end());
  return ids;
}

const std::string* Cell::PrincipalOf(SessionId id) const {
  if (const zk::Session* const session = FindZkSession(id)) return &session->principal;
  const session::Session* const session = sessions_.Find(id);
  return session == nullptr ? nullptr : &session->principal();
}

bool Cell::IsEvicted(SessionId id) const {
  if (const zk::Session* const session = FindZkSession(id)) return session->evicted;
  const session::Session* const session = sessions_.Find(id);
  return session != nullptr && session->Is(session::Session::kClosing);
}

void Cell::Describe(SessionId id, v1::SessionState& state) const {
  if (const zk::Session* const session = FindZkSession(id)) {
    state.set_session(id.value());
    state.set_principal(session->principal);
    state.set_zookeeper(true);
    state.set_ephemerals(static_cast<uint32_t>(session->ephemerals.size()));
    state.set_ending(session->evicted);
    return;
  }
  const session::Session* const session = sessions_.Find(id);
  if (session == nullptr) return;
  uint32_t locks = 0;
  uint32_t older = 0;
  uint32_t waits = 0;
  for (const auto& [handle_id, handle] : session->handles()) {
    const lock::Node* const node = tree_.Find(handle.instance);
    const lock::Hold* const hold = node == nullptr ? nullptr : node->lock.HoldOf({id, handle_id});
    if (hold != nullptr) ++locks;
    if (hold != nullptr && hold->generation < secrets_.changed()) ++older;
    if (handle.waits) ++waits;
  }
  state.set_session(id.value());
  state.set_principal(session->principal());
  state.set_handles(static_cast<uint32_t>(session->handles().size()));
  state.set_locks(locks);
  state.set_older_locks(older);
  state.set_waits(waits);
}

size_t Cell::session_count() const { return sessions_.size(); }

size_t Cell::node_count() const { return tree_.nodes().size() - 1; }

}  // namespace bramah::cell
