#include "sim/check/data/tree_acl_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/api/features.h"
#include "core/cell/testing/test_cell.h"

namespace bramah::sim {
namespace {

// The tree is /d with the file f.
class TreeAclCheckerTest : public testing::Test {
 protected:
  TreeAclCheckerTest() {
    cell_.Apply(cell::SetFeatures(kFeatures));
    cell_.Apply(cell::OpenPath(me_, 1, 1, "/d", cell::kFile | v1::OPEN_DIRECTORY | v1::OPEN_CHANGE_ACL));
    cell_.Apply(cell::OpenPath(me_, 2, 2, "/d/f", cell::kFile | v1::OPEN_CHANGE_ACL));
  }

  // The checker is told of `claimed`, while the cell applies `done`. Returns the first report.
  std::string Apply(const v1::Command& claimed, const v1::Command& done) {
    checker_.BeforeEntry(claimed, cell_.cell());
    v1::Outcome outcome = cell_.Apply(done).outcome;
    if (done.kind() != v1::SET_TREE_ACL) outcome.clear_instance();
    CoreEvent event;
    event.effect = true;
    checker_.AfterEntry({1, ReplicaId(1), claimed, event, {}, effects_, {}, &outcome}, cell_.cell());
    return reporter_.first().value_or(Violation()).message;
  }

  Reporter reporter_;
  TreeAclChecker checker_{&reporter_};
  cell::TestCell cell_{{.tree_changes_max = 1}};
  uint64_t me_ = cell_.Session();
  Effects effects_;
};

TEST_F(TreeAclCheckerTest, AcceptsAWalkInTwoStepsAndOneThatAnotherCommandOvertakes) {
  for (const uint64_t first : {3, 6}) {
    const v1::Command begins = cell::TreeAclOf(me_, first, "/d", {"a" + std::to_string(first), "", ""}, v1::TREE_REPLACE);
    EXPECT_EQ(Apply(begins, begins), "");
    v1::Command ends = begins;
    ends.set_seq(first + 2);
    ends.set_cursor(cell_.applied().outcome.instance());
    const v1::Command between = first == 3 ? cell::Set(me_, 4, 2, "") : cell::SetAclOf(me_, 7, 1, {"everyone", "", ""});
    EXPECT_EQ(Apply(between, between), "");
    EXPECT_EQ(Apply(ends, ends), "");
  }
}

TEST_F(TreeAclCheckerTest, ReportsANodeThatStaysOpen) {
  EXPECT_EQ(Apply(cell::TreeAclOf(me_, 3, "/d", {"a", "", ""}, v1::TREE_KEEP), cell::SetAclOf(me_, 3, 1, {"a", "", ""})),
            "a walk through /d has ended, but /d/f has the ACLs everyone, everyone and everyone");
}

TEST_F(TreeAclCheckerTest, ReportsARestrictionThatEveryoneCanLift) {
  cell_.Apply(cell::SetAclOf(me_, 3, 1, {"a", "", "a"}));
  EXPECT_EQ(Apply(cell::TreeAclOf(me_, 4, "/d", {"a", "", ""}), cell::SetAclOf(me_, 4, 2, {"a", "", ""})),
            "a walk through /d has ended, but /d/f has the ACLs a, everyone and everyone");
}

TEST_F(TreeAclCheckerTest, ReportsAChangeWithoutTheRightToIt) {
  cell_.Apply(cell::OpenPath(me_, 4, 3, "/acl", cell::kFile | v1::OPEN_DIRECTORY));
  cell_.Apply(cell::SetAt(me_, 5, "/acl/me", "me", v1::OPEN_MAY_CREATE));
  cell_.Apply(cell::SetAclOf(me_, 6, 2, {"", "", "me"}));
  EXPECT_EQ(Apply(cell::TreeAclOf(cell_.Session("eve"), 1, "/d/f", {"a", "", ""}), cell::SetAclOf(me_, 7, 2, {"a", "", ""})),
            "a walk through /d/f changes /d/f without the right to");
}

TEST_F(TreeAclCheckerTest, ReportsARefusalThatRevealsAName) {
  cell_.Apply(cell::SetAclOf(me_, 3, 1, {"nobody", "", "nobody"}));
  v1::Reply& reply = effects_.Send<v1::Reply>(ConnId(2));
  reply.set_session(me_);
  reply.mutable_outcome()->set_seq(4);
  reply.mutable_outcome()->set_path("/d/f");
  const v1::Command walk = cell::TreeAclOf(me_, 4, "/", {"a", "", ""}, v1::TREE_CHECK);
  EXPECT_EQ(Apply(walk, walk), "a walk through / reveals /d/f");
}

}  // namespace
}  // namespace bramah::sim
