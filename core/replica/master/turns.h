// Turns: commands that wait for the log. Those of one session stay in their order, and sessions take turns. Sessions whose next
// command is large have a line of their own, so that small commands, such as those of locks, can pass while large ones wait.
#ifndef BRAMAH_CORE_REPLICA_MASTER_TURNS_H_
#define BRAMAH_CORE_REPLICA_MASTER_TURNS_H_

#include <cstddef>
#include <deque>
#include <list>
#include <utility>

#include "absl/container/btree_map.h"
#include "core/base/check.h"
#include "core/base/ids.h"

namespace bramah::replica {

template <class Command>
class Turns {
 public:
  size_t size() const { return size_; }
  bool Has(SessionId session) const { return size_ > 0 && queues_.contains(session); }
  // Whether a session waits in that line.
  bool HasNext(bool large) const { return !(large ? large_ : small_).empty(); }

  void Push(SessionId session, bool large, Command&& command) {
    std::list<Waiting>& queue = queues_[session];
    if (queue.empty()) Line(large).push_back(session);
    queue.push_back({large, std::move(command)});
    ++size_;
  }
  // REQUIRES: HasNext(large).
  Command Pop(bool large) {
    BRAMAH_CHECK(HasNext(large));
    const auto queue = queues_.find(Line(large).front());
    Line(large).pop_front();
    Command command = std::move(queue->second.front().command);
    queue->second.pop_front();
    --size_;
    if (queue->second.empty()) {
      queues_.erase(queue);
    } else {
      Line(queue->second.front().large).push_back(queue->first);
    }
    return command;
  }

 private:
  struct Waiting {
    bool large = false;
    Command command;
  };

  std::deque<SessionId>& Line(bool large) { return large ? large_ : small_; }

  absl::btree_map<SessionId, std::list<Waiting>> queues_;  // None is empty, and each session is in one line.
  std::deque<SessionId> small_;
  std::deque<SessionId> large_;
  size_t size_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_TURNS_H_
