#include "sim/run/node_history.h"

#include <algorithm>
#include <utility>

#include "core/client/calls/handle_ids.h"
#include "sim/base/incarnation.h"
#include "sim/check/data/event_delivery.h"

namespace bramah::sim {
namespace {

// Whether the session waits for a lock that it has released through another handle, and keeps until an event says that the lock
// is wanted [C-49]. The checker event.delivery judges how long that takes.
bool AwaitsKeptLock(const cell::CellView& cell, const client::ClientView& client) {
  const auto keeps = [&client](const cell::HolderView& holder) {
    const auto at_master = [](const client::HeldLock& lock) { return client::AtMaster(lock.handle); };
    return holder.session == client.session && std::ranges::count(*client.held, holder.handle, at_master) == 0;
  };
  return std::ranges::any_of(cell.nodes, [&](const cell::NodeView& node) {
    return std::ranges::count(node.lock.waiters, client.session, &cell::WaiterView::session) > 0 &&
           std::ranges::any_of(node.lock.holders, keeps);
  });
}

}  // namespace

std::vector<std::string> NodeHistory::Observe(const cell::Cell& cell, const std::string& author) {
  ++moment_;
  const uint32_t former = std::exchange(incarnation_, IncarnationOf(cell.last()));
  std::vector<std::string> changed;
  const auto add = [&](const std::string& path, NodeState state) {
    std::vector<NodeState>& states = states_.try_emplace(path, never_).first->second;
    states.back().to = state.from = moment_;
    state.author = author;
    state.restored = former != incarnation_;
    states.push_back(std::move(state));
    changed.push_back(path);
  };
  v1::Command question;
  question.set_kind(v1::GET_CONTENTS);
  v1::Outcome read;
  const cell::CellView before = std::exchange(present_, cell.View());
  std::vector<const std::string*> removed;
  auto old = before.nodes.begin();
  for (const cell::NodeView& node : present_.nodes) {
    for (; old != before.nodes.end() && old->path < node.path; ++old) removed.push_back(&old->path);
    const bool existed = old != before.nodes.end() && old->path == node.path;
    const bool unchanged = existed && *old == node;
    if (existed) ++old;
    if (unchanged && former == incarnation_) continue;
    read.clear_contents();
    if (!node.directory) cell.ReadNode(node.instance, question, read);
    const NodeState& last = Now(node.path);
    const bool same = last.instance == node.instance.value() && last.generation == node.content_generation &&
                      last.read_acl == node.acl_read && last.has_children == (node.children > 0) &&
                      last.contents == read.contents();
    if (same) continue;
    if (last.instance == node.instance.value() && last.read_acl != node.acl_read)
      acl_changed_[node.path.substr(0, node.path.find('/', 1))] = moment_;
    add(node.path,
        {node.instance.value(), node.directory, node.children > 0, node.content_generation, read.contents(), node.acl_read});
  }
  for (; old != before.nodes.end(); ++old) removed.push_back(&old->path);
  for (const std::string* const path : removed) add(*path, {});
  return changed;
}

const std::vector<NodeState>& NodeHistory::Of(const std::string& path) const {
  const auto found = states_.find(path);
  return found == states_.end() ? never_ : found->second;
}

std::vector<std::string> NodeHistory::Below(const std::string& directory) const {
  const std::string prefix = directory + "/";
  std::vector<std::string> paths;
  for (auto at = states_.lower_bound(prefix); at != states_.end() && at->first.starts_with(prefix); ++at)
    paths.push_back(at->first);
  return paths;
}

const cell::NodeView& NodeHistory::NodeAt(const std::string& path) const {
  const auto node = std::ranges::find(present_.nodes, path, &cell::NodeView::path);
  return node == present_.nodes.end() ? absent_ : *node;
}

Position NodeHistory::InstanceOf(SessionId session, HandleId handle) const {
  const auto owner = std::ranges::find(present_.sessions, session, &cell::SessionView::session);
  if (owner == present_.sessions.end()) return {};
  const auto open = std::ranges::find(owner->handles, handle, &cell::HandleView::handle);
  return open == owner->handles.end() ? Position() : open->instance;
}

bool NodeHistory::Owes(const client::ClientView& client, size_t unanswered) const {
  if (client.state != client::SessionState::kActive) return client.state == client::SessionState::kJeopardy || unanswered > 0;
  const auto own = std::ranges::find(present_.sessions, client.session, &cell::SessionView::session);
  if (own == present_.sessions.end()) return true;
  // The list also has a Close that was answered in a jeopardy, and is still on its way to the cell.
  const std::vector<client::CallView> calls = client.ListCalls();
  const auto queued = std::min(std::ranges::count_if(own->handles, [](const auto& each) { return bool{each.waits}; }),
                               std::ranges::count(calls, client::CallView::kQueued, &client::CallView::stage));
  return std::max<size_t>({unanswered, client.calls_pending, calls.size()}) > static_cast<size_t>(queued) ||
         FindUntold(present_, client).has_value() || AwaitsKeptLock(present_, client);
}

}  // namespace bramah::sim
