// The faults that each shape of plans has.
#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "bramah/properties.h"

namespace {

using testing::ContainsRegex;

TEST(ForAll, SaysWhatEachShapeInjected) {
  using enum bramah::Faults;
  struct Row {
    bramah::PlanShape shape;
    std::vector<std::string> said;
    std::string not_said;
    int plans = 2;
  };
  const absl::Duration time = absl::Seconds(6);
  const Row rows[] = {
      {{.faults = {}, .duration = time, .profile = "power"}, {"no faults"}, "note"},
      {{.faults = {kCrashes}, .duration = time, .profile = "lease"}, {"CRASH|PAUSE"}, "CUT|writes"},
      {{.faults = {kPartitions}, .duration = time, .profile = "lease"}, {"CUT"}, "CRASH|lost"},
      {{.faults = {kClockSkew}, .duration = time, .profile = "lease"}, {"clock drift"}, "CRASH"},
      {{.faults = {kMessageLoss}, .duration = time, .profile = "lease"}, {"lost messages"}, "CRASH|CUT"},
      {{.faults = {kDisks}, .duration = time}, {"torn writes", "lost writes", "FAIL_SYNC"}, "CRASH_PROCESS|PAUSE", 36},
      {{.faults = {kOperators}, .replicas = 5, .duration = time, .profile = "operator"}, {"UPGRADE|MOVE|DIRECTORY"}, "note", 4},
      {{.faults = {kPartitions}, .duration = time, .profile = "power", .set = {"loss_ppm=50000"}}, {"lost messages"}, "CRASH"},
      {{.clients = 1, .duration = time, .profile = "proxies"}, {"leaves out proxies"}, "no faults"},
      {{.duration = time, .wrong_clocks = true}, {"FREEZE_CLOCK", "leave out restores"}, "no faults"},
  };
  for (const Row& row : rows) {
    const testing::AssertionResult result = bramah::ForAll(bramah::FaultPlans(row.shape), {}, row.plans);
    EXPECT_TRUE(result);
    for (const std::string& words : row.said) EXPECT_THAT(result.message(), ContainsRegex(words));
    EXPECT_THAT(result.message(), testing::Not(ContainsRegex(row.not_said)));
  }
}

}  // namespace
