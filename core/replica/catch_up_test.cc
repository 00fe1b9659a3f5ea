// A follower that catches up with its leader, by a snapshot or by a long run of entries.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "core/base/hash.h"
#include "core/cell/cell.h"
#include "core/entry/entry.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// A follower, and a snapshot in one chunk from a later leader. The snapshot ends two entries after the follower's log [Raft §7].
class SnapshotFromLeader : public testing::Test {
 protected:
  SnapshotFromLeader() {
    chunk_.set_term(view_.term.value() + 2);
    chunk_.set_last_term(view_.term.value() + 1);
    chunk_.set_last_index(view_.log->last().value() + 2);
    chunk_.set_cluster_time(view_.log->last_time() + 1);
    chunk_.set_configuration(view_.configuration->SerializeAsString());
    view_.cell->Save(chunk_.mutable_data());
    chunk_.set_total(chunk_.data().size());
    chunk_.set_checksum(Hash64(chunk_.data()));
  }

  // The present leader appends entries with another configuration, which it never commits.
  void AppendConfigurations(int count) {
    v1::Configuration lost = *view_.configuration;
    lost.set_latest_member(9);
    const raft::Entry entry(view_.term, view_.log->last_time(), raft::EntryKind::kConfiguration, lost.SerializeAsString());
    v1::AppendRequest append = server_.AppendAfter(view_.log->last(), view_.term);
    for (int i = 0; i < count; ++i) append.add_entries(std::string(entry.bytes().view()));
    server_.Send(leader_, append);
    ASSERT_EQ(view_.configuration->latest_member(), 9u);
  }

  void ExpectInstalled() {
    const uint64_t digest = view_.cell->digest();
    server_.Send(leader_, chunk_);
    const LogIndex index(chunk_.last_index());
    EXPECT_EQ(view_.log->last(), index);
    EXPECT_EQ(view_.commit, index);
    EXPECT_EQ(view_.applied, index);
    EXPECT_EQ(view_.log->last_term(), Term(chunk_.last_term()));
    EXPECT_EQ(view_.log->last_time(), chunk_.cluster_time());
    EXPECT_EQ(view_.cell->digest(), digest);
    EXPECT_EQ(view_.configuration->SerializeAsString(), chunk_.configuration());
  }

  SettledServer server_;
  const ServerView& view_ = server_.view();
  ConnId leader_ = server_.Depose();
  v1::SnapshotChunk chunk_;
};

TEST_F(SnapshotFromLeader, ReplacesTheLogAndTheState) { ExpectInstalled(); }

TEST_F(SnapshotFromLeader, ReplacesAConfigurationBeforeItsIndex) {
  AppendConfigurations(1);
  ExpectInstalled();
}

TEST_F(SnapshotFromLeader, ReplacesAConfigurationAtItsIndex) {
  AppendConfigurations(2);
  ExpectInstalled();
}

TEST_F(SnapshotFromLeader, ReplacesAConfigurationAfterItsIndex) {
  AppendConfigurations(3);
  ExpectInstalled();
}

TEST_F(SnapshotFromLeader, IsRefusedWithAWrongChecksumAndTakenWhenItComesAgain) {
  const LogIndex last = view_.log->last();
  v1::SnapshotChunk damaged = chunk_;
  damaged.set_checksum(chunk_.checksum() + 1);
  server_.Send(leader_, damaged);
  EXPECT_FALSE(view_.HasIncomingSnapshot());
  EXPECT_EQ(view_.log->last(), last);
  EXPECT_FALSE(server_.Take<v1::SnapshotReply>(leader_).at(0).installed());
  ExpectInstalled();
}

// A follower that has applied only a part of what is committed. It applies one more entry after each input.
class StaleReadWithBacklog : public testing::Test {
 protected:
  StaleReadWithBacklog() { server_.CommitBacklog(server_.Depose(), /*entries=*/20); }

  v1::Reply Read(LogIndex at_least) {
    v1::Request request;
    request.set_stale(true);
    request.set_applied_at_least(at_least.value());
    request.mutable_command()->set_kind(v1::GET_STAT);
    request.mutable_command()->set_path("/");
    EXPECT_LT(at_least, server_.view().commit);
    return server_.Ask(reader_, request);
  }

  SettledServer server_{3, [](ServerConfig& config) { config.step_work_max = 1; }};
  ConnId reader_ = server_.Connect();
};

TEST_F(StaleReadWithBacklog, NamesTheLastAppliedEntry) {
  const LogIndex applied = server_.view().applied;
  const v1::Reply reply = Read(applied);
  EXPECT_EQ(reply.outcome().code(), v1::OK);
  EXPECT_EQ(reply.applied_index(), applied.value());
}

TEST_F(StaleReadWithBacklog, IsRefusedIfItNeedsAnEntryThatIsOnlyCommitted) {
  EXPECT_EQ(Read(server_.view().applied.Next()).outcome().code(), v1::UNAVAILABLE);
}

}  // namespace
}  // namespace bramah::replica
