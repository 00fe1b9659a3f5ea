// For how long nobody can write when the master is lost, in each of the ways in which that happens; with the timing of a real cell.
#include <algorithm>
#include <ostream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

// Five replicas, and clients that keep answers and write every 20 ms.
constexpr char kWriters[] = R"(
  version: 1 seed: 1 duration_ns: 4500000000 replicas: 5 clients: 6
  knobs { election_min_ns: 300000000 heartbeat_ns: 50000000 client_cache: true cache_leases: true }
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 1000000 sync_max_ns: 5000000 }
  workload { kind: SET clients: 4 every_ns: 20000000 paths: 4 prefix: "f" bytes: 10 }
  workload { kind: GET clients: 6 every_ns: 100000000 paths: 4 prefix: "f" }
)";
constexpr Time kLossAfter = 1500 * kMillisecond;  // after the first master began to serve

struct Loss {
  const char* name;
  std::vector<std::string> faults;  // of the master
  Duration most;
};
void PrintTo(const Loss& loss, std::ostream* os) { *os << loss.name; }

class Silence : public RunTrace {
 protected:
  // The longest time between two answers that a change was made.
  Duration Longest() const {
    std::vector<Time> changes;
    for (const Told& told : told_) {
      if (told.effect["effect"] != "reply" || told.at < masters_[0].at + kLossAfter - kSecond / 2) continue;
      v1::Outcome outcome;
      EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(told.effect["outcome"].get<std::string>(), &outcome));
      if (outcome.code() == v1::OK && outcome.seq() != 0) changes.push_back(told.at);
    }
    Duration longest = 0;
    for (size_t i = 1; i < changes.size(); ++i) longest = std::max(longest, changes[i] - changes[i - 1]);
    return longest;
  }
};

class SilenceOfLoss : public Silence, public testing::WithParamInterface<Loss> {};

TEST_P(SilenceOfLoss, IsShort) {
  std::string plan = kWriters;
  for (const std::string& fault : GetParam().faults) {
    plan += "fault { on { event: \"MasterServing\" ordinal: 1 after_ns: " + std::to_string(kLossAfter) + " } " + fault + " }\n";
  }
  Run(plan);
  ASSERT_GE(masters_.size(), 2u) << "the master was not lost";
  const Duration longest = Longest();
  EXPECT_GT(longest, 300 * kMillisecond) << "voters keep their promises";
  EXPECT_LE(longest, GetParam().most);
  RecordProperty("silence_ms", static_cast<int>(longest / kMillisecond));
}

const Loss kLosses[] = {
    {"Killed", {"kind: CRASH_PROCESS for_ns: 1000000000"}, 380 * kMillisecond},
    {"Frozen", {"kind: PAUSE for_ns: 1000000000"}, 600 * kMillisecond},
    {"CutOffFromReplicas",
     {"kind: CUT to: \"r*\" for_ns: 2000000000", "kind: CUT from: \"r*\" for_ns: 2000000000"},
     600 * kMillisecond},
    {"NotHeardByReplicas", {"kind: CUT to: \"r*\" for_ns: 2000000000"}, 400 * kMillisecond},
    // The others hear it until it gives up.
    {"HearsNobody", {"kind: CUT from: \"r*\" from: \"c*\" for_ns: 2000000000"}, 900 * kMillisecond},
    {"CutOffFromAll",
     {"kind: CUT to: \"r*\" to: \"c*\" for_ns: 2000000000", "kind: CUT from: \"r*\" from: \"c*\" for_ns: 2000000000"},
     600 * kMillisecond},
};
// Clients that use their caches are waited for before anybody else notices [R-11, L7].
TEST_F(Silence, OfAPlannedStopIsNotNoticed) {
  Run(absl::StrCat(kWriters, "fault { kind: TRANSFER process: \"r*\" at_ns: 2000000000 }",
                   "fault { kind: CRASH_PROCESS for_ns: 1000000000 on { event: \"Transferred\" after_ns: 40000000 } }"));
  ASSERT_GE(masters_.size(), 2u) << "nobody took its place";
  EXPECT_LE(Longest(), 50 * kMillisecond);
}

INSTANTIATE_TEST_SUITE_P(WhenTheMasterIs, SilenceOfLoss, testing::ValuesIn(kLosses),
                         [](const auto& tested) { return std::string(tested.param.name); });

}  // namespace
}  // namespace bramah::sim
