#include "sim/check/operator/replacement_checker.h"

#include <gtest/gtest.h>

#include "sim/check/testing/witness_text.h"

namespace bramah::sim {
namespace {

// Whether the checker objects if r1 replaces r2 at `at`, which has answered at instant 0. Or else r1 was elected then.
bool ObjectsToReplacementAt(Time at, bool answered = true) {
  Reporter reporter;
  ReplacementChecker checker(100, &reporter);
  v1::AppendReply reply;
  reply.set_success(true);
  if (answered) checker.Delivered(0, ReplicaId(2), ReplicaId(1), {MessageKind::kAppendReply, &reply});
  v1::Configuration configuration;
  configuration.add_members()->set_id(2);
  replica::ServerView view;
  view.ready = true;
  view.configuration = &configuration;
  Effects out;
  if (!answered) out.Event(CoreEvent::kBecameLeader);
  checker.AfterStep(0, ReplicaId(1), view, out);
  v1::Member& learner = *configuration.add_members();
  learner.set_id(4);
  learner.set_replaces(2);
  out.Clear();
  out.Event(CoreEvent::kMembersChanged);
  checker.AfterStep(at, ReplicaId(1), view, out);
  EXPECT_EQ(WitnessText(reporter), reporter.failed() ? "0: r2 begins to be silent" : "");
  return reporter.failed();
}

TEST(ReplacementCheckerTest, AMemberIsDeadOnlyAfterTheStatedSilence) {
  EXPECT_TRUE(ObjectsToReplacementAt(99));
  EXPECT_FALSE(ObjectsToReplacementAt(100));
}

TEST(ReplacementCheckerTest, ANewLeaderCountsTheSilenceFromItsElection) {
  EXPECT_TRUE(ObjectsToReplacementAt(99, /*answered=*/false));
  EXPECT_FALSE(ObjectsToReplacementAt(100, /*answered=*/false));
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
