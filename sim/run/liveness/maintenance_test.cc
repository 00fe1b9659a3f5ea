#include "sim/run/liveness/maintenance.h"

#include <gtest/gtest.h>

#include <optional>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

class MaintenanceTest : public testing::Test {
 protected:
  // Whether the event is a violation, which has to be one of liveness.maintenance.
  bool Trips(Time at, CoreEvent::Kind kind, uint64_t term) {
    CoreEvent event;
    event.kind = kind;
    event.term = Term(term);
    const std::optional<Obstacle> obstacle = maintenance_.Happened(at, {event});
    if (!obstacle.has_value()) return false;
    EXPECT_EQ(obstacle->checker, "liveness.maintenance");
    return true;
  }

  const v1::Plan plan_;
  const Duration election_ = ElectionMinOf(plan_);
  World world_{plan_, nullptr, nullptr};
  Maintenance maintenance_{plan_, world_};
};

TEST_F(MaintenanceTest, TheMasterChangesOnlyByATransfer) {
  EXPECT_FALSE(Trips(0, CoreEvent::kTransferred, 1));
  EXPECT_FALSE(Trips(election_ - 1, CoreEvent::kBecameLeader, 2));
  EXPECT_TRUE(Trips(election_ - 1, CoreEvent::kBecameLeader, 3));
}

TEST_F(MaintenanceTest, ATransferTakesOneTerm) {
  EXPECT_FALSE(Trips(0, CoreEvent::kTransferred, 1));
  EXPECT_TRUE(Trips(1, CoreEvent::kBecameLeader, 3));
}

TEST_F(MaintenanceTest, ATransferIsFasterThanAnElection) {
  EXPECT_FALSE(Trips(0, CoreEvent::kTransferred, 1));
  EXPECT_TRUE(Trips(election_, CoreEvent::kBecameLeader, 2));
}

}  // namespace
}  // namespace bramah::sim
