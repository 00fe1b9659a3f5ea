// WriteShares: how much of what may be under way at once each session takes, in commands and in bytes.
//
// No session has more under way than is left for all others. So whoever takes much leaves much, and however many greedy ones there
// are, somebody who has nothing under way finds room: k of them that take all they can leave one part in k + 1 free.
#ifndef BRAMAH_CORE_REPLICA_MASTER_WRITE_SHARES_H_
#define BRAMAH_CORE_REPLICA_MASTER_WRITE_SHARES_H_

#include <algorithm>
#include <cstdint>

#include "absl/container/btree_map.h"
#include "core/base/check.h"
#include "core/base/ids.h"

namespace bramah::replica {

class WriteShares {
 public:
  // `each_max`: commands of one session, whatever is free. `bytes_max`: of all commands together.
  WriteShares(uint32_t each_max, uint64_t bytes_max) : each_max_(each_max), bytes_max_(bytes_max) {}

  // Whether the session may begin one more command of so many bytes while `places` more commands could be under way.
  bool Admits(SessionId session, uint64_t bytes, uint64_t places) const {
    const auto at = shares_.find(session);
    const Share share = at == shares_.end() ? Share() : at->second;
    const uint64_t bytes_left = bytes_max_ - std::min(bytes_, bytes_max_);
    return share.commands < std::min<uint64_t>(each_max_, places) && share.bytes + bytes <= bytes_left;
  }
  void Begin(SessionId session, uint64_t bytes) {
    Share& share = shares_[session];
    ++share.commands;
    share.bytes += bytes;
    bytes_ += bytes;
  }
  uint64_t bytes() const { return bytes_; }
  // REQUIRES: Begin was called with the same.
  void End(SessionId session, uint64_t bytes) {
    const auto at = shares_.find(session);
    BRAMAH_CHECK(at != shares_.end() && at->second.bytes >= bytes);
    at->second.bytes -= bytes;
    bytes_ -= bytes;
    if (--at->second.commands == 0) shares_.erase(at);
  }

 private:
  struct Share {
    uint64_t commands = 0;
    uint64_t bytes = 0;
  };

  uint32_t each_max_;
  uint64_t bytes_max_;
  uint64_t bytes_ = 0;
  absl::btree_map<SessionId, Share> shares_;  // of those who have something under way
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_WRITE_SHARES_H_
