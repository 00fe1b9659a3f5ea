#include "sim/check/lock/certainty_checker.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {

void CertaintyChecker::Applied(const CoreEvent& applied) {
  const bool of_handle = applied.command == v1::RELEASE || Is(applied.command, Fact::kEndsHandle);
  const bool of_session = applied.command == v1::END_SESSION;
  if (!applied.effect || (!of_handle && !of_session)) return;
  std::erase_if(promises_, [&](const auto& each) {
    return std::get<1>(each.first) == applied.session && (of_session || std::get<2>(each.first) == applied.handle);
  });
}

void CertaintyChecker::Removed(SessionId session, const std::string& path) {
  promises_.erase(promises_.lower_bound({path, session, HandleId()}), promises_.lower_bound({path, session.Next(), HandleId()}));
}

void CertaintyChecker::Stopped(uint32_t client) {
  std::erase_if(promises_, [client](const auto& each) { return each.second.client == client; });
}

void CertaintyChecker::Look(uint32_t incarnation, const std::vector<cell::LockView>& locks) {
  incarnation_ = incarnation;
  holders_.clear();
  for (const cell::LockView& lock : locks) {
    for (const cell::HolderView& holder : lock.holders) holders_.emplace_back(holder.session, holder.handle);
  }
}

void CertaintyChecker::CheckHeld(Time at, uint32_t client, SessionId session, const client::HeldLock& lock) const {
  if (incarnation_.has_value() && IncarnationOf(session) != *incarnation_) {
    return reporter_->NotJudged("lock.certainty", "the session's cell was replaced");
  }
  reporter_->Judged("lock.certainty");
  if (std::ranges::count(holders_, std::pair(session, client::AtMaster(lock.handle))) > 0) return;
  reporter_->Report("lock.certainty", at, absl::StrCat("c", client, " is certain of ", lock.path, ", which it does not hold"),
                    {Subject::Client(client)});
}

void CertaintyChecker::AfterStep(Time at, uint32_t client, const client::ClientView& view) {
  if (view.state != client::SessionState::kActive || view.held == nullptr || view.held->empty()) return;
  const LocalClock& unadjusted = unadjusted_[client - 1];
  const Time end = unadjusted.ToReal(unadjusted.ToLocal(at) + view.lease_end - clocks_[client - 1].ToLocal(at));
  // After a pause, a step of the process's ZooKeeper client may come before the library has looked at its clock.
  if (end <= at) return;
  for (const client::HeldLock& lock : *view.held) {
    const Promise promise{client, lock.mode, lock.permit, end, at};
    const bool is_new = promises_.insert_or_assign({lock.path, view.session, client::AtMaster(lock.handle)}, promise).second;
    if (is_new) Check(at, client, view.session, lock);
    CheckHeld(at, client, view.session, lock);
  }
}

void CertaintyChecker::Check(Time at, uint32_t client, SessionId session, const client::HeldLock& lock) {
  reporter_->Judged("lock.certainty");
  auto other = promises_.lower_bound({lock.path, SessionId(), HandleId()});
  while (other != promises_.end() && std::get<0>(other->first) == lock.path) {
    const Promise& promise = other->second;
    const Time end = promise.end;
    const bool beside = promise.mode == lock.mode && (lock.mode == v1::SHARED || promise.permit != lock.permit);
    if (end > at && !beside && std::get<1>(other->first) != session) {
      reporter_->Report(
          "lock.certainty", at,
          absl::StrCat("c", client, " holds ", lock.path, ", which is guaranteed to c", promise.client, " for another ",
                       TimeText(end - at)),
          {Subject::Client(client), Subject::Client(promise.client)},
          {{promise.made, Subject::Client(promise.client), "is certain of its lock until " + TimeText(end), lock.path}});
    }
    if (end <= at) {
      other = promises_.erase(other);
    } else {
      ++other;
    }
  }
}

}  // namespace bramah::sim
