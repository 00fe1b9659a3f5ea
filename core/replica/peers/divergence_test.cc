#include "core/replica/peers/divergence.h"

#include <gtest/gtest.h>

#include "core/raft/testing/test_cluster.h"

namespace bramah::replica {
namespace {

class DivergenceTest : public testing::Test {
 protected:
  DivergenceTest() {
    cluster_.Campaign(1);
    cluster_.Propose(1, "acknowledged");
    cluster_.Heartbeat(1);
  }

  // A heartbeat of `term` from a leader whose entry at the commit index has `prev_term`.
  bool AdmitsAppend(uint64_t term, uint64_t prev_term) {
    v1::AppendRequest append;
    append.set_term(term);
    append.set_prev_index(raft_.commit().value());
    append.set_prev_term(prev_term);
    return Admits({MessageKind::kAppendRequest, &append});
  }
  bool AdmitsSnapshot() {
    const v1::SnapshotChunk chunk;
    return Admits({MessageKind::kSnapshotChunk, &chunk});
  }
  bool Admits(const Message& message) { return divergence_.Admits(raft_.log(), raft_.commit(), Term(5), message); }

  raft::TestCluster cluster_{3};
  raft::Raft& raft_ = cluster_.raft(1);
  Divergence divergence_;
};

TEST_F(DivergenceTest, AConflictBarsSnapshotsUntilALeaderHasTheCommittedEntry) {
  EXPECT_TRUE(AdmitsSnapshot());
  EXPECT_FALSE(AdmitsAppend(6, 3));
  EXPECT_EQ(divergence_.conflict(), raft_.commit());
  EXPECT_FALSE(AdmitsSnapshot());
  EXPECT_TRUE(AdmitsAppend(7, 1));
  EXPECT_TRUE(AdmitsSnapshot());
}

TEST_F(DivergenceTest, ADeposedLeaderIsNoEvidence) {
  EXPECT_TRUE(AdmitsAppend(4, 3));
  EXPECT_FALSE(divergence_.conflict());
}

}  // namespace
}  // namespace bramah::replica
