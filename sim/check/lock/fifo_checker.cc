#include "sim/check/lock/fifo_checker.h"

#include <iterator>
#include <optional>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/check/data/acl_checker.h"

namespace bramah::sim {

void FifoChecker::Applied(Time at, const CoreEvent& applied) {
  if (!applied.effect) return;
  const Key key{applied.session, applied.handle};
  if (Is(applied.command, Fact::kEndsSession) || Is(applied.command, Fact::kRemovesNode)) deleted_ = true;
  if (Is(applied.command, Fact::kEndsSession)) Ended(applied.session);
  switch (applied.command) {
    case v1::OPEN:
      if (applied.generation) arrived_.try_emplace({applied.session, applied.seq}, applied.index);
      return;
    case v1::ACQUIRE:
      arrived_.try_emplace({applied.session, applied.seq}, applied.index);
      if (applied.code == v1::QUEUED) waiting_.try_emplace(key, Waiter{applied.index, applied.seq, Position(), at});
      return;
    case v1::RELEASE:
    case v1::CLOSE:
    case v1::POISON:
      waiting_.erase(key);
      return;
    default:
      return;
  }
}

void FifoChecker::Ended(SessionId session) {
  waiting_.erase(waiting_.lower_bound({session, HandleId()}), waiting_.lower_bound({session.Next(), HandleId()}));
}

void FifoChecker::Look(Time at, const cell::Cell& cell, const std::vector<cell::LockView>& locks) {
  LookUp(cell);
  for (const cell::LockView& lock : locks) {
    for (const cell::HolderView& holder : lock.holders) {
      const auto waited = waiting_.find({holder.session, holder.handle});
      if (waited != waiting_.end() && waited->second.seq == holder.seq) waiting_.erase(waited);
    }
  }
  if (waiting_.empty()) return;
  for (const cell::LockView& lock : locks) CheckLock(at, lock);
}

// Waiters go with their node, and with their right.
void FifoChecker::LookUp(const cell::Cell& cell) {
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    Waiter& waiter = at->second;
    if (waiter.instance && AclChecker::HasLostWrite(cell, at->first.first, waiter.instance)) {
      at = waiting_.erase(at);
      continue;
    }
    if (waiter.instance && !deleted_) {
      ++at;
      continue;
    }
    const std::optional<cell::AccessView> access = cell.AccessOf(at->first.first, at->first.second);
    if (access.has_value()) waiter.instance = access->handle.instance;
    at = access.has_value() ? std::next(at) : waiting_.erase(at);
  }
  deleted_ = false;
}

void FifoChecker::CheckLock(Time at, const cell::LockView& lock) const {
  // The next change of the lock would grant it, and so hide the delay.
  if (lock.mode == v1::SHARED && !lock.waiters.empty() && lock.waiters.front().mode == v1::SHARED) {
    reporter_->Report("lock.fifo", at, absl::StrCat("the first waiter for ", lock.path, " could share it with its holders"));
  }
  for (const cell::HolderView& holder : lock.holders) {
    const auto arrived = arrived_.find({holder.session, holder.seq});
    if (arrived == arrived_.end()) {
      reporter_->NotJudged("lock.fifo", "the holder's Acquire was never seen");
      continue;
    }
    reporter_->Judged("lock.fifo");
    for (const auto& [key, waiter] : waiting_) {
      if (waiter.instance != lock.instance || waiter.since > arrived->second) continue;
      reporter_->Report("lock.fifo", at,
                        absl::StrCat("the lock on ", lock.path, " is held by session ", holder.session.value(),
                                     ", whose Acquire came with entry ", arrived->second.value(), ", while session ",
                                     key.first.value(), " has been waiting since entry ", waiter.since.value()),
                        {}, {{waiter.queued_at, Subject::Cell(), absl::StrCat("queues session ", key.first.value()), lock.path}});
    }
  }
}

}  // namespace bramah::sim
