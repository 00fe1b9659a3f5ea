// The store in a property test, whose plans have only some families of faults.
#include "bramah/properties.h"
#include "service.h"

namespace register_store {
namespace {

TEST(RegisterStore, IsLinearizableThroughCrashesPartitionsAndPowerFailures) {
  const bramah::SimulatedService service = Service();
  const auto plans = bramah::FaultPlans(
      {.faults = {bramah::Faults::kCrashes, bramah::Faults::kPartitions, bramah::Faults::kDisks}, .service = &service});
  EXPECT_TRUE(bramah::ForAll(plans, {}, /*count=*/50));
}

}  // namespace
}  // namespace register_store
