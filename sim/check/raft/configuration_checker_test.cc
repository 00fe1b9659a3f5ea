#include "sim/check/raft/configuration_checker.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "sim/base/decision.h"

namespace bramah::sim {
namespace {

v1::Configuration OfMembers(uint32_t count) {
  v1::Configuration configuration;
  for (uint32_t id = 1; id <= count; ++id) configuration.add_members()->set_id(id);
  return configuration;
}

// One replica, whose log the test writes, and which goes by the members that the test says.
class ConfigurationCheckerTest : public testing::Test {
 protected:
  void Append(const v1::Configuration& configuration) {
    log_.Append(raft::Entry(Term(1), 0, raft::EntryKind::kConfiguration, configuration.SerializeAsString()));
    changed_from_ = log_.last();
  }
  void StepWith(const v1::Configuration& in_force, uint64_t commit = 0) {
    replica::ServerView view;
    view.ready = true;
    view.log = &log_;
    view.configuration = &in_force;
    view.changed_from = std::exchange(changed_from_, LogIndex());
    view.commit = LogIndex(commit);
    checker_.AfterStep(1, ReplicaId(1), view);
  }
  std::string Fired() const { return reporter_.failed() ? reporter_.first()->checker : ""; }

  raft::Log log_;
  LogIndex changed_from_;
  Reporter reporter_;
  ConfigurationChecker checker_{1, &reporter_};
};

TEST_F(ConfigurationCheckerTest, TheLastOneInTheLogCountsAtOnce) {
  Append(OfMembers(3));
  StepWith(OfMembers(3));
  Append(OfMembers(4));
  StepWith(OfMembers(4));
  EXPECT_EQ(Fired(), "");
}

TEST_F(ConfigurationCheckerTest, OneThatIsNotYetGoneByIsReported) {
  Append(OfMembers(3));
  StepWith(OfMembers(3));
  Append(OfMembers(4));
  StepWith(OfMembers(3));
  EXPECT_EQ(Fired(), "raft.configuration");
}

TEST_F(ConfigurationCheckerTest, OneThatWasReplacedInTheLogIsReported) {
  Append(OfMembers(3));
  Append(OfMembers(4));
  changed_from_ = LogIndex(1);
  StepWith(OfMembers(4));
  log_.TruncateFrom(LogIndex(2));
  changed_from_ = LogIndex(2);
  StepWith(OfMembers(4));
  EXPECT_EQ(Fired(), "raft.configuration");
}

TEST_F(ConfigurationCheckerTest, OneBeforeTheLogsBaseIsRemembered) {
  Append(OfMembers(3));
  StepWith(OfMembers(3), /*commit=*/1);
  log_.CompactTo(LogIndex(1));
  checker_.Booted(ReplicaId(1));
  changed_from_ = LogIndex(2);
  StepWith(OfMembers(5), /*commit=*/1);
  EXPECT_EQ(Fired(), "raft.configuration");
}

TEST(Decision, NeedsBothMajoritiesWhileMembersChange) {
  v1::Configuration joint = OfMembers(4);
  joint.mutable_members(0)->set_seat(v1::SEAT_LEAVING);
  joint.mutable_members(3)->set_seat(v1::SEAT_JOINING);
  const auto decide = [&](uint32_t a, uint32_t b) {
    return MayDecide(&joint, 4, /*quorum=*/0, [=](ReplicaId id) { return id.value() == a || id.value() == b; });
  };
  EXPECT_TRUE(decide(2, 3));
  EXPECT_FALSE(decide(1, 2));
  EXPECT_FALSE(decide(3, 4));
}

TEST(Decision, AQuorumOfAGivenSizeNeedsSoManyVotersOrAll) {
  const auto first = [](uint32_t count) { return [count](ReplicaId id) { return id.value() <= count; }; };
  EXPECT_TRUE(MayDecide(nullptr, 5, 2, first(2)));
  EXPECT_FALSE(MayDecide(nullptr, 5, 2, first(1)));
  EXPECT_FALSE(MayDecide(nullptr, 5, 4, first(3)));
  EXPECT_TRUE(MayDecide(nullptr, 1, 4, first(1)));
  for (const Quorums quorums : {Quorums{.election = 4, .commit = 2}, Quorums{.commit = 4}}) {
    EXPECT_TRUE(quorums.AreBothMet(nullptr, 5, first(4)));
    EXPECT_FALSE(quorums.AreBothMet(nullptr, 5, first(3)));
    EXPECT_FALSE(quorums.MayBeDisjoint(5));
  }
  EXPECT_TRUE(Quorums{.commit = 2}.MayBeDisjoint(5));
}

}  // namespace
}  // namespace bramah::sim
