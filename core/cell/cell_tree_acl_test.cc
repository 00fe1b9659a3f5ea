// SET_TREE_ACL [D-133].
#include <gtest/gtest.h>

#include <string>

#include "core/api/features.h"
#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

// A step changes two nodes at most. The tree is /d with the files a and z, and the directory m with the file f.
class CellTreeAcl : public testing::Test {
 protected:
  CellTreeAcl() {
    cell_.Apply(SetFeatures(kFeatures));
    for (const char* path : {"/acl", "/d", "/d/m"}) Make(path, v1::OPEN_DIRECTORY);
    for (const char* path : {"/d/a", "/d/m/f", "/d/z"}) Make(path);
    cell_.Apply(SetAt(ann_, ++seq_, "/acl/ann", "ann", v1::OPEN_MAY_CREATE));
  }

  void Make(const std::string& path, uint32_t flags = 0, const lock::AclNames& names = {"", "", ""}) {
    ++seq_;
    EXPECT_EQ(cell_.Do(WithAcl(OpenPath(ann_, seq_, seq_, path, kFile | flags), names)), v1::OK) << path;
  }
  v1::Outcome Step(const lock::AclNames& names, uint32_t flags = 0, uint64_t cursor = 0) {
    return cell_.Apply(TreeAclOf(ann_, ++seq_, "/d", names, flags, cursor)).outcome;
  }
  v1::Code Walk(const lock::AclNames& names, uint32_t flags = 0, uint64_t cursor = 0) {
    const v1::Outcome outcome = Step(names, flags, cursor);
    return outcome.code() != v1::OK || outcome.instance() == 0 ? outcome.code() : Walk(names, flags, outcome.instance());
  }
  // Returns the nodes of the tree that have another name for that right.
  std::string Without(const std::string& name, std::string NodeView::*right = &NodeView::acl_read) const {
    std::string paths;
    for (const NodeView& node : cell_.cell().View().nodes) {
      if (node.path.starts_with("/d") && node.*right != name) paths += node.path + " ";
    }
    return paths;
  }

  TestCell cell_{{.tree_visits_max = 3, .tree_changes_max = 2}};
  uint64_t ann_ = cell_.Session("ann");
  uint64_t seq_ = 0;
};

TEST_F(CellTreeAcl, NodesThatAreCreatedDuringAWalkGetItsNames) {
  const uint64_t cursor = Step({"ann", "", ""}).instance();
  EXPECT_EQ(Without("ann"), "/d/m /d/m/f /d/z ");
  for (const char* path : {"/d/b", "/d/m/e", "/d/y"}) Make(path);
  EXPECT_EQ(Walk({"ann", "", ""}, 0, cursor), v1::OK);
  EXPECT_EQ(Without("ann"), "");
}

TEST_F(CellTreeAcl, AWalkWhoseCursorIsGoneBeginsAgain) {
  const uint64_t cursor = Step({"ann", "", ""}, 0, Step({"ann", "", ""}).instance()).instance();
  ASSERT_EQ(cell_.Do(DeleteAt(ann_, ++seq_, "/d/z")), v1::OK);
  Make("/d/zz", 0, {"everyone", "", ""});
  EXPECT_EQ(Walk({"ann", "", ""}, 0, cursor), v1::OK);
  EXPECT_EQ(Without("ann"), "");
}

TEST_F(CellTreeAcl, TheCallerSaysWhatBecomesOfAnotherName) {
  Make("/d/own", 0, {"other", "", ""});
  EXPECT_EQ(Walk({"ann", "", ""}, v1::TREE_CHECK), v1::OTHER_ACL_BELOW);
  EXPECT_EQ(Without("everyone"), "/d/own ");
  EXPECT_EQ(Walk({"ann", "", ""}, v1::TREE_KEEP), v1::OK);
  EXPECT_EQ(Without("ann"), "/d/own ");
  EXPECT_EQ(Walk({"ann", "", ""}, v1::TREE_REPLACE), v1::OK);
  EXPECT_EQ(Without("ann"), "");
  EXPECT_EQ(cell_.Do(TreeAclOf(ann_, ++seq_, "/", {"ann", "", ""}, v1::TREE_REPLACE)), v1::ROOT_IS_PERMANENT);
}

TEST_F(CellTreeAcl, AWalkNeedsOnlyTheRightToChangeWhatItChanges) {
  Make("/d/own", 0, {"", "", "nobody"});
  EXPECT_EQ(Walk({"nobody", "", ""}, v1::TREE_CHECK), v1::DENIED_BELOW);
  EXPECT_EQ(Walk({"nobody", "", ""}, v1::TREE_SKIP_DENIED), v1::OK);
  EXPECT_EQ(Without("nobody"), "/d/own ");
  EXPECT_EQ(Walk({"", "", "nobody"}), v1::OK) << "the caller gives the tree away, and cannot read it";
  EXPECT_EQ(Walk({"", "", "nobody"}), v1::OK);
  EXPECT_EQ(Walk({"", "ann", ""}), v1::PERMISSION_DENIED);
}

TEST_F(CellTreeAcl, ARestrictedNodeThatEveryoneMayChangeTakesTheNameOfItsDirectory) {
  ++seq_;
  const uint64_t handle = seq_;
  ASSERT_EQ(cell_.Do(OpenPath(ann_, seq_, handle, "/d", v1::OPEN_CHANGE_ACL)), v1::OK);
  ASSERT_EQ(cell_.Do(SetAclOf(ann_, ++seq_, handle, {"ann", "", "ann"})), v1::OK);
  EXPECT_EQ(Walk({"ann", "", ""}), v1::OK);
  EXPECT_EQ(Without("ann", &NodeView::acl_change), "");
}

TEST_F(CellTreeAcl, AStepStopsBeforeANodeThatIsNotInvalidated) {
  v1::Command step = TreeAclOf(ann_, ++seq_, "/d", {"ann", "", ""});
  Touches touches;
  cell_.cell().TouchedBy(step, cell_.time(), touches);
  ASSERT_EQ(touches.size(), 2U);
  const uint64_t left_out = touches.back().id;
  touches.pop_back();
  SetCovers(touches, step);
  Cell cell = cell_.cell();
  Applied applied;
  Probes probes;
  cell.Apply(LogIndex(cell_.index() + 1), cell_.time(), step, applied, probes);
  EXPECT_EQ(applied.outcome.code(), v1::OK);
  EXPECT_EQ(applied.outcome.instance(), left_out);
  EXPECT_EQ(cell.tree().Find(Position(left_out))->acl->names.read, "everyone");
}

TEST_F(CellTreeAcl, OnlyWhoMayReadOrChangeItsDirectoryLearnsThePathOfANode) {
  const Position file = cell_.cell().tree().Resolve("/d/a")->instance;
  const SessionId eve(cell_.Session("eve"));
  ASSERT_EQ(Walk({"ann", "", ""}), v1::OK);
  EXPECT_EQ(cell_.cell().PathKnownTo(eve, file), "/d/a");
  ASSERT_EQ(Walk({"", "", "ann"}), v1::OK);
  EXPECT_EQ(cell_.cell().PathKnownTo(eve, file), "");
}

}  // namespace
}  // namespace bramah::cell
