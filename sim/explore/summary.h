// Summary: what the invariants of the search know of a replica, in a few words of memory.
#ifndef BRAMAH_SIM_EXPLORE_SUMMARY_H_
#define BRAMAH_SIM_EXPLORE_SUMMARY_H_

#include <array>
#include <bit>
#include <cstdint>
#include <utility>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"
#include "sim/explore/bounds.h"

namespace bramah::sim::explore {

// The values are those of raft::Role.
enum class Role : uint8_t { kFollower, kCandidate, kLeader };

// The terms of a log from index 1 on, with those that a snapshot covers. At most 15 entries, of terms 1..15.
struct TermLog {
  uint64_t digits = 0;  // hexadecimal, index 1 lowest

  uint32_t size() const { return (static_cast<uint32_t>(std::bit_width(digits)) + 3) / 4; }
  // 0 if there is no such entry.
  uint32_t TermAt(uint64_t index) const { return index == 0 ? 0 : digits >> 4 * (index - 1) & 15; }
  TermLog Prefix(uint64_t length) const { return {digits & ((uint64_t{1} << 4 * length) - 1)}; }
  bool StartsWith(TermLog other) const { return Prefix(other.size()) == other; }
  // The log with the greater one is more up to date [Raft §5.4.1].
  std::pair<uint32_t, uint32_t> End() const { return {TermAt(size()), size()}; }
  void Append(Term term) { digits |= term.value() << 4 * size(); }
  friend bool operator==(TermLog, TermLog) = default;
};

// Sets of replicas, with bit N for replica N. The two differ only in a joint configuration.
struct Voters {
  uint32_t former = 0;
  uint32_t coming = 0;

  static Voters Of(const v1::Configuration& configuration) {
    Voters voters;
    for (const v1::Member& member : configuration.members()) {
      if (member.seat() == v1::SEAT_VOTER || member.seat() == v1::SEAT_LEAVING) voters.former |= 1U << member.id();
      if (member.seat() == v1::SEAT_VOTER || member.seat() == v1::SEAT_JOINING) voters.coming |= 1U << member.id();
    }
    return voters;
  }
  bool IsQuorum(uint32_t set) const {
    return 2 * std::popcount(set & former) > std::popcount(former) && 2 * std::popcount(set & coming) > std::popcount(coming);
  }
  friend bool operator==(Voters, Voters) = default;
};

// Raft's persistent state, in memory or as recovery finds it.
struct Persistent {
  uint32_t term = 0;
  uint32_t vote = 0;
  TermLog log = {};
  uint32_t snapshot = 0;       // its index
  Voters voters = {};          // of the latest configuration in the log
  uint32_t configured_at = 0;  // the index of that, unless the snapshot covers it
  friend bool operator==(const Persistent&, const Persistent&) = default;
};

struct Summary : Persistent {
  Role role = Role::kFollower;
  uint32_t commit = 0;
  std::array<uint8_t, kReplicasMax + 1> match = {};  // of a leader, by id
  Persistent durable = {};                           // after a power loss now

  bool leads() const { return role == Role::kLeader; }
  friend bool operator==(const Summary&, const Summary&) = default;
};

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_SUMMARY_H_
