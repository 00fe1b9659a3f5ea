// What becomes of those who say to be somebody else, in whole runs.
#include <string>

#include "sim/run/testing/run_trace.h"

namespace bramah::sim {
namespace {

constexpr char kCell[] = R"(
  version: 1 certificates: true seed: 1 duration_ns: 20000000000 replicas: 3 clients: 2
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 }
)";

class Impostors : public RunTrace {
 protected:
  // When c1 could ask for its only write.
  Time Written() const {
    const auto written = Asked("c1", v1::SET_CONTENTS);
    return written.empty() ? 0 : written[0].first;
  }
};

TEST_F(Impostors, AClientIsNotServedAsAnotherOneNorAsAReplica) {
  const std::string write = R"(operation { kind: SET client: "c1" at_ns: 4000000000 path: "/f" bytes: 10 })";
  Run(kCell + write);
  EXPECT_LT(Written(), 5 * kSecond);
  for (const std::string claimed : {"c2", "r2"}) {
    const std::string lie = "fault { kind: IMPOSTOR from: \"c1\" to: \"" + claimed + "\" at_ns: 3000000000 for_ns: 3000000000 }";
    Run(kCell + write + lie);
    EXPECT_GT(Written(), 6 * kSecond) << claimed;
  }
}

TEST_F(Impostors, TheCellGoesOnWithoutAReplicaThatSaysToBeAnother) {
  Run(std::string(kCell) + R"(
      fault { kind: IMPOSTOR from: "r1" to: "r2" at_ns: 3000000000 for_ns: 3000000000 }
      operation { kind: SET client: "c1" at_ns: 5000000000 path: "/f" bytes: 10 })");
  EXPECT_GT(Written(), 0);
  EXPECT_LT(Written(), 6 * kSecond);
}

}  // namespace
}  // namespace bramah::sim
