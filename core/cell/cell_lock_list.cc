// GET_LOCKS: who holds which lock, and who waits for it.
#include <algorithm>
#include <string>
#include <string_view>

#include "core/api/path.h"
#include "core/cell/cell.h"

namespace bramah::cell {
namespace {

// Bounds on one page, which has to fit into a frame and to be made in one step.
constexpr size_t kLocksPerPage = 1'000;
constexpr size_t kLockPageBytes = 256 << 10;
constexpr int kPartiesListed = 100;

// The node at `path`, or else the nearest one above it.
const lock::Node& NearestTo(const lock::Tree& tree, std::string_view path) {
  const lock::Node* node = tree.Resolve(path);
  while (node == nullptr) {
    path = ParentPath(path);
    node = tree.Resolve(path);
  }
  return *node;
}

Duration DelayLeft(const lock::Delay& delay, Time now) {
  Time until = delay.exclusive;
  for (const lock::LostPermit& lost : delay.lost) until = std::max(until, lost.until);
  return std::max<Duration>(0, until - now);
}

}  // namespace

// A lock that is waited for is held or delayed, so these two tables name them all.
void Cell::ListLocks(const v1::Command& question, Time now, v1::Outcome& outcome) const {
  const session::Session* const session = sessions_.Find(SessionId(question.session()));
  if (session == nullptr) return outcome.set_code(v1::SESSION_EXPIRED);
  if (!Knows(v1::FEATURE_READS)) return outcome.set_code(v1::UNSUPPORTED);
  if (!IsCellPath(question.path())) return outcome.set_code(FaultOfPath(question.path()));
  const std::string& first = std::max(question.after(), question.path());
  auto locked = tree_.locked().lower_bound(first);
  auto delayed = delays_.table().lower_bound(first);
  size_t bytes = 0;
  while (locked != tree_.locked().end() || delayed != delays_.table().end()) {
    const bool is_locked =
        delayed == delays_.table().end() || (locked != tree_.locked().end() && locked->first <= delayed->first);
    const std::string_view path = is_locked ? locked->first : delayed->first;
    if (is_locked) ++locked;
    if (delayed != delays_.table().end() && delayed->first == path) ++delayed;
    if (!path.starts_with(question.path())) return;
    if (path == question.after() || (path != question.path() && !IsBelow(path, question.path()))) continue;
    if (!Allows(NearestTo(tree_, path).acl->names.read, *session)) continue;
    if (static_cast<size_t>(outcome.locks_size()) == kLocksPerPage || bytes >= kLockPageBytes) return outcome.set_more(true);
    v1::LockStatus& status = *outcome.add_locks();
    DescribeLock(path, now, status);
    bytes += status.ByteSizeLong();
  }
}

LockTotals Cell::TotalsOfLocks() const {
  LockTotals totals;
  for (const lock::Node* const node : Contested()) totals.waiters += node->lock.waiters().size();
  for (const auto& [path, instance] : tree_.locked()) {
    for (const auto& [owner, hold] : tree_.Find(instance)->lock.holders()) {
      if (hold.granted_at != 0) totals.oldest_hold = std::max(totals.oldest_hold, time_ - hold.granted_at);
    }
  }
  return totals;
}

void Cell::DescribeLock(std::string_view path, Time now, v1::LockStatus& status) const {
  status.set_path(std::string(path));
  status.set_delay_ns(DelayLeft(delays_.At(path), now));
  const lock::Node* const node = tree_.Resolve(path);
  if (node == nullptr) return;
  const lock::LockState& lock = node->lock;
  status.set_instance(node->instance.value());
  status.set_permits(lock.permits());
  status.set_holder_count(static_cast<uint32_t>(lock.holders().size()));
  status.set_waiter_count(static_cast<uint32_t>(lock.waiters().size()));
  const auto describe = [&](const lock::Owner& owner, v1::LockMode mode, Time since, v1::LockParty& party) {
    party.set_session(owner.session.value());
    party.set_principal(sessions_.Find(owner.session)->principal());
    party.set_mode(mode);
    if (since != 0) party.set_age_ns(std::max<Duration>(0, now - since));
  };
  for (const auto& [owner, hold] : lock.holders()) {
    if (status.holders_size() == kPartiesListed) break;
    v1::LockParty& holder = *status.add_holders();
    describe(owner, lock.mode(), hold.granted_at, holder);
    holder.set_generation(hold.generation.value());
    holder.set_permit(hold.permit);
  }
  for (const auto& [position, waiter] : lock.waiters()) {
    if (status.waiters_size() == kPartiesListed) break;
    describe(waiter.owner, waiter.mode, waiter.asked_at, *status.add_waiters());
  }
}

}  // namespace bramah::cell
