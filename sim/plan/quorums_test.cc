#include "sim/plan/quorums.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/strip.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

std::string ComplaintAboutFiveReplicas(const std::string& fields) {
  const absl::Status status = ParsePlan("version: 1 duration_ns: 5000000000 replicas: 5 clients: 1 " + fields).status();
  return std::string(absl::StripPrefix(status.message(), "line 1: "));
}

// Returns the replicas whose data the plan may destroy for good.
std::set<std::string> DamagedReplicasOf(const v1::Plan& plan) {
  const std::set<v1::Fault::Kind> damaging = {v1::Fault::BIT_FLIP, v1::Fault::STOP_REPLICA, v1::Fault::LOSE_DISK,
                                              v1::Fault::ROLL_BACK, v1::Fault::EMPTY_DIRECTORY};
  std::set<std::string> damaged;
  for (const v1::Fault& fault : plan.fault()) {
    if (damaging.contains(fault.kind())) damaged.insert(fault.process().begin(), fault.process().end());
  }
  return damaged;
}

TEST(PlanQuorumsTest, AQuorumIsFromOneToTheNumberOfVoters) {
  for (const std::string knob : {"election_quorum", "commit_quorum"}) {
    EXPECT_EQ(ComplaintAboutFiveReplicas("knobs { " + knob + ": 0 }"),
              "knobs." + knob + ": 0 is not in 1..5, the number of voters; leave it out for a majority");
    EXPECT_EQ(ComplaintAboutFiveReplicas("knobs { " + knob + ": 1 }"), "");
    EXPECT_EQ(ComplaintAboutFiveReplicas("knobs { " + knob + ": 5 }"), "");
    EXPECT_EQ(ComplaintAboutFiveReplicas("knobs { " + knob + ": 6 }"),
              "knobs." + knob + ": 6 is not in 1..5, the number of voters; lower it, or add replicas");
  }
}

TEST(PlanQuorumsTest, EveryChangeOfMembersIsRefusedWithEitherQuorum) {
  const std::pair<std::string, std::string> changes[] = {
      {"operation { kind: CHANGE_MEMBERS client: 'c1' leaves: 2 }", "operation[0].kind: CHANGE_MEMBERS"},
      {"operation { kind: REPLACE client: 'c1' }", "operation[0].kind: REPLACE"},
      {"fault { kind: RESTORE process: 'r5' }", "fault[0].kind: RESTORE"},
      {"fault { kind: WRONG_MEMBERS process: 'r1' to: 'r1' }", "fault[0].kind: WRONG_MEMBERS"},
      {"founders: 3", "founders: a replica that joins later"},
      {"pods: true", "pods: a pod that rejoins"},
      {"maintenance: true", "maintenance: the operator's maintenance"},
  };
  for (const auto& [change, cause] : changes) {
    EXPECT_EQ(ComplaintAboutFiveReplicas(change + " knobs { dead_for_ns: 1000000000 }"), "");
    for (const std::string knob : {"election_quorum", "commit_quorum"}) {
      EXPECT_EQ(ComplaintAboutFiveReplicas(change + " knobs { dead_for_ns: 1000000000 " + knob + ": 3 }"),
                cause + " changes the members, but knobs." + knob + " needs fixed members; remove one of the two");
    }
  }
}

TEST(PlanQuorumsTest, GeneratedPlansAreValidAndDamageNoMoreReplicasThanTheQuorumsSurvive) {
  struct Case {
    uint32_t election;
    uint32_t commit;
    size_t damaged_max;
  };
  for (const Case& each : {Case{4, 2, 1}, Case{0, 5, 0}, Case{3, 0, 2}}) {
    PlanOptions options;
    options.programs = {"library", "dns", "mirror"};
    options.election_quorum = each.election;
    options.commit_quorum = each.commit;
    size_t damaged_max = 0;
    for (uint64_t seed = 0; seed < 200; ++seed) {
      const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
      ASSERT_TRUE(plan.ok()) << "seed " << seed << ": " << plan.status();
      EXPECT_EQ(plan->replicas(), 5U);
      EXPECT_EQ(plan->knobs().election_quorum(), each.election);
      EXPECT_EQ(plan->knobs().commit_quorum(), each.commit);
      damaged_max = std::max(damaged_max, DamagedReplicasOf(*plan).size());
    }
    EXPECT_EQ(damaged_max, each.damaged_max) << each.election << " " << each.commit;
  }
}

TEST(PlanQuorumsTest, AQuorumThatIsTooLargeForTheGeneratedCellIsRefused) {
  PlanOptions options;
  options.commit_quorum = 6;
  EXPECT_THAT(std::string(MakePlan(0, options).status().message()), testing::HasSubstr("6 is not in 1..5"));
  options.replicas = 7;
  EXPECT_EQ(MakePlan(0, options).value().replicas(), 7U);
}

}  // namespace
}  // namespace bramah::sim
