// Bramah's guarantees as properties of generated plans. Each is the only judge of its runs, and `tools/mutants --properties`
// shows that it fails with the planted bug whose patch names it.
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/properties.h"

namespace {

using bramah::FaultPlans;
using bramah::ForAll;
using bramah::RunHistory;

constexpr int kPlans = 40;

// The locks of a cell that is restored from a backup begin anew, so some statements about a whole run need plans without
// operators.
bramah::PlanShape WithoutOperators() {
  using enum bramah::Faults;
  return {.faults = {kCrashes, kPartitions, kClockSkew, kMessageLoss, kDisks}};
}

bramah::Property Only(std::vector<std::string> checkers) { return {.checkers = std::move(checkers)}; }

std::string FindConflictingHolds(const RunHistory& run) {
  for (size_t later = 0; later < run.holds.size(); ++later) {
    for (size_t earlier = 0; earlier < later; ++earlier) {
      const RunHistory::Hold& a = run.holds[earlier];
      const RunHistory::Hold& b = run.holds[later];
      const bool compatible = a.shared == b.shared && (a.shared || a.permit != b.permit);
      if (a.path == b.path && !compatible && b.from < a.to)
        return absl::StrCat("c", a.client, " and c", b.client, " both hold ", a.path);
    }
  }
  return "";
}

std::string FindRepeatedToken(const RunHistory& run) {
  std::map<std::pair<std::string, uint32_t>, RunHistory::Hold> latest;
  for (const RunHistory::Hold& hold : run.holds) {
    if (hold.shared) continue;
    const RunHistory::Hold before = std::exchange(latest[{hold.path, hold.permit}], hold);
    const bool resumes = hold.client == before.client && hold.fence == before.fence;  // after a jeopardy
    if (hold.fence <= before.fence && !resumes)
      return absl::StrCat("c", hold.client, " holds ", hold.path, " with no higher token than c", before.client);
  }
  return "";
}

TEST(Guarantees, NoTwoClientsHoldALockAtOnce) {
  EXPECT_TRUE(ForAll(FaultPlans(WithoutOperators()), {FindConflictingHolds, std::vector<std::string>()}, kPlans));
}

TEST(Guarantees, FencingTokensRise) {
  EXPECT_TRUE(ForAll(FaultPlans(WithoutOperators()), {FindRepeatedToken, std::vector<std::string>()}, kPlans));
}

TEST(Guarantees, FencingHoldsWithWrongClocks) {
  EXPECT_TRUE(ForAll(FaultPlans({.wrong_clocks = true}), Only({"sequencer.fencing"}), kPlans));
}

TEST(Guarantees, FilesAreLinearizable) { EXPECT_TRUE(ForAll(FaultPlans(), Only({"history.linearizable"}), kPlans)); }

TEST(Guarantees, ACallTakesEffectAtMostOnce) { EXPECT_TRUE(ForAll(FaultPlans(), Only({"session.exactly_once"}), kPlans)); }

TEST(Guarantees, CachesAreNeverStale) {
  EXPECT_TRUE(ForAll(FaultPlans({.profile = "cache"}), Only({"cache.no_stale_read"}), kPlans / 2));
}

TEST(Guarantees, WhatIsAcknowledgedIsDurable) { EXPECT_TRUE(ForAll(FaultPlans(), Only({"raft.durable_before_ack"}), kPlans)); }

TEST(Guarantees, TheCellRecoversWhenFaultsEnd) {
  EXPECT_TRUE(ForAll(FaultPlans(), Only({"liveness.progress", "liveness.drain"}), kPlans));
}

}  // namespace
