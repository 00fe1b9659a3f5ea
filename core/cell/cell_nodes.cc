// Commands on handles and nodes.
#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/api/cache.h"
#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/cell/cell.h"
#include "core/cell/command_check.h"
#include "core/session/check_digits.h"

namespace bramah::cell {
namespace {

// Exactly as std::to_string writes it.
std::optional<int64_t> ParseNumber(std::string_view text) {
  if (text.empty()) return 0;
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);  // leaves 0 if that is none, or too large
  if (std::to_string(number) != text) return std::nullopt;
  return number;
}

// Nothing if it is out of bounds.
std::optional<int64_t> SumOf(int64_t before, const v1::Command& add) {
  int64_t sum = 0;
  const bool overflow = __builtin_add_overflow(before, add.delta(), &sum);
  if (overflow || (add.bounded() && (sum < add.min() || sum > add.max()))) return std::nullopt;
  return sum;
}

lock::AclPtr Changed(const lock::AclPtr& from, const v1::Command& command) {
  lock::AclNames names = from->names;
  if (!command.acl_read().empty()) names.read = command.acl_read();
  if (!command.acl_write().empty()) names.write = command.acl_write();
  if (!command.acl_change().empty()) names.change = command.acl_change();
  return names == from->names ? from : lock::AclPtr(lock::Acl(std::move(names)));
}

// What an Open creates if it creates something.
lock::NodeKind KindOf(const v1::Command& open) {
  const uint32_t flags = open.open_flags();
  return {(flags & v1::OPEN_DIRECTORY) != 0, (flags & v1::OPEN_EPHEMERAL) != 0, (flags & v1::OPEN_BOTH) != 0,
          (flags & v1::OPEN_SESSION_OWNED) != 0 ? SessionId(open.session()) : SessionId()};
}

// What whoever wrote is told of them.
void DescribeContents(const lock::Node& node, v1::Outcome& outcome) {
  outcome.set_content_generation(node.content_generation);
  outcome.set_content_length(node.contents.size());
  outcome.set_checksum(node.checksum);
}

}  // namespace

// Close needs no check digits, for who gives up its Open does not have them. Nothing else can be done with a handle whose Open
// was not answered.
const session::Handle* Cell::HandleOf(const session::Session& session, const v1::Command& command) {
  const session::Handle* handle = session.Find(HandleId(command.handle()));
  const bool leaves = command.kind() == v1::CLOSE || command.kind() == v1::POISON;
  return handle == nullptr || leaves || handle->check_digits == command.check_digits() ? handle : nullptr;
}

Cell::Found Cell::Find(const session::Session& session, const v1::Command& command, v1::Outcome& outcome) const {
  Found found;
  found.handle = HandleOf(session, command);
  if (found.handle == nullptr) {
    found.code = v1::BAD_HANDLE;
    return found;
  }
  const lock::Node* node = tree_.Find(found.handle->instance);
  found.code = node == nullptr ? v1::STALE_HANDLE : JudgeSequencer(command);
  if (found.code != v1::OK) return found;
  found.node = node;
  outcome.set_instance(node->instance.value());
  return found;
}

// Whoever names a path has no handle whose rights were looked at before, so the ACL says now what he may do.
Cell::Found Cell::FindAtPath(const session::Session& session, const v1::Command& command, v1::Outcome& outcome) const {
  static const session::Handle kForWriting = [] {
    session::Handle handle;
    handle.readable = handle.writable = true;
    return handle;
  }();
  Found found;
  found.code = FaultOfPath(command.path());
  if (found.code != v1::OK) return found;
  const lock::Node* node = tree_.Resolve(command.path());
  const lock::Node* parent = nullptr;
  if (node == nullptr) {
    found.code = JudgeCreation(session, command, parent);
    if (found.code == v1::OK && ActOf(command.kind()) == v1::DELETE) found.code = v1::NOT_FOUND;
  } else if (!Allows(node->acl->names.write, session)) {
    found.code = v1::PERMISSION_DENIED;
  } else {
    found.handle = &kForWriting;
    found.node = node;
    outcome.set_instance(node->instance.value());
  }
  return found;
}

const lock::Node* Cell::NodeOf(const session::Session& session, const v1::Command& change) const {
  const bool named = change.kind() == v1::CREATE || Has(change.kind(), Trait::kAtPath);
  return named ? tree_.Resolve(change.path()) : tree_.Find(HandleOf(session, change)->instance);
}

std::string_view Cell::PathOf(const v1::Command& command) const {
  if (!Has(command.kind(), Trait::kOnHandle)) return command.path();
  const session::Session* const session = sessions_.Find(SessionId(command.session()));
  const session::Handle* const handle = session == nullptr ? nullptr : session->Find(HandleId(command.handle()));
  const lock::Node* const node = handle == nullptr ? nullptr : tree_.Find(handle->instance);
  return node == nullptr ? std::string_view() : node->path.view();
}

Cell::Target Cell::TargetOf(Entry& entry) {
  const Found found = Find(*entry.session, entry.command, entry.outcome());
  SOMETIMES(entry.probes, kGuardRefused, found.code == v1::SEQUENCER_INVALID);
  if (found.code != v1::OK) entry.Refuse(found.code);
  return {found.handle, found.node == nullptr ? nullptr : tree_.Find(found.node->instance)};
}

void Cell::Open(Entry& entry) {
  const v1::Command& command = entry.command;
  const HandleId id(command.handle());
  session::Session& session = *entry.session;
  if (session.Spent(id)) return entry.Refuse(v1::BAD_HANDLE);
  // A client that scatters its ids would let the record of closed ones grow without bound.
  const size_t most = limits_->handles_per_session_max;
  const bool exhausted = session.handles().size() >= most || session.closed().runs().size() > most;
  SOMETIMES(entry.probes, kHandlesExhausted, exhausted);
  if (exhausted) return entry.Refuse(v1::TOO_MANY_HANDLES);
  if (const v1::Code fault = FaultOfPath(command.path()); fault != v1::OK) return entry.Refuse(fault);
  if (!LeadsThrough(command)) return entry.Refuse(v1::STALE_HANDLE);
  const lock::Node* found = tree_.Resolve(command.path());
  const lock::Node* parent = nullptr;
  const v1::Code code = found != nullptr ? v1::OK : JudgeCreation(session, command, parent);
  if (code != v1::OK) return entry.Refuse(code);
  const uint32_t flags = command.open_flags();
  if (found != nullptr && (flags & v1::OPEN_MUST_CREATE)) return entry.Refuse(v1::EXISTS);
  if (found != nullptr && !found->directory && (flags & v1::OPEN_DIRECTORY)) return entry.Refuse(v1::NOT_A_DIRECTORY);
  const lock::AclPtr acl = found != nullptr ? found->acl : Changed(parent->acl, command);
  session::Handle handle;
  if (!Permit(entry, *acl, handle)) return;
  lock::Node& node = found != nullptr ? *tree_.Find(found->instance) : MakeNode(entry, *parent, command.contents());
  handle.observes = (flags & v1::OPEN_OBSERVE) != 0;
  if (!handle.observes) ++node.references;
  handle.instance = node.instance;
  handle.lock_delay = std::min<Duration>(command.lock_delay_ns(), kLockDelayMax);
  handle.events = command.events();
  handle.check_digits = session::CheckDigits(session.id(), id, handle, secrets_.present());
  session.Open(id, handle);
  subscriptions_.Add(handle.instance, entry.owner(), handle.events);
  v1::Outcome& outcome = entry.outcome();
  outcome.set_created(node.instance == entry.position);
  FillIdentity(node, outcome);
  outcome.set_content_generation(node.content_generation);
  outcome.set_children_changed(node.children_changed().value());
  outcome.set_check_digits(handle.check_digits);
  entry.applied.effect = true;
  if (!OpenAcquires(command, node)) return;
  Grant(node, entry);
  Describe(node, *node.lock.HoldOf(entry.owner()), outcome);
  tree_.Refresh(node);
  entry.probes.Reach(PROBE(kLockGrantedByOpen));
}

// A directory that was made anew under its name is another one.
bool Cell::LeadsThrough(const v1::Command& open) const {
  if (open.through() == 0) return true;
  const lock::Node* const directory = tree_.Find(Position(open.through()));
  return directory != nullptr && IsBelow(open.path(), directory->path.view());
}

lock::Node& Cell::MakeNode(Entry& entry, const lock::Node& parent, std::string_view contents) {
  const v1::Command& command = entry.command;
  TellOfChildren(parent, entry);
  lock::Node& node = tree_.Create(entry.creates(), time_, parent.instance, BaseName(command.path()), KindOf(command),
                                  contents, Changed(parent.acl, command));
  node.content_generation = node.acl_generation = generation_floor_ + 1;
  if (command.permits() > 1) node.lock = lock::LockState(command.permits());
  if (generation_floor_ != 0 || command.permits() > 1) tree_.Refresh(node);
  NoteIfList(node, entry);
  tree_.TouchChildren(node, entry.position);
  entry.applied.effect = true;
  return node;
}

v1::Code Cell::JudgeCreation(const session::Session& session, const v1::Command& command, const lock::Node*& parent) const {
  parent = tree_.Resolve(ParentPath(command.path()));
  if (parent == nullptr) return v1::NOT_FOUND;
  if (!parent->directory) return v1::NOT_A_DIRECTORY;
  if (!MayCreate(command)) return v1::NOT_FOUND;
  if (command.contents().size() > kContentBytesMax) return v1::TOO_LARGE;
  if (!AreAclNames(command)) return v1::BAD_NAME;
  if (command.permits() > lock::kPermitsMax) return v1::TOO_MANY_PERMITS;
  if (!Allows(parent->acl->names.write, session)) return v1::PERMISSION_DENIED;
  if (const v1::Code code = JudgeList(command.path(), command.contents()); code != v1::OK) return code;
  if (parent->children().size() >= limits_->children_max) return v1::TOO_MANY_CHILDREN;
  // The entry that ends the session has to name them all.
  const bool owned = (command.open_flags() & v1::OPEN_SESSION_OWNED) != 0;
  if (owned && tree_.OwnedBy(session.id()).size() >= limits_->handles_per_session_max) return v1::TOO_MANY_HANDLES;
  return HasRoom(BaseName(command.path()).size() + command.contents().size()) ? v1::OK : v1::CELL_FULL;
}

size_t Cell::Growth(const lock::Node& node, size_t contents) {
  return contents > node.contents.size() ? contents - node.contents.size() : 0;
}

size_t Cell::GrowthOf(const session::Session& session, const v1::Command& change) const {
  const lock::Node* node = NodeOf(session, change);
  const bool adds = ActOf(change.kind()) == v1::ADD;
  if (node == nullptr) {
    return BaseName(change.path()).size() + (adds ? std::to_string(*SumOf(0, change)).size() : change.contents().size());
  }
  if (adds) return Growth(*node, std::to_string(*SumOf(*ParseNumber(node->contents.view()), change)).size());
  return ActOf(change.kind()) == v1::SET_CONTENTS ? Growth(*node, change.contents().size()) : 0;
}

bool Cell::HasRoom(size_t more) const { return more <= BytesLeft(); }

// Never fails. The calls it gives up are settled here and now, in replicated state: a copy of one that comes later, from whatever
// stream or master, finds its seq answered and can neither open the handle again nor leave a lock behind [A-22, PR-06]. What a
// poisoned handle sent under its lock may be on its way to others still, so that lock is `lost` [D-32].
void Cell::Close(Entry& entry, bool lost) {
  session::Session& session = *entry.session;
  const HandleId id(entry.command.handle());
  for (const uint64_t seq : entry.command.gives_up()) session.results.GiveUp(RequestSeq(seq), id);
  const session::Handle* handle = session.Find(id);
  if (handle == nullptr) return;
  subscriptions_.Remove(handle->instance, entry.owner());  // of what follows it is not told any more
  lock::Node* node = tree_.Find(handle->instance);
  const lock::Hold* hold = node == nullptr ? nullptr : node->lock.HoldOf(entry.owner());
  if (lost && hold != nullptr) StartLockDelay(*node, *hold, handle->lock_delay, entry);
  SOMETIMES(entry.probes, kHolderPoisoned, lost && hold != nullptr);
  if (node != nullptr && LeaveLock(*node, entry.owner(), entry)) Promote(*node, entry);
  CloseHandle(session, id, entry);
  entry.applied.effect = true;
}

void Cell::Change(Entry& entry) {
  const v1::Code code = Judge(*entry.session, entry.command, entry.outcome());
  SOMETIMES(entry.probes, kGuardRefused, code == v1::SEQUENCER_INVALID);
  SOMETIMES(entry.probes, kRemovalRefused, code == v1::LOCK_CONFLICT);
  code == v1::OK ? Perform(entry) : entry.Refuse(code);
}

v1::Code Cell::Judge(const session::Session& session, const v1::Command& change, v1::Outcome& outcome,
                     const v1::Command& batch) const {
  if (change.kind() == v1::CREATE) {
    const lock::Node* parent = nullptr;
    if (const v1::Code fault = FaultOfPath(change.path()); fault != v1::OK) return fault;
    return tree_.Resolve(change.path()) != nullptr ? v1::EXISTS : JudgeCreation(session, change, parent);
  }
  const bool at_path = Has(change.kind(), Trait::kAtPath);
  const Found found = at_path ? FindAtPath(session, change, outcome) : Find(session, change, outcome);
  if (found.code != v1::OK) return found.code;
  if (found.node == nullptr) {
    if (ActOf(change.kind()) == v1::ADD && !SumOf(0, change)) return v1::OUT_OF_BOUNDS;
    return HasRoom(GrowthOf(session, change)) ? v1::OK : v1::CELL_FULL;
  }
  const v1::Code right = at_path ? v1::OK : JudgeRight(session, *found.handle, *found.node, change.kind());
  if (right != v1::OK) return right;
  switch (ActOf(change.kind())) {
    case v1::SET_CONTENTS:
      return JudgeWrite(found, change, outcome);
    case v1::ADD:
      return JudgeAdd(found, session, change, outcome);
    case v1::SET_ACL:
      return JudgeSetAcl(found, session, change, outcome);
    default:
      return JudgeDelete(found, session, change, outcome, batch);
  }
}

v1::Code Cell::JudgeWrite(const Found& found, const v1::Command& change, v1::Outcome& outcome) const {
  if (!found.node->HasContents()) return v1::IS_A_DIRECTORY;
  if (change.contents().size() > kContentBytesMax) return v1::TOO_LARGE;
  if (const v1::Code code = JudgeList(found.node->path.view(), change.contents()); code != v1::OK) return code;
  if (change.compare() && change.generation() != found.node->content_generation) {
    outcome.set_content_generation(found.node->content_generation);
    return v1::GENERATION_MISMATCH;
  }
  return HasRoom(Growth(*found.node, change.contents().size())) ? v1::OK : v1::CELL_FULL;
}

// Contents that are a decimal number, or empty: 0. Every answer tells something of them.
v1::Code Cell::JudgeAdd(const Found& found, const session::Session& session, const v1::Command& change,
                        v1::Outcome& outcome) const {
  if (Knows(v1::FEATURE_RIGHTS) && JudgeRight(session, *found.handle, *found.node, v1::GET_CONTENTS) != v1::OK) {
    return v1::PERMISSION_DENIED;
  }
  if (!found.node->HasContents()) return v1::IS_A_DIRECTORY;
  const std::optional<int64_t> before = ParseNumber(found.node->contents.view());
  if (!before) return v1::NOT_A_NUMBER;
  outcome.set_value(*before);
  const std::optional<int64_t> sum = SumOf(*before, change);
  if (!sum) return v1::OUT_OF_BOUNDS;
  return HasRoom(Growth(*found.node, std::to_string(*sum).size())) ? v1::OK : v1::CELL_FULL;
}

// This right, and that to delete, is checked again even in a cell without FEATURE_RIGHTS.
v1::Code Cell::JudgeSetAcl(const Found& found, const session::Session& session, const v1::Command& change,
                           v1::Outcome& outcome) const {
  const lock::Node& node = *found.node;
  if (!Allows(node.acl->names.change, session)) return v1::PERMISSION_DENIED;
  if (!AreAclNames(change)) return v1::BAD_NAME;
  outcome.set_acl_generation(node.acl_generation);
  return change.compare() && change.generation() != node.acl_generation ? v1::GENERATION_MISMATCH : v1::OK;
}

v1::Code Cell::JudgeDelete(const Found& found, const session::Session& session, const v1::Command& change,
                           v1::Outcome& outcome, const v1::Command& batch) const {
  if (!Allows(found.node->acl->names.write, session)) return v1::PERMISSION_DENIED;
  if (found.node->instance == tree_.root()) return v1::ROOT_IS_PERMANENT;
  if (change.compare() && Knows(v1::FEATURE_LOCKS) && change.generation() != found.node->content_generation) {
    outcome.set_content_generation(found.node->content_generation);
    return v1::GENERATION_MISMATCH;
  }
  if (!found.node->children().empty()) return v1::NOT_EMPTY;
  return change.kind() == v1::DELETE_FREE_AT && IsHeldByOthers(*found.node, session.id(), batch) ? v1::LOCK_CONFLICT : v1::OK;
}

// The holders of a shared lock all have the same sequencer, so that names a hold only if there is no other.
bool Cell::IsHeldByOthers(const lock::Node& node, SessionId session, const v1::Command& batch) const {
  const auto& holders = node.lock.holders();
  const bool can_be_named = node.lock.mode() == v1::EXCLUSIVE || holders.size() == 1;
  return std::ranges::any_of(holders, [&](const auto& holder) {
    const auto names_hold = [&, &hold = holder.second](const v1::Command& guard) {
      const std::optional<Sequencer> named = Verify(guard.sequencer());
      return named && named->instance == node.instance && named->generation == hold.generation && named->permit == hold.permit;
    };
    return holder.first.session != session && !(can_be_named && std::ranges::any_of(batch.guards(), names_hold));
  });
}

void Cell::Perform(Entry& entry) {
  const v1::Command& change = entry.command;
  const lock::Node* found = NodeOf(*entry.session, change);
  if (found == nullptr) return PerformCreation(entry);
  lock::Node& node = *tree_.Find(found->instance);
  entry.outcome().set_instance(node.instance.value());
  switch (ActOf(change.kind())) {
    case v1::SET_CONTENTS:
      return Write(entry, node, change.contents());
    case v1::ADD: {
      const int64_t sum = *SumOf(*ParseNumber(node.contents.view()), change);
      entry.outcome().set_value(sum);
      return Write(entry, node, std::to_string(sum));
    }
    case v1::SET_ACL:
      return SetAcl(entry, node, Changed(node.acl, change));
    default:
      TakeNode(node, entry);
      entry.applied.effect = true;
  }
}

// A file that is written before it is there begins with what is written.
void Cell::PerformCreation(Entry& entry) {
  const v1::Command& change = entry.command;
  const bool adds = ActOf(change.kind()) == v1::ADD;
  const int64_t sum = adds ? *SumOf(0, change) : 0;
  const std::string contents = adds ? std::to_string(sum) : change.contents();
  const lock::Node& node = MakeNode(entry, *tree_.Resolve(ParentPath(change.path())), contents);
  v1::Outcome& outcome = entry.outcome();
  outcome.set_instance(node.instance.value());
  outcome.set_created(true);
  if (change.kind() == v1::CREATE) return;
  outcome.set_value(sum);
  DescribeContents(node, outcome);
}

void Cell::Write(Entry& entry, lock::Node& node, std::string_view contents) {
  tree_.SetContents(node, contents, entry.position, time_);
  ++node.content_generation;
  tree_.Refresh(node);
  const lock::Node& parent = tree_.TouchChildren(node, entry.position);
  Tell(node, v1::EVENT_CONTENTS, node.content_generation, entry);
  TellOfChildren(parent, entry);
  NoteIfList(node, entry);
  DescribeContents(node, entry.outcome());
  entry.applied.effect = true;
}

void Cell::SetAcl(Entry& entry, lock::Node& node, lock::AclPtr acl) {
  tree_.SetAcl(node, std::move(acl));
  ++node.acl_generation;
  tree_.Refresh(node);
  entry.applied.acl_changes.push_back({std::string(node.path.view())});
  entry.outcome().set_acl_generation(node.acl_generation);
  entry.applied.effect = true;
}

// The holders of the lock have heard of the removal before the entry was proposed, or have lapsed. What they sent under the lock
// may be under way, so it is lost to them. Another session may have begun work that lasts as long as its lease was
// certain, so its lock-delay begins after that [D-86].
void Cell::TakeNode(lock::Node& node, Entry& entry) {
  for (const auto& [owner, hold] : node.lock.holders()) {
    if (owner == entry.owner()) continue;
    const bool is_exempt = owner.session == entry.owner().session && !Knows(v1::FEATURE_OWN_REMOVALS);
    const Duration trusted = is_exempt ? 0 : entry.trusted;
    StartLockDelay(node, hold, trusted + sessions_.Find(owner.session)->Find(owner.handle)->lock_delay, entry);
    SOMETIMES(entry.probes, kRemovalDelayed, trusted > 0);
    SOMETIMES(entry.probes, kHeldNodeDeleted, true);
  }
  for (const auto& [since, waiter] : node.lock.waiters()) Decide(waiter, Decision::kHandleInvalid, node, entry);
  RemoveNode(node, entry);
}

void Cell::CloseHandle(session::Session& session, HandleId id, Entry& entry) {
  DropReference(*session.Find(id), entry);
  session.Close(id);
}

void Cell::DropReference(const session::Handle& handle, Entry& entry) {
  lock::Node* node = handle.observes ? nullptr : tree_.Find(handle.instance);
  if (node == nullptr) return;
  --node->references;
  if (!node->Abandoned()) return;
  SOMETIMES(entry.probes, kObserverLeft, subscriptions_.Of(node->instance) != nullptr);
  RemoveNode(*node, entry);
  SOMETIMES(entry.probes, kEphemeralRemoved, true);
}

void Cell::RemoveNode(lock::Node& node, Entry& entry) {
  for (lock::Node* next = &node; next != nullptr;) {
    lock::Node* parent = tree_.Find(next->parent);
    Tell(*next, v1::EVENT_HANDLE_INVALID, entry.position.value(), entry);
    subscriptions_.RemoveAll(next->instance);
    NoteIfList(*next, entry);
    if (Knows(v1::FEATURE_GENERATIONS)) {
      generation_floor_ = std::max({generation_floor_, next->content_generation, next->acl_generation});
    }
    tree_.Remove(next->instance, entry.position);
    TellOfChildren(*parent, entry);
    next = parent->Abandoned() ? parent : nullptr;
    SOMETIMES(entry.probes, kEphemeralRemoved, next != nullptr);
  }
}

}  // namespace bramah::cell
