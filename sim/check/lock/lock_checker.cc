#include "sim/check/lock/lock_checker.h"

#include <algorithm>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "core/api/sequencer.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

bool LockChecker::MayChangeLocks(const CoreEvent& change) {
  const v1::CommandKind kind = change.command;
  return change.effect && (Is(kind, Fact::kEndsSession) || Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kEndsHandle) ||
                           kind == v1::ACQUIRE || kind == v1::RELEASE || kind == v1::EXPIRE_LOCK_DELAYS ||
                           (kind == v1::OPEN && change.generation));
}

void LockChecker::CheckLocks(Time at, ReplicaId replica, const std::vector<cell::LockView>& locks, const cell::Cell* cell) {
  reporter_->Judged("lock.mutual_exclusion", locks.size());
  const cell::LockView* previous = nullptr;
  for (const cell::LockView& lock : locks) {
    const auto report = [&](const std::string& what) {
      reporter_->Report(
          "lock.mutual_exclusion", at,
          absl::StrCat("at r", replica.value(), " the lock on ", lock.path, " is ", v1::LockMode_Name(lock.mode), " and ", what));
    };
    if (lock.mode == v1::EXCLUSIVE ? lock.holders.size() != 1 : (lock.mode == v1::FREE) != lock.holders.empty()) {
      report(absl::StrCat("has ", lock.holders.size(), " holders"));
    }
    if (lock.permit >= std::max(lock.permits, 1u)) report(absl::StrCat("has no permit ", lock.permit));
    const bool again = previous != nullptr && previous->path == lock.path && previous->permit >= lock.permit;
    if (again) report(absl::StrCat("has permit ", lock.permit, " held twice"));
    previous = &lock;
    for (const cell::HolderView& holder : lock.holders) {
      if (cell == nullptr || cell->HasSession(holder.session)) continue;
      report(absl::StrCat("is held by session ", holder.session.value(), ", which does not exist"));
    }
    if (lock.mode != v1::FREE) CheckGeneration(at, replica, lock);
  }
}

void LockChecker::BeforeChange(Time at, const CoreEvent& change, const v1::Command& command, const cell::Cell& cell) {
  const lock::Node* const node = change.command == v1::DELETE_FREE_AT ? cell.tree().Find(change.instance) : nullptr;
  if (node == nullptr || !change.effect) return;
  reporter_->Judged("lock.removal");
  const auto& holders = node->lock.holders();
  for (const auto& [owner, hold] : holders) {
    const auto names_only_this_hold = [&](const v1::Command& guard) {
      const Sequencer fence = ParseSequencer(guard.sequencer()).value_or(Sequencer());
      const auto fits = [&fence](const lock::Hold& of) { return of.generation == fence.generation && of.permit == fence.permit; };
      return fence.instance == node->instance && fits(hold) && std::ranges::count_if(holders | std::views::values, fits) == 1;
    };
    if (owner.session == change.session || std::ranges::any_of(command.guards(), names_only_this_hold)) continue;
    reporter_->Report("lock.removal", at,
                      absl::StrCat("session ", change.session.value(), " removes ", std::string(node->path.view()),
                                   " without force, although session ", owner.session.value(), " holds its lock"));
  }
}

void LockChecker::CheckGeneration(Time at, ReplicaId replica, const cell::LockView& lock) {
  Period& last = periods_[{lock.path, lock.permit}];
  const auto report = [&](const std::string& what) {
    const Witness grant{last.since, Subject::Cell(), absl::StrCat("grants generation ", last.generation.value()), lock.path};
    reporter_->Report(
        "lock.generation", at,
        absl::StrCat("at r", replica.value(), " the lock on ", lock.path, " has generation ", lock.generation.value(), what),
        {}, WitnessIf(last.generation != Position(), grant));
  };
  reporter_->Judged("lock.generation");
  if (lock.generation < last.generation) report(absl::StrCat(" after ", last.generation.value()));
  if (!lock.generation) report(" while it is held");
  const bool exclusive = lock.mode == v1::EXCLUSIVE || last.mode == v1::EXCLUSIVE;
  if (lock.generation == last.generation && exclusive && lock.holders != last.holders) report(" for two different acquisitions");
  last = {lock.generation, lock.mode, lock.holders, lock.generation == last.generation ? last.since : at};
}

}  // namespace bramah::sim
