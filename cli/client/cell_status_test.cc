#include "cli/client/cell_status.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

net_real::ReplicaStatus Replica(uint32_t id, const std::string& phase, uint64_t epoch) {
  net_real::ReplicaStatus status;
  status.reachable = true;
  status.cell = "demo";
  status.reply.set_member(id);
  status.reply.set_phase(phase);
  status.reply.set_epoch(epoch);
  status.reply.set_lease_max_ns(static_cast<int64_t>(epoch) * kSecond);
  return status;
}

TEST(CellStatusTest, NobodyReachableIsNoCell) {
  const CellStatus status = Summarize({net_real::ReplicaStatus(), net_real::ReplicaStatus()});
  EXPECT_EQ(status.cell, "");
  EXPECT_EQ(status.master, 0u);
  EXPECT_EQ(status.phase, "none");
  EXPECT_EQ(status.replicas.size(), 2u);
}

TEST(CellStatusTest, FindsTheServingMaster) {
  const CellStatus status = Summarize({Replica(1, "none", 0), Replica(2, "serving", 7), Replica(3, "none", 0)});
  EXPECT_EQ(status.cell, "demo");
  EXPECT_EQ(status.master, 2u);
  EXPECT_EQ(status.phase, "serving");
  EXPECT_EQ(status.epoch, 7u);
  EXPECT_EQ(status.lease_max, 7 * kSecond);
}

TEST(CellStatusTest, NewerMasterWinsOverOneThatDoesNotKnowYet) {
  EXPECT_EQ(Summarize({Replica(1, "serving", 9), Replica(2, "serving", 8)}).master, 1u);
  EXPECT_EQ(Summarize({Replica(1, "serving", 8), Replica(2, "serving", 9)}).master, 2u);
}

TEST(CellStatusTest, ServingWinsOverRecovering) {
  const CellStatus status = Summarize({Replica(1, "recovering", 9), Replica(2, "serving", 8)});
  EXPECT_EQ(status.master, 2u);
  EXPECT_EQ(status.phase, "serving");
  EXPECT_EQ(Summarize({Replica(1, "recovering", 9)}).phase, "recovering");
}

net_real::ReplicaStatus At(const std::string& endpoint, const std::string& cell, uint64_t cell_id) {
  net_real::ReplicaStatus status = Replica(1, "none", 0);
  status.endpoint = endpoint;
  status.cell = cell;
  status.reply.set_cell_id(cell_id);
  return status;
}

std::string MixtureOf(const std::vector<net_real::ReplicaStatus>& replicas) {
  const auto failure = FindMixture(replicas);
  return failure.has_value() ? failure->cause : "";
}

TEST(CellStatusTest, TellsTwoCellsApart) {
  EXPECT_EQ(MixtureOf({At("a:1", "demo", 7), At("b:1", "demo", 7), At("c:1", "demo", 9)}),
            "the endpoints belong to 2 cells: a:1 and b:1 to 'demo' (id 0000000000000007), c:1 to 'demo' (id 0000000000000009)");
  EXPECT_EQ(MixtureOf({At("a:1", "demo", 0), At("b:1", "prod", 0)}),
            "the endpoints belong to 2 cells: a:1 to 'demo', b:1 to 'prod'");
  EXPECT_NE(MixtureOf({At("a:1", "demo", 0), At("b:1", "demo", 7), At("c:1", "demo", 9)}), "");
}

TEST(CellStatusTest, WhoDoesNotKnowItsIdIsNoOtherCell) {
  net_real::ReplicaStatus down;
  down.endpoint = "d:1";
  EXPECT_EQ(MixtureOf({At("a:1", "demo", 0), At("b:1", "demo", 7), down, At("c:1", "demo", 7)}), "");
  EXPECT_EQ(Summarize({At("a:1", "demo", 0), At("b:1", "demo", 7)}).cell_id, 7u);
}

}  // namespace
}  // namespace bramah::cli
