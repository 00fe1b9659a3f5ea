// Operators' procedures and mistakes, and slow or indirect networks, each in one scripted run.
#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

class OperatedCell : public RunTrace {
 protected:
  // On a fast network with fast disks; `seconds`: the duration.
  void RunFor(int seconds, const std::string& rest, const std::string& network = "") {
    Run(absl::StrCat("version: 1 seed: 1 duration_ns: ", seconds * kSecond,
                     " network { delay_min_ns: 100000 delay_max_ns: 1000000 ", network,
                     " } disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 } ", rest));
  }
  int Count(const std::string& event) const {
    int count = 0;
    for (const Told& told : told_) count += told.Is(event) ? 1 : 0;
    return count;
  }
  bool Halted(const std::string& process) const {
    for (const Told& told : told_) {
      if (told.process == process && told.effect["effect"] == "halt") return true;
    }
    return false;
  }
};

// r1 founds the cell; r2 and r3 join by second 6, and r2 is master from second 8 on.
constexpr char kGrownCell[] = R"(
  replicas: 3 founders: 1 clients: 1 knobs { founding_wait_ns: 1000000000 }
  operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 4000000000 joins: 2 }
  operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 5000000000 joins: 3 }
  operation { kind: TRANSFER client: "c1" at_ns: 7000000000 successor: 2 }
)";

TEST_F(OperatedCell, TheFounderOfAGrownCellStopsOnACopyFromWhenItWasAlone) {
  RunFor(20, absl::StrCat(kGrownCell, R"(
    fault { kind: COPY_DIRECTORY process: "r1" at_ns: 3000000000 }
    fault { kind: ROLL_BACK process: "r1" at_ns: 10000000000 for_ns: 1000000000 })"));
  EXPECT_TRUE(Halted("r1"));
  EXPECT_EQ(masters_.back().process, "r2");
}

TEST_F(OperatedCell, TheFounderOfAGrownCellFoundsNothingOnAnEmptyDirectory) {
  RunFor(20, absl::StrCat(kGrownCell, R"(fault { kind: EMPTY_DIRECTORY process: "r1" at_ns: 10000000000 for_ns: 1000000000 })"));
  EXPECT_EQ(Count("BecameLeader"), 2);
  EXPECT_EQ(masters_.back().process, "r2");
}

TEST_F(OperatedCell, NewReplicasWithALongerListFoundNoSecondCell) {
  RunFor(20, R"(
    replicas: 3 founders: 1 clients: 1 knobs { founding_wait_ns: 1000000000 }
    fault { kind: WRONG_MEMBERS process: "r2" to: ["r1", "r2", "r3"] at_ns: 5000000000 for_ns: 1000000 }
    fault { kind: WRONG_MEMBERS process: "r3" to: ["r1", "r2", "r3"] at_ns: 5000000000 for_ns: 1000000 })");
  EXPECT_EQ(Count("BecameLeader"), 1);
}

// [D-81]
TEST_F(OperatedCell, ASnapshotCrosses20MbitPerSecondInLittleMoreThanTheIdealTimeAndBytes) {
  constexpr uint64_t kBytesPerSecond = 2'500'000;
  std::string plan = R"(replicas: 4 founders: 3 clients: 2 knobs { snapshot_after_entries: 10 }
    operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 20000000000 joins: 4 })";
  for (int file = 0; file < 16; ++file) {
    absl::StrAppend(&plan, " operation { kind: SET client: \"c1\" bytes: 250000 path: \"/large", file,
                    "\" at_ns: ", 2 * kSecond + file * kSecond / 4, " }");
  }
  // The leader compacts its log during the transfer.
  for (Time at = 19 * kSecond; at < 24 * kSecond; at += kSecond / 10) {
    absl::StrAppend(&plan, R"( operation { kind: SET client: "c2" path: "/small" at_ns: )", at, " }");
  }
  RunFor(25, plan, absl::StrCat("bytes_per_second: ", kBytesPerSecond));
  Time began = 0;
  uint64_t size = 0;
  uint64_t sent = 0;
  for (const Told& told : told_) {
    const v1::SnapshotChunk chunk = told.Sent<v1::SnapshotChunk>().value_or(v1::SnapshotChunk());
    if (chunk.total() == 0) continue;
    if (sent == 0) began = told.at;
    size = chunk.total();
    sent += chunk.data().size();
  }
  ASSERT_GT(size, 3'000'000U);
  const auto ideal = static_cast<Duration>(size * kSecond / kBytesPerSecond);
  const Duration took = Once("r4", "SnapshotInstalled") - began;
  RecordProperty("percent_of_ideal_time", static_cast<int>(100 * took / ideal));
  RecordProperty("percent_of_ideal_bytes", static_cast<int>(100 * sent / size));
  EXPECT_LE(took, ideal * 13 / 10);
  EXPECT_LE(sent, size * 13 / 10);
  EXPECT_EQ(Count("BecameLeader"), 1);
}

// The follower gains slowly on the writes, while the leader compacts its log several times.
TEST_F(OperatedCell, AFollowerThatGainsOnTheWritesNeedsOneSnapshot) {
  std::string plan = R"(replicas: 4 founders: 3 clients: 1 knobs { snapshot_after_entries: 10 }
    operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 5000000000 joins: 4 })";
  for (int write = 0; write < 100; ++write) {
    absl::StrAppend(&plan, R"( operation { kind: SET client: "c1" bytes: 40000 path: "/f)", write % 15,
                    "\" at_ns: ", 2 * kSecond + write * kSecond / 10, " }");
  }
  RunFor(13, plan, "bytes_per_second: 550000");
  EXPECT_EQ(Count("SnapshotInstalled"), 1);
}

// [D-83]
TEST_F(OperatedCell, TwentyFailoversBehindALoadBalancerCostNoneOfTenLocks) {
  std::string plan = "replicas: 3 clients: 10 balancer: true knobs { heartbeat_ns: 100000000 }";
  for (int client = 1; client <= 10; ++client) {
    absl::StrAppend(&plan, " operation { kind: LOCK at_ns: 2000000000 hold_ns: 170000000000 client: \"c", client, "\" path: \"/l",
                    client, "\" }");
  }
  for (int master = 1; master <= 20; ++master) {
    absl::StrAppend(&plan, " fault { kind: CRASH_PROCESS for_ns: 2000000000 on { event: \"MasterServing\" ordinal: ", master,
                    " after_ns: 7000000000 } }");
  }
  RunFor(180, plan);
  ASSERT_EQ(masters_.size(), 21U);
  EXPECT_EQ(Count("SessionJeopardy"), 0);
  for (int client = 1; client <= 10; ++client) EXPECT_GT(Once(absl::StrCat("c", client), "LockDropped"), masters_.back().at);
}

TEST_F(OperatedCell, AnIdleClientKeepsItsLockWhenAllReplicasThatItWasGivenAreGone) {
  RunFor(40, R"(
    replicas: 5 founders: 3 clients: 2 seed_list: true
    operation { kind: LOCK client: "c1" at_ns: 2000000000 path: "/l" hold_ns: 35000000000 }
    operation { kind: TRANSFER client: "c2" at_ns: 3000000000 successor: 3 }
    operation { kind: CHANGE_MEMBERS client: "c2" at_ns: 5000000000 leaves: 1 joins: 4 }
    operation { kind: CHANGE_MEMBERS client: "c2" at_ns: 6000000000 leaves: 2 joins: 5 }
    fault { kind: STOP_REPLICA process: ["r1", "r2", "r3"] at_ns: 7500000000 })");
  EXPECT_EQ(Count("SessionJeopardy"), 0);
  EXPECT_GT(Once("c1", "LockDropped"), 37 * kSecond);
}

TEST_F(OperatedCell, ARestoredCellElectsAfterARestartWithoutItsFounder) {
  RunFor(50, R"(
    replicas: 6 founders: 3 clients: 1 knobs { grace_ns: 5000000000 }
    operation { kind: BACKUP client: "c1" at_ns: 3000000000 }
    fault { kind: RESTORE process: "r4" at_ns: 5000000000 for_ns: 1000000 }
    operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 30000000000 joins: 5 }
    operation { kind: CHANGE_MEMBERS client: "c1" at_ns: 35000000000 joins: 6 }
    fault { kind: STOP_REPLICA process: "r4" at_ns: 40000000000 }
    fault { kind: CRASH_PROCESS process: "r5" at_ns: 40000000000 for_ns: 1000000 })");
  EXPECT_GT(masters_.back().at, 40 * kSecond);
}

TEST_F(OperatedCell, TheSessionsOfOneProcessShareItsFate) {
  RunFor(30, R"(
    replicas: 3 clients: 3 sessions_per_process: 2
    fault { kind: PAUSE process: "c1" at_ns: 3000000000 for_ns: 20000000000 })");
  EXPECT_EQ(Once("c1", "SessionJeopardy"), Once("c2", "SessionJeopardy"));
  EXPECT_EQ(Count("SessionJeopardy"), 2);
}

}  // namespace
}  // namespace bramah::sim
