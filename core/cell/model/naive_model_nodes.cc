// The tree in the model: opening and making nodes, contents, access control, removal.
#include <algorithm>
#include <charconv>
#include <map>
#include <string>
#include <utility>

#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/base/hash.h"
#include "core/cell/model/naive_model.h"
#include "core/session/check_digits.h"

namespace bramah::cell {

void NaiveModel::Open(const v1::Command& command, v1::Outcome& outcome) {
  const std::pair id(command.session(), command.handle());
  if (handles_.count(id) > 0 || std::ranges::binary_search(spent_, id)) return outcome.set_code(v1::BAD_HANDLE);
  size_t open = 0;
  for (const auto& [other, handle] : handles_) open += other.first == command.session() && handle.open ? 1 : 0;
  if (open >= limits_.handles_per_session_max) return outcome.set_code(v1::TOO_MANY_HANDLES);
  if (ClosedRuns(command.session()) > limits_.handles_per_session_max) return outcome.set_code(v1::TOO_MANY_HANDLES);
  const std::string& path = command.path();
  if (!IsCellPath(path)) return outcome.set_code(FaultOfPath(path));
  if (command.through() != 0 && !LeadsThrough(path, command.through())) return outcome.set_code(v1::STALE_HANDLE);
  const uint32_t flags = command.open_flags();
  const bool exists = nodes_.count(path) > 0;
  if (exists && (flags & v1::OPEN_MUST_CREATE)) return outcome.set_code(v1::EXISTS);
  if (exists && (flags & v1::OPEN_DIRECTORY) && !nodes_[path].directory) return outcome.set_code(v1::NOT_A_DIRECTORY);
  if (!exists) {
    if (const v1::Code code = WhyNotMake(command); code != v1::OK) return outcome.set_code(code);
  }
  Node made;
  if (!exists) made = Made(command);
  const Node& target = exists ? nodes_[path] : made;
  const bool writes = flags & v1::OPEN_WRITE;
  const bool changes = flags & v1::OPEN_CHANGE_ACL;
  const bool may_read = May(command.session(), target.acl_read);
  if (writes && !May(command.session(), target.acl_write)) return outcome.set_code(v1::PERMISSION_DENIED);
  if (changes && !May(command.session(), target.acl_change)) return outcome.set_code(v1::PERMISSION_DENIED);
  if (!may_read && ((!writes && !changes) || (command.events() & ~16u) != 0)) return outcome.set_code(v1::PERMISSION_DENIED);
  const Node& node = exists ? nodes_[path] : Make(command, position_);
  Handle& made_handle = handles_[id];
  made_handle = {node.instance, may_read, writes, changes, true, std::min(command.lock_delay_ns(), 60 * kSecond),
                 command.events(), 0, (flags & v1::OPEN_OBSERVE) != 0};
  session::Handle facts;
  facts.instance = Position(node.instance);
  facts.readable = may_read;
  facts.writable = writes;
  facts.changes_acl = changes;
  facts.lock_delay = made_handle.lock_delay;
  facts.events = command.events();
  made_handle.check_digits = session::CheckDigits(SessionId(id.first), HandleId(id.second), facts, SecretAt(position_));
  outcome.set_check_digits(made_handle.check_digits);
  outcome.set_permits(node.permits);
  outcome.set_created(!exists);
  outcome.set_directory(node.directory);
  outcome.set_ephemeral(node.ephemeral);
  outcome.set_both(node.both);
  outcome.set_owner(node.owner);
  outcome.set_instance(node.instance);
  outcome.set_content_generation(node.content_generation);
  outcome.set_children_changed(node.children_changed);
  applied_.effect = true;
  const bool asks_for_lock = (features_ & v1::FEATURE_OPEN_LOCKS) != 0 && command.mode() != v1::FREE && writes;
  const bool is_free = asks_for_lock && node.waits.empty() && Free(path, command.mode());
  if (is_free && node.permits == std::max(command.permits(), 1U)) Acquire(command, nodes_[path], outcome);
}

bool NaiveModel::LeadsThrough(std::string path, uint64_t instance) const {
  while (path != "/") {
    path = ParentOf(path);
    const auto above = nodes_.find(path);
    if (above != nodes_.end() && above->second.instance == instance) return true;
  }
  return false;
}

v1::Code NaiveModel::WhyNotMake(const v1::Command& command) const {
  const std::string& path = command.path();
  const auto parent = nodes_.find(ParentOf(path));
  if (parent == nodes_.end()) return v1::NOT_FOUND;
  if (!parent->second.directory) return v1::NOT_A_DIRECTORY;
  if (!(command.open_flags() & (v1::OPEN_MAY_CREATE | v1::OPEN_MUST_CREATE))) return v1::NOT_FOUND;
  if (command.contents().size() > kContentBytesMax) return v1::TOO_LARGE;
  for (const std::string& name : {command.acl_read(), command.acl_write(), command.acl_change()}) {
    if (!name.empty() && !IsCellName(name)) return v1::BAD_NAME;
  }
  if (command.permits() > 1'024) return v1::TOO_MANY_PERMITS;
  if (!May(command.session(), parent->second.acl_write)) return v1::PERMISSION_DENIED;
  if (IsBadList(path, command.contents())) return v1::BAD_PRINCIPAL;
  if (ChildCount(ParentOf(path)) >= limits_.children_max) return v1::TOO_MANY_CHILDREN;
  size_t owned = 0;
  for (const auto& [name, node] : nodes_) owned += node.owner == command.session() ? 1 : 0;
  const bool full = (command.open_flags() & v1::OPEN_SESSION_OWNED) && owned >= limits_.handles_per_session_max;
  if (full) return v1::TOO_MANY_HANDLES;
  const size_t more = path.size() - path.rfind('/') - 1 + command.contents().size();
  return Bytes() + more > limits_.bytes_max ? v1::CELL_FULL : v1::OK;
}

NaiveModel::Node NaiveModel::Made(const v1::Command& command) const {
  Node made;
  const Node& parent = nodes_.at(ParentOf(command.path()));
  made.acl_read = command.acl_read().empty() ? parent.acl_read : command.acl_read();
  made.acl_write = command.acl_write().empty() ? parent.acl_write : command.acl_write();
  made.acl_change = command.acl_change().empty() ? parent.acl_change : command.acl_change();
  made.directory = command.open_flags() & v1::OPEN_DIRECTORY;
  made.ephemeral = command.open_flags() & v1::OPEN_EPHEMERAL;
  made.both = command.open_flags() & v1::OPEN_BOTH;
  if (command.open_flags() & v1::OPEN_SESSION_OWNED) made.owner = command.session();
  made.content_generation = made.acl_generation = generation_floor_ + 1;
  made.changed_at = time_;
  made.contents = command.contents();
  made.permits = std::max(1u, command.permits());
  return made;
}

NaiveModel::Node& NaiveModel::Make(const v1::Command& command, uint64_t instance) {
  Node& node = nodes_[command.path()] = Made(command);
  node.instance = instance;
  node.content_changed = instance;
  applied_.effect = true;
  return node;
}

void NaiveModel::AtPath(const v1::Command& command, v1::Outcome& outcome) {
  const std::string& path = command.path();
  if (!IsCellPath(path)) return outcome.set_code(FaultOfPath(path));
  const bool there = nodes_.count(path) > 0;
  if (!there) {
    if (const v1::Code code = WhyNotMake(command); code != v1::OK) return outcome.set_code(code);
  } else if (!May(command.session(), nodes_[path].acl_write)) {
    return outcome.set_code(v1::PERMISSION_DENIED);
  }
  const std::map<std::string, Node> before = nodes_;
  Node& node = there ? nodes_[path] : Make(command, reserved_ != 0 ? reserved_ : position_);
  outcome.set_instance(node.instance);
  outcome.set_created(!there);
  if (Removes(command)) {
    Delete(command, path, outcome);
  } else if (command.kind() == v1::ADD_AT && there && !MayStill(command.session(), node.acl_read)) {
    outcome.set_code(v1::PERMISSION_DENIED);
  } else if (command.kind() == v1::ADD_AT) {
    Add(command, node, outcome);
    if (!there) {  // it begins with the number
      node.content_generation = generation_floor_ + 1;
      node.content_changed = node.instance;
      if (outcome.code() == v1::OK) outcome.set_content_generation(node.content_generation);
    }
  } else if (there) {
    Set(command, node, outcome);
  } else {
    outcome.set_content_generation(node.content_generation);
    outcome.set_content_length(node.contents.size());
    outcome.set_checksum(Hash64(node.contents));
  }
  if (there || outcome.code() == v1::OK) return;
  nodes_ = before;  // not even an empty file
  applied_.effect = false;
  outcome.clear_instance();
  outcome.clear_created();
}

size_t NaiveModel::Bytes() const {
  size_t bytes = circumstances_.zookeeper_bytes;
  for (const auto& [name, node] : nodes_) bytes += name.size() - name.rfind('/') - 1 + node.contents.size();
  return bytes;
}

void NaiveModel::Set(const v1::Command& command, Node& node, v1::Outcome& outcome) {
  if (node.directory && !node.both) return outcome.set_code(v1::IS_A_DIRECTORY);
  if (command.contents().size() > kContentBytesMax) return outcome.set_code(v1::TOO_LARGE);
  if (IsBadList(*PathOf(node.instance), command.contents())) return outcome.set_code(v1::BAD_PRINCIPAL);
  if (command.compare() && command.generation() != node.content_generation) {
    outcome.set_content_generation(node.content_generation);
    return outcome.set_code(v1::GENERATION_MISMATCH);
  }
  Write(node, command.contents(), outcome);
}

void NaiveModel::Write(Node& node, const std::string& contents, v1::Outcome& outcome) {
  const size_t bytes = Bytes() + contents.size() - node.contents.size();
  if (contents.size() > node.contents.size() && bytes > limits_.bytes_max) return outcome.set_code(v1::CELL_FULL);
  node.contents = contents;
  node.content_changed = position_;
  node.changed_at = time_;
  outcome.set_content_generation(++node.content_generation);
  outcome.set_content_length(node.contents.size());
  outcome.set_checksum(Hash64(node.contents));
  applied_.effect = true;
}

void NaiveModel::Add(const v1::Command& command, Node& node, v1::Outcome& outcome) {
  if (node.directory && !node.both) return outcome.set_code(v1::IS_A_DIRECTORY);
  int64_t number = 0;
  std::from_chars(node.contents.data(), node.contents.data() + node.contents.size(), number);
  const bool good = node.contents.empty() || std::to_string(number) == node.contents;
  if (!good) return outcome.set_code(v1::NOT_A_NUMBER);
  outcome.set_value(number);
  const __int128 sum = static_cast<__int128>(number) + command.delta();
  if (sum > INT64_MAX || sum < INT64_MIN) return outcome.set_code(v1::OUT_OF_BOUNDS);
  if (command.bounded() && (sum < command.min() || sum > command.max())) return outcome.set_code(v1::OUT_OF_BOUNDS);
  Write(node, std::to_string(static_cast<int64_t>(sum)), outcome);
  if (outcome.code() == v1::OK) outcome.set_value(static_cast<int64_t>(sum));
}

void NaiveModel::SetAcl(const v1::Command& command, Node& node, v1::Outcome& outcome) {
  const bool may = May(command.session(), node.acl_change);
  if (!may || !FindOpen(command.session(), command.handle())->changes_acl) return outcome.set_code(v1::PERMISSION_DENIED);
  for (const std::string& name : {command.acl_read(), command.acl_write(), command.acl_change()}) {
    if (!name.empty() && !IsCellName(name)) return outcome.set_code(v1::BAD_NAME);
  }
  outcome.set_acl_generation(node.acl_generation);
  if (command.compare() && command.generation() != node.acl_generation) return outcome.set_code(v1::GENERATION_MISMATCH);
  if (!command.acl_read().empty()) node.acl_read = command.acl_read();
  if (!command.acl_write().empty()) node.acl_write = command.acl_write();
  if (!command.acl_change().empty()) node.acl_change = command.acl_change();
  outcome.set_acl_generation(++node.acl_generation);
  applied_.effect = true;
}

bool NaiveModel::May(uint64_t session, const std::string& acl) const {
  if (judged_ || acl == "everyone" || superusers_.contains(session)) return true;
  const auto file = nodes_.find("/acl/" + acl);
  if (acl == "nobody" || file == nodes_.end()) return false;
  std::string words = " " + file->second.contents + " ";
  std::ranges::replace_if(words, [](char c) { return c == '\t' || c == '\r' || c == '\n'; }, ' ');
  return !principals_.at(session).empty() && words.find(" " + principals_.at(session) + " ") != words.npos;
}

bool NaiveModel::IsBadList(const std::string& path, const std::string& contents) const {
  return ChecksRights() && IsChild(path, "/acl") && !FindBadPrincipal(contents).empty();
}

void NaiveModel::DenyWaits() {
  for (auto& [path, node] : nodes_) {
    std::vector<Wait> kept;
    for (const Wait& wait : node.waits) {
      if (May(wait.session, node.acl_write)) {
        kept.push_back(wait);
        continue;
      }
      v1::Outcome fate;
      fate.set_code(v1::PERMISSION_DENIED);
      fate.set_instance(node.instance);
      Tell(wait, fate);
      applied_.decisions.push_back(
          {Decision::kDenied, SessionId(wait.session), HandleId(wait.handle), RequestSeq(wait.seq), Position(), 0});
    }
    if (kept.size() != node.waits.size()) EndDelays(path);
    node.waits = kept;
  }
  Settle();
}

void NaiveModel::DenyEvents(const std::map<std::string, Node>& before, bool checked_before) {
  const auto lists_in = [](const std::map<std::string, Node>& nodes) {
    std::vector<std::pair<uint64_t, uint64_t>> lists;
    for (const auto& [path, node] : nodes) {
      if (IsChild(path, "/acl")) lists.emplace_back(node.instance, node.content_generation);
    }
    return lists;
  };
  const bool concerns_all = !checked_before || lists_in(before) != lists_in(nodes_);
  for (const auto& [id, handle] : handles_) {
    const std::string* const path = PathOf(handle.instance);
    if (!handle.open || path == nullptr || May(id.first, nodes_.at(*path).acl_read)) continue;
    std::erase_if(applied_.notices, [&id = id](const Notice& notice) {
      return std::pair(notice.session.value(), notice.handle.value()) == id && notice.kind != v1::EVENT_LOCK_REQUESTED;
    });
    const bool renamed = before.contains(*path) && before.at(*path).acl_generation != nodes_.at(*path).acl_generation;
    if ((handle.events & ~16u) == 0 || !(concerns_all || renamed)) continue;
    applied_.notices.push_back({v1::EVENT_DENIED, SessionId(id.first), HandleId(id.second), position_});
  }
}

void NaiveModel::Delete(const v1::Command& command, const std::string& path, v1::Outcome& outcome) {
  if (!May(command.session(), nodes_[path].acl_write)) return outcome.set_code(v1::PERMISSION_DENIED);
  if (path == "/") return outcome.set_code(v1::ROOT_IS_PERMANENT);
  if (command.compare() && (features_ & v1::FEATURE_LOCKS) != 0 && command.generation() != nodes_[path].content_generation) {
    outcome.set_content_generation(nodes_[path].content_generation);
    return outcome.set_code(v1::GENERATION_MISMATCH);
  }
  if (ChildCount(path) > 0) return outcome.set_code(v1::NOT_EMPTY);
  if (command.kind() == v1::DELETE_FREE_AT && IsHeldByOthers(nodes_[path], command.session())) {
    return outcome.set_code(v1::LOCK_CONFLICT);
  }
  Take(path, {command.session(), command.handle()});
  applied_.effect = true;
}

bool NaiveModel::IsHeldByOthers(const Node& node, uint64_t session) const {
  std::vector<Hold> others = node.holds;
  for (const std::string& text : fences_) {
    const std::optional<Sequencer> fence = Verify(text);
    if (!fence.has_value() || fence->instance.value() != node.instance) continue;
    const auto is_named = [&](const Hold& hold) {
      return hold.generation == fence->generation.value() && hold.permit == fence->permit;
    };
    if (std::ranges::count_if(node.holds, is_named) == 1) std::erase_if(others, is_named);
  }
  return std::ranges::any_of(others, [session](const Hold& hold) { return hold.session != session; });
}

void NaiveModel::Take(const std::string& path, std::pair<uint64_t, uint64_t> by) {
  for (const Hold& hold : nodes_[path].holds) {
    if (std::pair(hold.session, hold.handle) == by) continue;
    const bool relies = hold.session != by.first || (features_ & v1::FEATURE_OWN_REMOVALS) != 0;
    const Duration delay = handles_.at({hold.session, hold.handle}).lock_delay + (relies ? trusted_ : 0);
    StartDelay(path, nodes_[path].permits, nodes_[path].mode, hold, delay);
  }
  for (const Wait& wait : nodes_[path].waits) {
    v1::Outcome fate;
    fate.set_code(v1::STALE_HANDLE);
    fate.set_instance(nodes_[path].instance);
    Tell(wait, fate);
    applied_.decisions.push_back({Decision::kHandleInvalid, SessionId(wait.session), HandleId(wait.handle),
                                  RequestSeq(wait.seq), Position(), 0});
  }
  nodes_.erase(path);
}

// The oldest first. The session has no hold and no wait left.
void NaiveModel::TakeOwned(uint64_t session) {
  std::map<uint64_t, std::string> owned;
  for (const auto& [path, node] : nodes_) {
    if (node.owner == session) owned[node.instance] = path;
  }
  for (const auto& [instance, path] : owned) Take(path, {session, 0});
}

}  // namespace bramah::cell
