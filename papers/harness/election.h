// One election among instances of core/raft with their real storage, after their leader has failed. Disks take no time; the
// delay of a message includes the write that precedes it.
#ifndef BRAMAH_PAPERS_HARNESS_ELECTION_H_
#define BRAMAH_PAPERS_HARNESS_ELECTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "papers/harness/experiment.h"

namespace bramah::papers {

// kPaper: core/raft without pre-vote, the voter's promise and the order of turns.
enum class Variant { kPaper, kBramah };

inline const char* NameOf(Variant variant) { return variant == Variant::kPaper ? "Raft as published" : "Bramah's defaults"; }

struct ElectionSetUp {
  Variant variant = Variant::kPaper;
  int replicas = 5;
  int failed = 1;  // the former leader is one of them; 0: it is no longer a member. REQUIRES: a minority
  // For each survivor, how many entries its log has beyond the common ones; missing: 0.
  std::vector<int> log_lengths = {};
  Range timeout;        // the heartbeat interval is half of its lower end
  Range request_delay;  // one way
  Range reply_delay;
};

// An election is given up after 4,000 timeouts or after this time, and then counts as lasting this long.
inline constexpr Duration kElectionTimeMax = 600 * kSecond;

// Times count from the last heartbeat of the former leader, which all survivors receive at once.
struct Election {
  Duration won = kElectionTimeMax;        // a candidate has a majority
  Duration announced = kElectionTimeMax;  // another survivor has accepted a heartbeat of a new leader
  uint64_t terms = 0;                     // that were begun, the winner's included
};

// The name of a curve of durations in milliseconds, with a warning if some of its elections were given up.
std::string CurveName(const std::string& name, const std::vector<double>& sample);

// Runs `trials` elections, or fewer: it stops after one that was given up. The same arguments give the same results.
std::vector<Election> RunElections(const ElectionSetUp& set_up, uint64_t seed, int trials);

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_HARNESS_ELECTION_H_
