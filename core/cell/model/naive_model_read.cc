// Questions to the model: reads, sequencers, and what tests compare after every command.
#include <algorithm>
#include <map>

#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "core/base/hash.h"
#include "core/cell/model/naive_model.h"

namespace bramah::cell {

MacKey NaiveModel::SecretAt(uint64_t position) const {
  MacKey found = secrets_.empty() ? MacKey() : secrets_.front().second;
  for (const auto& [since, secret] : secrets_) {
    if (since < position) found = secret;
  }
  return found;
}

std::optional<Sequencer> NaiveModel::Verify(const std::string& text) const {
  const auto said = ParseSequencer(text);
  return said ? VerifySequencer(text, SecretAt(said->generation.value())) : std::nullopt;
}

// A sequencer is good while the very period of being held goes on that it speaks of.
v1::Code NaiveModel::Judge(const std::string& sequencer) const {
  if (sequencer.empty()) return v1::OK;
  const auto said = Verify(sequencer);
  if (!said) return v1::BAD_SEQUENCER;
  const auto node = nodes_.find(said->path);
  const bool same = node != nodes_.end() && node->second.instance == said->instance.value() && !node->second.holds.empty() &&
                    node->second.mode == said->mode;
  const auto is_it = [&](const Hold& hold) {
    return hold.generation == said->generation.value() && hold.permit == said->permit;
  };
  const bool held = same && std::any_of(node->second.holds.begin(), node->second.holds.end(), is_it);
  return held ? v1::OK : v1::SEQUENCER_INVALID;
}

size_t NaiveModel::ClosedRuns(uint64_t session) const {
  size_t runs = 0;
  for (size_t i = 0; i < spent_.size(); ++i) {
    const bool goes_on = i > 0 && spent_[i - 1] == std::pair(session, spent_[i].second - 1);
    runs += spent_[i].first == session && !goes_on ? 1 : 0;
  }
  return runs;
}

v1::Outcome NaiveModel::Read(const v1::Command& command) const {
  v1::Outcome outcome;
  outcome.set_handle(command.handle());
  const auto fail = [&](v1::Code code) {
    outcome.set_code(code);
    return outcome;
  };
  if (sessions_.find(command.session()) == sessions_.end()) return fail(v1::SESSION_EXPIRED);
  if (command.kind() == v1::CHECK_SEQUENCER) {
    const auto said = Verify(command.sequencer());
    if (!said) return fail(v1::BAD_SEQUENCER);
    outcome.set_instance(said->instance.value());
    outcome.set_lock_generation(said->generation.value());
    outcome.set_lock_mode(said->mode);
    outcome.set_permit(said->permit);
    if (command.mode() != v1::FREE && command.mode() != said->mode) return fail(v1::SEQUENCER_INVALID);
    return fail(Judge(command.sequencer()));
  }
  if (command.kind() == v1::GET_LOCKS) {
    if ((features_ & v1::FEATURE_READS) == 0) return fail(v1::UNSUPPORTED);
    ListLocks(command, outcome);
    return outcome;
  }
  if (command.kind() >= v1::GET_CONTENTS_AT && command.kind() <= v1::READ_DIR_AT) {
    if ((features_ & v1::FEATURE_READS) == 0) return fail(v1::UNSUPPORTED);
    if (!IsCellPath(command.path())) return fail(FaultOfPath(command.path()));
    if (nodes_.count(command.path()) == 0) {
      const auto parent = nodes_.find(std::string(ParentPath(command.path())));
      return fail(parent != nodes_.end() && !parent->second.directory ? v1::NOT_A_DIRECTORY : v1::NOT_FOUND);
    }
    const std::string& acl = nodes_.at(command.path()).acl_read;
    if (!May(command.session(), acl)) return fail(v1::PERMISSION_DENIED);
    if (acl != "everyone" && acl != "nobody" && nodes_.contains("/acl/" + acl))
      outcome.set_acl_file(nodes_.at("/acl/" + acl).instance);
    v1::Command through_handle = command;
    through_handle.set_kind(command.kind() == v1::GET_CONTENTS_AT ? v1::GET_CONTENTS
                            : command.kind() == v1::GET_STAT_AT   ? v1::GET_STAT
                                                                  : v1::READ_DIR);
    Answer(through_handle, command.path(), outcome);
    return outcome;
  }
  const Handle* handle = FindNamed(command);
  if (handle == nullptr) return fail(v1::BAD_HANDLE);
  const std::string* path = PathOf(handle->instance);
  if (path == nullptr) return fail(v1::STALE_HANDLE);
  if (const v1::Code code = Judge(command.sequencer()); code != v1::OK) return fail(code);
  const Node& node = nodes_.at(*path);
  if (command.kind() == v1::GET_SEQUENCER) {
    for (const Hold& hold : node.holds) {
      if (hold.session != command.session() || hold.handle != command.handle()) continue;
      if (secrets_.empty()) return fail(v1::UNAVAILABLE);
      outcome.set_instance(node.instance);
      outcome.set_lock_generation(hold.generation);
      outcome.set_permit(hold.permit);
      outcome.set_lock_mode(node.mode);
      outcome.set_sequencer(FormatSequencer(
          {name_, *path, Position(node.instance), node.mode, Position(hold.generation), hold.permit}, SecretAt(hold.generation)));
      return outcome;
    }
    return fail(v1::LOCK_NOT_HELD);
  }
  if (!handle->readable || !MayStill(command.session(), node.acl_read)) return fail(v1::PERMISSION_DENIED);
  if (node.acl_read != "everyone" && node.acl_read != "nobody" && nodes_.contains("/acl/" + node.acl_read))
    outcome.set_acl_file(nodes_.at("/acl/" + node.acl_read).instance);
  Answer(command, *path, outcome);
  return outcome;
}

void NaiveModel::Answer(const v1::Command& command, const std::string& path, v1::Outcome& outcome) const {
  const Node& node = nodes_.at(path);
  if (command.kind() == v1::GET_CONTENTS && node.directory && !node.both) return outcome.set_code(v1::IS_A_DIRECTORY);
  if (command.kind() == v1::READ_DIR && !node.directory) return outcome.set_code(v1::NOT_A_DIRECTORY);
  if (command.kind() == v1::GET_CONTENTS) outcome.set_contents(node.contents);
  std::map<std::string, const Node*> children;
  for (const auto& [other, child] : nodes_) {
    if (IsChild(other, path)) children[other.substr(other.rfind('/') + 1)] = &child;
  }
  v1::Outcome listing;  // of the names alone
  for (const auto& [name, child] : children) {
    if (command.kind() != v1::READ_DIR || name <= command.after()) continue;
    v1::ChildStat& stat = *listing.add_children();
    stat.set_name(name);
    stat.set_directory(child->directory);
    stat.set_ephemeral(child->ephemeral);
    stat.set_content_length(child->contents.size());
    stat.set_content_generation(child->content_generation);
    stat.set_instance(child->instance);
    if (command.with_stat()) stat.set_acl_read(child->acl_read);
    if (command.with_stat() && child->acl_read == node.acl_read) stat.set_checksum(Hash64(child->contents));
    const bool fits = command.page_bytes() == 0 || listing.ByteSizeLong() <= command.page_bytes();
    if (!fits && listing.children_size() > 1) {
      outcome.set_more(true);
      break;
    }
    *outcome.mutable_children() = listing.children();
  }
  outcome.set_directory(node.directory);
  outcome.set_ephemeral(node.ephemeral);
  outcome.set_both(node.both);
  outcome.set_owner(node.owner);
  outcome.set_instance(node.instance);
  outcome.set_permits(node.permits);
  if (command.kind() == v1::READ_DIR) {
    outcome.set_child_count(children.size());
    outcome.set_children_changed(node.children_changed);
    outcome.set_children_made(node.children_made);
    return;
  }
  outcome.set_content_generation(node.content_generation);
  outcome.set_checksum(Hash64(node.contents));
  outcome.set_content_length(node.contents.size());
  outcome.set_content_changed(node.content_changed);
  outcome.set_changed_at_ns(node.changed_at);
  if (command.kind() == v1::GET_CONTENTS && !command.with_stat()) return;
  outcome.set_lock_generation(node.lock_generation);
  outcome.set_acl_generation(node.acl_generation);
  outcome.set_acl_read(node.acl_read);
  outcome.set_acl_write(node.acl_write);
  outcome.set_acl_change(node.acl_change);
  outcome.set_child_count(children.size());
  outcome.set_children_changed(node.children_changed);
  outcome.set_children_made(node.children_made);
  outcome.set_lock_mode(node.mode);
  outcome.set_lock_holders(static_cast<uint32_t>(node.holds.size()));
  outcome.set_lock_waiters(static_cast<uint32_t>(node.waits.size()));
}

// A lock-delay whose node is gone has the ACL of the nearest directory. All fit on one page.
void NaiveModel::ListLocks(const v1::Command& command, v1::Outcome& outcome) const {
  std::set<std::string> paths;
  for (const LockView& lock : HeldLocks()) paths.insert(lock.path);
  for (const DelayView& delay : Delays()) paths.insert(delay.path);
  for (const std::string& path : paths) {
    std::string nearest = path;
    while (!nodes_.contains(nearest)) nearest = ParentOf(nearest);
    const bool asked = command.path() == "/" || (path + "/").starts_with(command.path() + "/");
    if (asked && May(command.session(), nodes_.at(nearest).acl_read)) DescribeLock(path, *outcome.add_locks());
  }
}

void NaiveModel::DescribeLock(const std::string& path, v1::LockStatus& status) const {
  status.set_path(path);
  Time until = std::max(time_, no_writers_.contains(path) ? no_writers_.at(path) : 0);
  if (closed_.contains(path)) {
    for (const auto& [permit, lost] : closed_.at(path)) until = std::max(until, lost.until);
  }
  status.set_delay_ns(until - time_);
  if (!nodes_.contains(path)) return;
  const Node& node = nodes_.at(path);
  status.set_instance(node.instance);
  status.set_permits(node.permits);
  status.set_holder_count(static_cast<uint32_t>(node.holds.size()));
  status.set_waiter_count(static_cast<uint32_t>(node.waits.size()));
  const auto add = [&](auto& parties, uint64_t session, v1::LockMode mode, Time since, uint64_t generation, uint32_t permit) {
    if (parties.size() == 100) return;
    v1::LockParty& party = *parties.Add();
    party.set_session(session);
    party.set_principal(principals_.at(session));
    party.set_mode(mode);
    if (since != 0) party.set_age_ns(time_ - since);
    party.set_generation(generation);
    party.set_permit(permit);
  };
  for (const Hold& hold : node.holds)
    add(*status.mutable_holders(), hold.session, node.mode, hold.granted_at, hold.generation, hold.permit);
  for (const Wait& wait : node.waits) add(*status.mutable_waiters(), wait.session, wait.mode, wait.asked_at, 0, 0);
}

std::vector<LockView> NaiveModel::HeldLocks() const {
  std::vector<LockView> locks;
  for (const auto& [path, node] : nodes_) {
    // Each permit that is held is shown as a lock of its own.
    std::map<uint32_t, LockView> views;
    for (const Hold& hold : node.holds) {
      const Handle& handle = handles_.at({hold.session, hold.handle});
      LockView& lock = views[hold.permit];
      lock = {path, Position(node.instance), node.mode, Position(hold.generation), node.permits, hold.permit,
              lock.holders, {}};
      lock.holders.push_back({SessionId(hold.session), HandleId(hold.handle), RequestSeq(hold.seq), handle.lock_delay,
                              hold.permit, Position(hold.generation)});
      for (const Wait& wait : node.waits) {
        lock.waiters.push_back(
            {Position(wait.since), SessionId(wait.session), HandleId(wait.handle), RequestSeq(wait.seq), wait.mode});
      }
    }
    for (const auto& [permit, lock] : views) locks.push_back(lock);
  }
  return locks;
}

std::vector<DelayView> NaiveModel::Delays() const {
  std::map<std::string, DelayView> delays;
  for (const auto& [path, permits] : closed_) delays[path].permits = permits;
  for (const auto& [path, until] : no_writers_) delays[path].exclusive = until;
  std::vector<DelayView> views;
  for (auto& [path, view] : delays) {
    view.path = path;
    views.push_back(view);
  }
  return views;
}

std::vector<std::string> NaiveModel::Paths() const {
  std::vector<std::string> paths;
  for (const auto& [path, node] : nodes_) paths.push_back(path);
  return paths;
}

}  // namespace bramah::cell
