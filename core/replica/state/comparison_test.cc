// Replicas compare their states.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/entry/entry.h"
#include "core/replica/state/comparison.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr LogIndex kAt(Comparison::kEvery);

v1::Configuration FirstMembers(uint32_t count) {
  v1::Configuration members;
  for (uint32_t id = 1; id <= count; ++id) members.add_members()->set_id(id);
  return members;
}

TEST(Comparison, RemovedMembersNeitherMakeNorPreventAMajority) {
  for (uint32_t members = 1; members <= raft::kMembersMax; ++members) {
    for (const uint64_t of_removed : {7, 8}) {
      Comparison mine;
      mine.Note({kAt, 7});
      for (uint32_t id = members + 1; id <= 2 * members; ++id) mine.Hear(ReplicaId(id), {kAt, of_removed});
      for (uint32_t against = 0; against < members; ++against) {
        if (against > 0) mine.Hear(ReplicaId(against + 1), {kAt, 8});
        EXPECT_EQ(mine.Outvoted(FirstMembers(members)), 2 * against > members) << against << " of " << members;
      }
    }
  }
}

TEST(Comparison, WhoIsContradictedByAMajorityOfAllIsOutvoted) {
  Comparison mine;
  mine.Note({kAt, 7});
  EXPECT_FALSE(mine.Outvoted(FirstMembers(3)));
  mine.Hear(ReplicaId(2), {kAt, 8});
  EXPECT_FALSE(mine.Outvoted(FirstMembers(3)));  // one against one
  mine.Hear(ReplicaId(3), {kAt, 8});
  EXPECT_TRUE(mine.Outvoted(FirstMembers(3)));
  EXPECT_FALSE(mine.Outvoted(FirstMembers(5)));  // two others may side with it
}

TEST(Comparison, OnlyOneOtherStateCanBeTheRightOne) {
  Comparison mine;
  mine.Note({kAt, 7});
  mine.Hear(ReplicaId(2), {kAt, 8});
  mine.Hear(ReplicaId(3), {kAt, 9});
  EXPECT_FALSE(mine.Outvoted(FirstMembers(3)));
}

TEST(Comparison, StatesAfterDifferentEntriesSayNothing) {
  Comparison mine;
  mine.Note({kAt, 7});
  for (const ReplicaId id : {ReplicaId(2), ReplicaId(3)}) mine.Hear(id, {kAt + Comparison::kEvery, 8});
  EXPECT_FALSE(mine.Outvoted(FirstMembers(3)));
  mine.Note({kAt + Comparison::kEvery, 7});
  EXPECT_TRUE(mine.Outvoted(FirstMembers(3)));
}

// A follower of three that has applied the first kEvery entries.
class ServerComparison : public testing::Test {
 protected:
  ServerComparison() {
    v1::AppendRequest append;
    append.set_term(1);
    append.set_round(1);
    append.set_commit(kAt.value());
    for (uint64_t i = 0; i < kAt.value(); ++i) {
      append.add_entries(std::string(raft::Entry(Term(1), 0, raft::EntryKind::kCommand, "no command").bytes().view()));
    }
    server_.Send(peers_[0], append);
    EXPECT_EQ(server_.view().applied, kAt);
  }
  void Tell(size_t peer, uint64_t digest) {
    v1::StateDigest state;
    state.set_index(kAt.value());
    state.set_digest(digest);
    server_.Send(peers_[peer], state);
  }

  LoneServer server_{3};
  std::vector<ConnId> peers_ = {server_.ConnectPeer(ReplicaId(2)), server_.ConnectPeer(ReplicaId(3))};
};

// [C-77]
TEST_F(ServerComparison, HaltsWhenTheOthersAgreeOnAnotherState) {
  const uint64_t mine = server_.view().cell->digest();
  Tell(0, mine);
  Tell(1, mine + 1);
  EXPECT_FALSE(server_.view().halted);
  Tell(0, mine + 1);
  EXPECT_TRUE(server_.view().halted);
  EXPECT_EQ(server_.halt(), HaltReason::kDivergedState);
}

// [C-77]
TEST(ServerComparisonTells, EveryOtherMemberWhatItsStateIsAfterEvery256thEntry) {
  LoneServer server(3);
  server.Follow();
  server.FallSilent();
  const ConnId leader = server.ConnectPeer(ReplicaId(2));
  const auto told = [&](ReplicaId member) { return server.Take<v1::StateDigest>(server.Dialled(member)); };
  v1::Command command;
  command.set_kind(v1::NEW_EPOCH);
  command.set_path("local");
  for (uint64_t index = 1; index <= 2 * Comparison::kEvery; ++index) {
    v1::AppendRequest append;
    append.set_term(1);
    append.set_prev_index(index - 1);
    append.set_prev_term(index == 1 ? 0 : 1);
    append.set_commit(index);
    command.set_nonce_low(index == Comparison::kEvery + 1 ? 1 : 0);  // the first secret changes the state
    const raft::Entry entry(Term(1), 0, raft::EntryKind::kCommand, command.SerializeAsString());
    append.add_entries(std::string(entry.bytes().view()));
    server.Send(leader, append);
    ASSERT_EQ(server.view().applied, LogIndex(index));
    for (const ReplicaId member : {ReplicaId(2), ReplicaId(3)}) {
      const std::vector<v1::StateDigest> states = told(member);
      ASSERT_EQ(states.size(), index % Comparison::kEvery == 0 ? 1u : 0u) << index;
      if (states.empty()) continue;
      EXPECT_EQ(states[0].index(), index);
      EXPECT_EQ(states[0].digest(), server.view().cell->digest());
    }
  }
}

TEST_F(ServerComparison, WhatAClientSaysOfItCountsForNothing) {
  const ConnId client = server_.Connect();
  v1::StateDigest state;
  state.set_index(kAt.value());
  server_.Send(client, state);
  Tell(0, 0);
  EXPECT_FALSE(server_.view().halted);
}

}  // namespace
}  // namespace bramah::replica
