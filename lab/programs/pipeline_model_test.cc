#include "lab/programs/pipeline_model.h"

#include <vector>

#include "gtest/gtest.h"

namespace bramah::programs {
namespace {

class PipelineModelTest : public testing::Test {
 protected:
  using enum ModelChange::Kind;

  bool Allows(const std::vector<ModelChange>& parts) const { return TreeAfter(tree_, parts).has_value(); }

  const ModelTree tree_ = {{"/d", {}}, {"/d/d", {}}, {"/d/f", {.value = 5, .generation = 1}}};
};

TEST_F(PipelineModelTest, AppliesAllPartsOfABatch) {
  const ModelTree after = TreeAfter(tree_, {{kAdd, "/d/f", 2}, {kWrite, "/d/g", 9}, {kRemove, "/d/d"}}).value_or(ModelTree());
  EXPECT_EQ(NodeOrZeros(after, "/d/f").value, 7);
  EXPECT_EQ(NodeOrZeros(after, "/d/g").value, 9);
  EXPECT_EQ(NodeOrZeros(after, "/d/f").generation, 2U);
  EXPECT_EQ(ChildrenOf(after, "/d"), (std::vector<std::string>{"f", "g"}));
}

TEST(ModelGenerationsTest, TheFirstResultDecidesTheLaterGenerationsOfAFile) {
  ModelGenerations generations;
  EXPECT_TRUE(generations.Learn({.generation = 2, .creation = 1}, 42));
  EXPECT_TRUE(generations.Allows({.generation = 3, .creation = 1}, 43));
  EXPECT_FALSE(generations.Allows({.generation = 3, .creation = 1}, 42));
  EXPECT_TRUE(generations.Allows({.generation = 3, .creation = 2}, 50));
}

TEST_F(PipelineModelTest, RefusesWhatTheTreeForbids) {
  EXPECT_FALSE(Allows({{kCreate, "/d/f"}}));
  EXPECT_FALSE(Allows({{kWrite, "/d/d/d/f"}}));
  EXPECT_FALSE(Allows({{kRemove, "/d/g"}}));
  EXPECT_FALSE(Allows({{kRemove, "/d"}}));
}

TEST_F(PipelineModelTest, ComparesGenerationsAndBounds) {
  EXPECT_TRUE(Allows({{.kind = kWrite, .path = "/d/f", .generation = 1}}));
  EXPECT_FALSE(Allows({{.kind = kWrite, .path = "/d/f", .generation = 2}}));
  EXPECT_TRUE(Allows({{.kind = kAdd, .path = "/d/f", .value = 1, .bounds = {.most = 6}}}));
  EXPECT_FALSE(Allows({{.kind = kAdd, .path = "/d/f", .value = 2, .bounds = {.most = 6}}}));
}

TEST_F(PipelineModelTest, RefusesPartsThatConflict) {
  EXPECT_FALSE(Allows({{kWrite, "/d/f"}, {kAdd, "/d/f"}}));
  EXPECT_FALSE(Allows({{kRemove, "/d/d"}, {kCreate, "/d/d/f"}}));
}

}  // namespace
}  // namespace bramah::programs
