#include "sim/trace/cell_watch.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/cell/cell.h"
#include "core/client/client.h"

namespace bramah::sim {
namespace {

void AddLockFacts(const cell::LockView& lock, std::set<CellWatch::Fact>& facts) {
  for (const cell::HolderView& holder : lock.holders) {
    facts.insert({CellWatch::Fact::kHolds, lock.path, holder.session, holder.handle, lock.mode == v1::SHARED});
  }
  for (const cell::WaiterView& waiter : lock.waiters) {
    facts.insert({CellWatch::Fact::kWaits, lock.path, waiter.session, waiter.handle, waiter.mode == v1::SHARED});
  }
}

}  // namespace

CellWatch::Changes CellWatch::Stepped(const World& world, ProcessId process, const Node& node) {
  Changes changes;
  if (const client::ClientView* const client = node.client_view()) {
    if (!client->session) return changes;
    const bool is_new_session = owners_.emplace(client->session, process).second;
    if (!is_new_session) return changes;
    changes.begun.push_back({Fact::kLives, "", client->session, HandleId(), false});
    facts_.insert(changes.begun.back());
    return changes;
  }
  const cell::Cell* const cell = world.IsReplica(process) && node.server_view() != nullptr ? node.server_view()->cell : nullptr;
  if (cell == nullptr || cell->last() <= newest_) return changes;
  newest_ = cell->last();
  std::set<Fact> facts = FactsOf(*cell);
  std::set_difference(facts_.rbegin(), facts_.rend(), facts.rbegin(), facts.rend(), std::back_inserter(changes.ended),
                      [](const Fact& a, const Fact& b) { return b < a; });
  std::set_difference(facts.begin(), facts.end(), facts_.begin(), facts_.end(), std::back_inserter(changes.begun));
  facts_ = std::move(facts);
  return changes;
}

std::set<CellWatch::Fact> CellWatch::FactsOf(const cell::Cell& cell) const {
  std::set<Fact> facts;
  for (const SessionId session : cell.Sessions()) {
    if (owners_.contains(session)) facts.insert({Fact::kLives, "", session, HandleId(), false});
  }
  for (const cell::LockView& lock : cell.HeldLocks()) AddLockFacts(lock, facts);
  if (cell.lock_delay_count() == 0) return facts;
  // Only the whole view has the delays, and the waiters of locks that nobody holds.
  const cell::CellView view = cell.View();
  for (const cell::DelayView& delay : view.delays) facts.insert({Fact::kDelayed, delay.path, SessionId(), HandleId(), false});
  for (const cell::NodeView& node : view.nodes) {
    if (node.lock.holders.empty()) AddLockFacts(node.lock, facts);
  }
  return facts;
}

std::optional<ProcessId> CellWatch::OwnerOf(SessionId session) const {
  const auto owner = owners_.find(session);
  return owner == owners_.end() ? std::nullopt : std::optional(owner->second);
}

}  // namespace bramah::sim
