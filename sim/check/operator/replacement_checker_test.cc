#include "sim/check/operator/replacement_checker.h"

#include <gtest/gtest.h>

#include "sim/check/testing/witness_text.h"

namespace bramah::sim {
namespace {

// Whether the checker objects if r1 replaces r2 at `at`, which has answered at instant 0.
bool ObjectsToReplacementAt(Time at) {
  Reporter reporter;
  ReplacementChecker checker(100, &reporter);
  v1::AppendReply reply;
  reply.set_success(true);
  checker.Delivered(0, ReplicaId(2), ReplicaId(1), {MessageKind::kAppendReply, &reply});
  v1::Configuration configuration;
  v1::Member& learner = *configuration.add_members();
  learner.set_id(4);
  learner.set_replaces(2);
  replica::ServerView view;
  view.ready = true;
  view.configuration = &configuration;
  Effects out;
  out.Event(CoreEvent::kMembersChanged);
  checker.AfterStep(at, ReplicaId(1), view, out);
  EXPECT_EQ(WitnessText(reporter), reporter.failed() ? "0: r2 responds to the leader" : "");
  return reporter.failed();
}

TEST(ReplacementCheckerTest, AMemberIsDeadOnlyAfterTheStatedSilence) {
  EXPECT_TRUE(ObjectsToReplacementAt(99));
  EXPECT_FALSE(ObjectsToReplacementAt(100));
}

TEST(ReplacementCheckerTest, AnEmptyLookUpAllowsNoChange) {
  Reporter reporter;
  ReplacementChecker checker(100, &reporter);
  v1::MemberChange change;
  change.set_leaves(4);
  checker.Ordered(0, change, {{"a:1", {}}});
  ASSERT_FALSE(reporter.failed());
  checker.Ordered(0, change, {});
  ASSERT_TRUE(reporter.failed());
  EXPECT_EQ(reporter.first()->checker, "operator.replacement");
}

}  // namespace
}  // namespace bramah::sim
