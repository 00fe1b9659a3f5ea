#include "core/cell/model/naive_model.h"

#include <algorithm>
#include <set>

#include "core/api/path.h"

namespace bramah::cell {
namespace {

bool NamesPath(v1::CommandKind kind) {
  return kind == v1::SET_CONTENTS_AT || kind == v1::ADD_AT || kind == v1::DELETE_AT || kind == v1::DELETE_FREE_AT;
}

}  // namespace

Told ToldBy(const v1::Command& command, const Applied& applied) {
  Told told;
  for (const Notice& notice : applied.notices) {
    if (notice.session == applied.ended) continue;  // nobody is there to hear it
    const bool own = notice.session.value() == command.session() && notice.handle.value() == command.handle();
    if (own && command.kind() == v1::ACQUIRE && notice.kind == v1::EVENT_LOCK_ACQUIRED) continue;
    const Told::value_type event{notice.kind, notice.session.value(), notice.handle.value(), notice.generation};
    if (notice.kind == v1::EVENT_CHILDREN || !told.contains(event)) told.insert(event);
  }
  return told;
}

std::string DecidedBy(const Applied& applied) {
  std::string text;
  for (const Decision& decision : applied.decisions) {
    text += std::to_string(decision.kind) + " " + std::to_string(decision.session.value()) + " " +
            std::to_string(decision.handle.value()) + " " + std::to_string(decision.seq.value()) + " " +
            std::to_string(decision.generation.value()) + "#" + std::to_string(decision.permit) + "; ";
  }
  return text;
}

NaiveModel::NaiveModel(const Limits& limits, const Cell& cell)
    : limits_(limits), lease_max_(cell.lease_max()), features_(cell.features()), generation_floor_(cell.generation_floor()) {
  const CellView view = cell.View();
  for (const NodeView& node : view.nodes) {
    nodes_[node.path] = {node.instance.value(), node.directory, node.ephemeral, node.both, /*owner=*/0,
                         std::string(cell.tree().Find(node.instance)->contents.view()), node.content_generation,
                         node.content_changed.value(), node.changed_at, node.lock.generation.value(),
                         node.children_changed.value(), node.children_made, node.acl_read, node.acl_write, node.acl_change,
                         node.acl_generation, node.lock.permits, v1::FREE, {}, {}};
  }
  for (const DelayView& delay : view.delays) {
    if (!delay.permits.empty()) closed_[delay.path] = delay.permits;
    if (delay.exclusive != 0) no_writers_[delay.path] = delay.exclusive;
  }
}

std::string NaiveModel::ParentOf(const std::string& path) {
  const size_t slash = path.rfind('/');
  return slash == 0 ? "/" : path.substr(0, slash);
}

bool NaiveModel::IsChild(const std::string& path, const std::string& parent) {
  return path.size() > parent.size() && std::max<size_t>(path.rfind('/'), 1) == parent.size() && path.starts_with(parent);
}

const std::string* NaiveModel::PathOf(uint64_t instance) const {
  for (const auto& [path, node] : nodes_) {
    if (node.instance == instance) return &path;
  }
  return nullptr;
}

const NaiveModel::Handle* NaiveModel::FindNamed(const v1::Command& command) const {
  const Handle* handle = FindOpen(command.session(), command.handle());
  return handle != nullptr && handle->check_digits == command.check_digits() ? handle : nullptr;
}

const NaiveModel::Handle* NaiveModel::FindOpen(uint64_t session, uint64_t handle) const {
  const auto it = handles_.find({session, handle});
  return it == handles_.end() || !it->second.open ? nullptr : &it->second;
}

size_t NaiveModel::ChildCount(const std::string& path) const {
  return static_cast<size_t>(
      std::count_if(nodes_.begin(), nodes_.end(), [&](const auto& node) { return IsChild(node.first, path); }));
}

Applied NaiveModel::Apply(uint64_t position, Time time, const v1::Command& command, const Circumstances& circumstances) {
  circumstances_ = circumstances;
  const std::map<std::string, Node> before = nodes_;
  trusted_ = (features_ & v1::FEATURE_LOCKS) != 0 ? command.trusted_ns() : 0;
  released_.clear();
  fences_.clear();
  for (const v1::Command& guard : command.guards()) fences_.push_back(guard.sequencer());
  const bool checked_before = ChecksRights();
  applied_ = Change(position, time, command);
  if (ChecksRights()) DenyWaits();
  Compare(before, command);
  if (ChecksRights()) DenyEvents(before, checked_before);
  for (const auto& [path, old] : before) {
    if ((features_ & v1::FEATURE_GENERATIONS) == 0 || nodes_.contains(path)) continue;
    generation_floor_ = std::max({generation_floor_, old.content_generation, old.acl_generation});
  }
  for (const auto& [id, handle] : handles_) {
    if (!handle.open) spent_.insert(std::ranges::lower_bound(spent_, id), id);
  }
  std::erase_if(handles_, [](const auto& handle) { return !handle.second.open; });
  return applied_;
}

void NaiveModel::Compare(const std::map<std::string, Node>& before, const v1::Command& command) {
  const auto tell = [&](uint64_t instance, v1::EventKind kind, uint64_t generation, const std::vector<Hold>& not_to,
                        const std::vector<Hold>* only_to) {
    for (const auto& [id, handle] : handles_) {
      const auto is_this = [&id = id](const Hold& hold) { return std::pair(hold.session, hold.handle) == id; };
      // Who let go of a lock is told that the next one got it; of what else it did itself, nobody is told.
      // Children change through other handles than their directory's, also in a Batch.
      const bool own = kind != v1::EVENT_LOCK_ACQUIRED && kind != v1::EVENT_CHILDREN && id.first == command.session() &&
                       ActedThrough(command, id.second);
      if (!handle.open || handle.instance != instance || (handle.events & kind) == 0 || own) continue;
      if (std::any_of(not_to.begin(), not_to.end(), is_this)) continue;
      if (only_to != nullptr && std::none_of(only_to->begin(), only_to->end(), is_this)) continue;
      applied_.notices.push_back({kind, SessionId(id.first), HandleId(id.second), generation});
    }
  };
  const auto children = [](const std::map<std::string, Node>& nodes, const std::string& of) {
    std::vector<std::pair<uint64_t, uint64_t>> found;
    for (const auto& [path, node] : nodes) {
      if (IsChild(path, of)) found.emplace_back(node.instance, node.content_generation);
    }
    return found;
  };
  for (const uint64_t instance : released_) tell(instance, v1::EVENT_LOCK_RELEASED, position_, {}, nullptr);
  for (const auto& [path, old] : before) {
    const auto now = nodes_.find(path);
    if (now == nodes_.end() || now->second.instance != old.instance) {
      if (!children(before, path).empty()) tell(old.instance, v1::EVENT_CHILDREN, position_, {}, nullptr);
      tell(old.instance, v1::EVENT_HANDLE_INVALID, position_, {}, nullptr);
      continue;
    }
    const uint64_t contents = now->second.content_generation;
    if (contents != old.content_generation) tell(old.instance, v1::EVENT_CONTENTS, contents, {}, nullptr);
    const uint64_t lock = now->second.lock_generation;
    if (lock != old.lock_generation) tell(old.instance, v1::EVENT_LOCK_ACQUIRED, lock, now->second.holds, nullptr);
    const auto held_before = [&old = old](const Hold& hold) {
      return std::any_of(old.holds.begin(), old.holds.end(), [&hold](const Hold& other) {
        return other.session == hold.session && other.handle == hold.handle;
      });
    };
    const std::vector<Hold>& holds = now->second.holds;
    const bool granted = !std::all_of(holds.begin(), holds.end(), held_before);
    if (granted && !now->second.waits.empty()) tell(old.instance, v1::EVENT_LOCK_REQUESTED, position_, {}, &holds);
    if (!old.directory || children(before, path) == children(nodes_, path)) continue;
    now->second.children_changed = position_;
    for (const auto& [other, node] : nodes_) {
      const auto was = before.find(other);
      const bool is_new = was == before.end() || was->second.instance != node.instance;
      now->second.children_made += IsChild(other, path) && is_new ? 1 : 0;
    }
    tell(old.instance, v1::EVENT_CHILDREN, position_, {}, nullptr);
  }
  const v1::Code code = applied_.outcome.code();
  const bool refused = code == v1::QUEUED || code == v1::LOCK_CONFLICT || code == v1::LOCK_DELAYED;
  if (command.kind() != v1::ACQUIRE || applied_.duplicate || !refused) return;
  const uint64_t instance = handles_.at({command.session(), command.handle()}).instance;
  const std::vector<Hold>& holds = nodes_.at(*PathOf(instance)).holds;
  tell(instance, v1::EVENT_LOCK_REQUESTED, position_, {}, &holds);
}

Applied NaiveModel::Change(uint64_t position, Time time, const v1::Command& command) {
  position_ = position;
  time_ = std::max(time_, time);
  applied_ = Applied();
  v1::Outcome& outcome = applied_.outcome;
  outcome.set_seq(command.seq());
  outcome.set_handle(command.handle());
  const uint32_t flags = command.open_flags();
  const bool no_kind = ((flags & v1::OPEN_BOTH) && !(flags & v1::OPEN_DIRECTORY)) ||
                       ((flags & v1::OPEN_SESSION_OWNED) && (flags & (v1::OPEN_DIRECTORY | v1::OPEN_EPHEMERAL)));
  if (command.kind() == v1::OPEN && no_kind) {
    outcome.set_code(v1::MALFORMED);
    return applied_;
  }
  const uint64_t session = command.session();
  if (command.kind() == v1::CREATE_SESSION) {
    const std::pair nonce(command.nonce_high(), command.nonce_low());
    for (const auto& [id, other] : sessions_) {
      if (other != nonce) continue;
      if (principals_[id] != command.principal()) {
        outcome.set_code(v1::PERMISSION_DENIED);
        return applied_;
      }
      outcome.set_session(id);
      applied_.duplicate = true;
      return applied_;
    }
    if (sessions_.size() + circumstances_.zookeeper_sessions >= limits_.sessions_max) {
      outcome.set_code(v1::TOO_MANY_SESSIONS);
      return applied_;
    }
    if (command.superuser() && (features_ & v1::FEATURE_OPERATORS) != 0) superusers_.insert(position);
    sessions_[position] = nonce;
    principals_[position] = command.principal();
    first_[position] = 1;
    outcome.set_session(position);
    applied_.effect = true;
    return applied_;
  }
  if (command.kind() == v1::NEW_EPOCH) {
    const MacKey offered{command.nonce_low(), command.nonce_high()};
    if (secrets_.empty() && offered != MacKey() && IsCellName(command.path())) {
      secrets_.push_back({position, offered});
      name_ = command.path();
      applied_.effect = true;
    }
    return applied_;
  }
  if (command.kind() == v1::RESERVE || command.kind() == v1::CLOSE_SESSION || command.kind() == v1::ZOOKEEPER) return applied_;
  if (command.kind() == v1::SET_FEATURES && circumstances_.uncovered) {
    outcome.set_code(v1::RECHECK);
    return applied_;
  }
  if (command.kind() == v1::SET_FEATURES) {
    applied_.effect = (features_ | command.features()) != features_;
    uint64_t ever_made = 1;
    for (const auto& [path, node] : nodes_) ever_made += node.children_made;
    const bool has_lost_nodes = ever_made > nodes_.size() || position >> 48 > 1;
    if ((command.features() & ~features_ & v1::FEATURE_GENERATIONS) != 0 && has_lost_nodes) {
      generation_floor_ = position - (uint64_t{1} << 48);
    }
    features_ |= command.features();
    return applied_;
  }
  const auto at_path = [](const v1::Command& part) { return NamesPath(part.kind()); };
  const auto malformed = [&](const v1::Command& part) {
    const bool may_create = !Removes(part) && !part.compare();
    return at_path(part) && (!part.sequencer().empty() || (part.open_flags() != 0 && !may_create));
  };
  const bool flawed = malformed(command) || std::any_of(command.parts().begin(), command.parts().end(), malformed) ||
                      std::any_of(command.otherwise().begin(), command.otherwise().end(), malformed);
  if (flawed) {
    outcome.set_code(v1::MALFORMED);
    return applied_;
  }
  const bool names_path = at_path(command) || std::any_of(command.parts().begin(), command.parts().end(), at_path) ||
                          std::any_of(command.otherwise().begin(), command.otherwise().end(), at_path);
  const bool observes = (flags & v1::OPEN_OBSERVE) != 0 || (command.events() & v1::EVENT_LOCK_RELEASED) != 0;
  const auto is_new = [](const auto& part) { return part.kind() == v1::DELETE_FREE_AT || part.kind() == v1::SET_TREE_ACL; };
  const bool has_new =
      is_new(command) || std::ranges::any_of(command.parts(), is_new) || std::ranges::any_of(command.otherwise(), is_new);
  if ((names_path && (features_ & v1::FEATURE_PATHS) == 0) || (observes && (features_ & v1::FEATURE_LOCKS) == 0) ||
      (has_new && (features_ & v1::FEATURE_TREES) == 0)) {
    outcome.set_code(v1::UNSUPPORTED);
    return applied_;
  }
  if (command.kind() == v1::SET_LEASE_MAX) {
    const Duration wanted = command.lease_max_ns();
    if (wanted <= 0 || wanted > 60 * kSecond) {
      outcome.set_code(v1::MALFORMED);
      return applied_;
    }
    applied_.effect = lease_max_ != wanted;
    lease_max_ = wanted;
    return applied_;
  }
  if (command.kind() == v1::EXPIRE_LOCK_DELAYS) {
    std::set<std::string> paths;
    for (const auto& [path, permits] : closed_) paths.insert(path);
    for (const auto& [path, until] : no_writers_) paths.insert(path);
    for (const std::string& path : paths) {
      if (MayEndDelays(command, path)) EndDelays(path);
    }
    Settle();
    return applied_;
  }
  if (sessions_.find(session) == sessions_.end()) {
    outcome.set_code(v1::SESSION_EXPIRED);
    return applied_;
  }
  if (command.kind() == v1::EXPIRE_SESSION && circumstances_.uncovered) {
    outcome.set_code(v1::RECHECK);
    return applied_;
  }
  if (command.kind() == v1::EXPIRE_SESSION) {
    for (auto& [id, handle] : handles_) {
      const bool told = std::count(command.untold().begin(), command.untold().end(), id.second) == 0;
      if (id.first == session && !told) handle.lock_delay = 0;
    }
    Lose(session, 0, true);
    TakeOwned(session);
    Settle();
    return applied_;
  }
  // Exactly once.
  first_[session] = std::max(first_[session], command.first_outstanding());
  for (auto it = answers_.begin(); it != answers_.end();) {
    const auto [owner, seq] = it->first;
    it = owner == session && seq < first_[session] ? answers_.erase(it) : std::next(it);
  }
  const bool settled = command.seq() < first_[session];
  if (command.kind() == v1::ACQUIRE) {
    const Handle* handle = FindNamed(command);
    const std::string* path = handle == nullptr ? nullptr : PathOf(handle->instance);
    if (handle != nullptr && path == nullptr && settled) {
      outcome.set_code(v1::STALE_HANDLE);
      return applied_;
    }
    if (path != nullptr) {
      const Node& node = nodes_.at(*path);
      for (const Hold& hold : node.holds) {
        if (hold.session != session || hold.handle != command.handle() || hold.seq != command.seq()) continue;
        outcome.set_instance(node.instance);
        outcome.set_lock_generation(hold.generation);
        outcome.set_permit(hold.permit);
        outcome.set_lock_mode(node.mode);
        applied_.duplicate = true;
        return applied_;
      }
      for (const Wait& wait : node.waits) {
        if (wait.session != session || wait.handle != command.handle() || wait.seq != command.seq()) continue;
        outcome.set_code(v1::QUEUED);
        outcome.set_instance(node.instance);
        applied_.duplicate = true;
        return applied_;
      }
    }
  }
  if (settled) {
    outcome.set_code(v1::CANCELLED);
    return applied_;
  }
  if (const auto it = answers_.find({session, command.seq()}); it != answers_.end()) {
    outcome = it->second;
    applied_.duplicate = true;
    return applied_;
  }
  if (command.seq() - first_[session] >= limits_.results_per_session_max) {
    outcome.set_code(v1::LIMIT_REACHED);
    return applied_;
  }
  if (circumstances_.uncovered) {
    outcome.set_code(v1::RECHECK);
    return applied_;
  }
  const v1::Outcome answer = Execute(command);
  applied_.outcome = answer;
  if (command.kind() != v1::END_SESSION) answers_[{session, command.seq()}] = answer;
  Settle();
  return applied_;
}

v1::Outcome NaiveModel::Execute(const v1::Command& command) {
  v1::Outcome outcome = applied_.outcome;
  const uint64_t session = command.session();
  if (command.kind() == v1::OPEN) {
    Open(command, outcome);
    return outcome;
  }
  if (command.kind() == v1::BATCH) {
    Batch(command, outcome);
    return outcome;
  }
  if (command.kind() == v1::CREATE) {
    v1::Code code = FaultOfPath(command.path());
    if (code == v1::OK) code = nodes_.count(command.path()) > 0 ? v1::EXISTS : WhyNotMake(command);
    outcome.set_code(code);
    if (code != v1::OK) return outcome;
    outcome.set_instance(Make(command, reserved_ != 0 ? reserved_ : position_).instance);
    outcome.set_created(true);
    return outcome;
  }
  if (command.kind() == v1::NEW_SECRET) {
    const MacKey offered{command.nonce_low(), command.nonce_high()};
    const bool good = !secrets_.empty() && offered != MacKey();
    if (!good) outcome.set_code(v1::UNAVAILABLE);
    if (good) secrets_.push_back({position_, offered});
    if (secrets_.size() > Secrets::kKept + 1) secrets_.erase(secrets_.begin());
    applied_.effect = good;
    return outcome;
  }
  if (command.kind() == v1::SET_TREE_ACL) {
    SetTreeAcl(command, outcome);
    return outcome;
  }
  if (NamesPath(command.kind())) {
    AtPath(command, outcome);
    return outcome;
  }
  if (command.kind() == v1::END_SESSION) {
    if (command.reason() == v1::END_CLOSED) Forget(session, 0, true);
    if (command.reason() != v1::END_CLOSED) Lose(session, 0, true);
    TakeOwned(session);
    return outcome;
  }
  if (command.kind() == v1::CLOSE || command.kind() == v1::POISON) {
    for (const uint64_t seq : command.gives_up()) GiveUp(session, seq, command.handle());
    if (FindOpen(session, command.handle()) != nullptr) {
      if (command.kind() == v1::CLOSE) Forget(session, command.handle(), false);
      if (command.kind() == v1::POISON) Lose(session, command.handle(), false);
      applied_.effect = true;
    }
    return outcome;
  }
  const Handle* handle = FindNamed(command);
  const bool forged = handle == nullptr && FindOpen(session, command.handle()) != nullptr;
  if (command.kind() == v1::RELEASE && command.acquire_seq() != 0 && !forged) {
    GiveUp(session, command.acquire_seq(), command.handle());
  }
  if (handle == nullptr) {
    outcome.set_code(v1::BAD_HANDLE);
    return outcome;
  }
  const std::string* path = PathOf(handle->instance);
  if (path == nullptr) {
    outcome.set_code(v1::STALE_HANDLE);
    return outcome;
  }
  if (const v1::Code code = Judge(command.sequencer()); code != v1::OK) {
    outcome.set_code(code);
    return outcome;
  }
  Node& node = nodes_.at(*path);
  outcome.set_instance(node.instance);
  if (command.kind() == v1::SET_ACL) {
    SetAcl(command, node, outcome);
    return outcome;
  }
  if (command.kind() != v1::RELEASE && !handle->writable) {
    outcome.set_code(v1::NOT_WRITABLE);
    return outcome;
  }
  const bool reads_in_vain = command.kind() == v1::ADD && ChecksRights() && !handle->readable;
  if (command.kind() != v1::RELEASE && (!MayStill(session, node.acl_write) || reads_in_vain)) {
    outcome.set_code(v1::PERMISSION_DENIED);
    return outcome;
  }
  if (command.kind() == v1::ADD && !MayStill(session, node.acl_read)) {
    outcome.set_code(v1::PERMISSION_DENIED);
    return outcome;
  }
  if (command.kind() == v1::SET_CONTENTS) Set(command, node, outcome);
  if (command.kind() == v1::ADD) Add(command, node, outcome);
  if (command.kind() == v1::ACQUIRE) {
    EndDelays(*path);
    Settle();
    Acquire(command, node, outcome);
  }
  if (command.kind() == v1::RELEASE) Release(command, node, outcome);
  if (command.kind() == v1::DELETE) Delete(command, std::string(*path), outcome);
  return outcome;
}

}  // namespace bramah::cell
