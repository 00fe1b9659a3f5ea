// Deadlines: when the master may expire each ZooKeeper session. A deadline is never earlier than the client believes [L9].
#ifndef BRAMAH_CORE_ZK_DEADLINES_H_
#define BRAMAH_CORE_ZK_DEADLINES_H_

#include <algorithm>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/admission/overload.h"
#include "core/base/ids.h"
#include "core/base/time.h"

namespace bramah::zk {

// For so long a session outlasts the bytes that a master sends it: its client's two thirds, and a sixth for their way.
constexpr Duration PromiseOf(Duration timeout) { return timeout - timeout / 6; }

class Deadlines {
 public:
  // The session ends no sooner than `at`, and than `timeout` after each later Extend. A deadline is never lowered.
  void Begin(SessionId session, Duration timeout, Time at) {
    const auto [known, is_new] = sessions_.insert({session, {timeout, at}});
    known->second.timeout = timeout;
    known->second.Earn(at);
    if (is_new) queue_.insert({at, session});
  }
  // Does nothing for a session that has lapsed or ended. `least`: counts instead of a shorter timeout.
  void Extend(SessionId session, Time now, Duration least = 0) {
    const auto found = sessions_.find(session);
    if (found != sessions_.end()) found->second.Earn(now + std::max(least, found->second.timeout));
  }
  void ExtendTo(SessionId session, Time at) {
    const auto found = sessions_.find(session);
    if (found != sessions_.end()) found->second.Earn(at);
  }
  // Gives every session a whole timeout, unless it is evicted.
  void ExtendAll(Time now) {
    for (auto& [session, deadline] : sessions_) {
      if (!deadline.evicted) deadline.Earn(now + deadline.timeout);
    }
  }
  // An operator has ended the session, so nothing postpones its expiry.
  void Evict(SessionId session) {
    const auto found = sessions_.find(session);
    if (found == sessions_.end()) return;
    found->second.evicted = true;
    queue_.insert({found->second.at, session});
  }
  void End(SessionId session) { sessions_.erase(session); }

  // Removes and returns a session whose deadline has passed, and its postponement too [L13]; none if there is none.
  SessionId TakeLapsed(Time now, const admission::Overload& overload) {
    while (next() <= now) {
      const SessionId session = queue_.begin()->second;
      queue_.erase(queue_.begin());
      Time at = Of(session);
      if (at <= now && !sessions_.at(session).evicted)
        at = overload.Postponed(at, sessions_.at(session).timeout, admission::Scope::kZooKeeper);
      if (at <= now) {
        End(session);
        return session;
      }
      if (at != kNever) queue_.insert({at, session});
    }
    return SessionId();
  }
  // No deadline passes before this.
  Time next() const { return queue_.empty() ? kNever : queue_.begin()->first; }
  // kNever if the session has lapsed or ended.
  Time Of(SessionId session) const {
    const auto found = sessions_.find(session);
    return found == sessions_.end() ? kNever : found->second.at;
  }

 private:
  struct Deadline {
    Duration timeout = 0;
    Time at = 0;
    bool evicted = false;

    void Earn(Time until) { at = std::max(at, until); }
  };

  absl::btree_map<SessionId, Deadline> sessions_;
  absl::btree_set<std::pair<Time, SessionId>> queue_;  // Extend leaves it alone, so an entry may come out early
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_DEADLINES_H_
