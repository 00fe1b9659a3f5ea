// The leaves of Raft: log, quorum, progress.
#include <gtest/gtest.h>

#include <string>

#include "core/entry/entry.h"
#include "core/raft/log.h"
#include "core/raft/progress.h"
#include "core/raft/quorum.h"

namespace bramah::raft {
namespace {

Entry MakeEntry(uint64_t term, std::string payload = "x") {
  return Entry(Term(term), static_cast<Time>(term) * 10, EntryKind::kCommand, payload);
}

TEST(Log, KeepsTheSuffixBehindItsBase) {
  Log log;
  log.Reset(LogIndex(10), Term(2), 5);
  EXPECT_EQ(log.last(), LogIndex(10));
  EXPECT_EQ(log.last_term(), Term(2));
  EXPECT_EQ(log.last_time(), 5);
  log.Append(MakeEntry(3));
  log.Append(MakeEntry(3));
  log.Append(MakeEntry(4));
  EXPECT_EQ(log.TermAt(LogIndex(10)), Term(2));
  EXPECT_EQ(log.TermAt(LogIndex(13)), Term(4));
  EXPECT_FALSE(log.Knows(LogIndex(9)));
  EXPECT_FALSE(log.Knows(LogIndex(14)));
  log.TruncateFrom(LogIndex(12));
  EXPECT_EQ(log.last(), LogIndex(11));
  log.CompactTo(LogIndex(11));
  EXPECT_EQ(log.base(), LogIndex(11));
  EXPECT_EQ(log.TermAt(LogIndex(11)), Term(3));
  EXPECT_EQ(log.bytes(), 0u);
}

TEST(Quorum, TakesWhatAMajorityHasReached) {
  EXPECT_EQ(ReachedByVoters<int>({}, kMajority), 0);
  EXPECT_EQ(ReachedByVoters<int>({5}, kMajority), 5);
  EXPECT_EQ(ReachedByVoters<int>({5, 3}, kMajority), 3);
  EXPECT_EQ(ReachedByVoters<int>({1, 9, 4}, kMajority), 4);
  EXPECT_EQ(ReachedByVoters<int>({7, 7, 1, 2}, kMajority), 2);  // four voters need three
  EXPECT_EQ(ReachedByVoters<int>({5, 4, 3, 2, 1}, kMajority), 3);
}

TEST(Quorum, OfAGivenSizeNeedsSoManyVotersOrAll) {
  EXPECT_EQ(ReachedByVoters<int>({10, 50, 30, 20, 40}, 1), 50);
  EXPECT_EQ(ReachedByVoters<int>({10, 50, 30, 20, 40}, 2), 40);
  EXPECT_EQ(ReachedByVoters<int>({10, 50, 30, 20, 40}, 5), 10);
  EXPECT_EQ(ReachedByVoters<int>({10, 50}, 4), 10);
}

TEST(Progress, ASuccessTurnsAProbeIntoReplication) {
  Progress progress;
  progress.next = LogIndex(8);
  progress.Matched(LogIndex(5));
  EXPECT_EQ(progress.state, Progress::kReplicate);
  EXPECT_EQ(progress.next, LogIndex(6));
}

TEST(Progress, MatchNeverFallsAndNextStaysAboveIt) {
  Progress progress;
  progress.next = LogIndex(10);
  progress.Matched(LogIndex(9));
  progress.Matched(LogIndex(4));
  EXPECT_EQ(progress.match, LogIndex(9));
  progress.Refused(LogIndex(2));
  EXPECT_EQ(progress.match, LogIndex(9));
  EXPECT_EQ(progress.next, LogIndex(10));
}

TEST(Progress, ATransferKeepsTheSnapshotItStartedWith) {
  Progress progress;
  progress.next = LogIndex(1);
  Snapshot snapshot;
  snapshot.meta.index = LogIndex(40);
  snapshot.state = Blob("state");
  progress.StartSnapshot(snapshot);
  snapshot.meta.index = LogIndex(80);
  progress.FinishSnapshot();
  EXPECT_EQ(progress.match, LogIndex(40));
  EXPECT_EQ(progress.next, LogIndex(41));
}

}  // namespace
}  // namespace bramah::raft
