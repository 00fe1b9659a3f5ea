#include "sim/check/lock/delay_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kIndexMask = (uint64_t{1} << 48) - 1;  // of a position
constexpr uint64_t kKept = 4'096;                         // proposals; an entry is applied long before it is so old

// What a delay asked for at one clock is at least in real time [L6]; a unit less for each of two roundings.
Duration AtLeast(Duration delay, int64_t rho_ppm) {
  const int64_t scale = kMillion + rho_ppm;
  return delay / scale * kMillion + delay % scale * kMillion / scale - 2;
}

}  // namespace

void DelayChecker::Appended(Time at, LogIndex index, Term term) {
  proposed_[{index, term}] = at;
  while (proposed_.size() > kKept) proposed_.erase(proposed_.begin());
}

void DelayChecker::Applied(const CoreEvent& applied, Duration trusted) {
  if (!applied.effect) return;
  const auto proposal = proposed_.find({applied.index, applied.term});
  const Time at = proposal == proposed_.end() ? kNever : proposal->second;
  applied_[applied.index] = at;
  while (applied_.size() > kKept) applied_.erase(applied_.begin());
  // With the nodes that a session owned, too, whoever holds their locks.
  if (Is(applied.command, Fact::kRemovesNode) || Is(applied.command, Fact::kEndsSession)) {
    deleted_ = std::min(deleted_, at);
    deleter_ = applied.session;
    trusted_ = trusted;
  }
  if (Is(applied.command, Fact::kRemovesNode)) return Left(applied.session, applied.handle);
  switch (applied.command) {
    case v1::RELEASE:
    case v1::CLOSE:
      return Left(applied.session, applied.handle);
    case v1::POISON:
      return Lost(applied.session, applied.handle, at, /*knowingly=*/true);
    case v1::END_SESSION:
    case v1::EXPIRE_SESSION: {
      const bool asked = applied.command == v1::END_SESSION && applied.reason == v1::END_CLOSED;
      Lost(applied.session, HandleId(), asked ? kNever : at, /*knowingly=*/applied.command == v1::END_SESSION);
      believed_.erase(believed_.lower_bound({applied.session, HandleId(), Position()}),
                      believed_.lower_bound({SessionId(applied.session.value() + 1), HandleId(), Position()}));
      return;
    }
    default:
      return;
  }
}

void DelayChecker::Left(SessionId session, HandleId handle) {
  for (auto& [path, lock] : locks_) {
    std::erase_if(lock.holders, [&](const cell::HolderView& h) { return h.session == session && h.handle == handle; });
  }
}

// No handle: all of the session. kNever: it ended without any loss. `knowingly`: its client asked for that.
void DelayChecker::Lost(SessionId session, HandleId handle, Time at, bool knowingly) {
  const auto goes = [&](const cell::HolderView& h) { return h.session == session && (!handle || h.handle == handle); };
  for (auto& [path, lock] : locks_) {
    for (const cell::HolderView& holder : lock.holders) {
      const bool known = knowingly || believed_.contains({session, holder.handle, lock.generation});
      if (goes(holder) && known && at != kNever) Close(lock, holder, at);
    }
    std::erase_if(lock.holders, goes);
  }
}

void DelayChecker::Look(Time at, const std::vector<cell::LockView>& locks) {
  LoseDeleted(locks);
  for (auto& [path, lock] : locks_) lock.holders.clear();
  for (const cell::LockView& now : locks) {
    DelayedLock& lock = locks_[{now.path, now.permit}];
    if (now.generation > lock.generation) CheckGrants(at, now);
    lock.instance = now.instance;
    lock.generation = now.generation;
    lock.mode = now.mode;
    lock.holders = now.holders;
  }
}

void DelayChecker::LookAtPending(Time at, Time now, const lock::Delays& delays) {
  if (delays.table() == pending_) return;
  for (const auto& [path, before] : std::exchange(pending_, delays.table())) {
    const lock::Delay after = delays.At(path);
    const auto is_kept = [&](const lock::LostPermit& lost) {
      const auto covers = [&lost](const auto& kept) { return kept.permit == lost.permit && kept.until >= lost.until; };
      return lost.until <= now || std::any_of(after.lost.begin(), after.lost.end(), covers);
    };
    const bool permits_kept = std::all_of(before.lost.begin(), before.lost.end(), is_kept);
    if (permits_kept && before.exclusive <= std::max(now, after.exclusive)) continue;
    reporter_->Report("lock.delay/pending", at, absl::StrCat("a pending lock-delay of ", path, " has become shorter"));
  }
}

// Whoever held and did nothing to end that, and does not hold now, lost the lock with its node.
void DelayChecker::LoseDeleted(const std::vector<cell::LockView>& locks) {
  const Time at = std::exchange(deleted_, kNever);
  if (at == kNever) return;
  for (auto& [path, lock] : locks_) {
    const auto same = [p = &path, l = &lock](const cell::LockView& now) {
      return now.path == p->first && now.permit == p->second && now.instance == l->instance;
    };
    if (std::any_of(locks.begin(), locks.end(), same)) continue;
    for (const cell::HolderView& holder : lock.holders) Close(lock, holder, at, holder.session == deleter_ ? 0 : trusted_);
  }
}

void DelayChecker::Close(DelayedLock& lock, const cell::HolderView& holder, Time at, Duration trusted) const {
  if (holder.lock_delay == 0) return;
  LostHold& loss = lock.mode == v1::EXCLUSIVE ? lock.exclusive : lock.shared;
  const Time until = at + AtLeast(trusted + holder.lock_delay, rho_ppm_);
  if (until > loss.until) loss = {at, until};
}

void DelayChecker::CheckGrants(Time at, const cell::LockView& lock) {
  for (const cell::HolderView& holder : lock.holders) {
    if (holder.lock_delay <= 60 * kSecond) continue;
    reporter_->Report("cause.limit", at, absl::StrCat(lock.path, " is held with a lock-delay of ", TimeText(holder.lock_delay)));
  }
  const auto first = locks_.lower_bound({lock.path, 0});
  for (auto it = first; it != locks_.end() && it->first.first == lock.path; ++it) {
    const bool own = it->first.second == lock.permit || lock.mode == v1::SHARED;
    if (own) CheckGrant(at, lock, it->second.exclusive);
    if (lock.mode == v1::EXCLUSIVE) CheckGrant(at, lock, it->second.shared);
  }
}

void DelayChecker::CheckGrant(Time at, const cell::LockView& lock, const LostHold& loss) {
  const auto granted = applied_.find(LogIndex(lock.generation.value() & kIndexMask));
  if (loss.until == 0) return;
  if (granted == applied_.end()) return reporter_->NotJudged("lock.delay", "the time of the grant is unknown");
  reporter_->Judged("lock.delay");
  if (granted->second >= loss.until) return;
  reporter_->Report("lock.delay", at,
                    absl::StrCat("the lock on ", lock.path, " was granted by an entry proposed ",
                                 TimeText(granted->second - loss.at), " after the one that lost it, ",
                                 TimeText(loss.until - granted->second), " before its lock-delay expired"),
                    {}, {{loss.at, Subject::Cell(), "begins a lock-delay until " + TimeText(loss.until), lock.path}});
}

}  // namespace bramah::sim
