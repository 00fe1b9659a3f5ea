// Replicas save the same states, and one that needs a snapshot gets it from whoever leads [R-18].
#include <map>
#include <string>
#include <vector>

#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

class Snapshots : public RunTrace {};

TEST_F(Snapshots, AreOfTheSameIndexesOnAllReplicas) {
  Run(R"(
    version: 1 seed: 1 duration_ns: 5000000000 replicas: 3 clients: 3
    knobs { snapshot_after_entries: 100 save_work_max: 5 save_pause_ns: 1000000 }
    network { delay_min_ns: 100000 delay_max_ns: 3000000 }
    disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 1000000 sync_max_ns: 5000000 }
    workload { kind: SET clients: 3 every_ns: 10000000 paths: 40 prefix: "f" bytes: 100 }
  )");
  std::map<std::string, std::vector<Json>> indexes;
  for (const Told& told : told_) {
    if (told.Is("SnapshotTaken")) indexes[told.process].push_back(told.effect["index"]);
  }
  ASSERT_EQ(indexes.size(), 3u);
  EXPECT_GE(indexes["r1"].size(), 3u);
  EXPECT_EQ(indexes["r1"], indexes["r2"]);
  EXPECT_EQ(indexes["r1"], indexes["r3"]);
}

// r3 was away for long. It has a part of the snapshot when the leader dies, and does not need that part again.
TEST_F(Snapshots, ATransferGoesOnUnderAnotherLeader) {
  Run(R"(
    version: 1 seed: 3 duration_ns: 9000000000 replicas: 3 clients: 3
    knobs { snapshot_after_entries: 400 snapshot_chunk_bytes: 16 }
    network { delay_min_ns: 100000 delay_max_ns: 3000000 }
    disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 1000000 sync_max_ns: 5000000 }
    workload { kind: SET clients: 3 every_ns: 20000000 paths: 40 prefix: "f" bytes: 100 }
    fault { kind: CRASH_PROCESS process: "r3" at_ns: 1000000000 for_ns: 4000000000 }
    fault { kind: TRANSFER process: "r*" at_ns: 5200000000 }
  )");
  std::map<std::string, int> chunks;  // by who sent them
  uint64_t have = 0;
  uint64_t most = 0;
  for (const Told& told : told_) {
    if (told.Sent<v1::SnapshotChunk>().has_value()) ++chunks[told.process];
    const auto reply = told.Sent<v1::SnapshotReply>();
    if (!reply.has_value()) continue;
    EXPECT_GE(reply->next_offset(), have) << "it starts over";
    have = reply->next_offset();
    most = std::max(most, have);
  }
  EXPECT_EQ(chunks.size(), 2u) << "the leader should change while it sends";
  EXPECT_GT(most, 256u * 10);
}

}  // namespace
}  // namespace bramah::sim
