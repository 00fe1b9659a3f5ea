#include "lab/programs/routing_checker.h"

#include "absl/status/status.h"
#include "absl/strings/cord.h"
#include "gtest/gtest.h"
#include "lab/programs/testing/bare_cell.h"

namespace bramah::programs {
namespace {

class RoutingCheckerTest : public BareCellTest {
 protected:
  void CheckReadOfCell2(const absl::StatusOr<File>& result) { CheckReadReachesCell(world_, "/ls/cell2/name", "cell2", result); }
};

TEST_F(RoutingCheckerTest, AcceptsTheNameOfTheRightCellAndAnUnrelatedFailure) {
  CheckReadOfCell2(File{.contents = "cell2"});
  CheckReadOfCell2(absl::DeadlineExceededError("no response"));
  EXPECT_EQ(Reported(), "");
}

TEST_F(RoutingCheckerTest, ReportsTheNameOfAnotherCell) {
  CheckReadOfCell2(File{.contents = "cell1"});
  EXPECT_EQ(Reported(), "name.right_cell: /ls/cell2/name does not reach cell2");
}

TEST_F(RoutingCheckerTest, ReportsTheErrorWrongCell) {
  absl::Status refusal = absl::InvalidArgumentError("the path is in another cell");
  refusal.SetPayload("bramah", absl::Cord("wrong_cell"));  // The library keeps its error code in this payload.
  CheckReadOfCell2(refusal);
  EXPECT_EQ(Reported(), "name.right_cell: /ls/cell2/name does not reach cell2");
}

}  // namespace
}  // namespace bramah::programs
