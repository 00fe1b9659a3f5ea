// Loading a snapshot. state_format.h says what it looks like.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/api/path.h"
#include "core/base/bytes.h"
#include "core/cell/cell.h"
#include "core/cell/command_check.h"
#include "core/cell/invariants.h"
#include "core/cell/state_format.h"

namespace bramah::cell {
namespace {

// A loader returns false as soon as something cannot come from Save; a short read shows up at the next `ok`.

// Reads a count and then calls `load()` that often.
template <class Load>
bool LoadList(ByteReader& in, Load&& load) {
  for (uint64_t left = in.U64(); left > 0; --left) {
    if (!in.ok() || !load()) return false;
  }
  return in.ok();
}

template <class Map>
bool Append(Map& map, typename Map::key_type key, typename Map::mapped_type value) {
  if (!map.empty() && key <= map.rbegin()->first) return false;
  map.emplace_hint(map.end(), key, std::move(value));
  return true;
}

template <class Id>
Id Take(ByteReader& in) {
  return Id(in.U64());
}

// Of a holder or waiter; versions before 13 have none. Negative: it cannot come from Save.
Time LoadLockTime(ByteReader& in, uint64_t features) {
  const Time at = (features & kFeaturesOfVersion13) != 0 ? static_cast<Time>(in.U64()) : 0;
  return at == 0 || (features & v1::FEATURE_LOCKS) != 0 ? at : -1;
}

bool LoadLock(ByteReader& in, uint64_t features, lock::LockState& lock) {
  const uint32_t permits = in.U32();
  const uint8_t mode = in.U8();
  const Position generation = Take<Position>(in);
  lock::LockState::Holders holders;
  lock::LockState::Queue waiters;
  const auto load_holder = [&] {
    const SessionId session = Take<SessionId>(in);
    const HandleId handle = Take<HandleId>(in);
    lock::Hold hold;
    hold.seq = Take<RequestSeq>(in);
    hold.permit = in.U32();
    hold.generation = Take<Position>(in);
    hold.granted_at = LoadLockTime(in, features);
    return hold.granted_at >= 0 && Append(holders, {session, handle}, hold);
  };
  const auto load_waiter = [&] {
    const Position since = Take<Position>(in);
    lock::Waiter waiter;
    waiter.owner.session = Take<SessionId>(in);
    waiter.owner.handle = Take<HandleId>(in);
    waiter.seq = Take<RequestSeq>(in);
    const uint8_t waiter_mode = in.U8();
    waiter.mode = static_cast<v1::LockMode>(waiter_mode);
    waiter.asked_at = LoadLockTime(in, features);
    return (waiter_mode == v1::SHARED || waiter_mode == v1::EXCLUSIVE) && waiter.asked_at >= 0 && Append(waiters, since, waiter);
  };
  if (mode > v1::EXCLUSIVE || permits == 0 || permits > lock::kPermitsMax) return false;
  if (!LoadList(in, load_holder) || !LoadList(in, load_waiter)) return false;
  lock = lock::LockState::Restored(permits, static_cast<v1::LockMode>(mode), generation, std::move(holders), std::move(waiters));
  return true;
}

bool LoadHandles(ByteReader& in, uint64_t features, session::Session& session) {
  HandleId previous;
  return LoadList(in, [&] {
    const HandleId id = Take<HandleId>(in);
    const Position instance = Take<Position>(in);
    const uint8_t rights = in.U8();
    const Duration lock_delay = static_cast<Duration>(in.U64());
    const uint32_t events = in.U32();
    const uint64_t check_digits = in.U64();
    const bool observes = rights == (kObserves | kReadable);
    if (id <= previous || (rights > 7 && !observes) || lock_delay < 0 || lock_delay > kLockDelayMax || events > kAllEvents) {
      return false;
    }
    if ((observes || (events & v1::EVENT_LOCK_RELEASED) != 0) && (features & v1::FEATURE_LOCKS) == 0) return false;
    previous = id;
    session.Open(id, {instance, (rights & kReadable) != 0, (rights & kWritable) != 0, (rights & kChangesAcl) != 0, lock_delay,
                      events, check_digits, Position(), observes});
    return true;
  });
}

bool LoadResult(ByteReader& in, bool is_part, session::Result& result) {
  const uint32_t code = in.U32();
  const uint8_t mode = in.U8();
  const uint8_t flags = in.U8();
  result.code = static_cast<v1::Code>(code);
  result.lock_mode = static_cast<v1::LockMode>(mode);
  result.created = (flags & kCreated) != 0;
  result.directory = (flags & kResultDirectory) != 0;
  result.ephemeral = (flags & kResultEphemeral) != 0;
  result.both = (flags & kResultBoth) != 0;
  result.guarded = (flags & kGuarded) != 0;
  result.handle = Take<HandleId>(in);
  result.instance = Take<Position>(in);
  result.content_generation = in.U64();
  result.content_length = in.U64();
  result.checksum = in.U64();
  result.lock_generation = Take<Position>(in);
  result.children_changed = Take<Position>(in);
  result.acl_generation = in.U64();
  result.value = static_cast<int64_t>(in.U64());
  result.check_digits = in.U64();
  result.owner = Take<SessionId>(in);
  const uint32_t permits = in.U32();
  const uint32_t permit = in.U32();
  result.permits = static_cast<uint16_t>(permits);
  result.permit = static_cast<uint16_t>(permit);
  result.failed = in.U32();
  if (code > v1::Code_MAX || mode > v1::EXCLUSIVE || flags > 31) return false;
  if (permits > lock::kPermitsMax || permit >= lock::kPermitsMax) return false;
  return LoadList(in, [&] { return !is_part && LoadResult(in, /*is_part=*/true, result.parts.emplace_back()); });
}

bool LoadResults(ByteReader& in, session::Results& results) {
  RequestSeq previous;
  return LoadList(in, [&] {
    const RequestSeq seq = Take<RequestSeq>(in);
    session::Result result;
    if (!LoadResult(in, /*is_part=*/false, result) || seq <= previous || seq < results.first()) return false;
    previous = seq;
    results.Put(seq, result);
    return true;
  });
}

}  // namespace

bool Cell::Load(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.U32() != kStateMagic) return false;
  uint32_t version = in.U32();
  if (version < kStateVersion || version > kStateVersionOfGenerations) return false;
  const uint32_t high_bits = in.U32();
  base_ = uint64_t{high_bits} << kIndexBits;
  last_ = Take<Position>(in);
  time_ = static_cast<Time>(in.U64());
  const MacKey oldest{in.U64(), in.U64()};
  name_ = std::string(in.Bytes());
  lease_max_ = static_cast<Duration>(in.U64());
  reserved_ = in.U32();
  features_ = version >= kStateVersionOfFeatures ? in.U64() : 0;
  if (version >= kStateVersionOfFeatures && features_ == 0) return false;  // a state has one encoding
  if ((version == kStateVersionOfGenerations) != Knows(v1::FEATURE_GENERATIONS)) return false;
  generation_floor_ = 0;
  if (version == kStateVersionOfGenerations) {
    base_ = in.U64();
    generation_floor_ = in.U64();
    version = in.U32();
  }
  if (version > kStateVersionOfExtras || base_ >> kIndexBits != high_bits) return false;
  if ((version >= kStateVersionOfLeases) != ((features_ & kFeaturesOfVersion13) != 0)) return false;
  uint8_t changed = version == kStateVersionOfSecrets ? 1 : 0;
  if (version >= kStateVersionOfLeases) changed = in.U8();
  secrets_ = Secrets();
  if (oldest) secrets_.Begin(oldest);
  if (changed > 1 || (changed == 1 && !secrets_.LoadChanges(in, last_))) return false;
  if (secrets_ ? !IsCellName(name_) : !name_.empty()) return false;
  if (reserved_ > uint32_t{kBatchPartsMax} || time_ < 0 || time_ > kClusterTimeMax) return false;
  sessions_ = session::SessionTable();
  if (!LoadNodes(in) || last_.value() < tree_.nodes().last().value() + reserved_) return false;  // the latter are free
  if (!LoadList(in, [&] { return LoadSession(in); }) || !LoadDelays(in)) return false;
  zookeeper_ = version >= kStateVersionOfZnodes ? Box<zk::Store>(zk::Store()) : Box<zk::Store>();
  if (zookeeper_ && !(Knows(v1::FEATURE_ZOOKEEPER) && zookeeper_->Load(in, last_, version == kStateVersionOfExtras)))
    return false;
  return in.Finished() && Derive() && !CheckSavedState(ViewByInstance());
}

// The root comes first; its parent is itself.
bool Cell::LoadNodes(ByteReader& in) {
  std::vector<lock::AclPtr> acls;
  const auto load_acl = [&] {
    lock::AclNames names{std::string(in.Bytes()), std::string(in.Bytes()), std::string(in.Bytes())};
    const bool good = IsCellName(names.read) && IsCellName(names.write) && IsCellName(names.change);
    const auto same = [&names](const lock::AclPtr& acl) { return acl->names == names; };
    if (!good || std::any_of(acls.begin(), acls.end(), same)) return false;
    acls.push_back(lock::AclPtr(lock::Acl(std::move(names))));
    return true;
  };
  bool first = true;
  size_t acls_used = 0;
  const auto load_node = [&] { return LoadNode(in, acls, acls_used, std::exchange(first, false)); };
  return LoadList(in, load_acl) && LoadList(in, load_node) && !first && acls_used == acls.size();
}

bool Cell::LoadNode(ByteReader& in, const std::vector<lock::AclPtr>& acls, size_t& acls_used, bool first) {
  const Position instance = Take<Position>(in);
  const Position parent = Take<Position>(in);
  const std::string_view name = in.Bytes();
  const uint8_t flags = in.U8();
  const SessionId owner = Take<SessionId>(in);
  const uint64_t content_generation = in.U64();
  const Position content_changed = Take<Position>(in);
  const Time changed_at = static_cast<Time>(in.U64());
  const std::string_view contents = in.Bytes();
  const Position children_changed = Take<Position>(in);
  const uint64_t children_made = in.U64();
  const uint32_t acl = in.U32();
  const uint64_t acl_generation = in.U64();
  lock::LockState lock;
  if (!LoadLock(in, features_, lock) || flags > (kDirectory | kEphemeral | kBoth) || contents.size() > kContentBytesMax)
    return false;
  if (acl > acls_used || acl >= acls.size()) return false;  // they stand in order of their first use
  acls_used = std::max<size_t>(acls_used, acl + 1);
  lock::Node* node = nullptr;
  if (first) {
    if (parent != instance || !name.empty() || flags != kDirectory || owner || !contents.empty()) return false;
    tree_ = lock::Tree(instance);
    node = tree_.Find(instance);
  } else {
    const lock::Node* above = tree_.Find(parent);
    if (instance <= tree_.nodes().last() || above == nullptr || !above->directory) return false;
    if (name.find('/') != name.npos || above->children().count(name) > 0) return false;
    const lock::NodeKind kind{(flags & kDirectory) != 0, (flags & kEphemeral) != 0, (flags & kBoth) != 0, owner};
    node = &tree_.Restore(instance, parent, name, kind, contents, acls[acl]);
  }
  if (children_changed || children_made > 0) {
    node->MutableExtras().children_changed = children_changed;
    node->MutableExtras().children_made = children_made;
  }
  node->content_generation = content_generation;
  node->content_changed = content_changed;
  node->changed_at = changed_at;
  tree_.SetAcl(*node, acls[acl]);
  node->acl_generation = acl_generation;
  node->lock = std::move(lock);
  tree_.Refresh(*node);
  return true;
}

bool Cell::LoadSession(ByteReader& in) {
  const SessionId id = Take<SessionId>(in);
  session::Nonce nonce;
  nonce.high = in.U64();
  nonce.low = in.U64();
  const std::string principal(in.Bytes());
  const uint8_t flags = in.U8();
  const uint8_t flags_max =
      (features_ & v1::FEATURE_OPERATORS) != 0 ? 2 * session::Session::kClosing - 1 : session::Session::kCaches;
  const Duration lease = (features_ & kFeaturesOfVersion13) != 0 ? static_cast<Duration>(in.U64()) : 0;
  if (lease != 0 && !(IsChosenLease(lease) && Knows(v1::FEATURE_LEASES))) return false;
  const RequestSeq first = Take<RequestSeq>(in);
  const bool in_order = sessions_.size() == 0 || id > sessions_.sessions().last();
  const bool good = in_order && first && principal.size() <= kComponentBytesMax && flags <= flags_max;
  session::Session* session = good ? sessions_.Create(id, nonce, principal) : nullptr;
  if (session == nullptr) return false;
  session->AddFlags(flags);
  session->ChooseLease(lease);
  session->results.Trim(first);
  const auto load_closed_run = [&] {
    const uint64_t run_first = in.U64();
    return session->mutable_closed().AppendRun(run_first, in.U64());
  };
  if (!LoadHandles(in, features_, *session) || !LoadList(in, load_closed_run) || !LoadResults(in, session->results)) return false;
  sessions_.Refresh(*session);
  return true;
}

bool Cell::LoadDelays(ByteReader& in) {
  delays_ = lock::Delays();
  return LoadList(in, [&] {
    const std::string_view path = in.Bytes();
    lock::Delay delay;
    delay.exclusive = static_cast<Time>(in.U64());
    const auto load_permit = [&] {
      lock::LostPermit lost;
      lost.permit = in.U32();
      lost.of = in.U32();
      lost.until = static_cast<Time>(in.U64());
      delay.lost.push_back(lost);
      return lost.of <= lock::kPermitsMax;
    };
    return LoadList(in, load_permit) && IsCellPath(path) && delays_.Append(path, delay);
  });
}

bool Cell::Derive() {
  subscriptions_.Clear();
  for (const auto& [id, session] : sessions_.sessions()) {
    for (const auto& [handle_id, handle] : session->handles()) {
      lock::Node* node = tree_.Find(handle.instance);
      if (node == nullptr) continue;
      if (!handle.observes) ++node->references;
      subscriptions_.Add(handle.instance, {id, handle_id}, handle.events);
    }
  }
  for (const auto& [instance, node] : tree_.nodes()) {
    for (const auto& [since, waiter] : node->lock.waiters()) {
      session::Session* session = sessions_.Find(waiter.owner.session);
      if (session == nullptr || session->Find(waiter.owner.handle) == nullptr) return false;
      session->SetWaits(waiter.owner.handle, since);
    }
  }
  return true;
}

}  // namespace bramah::cell
