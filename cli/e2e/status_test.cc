// `bramah status` of two cells in one list.
#include <string>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

class StatusTest : public CellTest {
 protected:
  // Starts one cell more and returns its endpoint.
  std::string Another(const std::string& name) {
    others_.push_back(StartBramah({"cell", "up", "-n", "1", "--name", name}, {{"TMPDIR", scratch_}}));
    const Background& cell = *others_.back();
    EXPECT_TRUE(WaitFor([&] { return !LineAfter(cell.out(), "master: ").empty(); })) << cell.err();
    return LineAfter(cell.out(), "export BRAMAH_ENDPOINTS=");
  }
  void TearDown() override {
    others_.clear();
    CellTest::TearDown();
  }

  std::vector<std::unique_ptr<Background>> others_;
};

TEST_F(StatusTest, EndpointsOfTwoCellsAreToldApartAlsoIfBothHaveOneName) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const std::string own = environment_["BRAMAH_ENDPOINTS"];
  const std::string id = Status()["cell_id"];
  EXPECT_EQ(id.size(), 16u);
  EXPECT_NE(Run({"status"}).out.find(", id " + id + "\n"), std::string::npos);
  for (const std::string name : {"demo", "prod"}) {
    const std::string other = Another(name);
    const Finished run = Run({"status", "--endpoints", own + "," + other});
    EXPECT_EQ(run.code, 78);
    EXPECT_EQ(run.out, "");
    EXPECT_EQ(run.err.find("bramah: mixed_cells: the endpoints belong to 2 cells: " + own + " to 'demo' (id " + id + "), " +
                           other + " to '" + name + "' (id "),
              0u)
        << run.err;
  }
}

}  // namespace
}  // namespace bramah::cli
