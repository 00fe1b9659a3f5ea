// ReadIndexQueue: responses that wait for a proof that this replica was still leader after their request arrived [Diss §6.4].
// One majority round proves it for all that arrived before the round began.
#ifndef BRAMAH_CORE_REPLICA_MASTER_READ_INDEX_QUEUE_H_
#define BRAMAH_CORE_REPLICA_MASTER_READ_INDEX_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

struct Waiting {
  enum Kind : uint8_t { kRead, kKeepAlive, kCreate };
  Kind kind = kRead;
  ConnId conn;
  uint64_t id = 0;  // of the Request
  SessionId session;
  Time asked = 0;       // the round starts at or after this instant
  uint64_t round = 0;   // 0: none was started for it yet
  LogIndex read_index;  // kRead: must be applied first
  v1::Command command;  // kRead; kCreate: its nonce
  Time received = 0;    // kCreate
};

class ReadIndexQueue {
 public:
  void Add(Time now, Waiting waiting) {
    waiting.asked = now;
    waiting_.push_back(std::move(waiting));
  }

  // A read that arrived before the master serves. A copy replaces the original; beyond `capacity` the read is dropped.
  void Defer(Waiting read, size_t capacity) {
    for (Waiting& other : waiting_) {
      if (other.kind != Waiting::kRead || other.session != read.session || other.id != read.id) continue;
      other = std::move(read);
      return;
    }
    if (waiting_.size() < capacity) waiting_.push_back(std::move(read));
  }

  // Gives all that lack a round the one that `start()` begins and returns. Until the master serves, reads get none.
  template <class Start>
  void AssignRound(bool serving, const Start& start) {
    uint64_t round = 0;
    for (Waiting& waiting : waiting_) {
      if (waiting.round != 0 || (waiting.kind == Waiting::kRead && !serving)) continue;
      if (round == 0) round = start();
      waiting.round = round;
    }
  }

  // Removes and returns, in order of arrival, those whose round is confirmed and whose read index is applied.
  std::vector<Waiting> TakeProven(uint64_t confirmed_round, LogIndex applied) {
    const auto is_proven = [&](const Waiting& w) {
      return w.round != 0 && w.round <= confirmed_round && w.read_index <= applied;
    };
    std::vector<Waiting> proven;
    for (Waiting& waiting : waiting_) {
      if (is_proven(waiting)) proven.push_back(std::move(waiting));  // moving leaves its numbers as they are
    }
    if (!proven.empty()) std::erase_if(waiting_, is_proven);
    return proven;
  }

  const std::vector<Waiting>& all() const { return waiting_; }

 private:
  std::vector<Waiting> waiting_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_READ_INDEX_QUEUE_H_
