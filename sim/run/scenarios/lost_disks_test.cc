// A replica that comes back on an empty directory is no member any more, and the cell goes on without it.
#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

constexpr char kLosesDisk[] = R"(
  version: 1 seed: 1 duration_ns: 8000000000 replicas: 4 founders: 3 clients: 1
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 }
  fault { kind: LOSE_DISK process: "r3" at_ns: 3000000000 for_ns: 500000000 }
)";

class LostDisks : public RunTrace {
 protected:
  int Count(const std::string& process, const std::string& event) const {
    int count = 0;
    for (const Told& told : told_) count += told.process == process && told.Is(event);
    return count;
  }
};

// [D-31]
TEST_F(LostDisks, AreNotTakenForTheFormerOnes) {
  Run(kLosesDisk);
  EXPECT_EQ(Count("r3", "Recovered"), 2);
  EXPECT_EQ(Count("r1", "PeerRefused"), 1);
  EXPECT_EQ(Count("r2", "PeerRefused"), 1);
}

TEST_F(LostDisks, AreSparedUntilTheOthersKnowThem) {
  Run(std::string(kLosesDisk) + "fault { kind: LOSE_DISK process: \"r3\" at_ns: 50000000 for_ns: 500000000 }");
  EXPECT_EQ(Count("r3", "Recovered"), 3);
  EXPECT_EQ(Count("r1", "PeerRefused"), 1) << "only the second time";
}

TEST_F(LostDisks, CanBeReplaced) {
  Run(std::string(kLosesDisk) + "operation { kind: CHANGE_MEMBERS client: \"c1\" at_ns: 4000000000 joins: 4 leaves: 3 }");
  EXPECT_GT(Count("r4", "Applied"), 0);
  EXPECT_EQ(Count("r4", "PeerRefused"), 1);
}

}  // namespace
}  // namespace bramah::sim
