#include "sim/check/raft/durability_checker.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

#include "core/base/hash.h"
#include "sim/check/raft/durable_state.h"
#include "sim/check/testing/fake_disk.h"
#include "sim/check/testing/fake_replica.h"

namespace bramah::sim {
namespace {

using fake::Create;
using fake::MakeEntry;
using fake::Segment;
using fake::Slot;
using fake::Sync;
using fake::SyncDir;
using fake::Unlink;
using fake::WriteEntries;
using fake::WriteHeader;
using fake::WriteVote;

EntryMark MarkOf(const raft::Entry& entry) { return {entry.term(), Hash64(entry.bytes().view())}; }

void Carry(DurableState& disk, const std::vector<FileOp>& ops) {
  for (const FileOp& op : ops) disk.Carried(op);
}

// What formatting does.
std::vector<FileOp> Format() {
  return {Create(Slot(0)),    WriteVote(0, 0, 0),   Sync(Slot(0)),    Create(Slot(1)), WriteVote(1, 0, 0),
          Sync(Slot(1)),      Create(Segment(1)),   Sync(Segment(1)), SyncDir(),       WriteHeader(1, 0, 1),
          Sync(Segment(1))};
}

// ----------------------------------------------------------------------------------------------------------- durable state

class DurableStateTest : public testing::Test {
 protected:
  DurableStateTest() { Carry(disk_, Format()); }
  void Write(uint64_t first, const std::vector<raft::Entry>& entries, uint64_t segment = 1) {
    Carry(disk_, {WriteEntries(segment, first, entries), Sync(Segment(segment))});
  }
  DurableState disk_;
};

TEST(LateDurableState, WhatIsWrittenToTheLogCountsAndAVoteDoesNot) {
  DurableState disk(true);
  Carry(disk, Format());
  const raft::Entry entry = MakeEntry(1, "a");
  Carry(disk, {WriteEntries(1, 1, {entry}), WriteVote(0, 3, 2), WriteVote(1, 3, 2)});
  EXPECT_TRUE(disk.Covers(LogIndex(1), MarkOf(entry)));
  EXPECT_FALSE(disk.HoldsVote(Term(3), kR2));
}

TEST_F(DurableStateTest, AVoteNeedsBothSlotsSynced) {
  Carry(disk_, {WriteVote(0, 3, 2), Sync(Slot(0)), WriteVote(1, 3, 2)});
  EXPECT_FALSE(disk_.HoldsVote(Term(3), kR2));
  EXPECT_FALSE(disk_.HoldsTerm(Term(3)));
  Carry(disk_, {Sync(Slot(1))});
  EXPECT_TRUE(disk_.HoldsVote(Term(3), kR2));
  EXPECT_FALSE(disk_.HoldsVote(Term(3), kR1));
  EXPECT_TRUE(disk_.HoldsVote(Term(2), kR1));
  EXPECT_FALSE(disk_.HoldsTerm(Term(4)));
}

TEST_F(DurableStateTest, EntriesCountWhenTheirSegmentIsSynced) {
  const raft::Entry a = MakeEntry(1, "a");
  const raft::Entry b = MakeEntry(1, "b");
  Carry(disk_, {WriteEntries(1, 1, {a, b})});
  EXPECT_FALSE(disk_.Covers(LogIndex(1)));
  Carry(disk_, {Sync(Segment(1))});
  EXPECT_TRUE(disk_.Covers(LogIndex(2), MarkOf(b)));
  EXPECT_FALSE(disk_.Covers(LogIndex(2), MarkOf(a)));
  EXPECT_FALSE(disk_.Covers(LogIndex(3)));
}

TEST_F(DurableStateTest, ALowerIndexSupersedesTheTail) {
  Write(1, {MakeEntry(1, "a"), MakeEntry(1, "b"), MakeEntry(1, "c")});
  Write(2, {MakeEntry(2, "d")});
  EXPECT_TRUE(disk_.Covers(LogIndex(2), MarkOf(MakeEntry(2, "d"))));
  EXPECT_FALSE(disk_.Covers(LogIndex(3)));
}

TEST_F(DurableStateTest, ASegmentWithoutADirectoryEntryIsNotDurable) {
  Write(1, {MakeEntry(1, "a")});
  Carry(disk_, {Create(Segment(2)), WriteHeader(2, 1, 2), Sync(Segment(2))});
  Write(2, {MakeEntry(1, "b")}, 2);
  EXPECT_FALSE(disk_.Covers(LogIndex(2)));
  Carry(disk_, {SyncDir()});
  EXPECT_TRUE(disk_.Covers(LogIndex(2)));
}

TEST_F(DurableStateTest, AMachineCrashTakesWhatIsNotSyncedAProcessCrashDoesNot) {
  Carry(disk_, {WriteEntries(1, 1, {MakeEntry(1, "a")})});
  DurableState machine = disk_;
  machine.MachineCrashed();
  Carry(machine, {Sync(Segment(1))});
  EXPECT_FALSE(machine.Covers(LogIndex(1)));
  Carry(disk_, {Sync(Segment(1))});
  EXPECT_TRUE(disk_.Covers(LogIndex(1)));
}

TEST_F(DurableStateTest, AFailedSyncDropsWhatItShouldHaveKept) {
  Carry(disk_, {WriteEntries(1, 1, {MakeEntry(1, "a")})});
  disk_.DropUnsynced();
  Carry(disk_, {Sync(Segment(1))});
  EXPECT_FALSE(disk_.Covers(LogIndex(1)));
}

TEST_F(DurableStateTest, ASnapshotCountsAfterSyncRenameAndDirectorySync) {
  const FileId tmp{FileKind::kSnapshotTmp, 10};
  const FileId snapshot{FileKind::kSnapshot, 10};
  FileOp write = fake::Op(FileOp::kWrite, tmp);
  write.bytes = Blob("state");
  Carry(disk_, {Create(tmp), write, Sync(tmp), fake::Rename(tmp, snapshot)});
  EXPECT_FALSE(disk_.Covers(LogIndex(10)));
  Carry(disk_, {SyncDir()});
  EXPECT_TRUE(disk_.Covers(LogIndex(10)));
  EXPECT_EQ(disk_.snapshot(), LogIndex(10));
  Carry(disk_, {Unlink(snapshot)});
  EXPECT_FALSE(disk_.Covers(LogIndex(10)));
}

TEST_F(DurableStateTest, ASnapshotThatWasNeverSyncedDoesNotCount) {
  const FileId tmp{FileKind::kSnapshotTmp, 10};
  FileOp write = fake::Op(FileOp::kWrite, tmp);
  write.bytes = Blob("state");
  Carry(disk_, {Create(tmp), write, fake::Rename(tmp, {FileKind::kSnapshot, 10}), SyncDir()});
  EXPECT_FALSE(disk_.Covers(LogIndex(10)));
}

TEST_F(DurableStateTest, RemovingASegmentLeavesAGapUnlessASnapshotCoversIt) {
  Write(1, {MakeEntry(1, "a"), MakeEntry(1, "b")});
  Carry(disk_, {Create(Segment(2)), Sync(Segment(2)), SyncDir(), WriteHeader(2, 1, 3), Sync(Segment(2))});
  Write(3, {MakeEntry(1, "c")}, 2);
  EXPECT_TRUE(disk_.Covers(LogIndex(3)));
  Carry(disk_, {Unlink(Segment(1))});
  EXPECT_FALSE(disk_.Covers(LogIndex(3)));
  const FileId snapshot{FileKind::kSnapshot, 2};
  Carry(disk_, {Create(snapshot), Sync(snapshot), SyncDir()});
  EXPECT_TRUE(disk_.Covers(LogIndex(3)));
}

TEST_F(DurableStateTest, ASegmentThatStartsTheLogAnewSupersedesAllOlderOnes) {
  Write(1, {MakeEntry(1, "a"), MakeEntry(1, "b"), MakeEntry(1, "c")});
  const FileId snapshot{FileKind::kSnapshot, 2};
  Carry(disk_, {Create(snapshot), Sync(snapshot), Create(Segment(2)), Sync(Segment(2)), SyncDir()});
  EXPECT_TRUE(disk_.Covers(LogIndex(3)));
  Carry(disk_, {WriteHeader(2, 0, 3), Sync(Segment(2))});
  EXPECT_FALSE(disk_.Covers(LogIndex(3)));
  EXPECT_TRUE(disk_.Covers(LogIndex(2)));
}

TEST_F(DurableStateTest, TheNumberOfARemovedSegmentCanBeGivenAgain) {
  Write(1, {MakeEntry(1, "a")});
  for (const uint64_t segment : {2, 3}) {
    Carry(disk_, {Create(Segment(segment)), Sync(Segment(segment)), SyncDir(), WriteHeader(segment, segment - 1, 2)});
    Carry(disk_, {Sync(Segment(segment))});
  }
  Carry(disk_, {Unlink(Segment(3)), Unlink(Segment(2)), SyncDir()});
  Carry(disk_, {Create(Segment(2)), Sync(Segment(2)), SyncDir()});
  Write(2, {MakeEntry(2, "b")}, 2);
  EXPECT_FALSE(disk_.Covers(LogIndex(2)));
  Carry(disk_, {WriteHeader(2, 1, 2), Sync(Segment(2))});
  EXPECT_TRUE(disk_.Covers(LogIndex(2), MarkOf(MakeEntry(2, "b"))));
}

TEST_F(DurableStateTest, ASegmentThatContinuesEarlierSupersedesWhatFollowedThere) {
  Write(1, {MakeEntry(1, "a"), MakeEntry(1, "b"), MakeEntry(1, "c")});
  Carry(disk_, {Create(Segment(2)), Sync(Segment(2)), SyncDir(), WriteHeader(2, 1, 3), Sync(Segment(2))});
  EXPECT_TRUE(disk_.Covers(LogIndex(2)));
  EXPECT_FALSE(disk_.Covers(LogIndex(3)));
}

// ----------------------------------------------------------------------------------------------------------------- checker

class DurabilityCheckerTest : public testing::Test {
 protected:
  explicit DurabilityCheckerTest(Quorums quorums = {}) : raft_(3, &reporter_, quorums), checker_(3, false, &raft_, &reporter_) {
    for (uint32_t i = 1; i <= 3; ++i) {
      Disk(ReplicaId(i), Format());
      Step(ReplicaId(i), true);
    }
  }

  FakeReplica& At(ReplicaId id) { return replicas_[id.value() - 1]; }
  void Step(ReplicaId id, bool recovered = false) {
    const replica::ServerView& view = At(id).Step();
    const LogIndex rewritten = raft_.AfterStep(++now_, id, view);
    checker_.AfterStep(now_, id, view, rewritten, recovered);
  }
  void Disk(ReplicaId id, const std::vector<FileOp>& ops) {
    for (const FileOp& op : ops) checker_.Carried(id, op);
  }
  void SaveVote(ReplicaId id, uint64_t term, uint32_t vote) {
    Disk(id, {WriteVote(0, term, vote), Sync(Slot(0)), WriteVote(1, term, vote), Sync(Slot(1))});
  }
  void Vote(ReplicaId id, uint64_t term, ReplicaId candidate) {
    At(id).Follow(term, candidate);
    Step(id);
  }
  template <class M>
  void Leave(ReplicaId from, const M& body) {
    checker_.MessageLeft(++now_, from, ClaimOf({KindOf<M>::kKind, &body}));
  }
  void TellVote(ReplicaId id, uint64_t term) {
    v1::VoteReply reply;
    reply.set_term(term);
    reply.set_granted(true);
    Leave(id, reply);
  }
  void Acknowledge(ReplicaId id, uint64_t term, uint64_t index) {
    v1::AppendReply reply;
    reply.set_term(term);
    reply.set_success(true);
    reply.set_match_index(index);
    Leave(id, reply);
  }
  void Append(ReplicaId id, uint64_t term, const std::string& payload) {
    At(id).Append(term, payload);
    Step(id);
  }
  void Save(ReplicaId id, uint64_t first, const std::vector<raft::Entry>& entries) {
    Disk(id, {WriteEntries(1, first, entries), Sync(Segment(1))});
  }
  void Crash(ReplicaId id, bool machine) {
    raft_.Crashed(id);
    checker_.Crashed(id, machine);
  }
  void LoseDisk(ReplicaId id) {
    Crash(id, true);
    raft_.DiskLost(id);
    checker_.DiskLost(id);
    At(id) = FakeReplica();
  }
  std::string Fired() const { return reporter_.failed() ? reporter_.first()->checker : ""; }

  Reporter reporter_;
  RaftChecker raft_;
  DurabilityChecker checker_;
  std::array<FakeReplica, 3> replicas_;
  Time now_ = 0;
};

constexpr const char* kId = "raft.durable_before_ack";

TEST_F(DurabilityCheckerTest, AcceptsVotesAcknowledgementsAndRecoveriesOfDurableThings) {
  Vote(kR2, 1, kR1);
  SaveVote(kR2, 1, 1);
  TellVote(kR2, 1);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 1, 1);
  Crash(kR2, true);
  At(kR2).Restart(0);
  Step(kR2, true);
  EXPECT_EQ(Fired(), "");
}

TEST_F(DurabilityCheckerTest, AVoteToldBeforeItIsSynced) {
  Vote(kR2, 1, kR1);
  Disk(kR2, {WriteVote(0, 1, 1), Sync(Slot(0)), WriteVote(1, 1, 1)});
  TellVote(kR2, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AVoteSavedForAnother) {
  Vote(kR2, 1, kR1);
  SaveVote(kR2, 1, 3);
  TellVote(kR2, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AVoteIsJudgedHoweverOldItsTermIs) {
  for (uint64_t term = 2; term < 200; ++term) Vote(kR1, term, kR1);
  const ReplicaId careful(3);
  Vote(careful, 1, kR1);
  SaveVote(careful, 1, 1);
  TellVote(careful, 1);
  EXPECT_EQ(Fired(), "");
  Vote(kR2, 1, kR1);
  SaveVote(kR2, 1, 3);
  TellVote(kR2, 1);
  EXPECT_EQ(Fired(), kId);
}

// Figure 8 of the Raft paper: r1 leads term 3 and shares an entry of term 1 with r2, where r3 has one of term 2.
class FigureEightTest : public DurabilityCheckerTest {
 protected:
  static constexpr ReplicaId kRival{3};

  FigureEightTest() {
    Store(kRival, 2);
    for (const ReplicaId id : {kR1, kR2}) {
      Store(id, 1);
      Vote(id, 3, kR1);
      SaveVote(id, 3, 1);
    }
    At(kR1).Lead(3, kR1);
    Step(kR1);
  }
  void Store(ReplicaId id, uint64_t term) {
    Append(id, term, "a");
    Save(id, At(id).log().last().value(), {MakeEntry(term, "a")});
  }
  std::string Commit(uint64_t index) {
    At(kR1).Commit(index);
    Step(kR1);
    return reporter_.first().value_or(Violation()).message;
  }
  // r3 takes itself for a voter, and r1 for a member with this seat.
  void ConfigureRival(v1::Seat seat) {
    for (const uint32_t id : {1, 3}) {
      v1::Member& member = *configuration_.add_members();
      member.set_id(id);
      member.set_seat(id == 1 ? seat : v1::SEAT_VOTER);
    }
    At(kRival).view().configuration = &configuration_;
    Step(kRival, true);
  }

  v1::Configuration configuration_;
};

TEST_F(FigureEightTest, FindsTheRivalThatCouldReplaceACommittedEntry) {
  EXPECT_EQ(Commit(1), "r1 committed index 1; r3 lacks that entry and could still win an election");
  EXPECT_EQ(Fired(), "raft.electable");
}

TEST_F(FigureEightTest, TheCommitRuleHoldsWithoutARival) {
  LoseDisk(kRival);
  EXPECT_EQ(Commit(1), "r1 committed index 1 of term 1 without an entry of its own term 3");
}

TEST_F(FigureEightTest, AnEntryOfTheLeadersTermShutsTheRivalOut) {
  for (const ReplicaId id : {kR1, kR2}) Store(id, 3);
  EXPECT_EQ(Commit(2), "");
}

TEST_F(FigureEightTest, ARivalCountsVotesInItsOwnConfiguration) {
  ConfigureRival(v1::SEAT_LEARNER);
  for (const ReplicaId id : {kR1, kR2}) Store(id, 3);
  EXPECT_EQ(Commit(2), "r1 committed index 2; r3 lacks that entry and could still win an election");
}

TEST_F(FigureEightTest, ARivalInAJointConfigurationNeedsBothMajorities) {
  ConfigureRival(v1::SEAT_LEAVING);
  for (const ReplicaId id : {kR1, kR2}) Store(id, 3);
  EXPECT_EQ(Commit(2), "");
}

TEST_F(FigureEightTest, AnAcknowledgementOfAnEarlierTermIsNoMatch) {
  Acknowledge(kR2, 1, 1);
  checker_.Counted(now_, kR1, kR2, LogIndex(1));
  EXPECT_EQ(Fired(), "raft.true_match");
}

TEST_F(FigureEightTest, AMatchNeedsTheLeadersEntry) {
  Acknowledge(kR2, 3, 1);
  checker_.Counted(now_, kR1, kR2, LogIndex(1));
  SaveVote(kRival, 3, 0);
  Acknowledge(kRival, 3, 1);
  EXPECT_EQ(Fired(), "");
  checker_.Counted(now_, kR1, kRival, LogIndex(1));
  EXPECT_EQ(Fired(), "raft.true_match");
}

TEST_F(DurabilityCheckerTest, PreVotesAndRefusalsPromiseNothing) {
  v1::VoteReply reply;
  reply.set_term(5);
  Leave(kR2, reply);
  reply.set_granted(true);
  reply.set_pre_vote(true);
  Leave(kR2, reply);
  v1::AppendReply refusal;
  refusal.set_term(5);
  Leave(kR2, refusal);
  EXPECT_EQ(Fired(), "");
}

// What it said before it lost its disk was true, and it is not asked for that any more.
TEST_F(DurabilityCheckerTest, AReplicaWhoseDiskIsLostMayForget) {
  Vote(kR2, 1, kR1);
  SaveVote(kR2, 1, 1);
  TellVote(kR2, 1);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 1, 1);
  LoseDisk(kR2);
  Step(kR2, true);
  EXPECT_EQ(Fired(), "");
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 1, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AnEntryAcknowledgedBeforeItIsSynced) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  Disk(kR2, {WriteEntries(1, 1, {MakeEntry(1, "a")})});
  Acknowledge(kR2, 1, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AnEntryAcknowledgedInATermThatIsNotSaved) {
  At(kR2).Follow(2);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 2, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AnotherEntryOnDiskThanInMemory) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "b")});
  Acknowledge(kR2, 1, 1);
  EXPECT_EQ(Fired(), kId);
}

// The answer of an old leader's append waited for the disk while a new leader replaced the entry: nobody counts it any more.
TEST_F(DurabilityCheckerTest, AnOldAnswerAboutAReplacedEntryIsHarmless) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  At(kR2).Follow(2);
  At(kR2).TruncateFrom(1);
  Append(kR2, 2, "b");
  Acknowledge(kR2, 1, 1);
  EXPECT_EQ(Fired(), "");
  SaveVote(kR2, 2, 0);
  Acknowledge(kR2, 2, 1);
  EXPECT_EQ(Fired(), kId);
}

// The new leader did so, and then sent a snapshot because its log no longer began so early.
TEST_F(DurabilityCheckerTest, AnOldAnswerThatASnapshotOvertookIsHarmless) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  At(kR2).Follow(2);
  At(kR2).Install(5, 2);
  Step(kR2);
  Acknowledge(kR2, 1, 1);
  EXPECT_EQ(Fired(), "");
  SaveVote(kR2, 2, 0);
  Acknowledge(kR2, 2, 1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, ASnapshotAcknowledgedBeforeItIsDurable) {
  v1::SnapshotReply reply;
  reply.set_last_index(10);
  Leave(kR2, reply);
  EXPECT_EQ(Fired(), "");
  reply.set_installed(true);
  Leave(kR2, reply);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, ALostVoteIsFoundAtRecovery) {
  Vote(kR2, 1, kR1);
  SaveVote(kR2, 1, 1);
  TellVote(kR2, 1);
  Crash(kR2, true);
  At(kR2).Follow(1);
  At(kR2).Restart(0);
  Step(kR2, true);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, ALostEntryIsFoundAtRecovery) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 1, 1);
  Crash(kR2, false);
  At(kR2).TruncateFrom(1);
  At(kR2).Restart(0);
  Step(kR2, true);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, AnEntryThatALeaderReplacedNeedNotSurvive) {
  At(kR2).Follow(1);
  SaveVote(kR2, 1, 0);
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Acknowledge(kR2, 1, 1);
  SaveVote(kR2, 2, 0);
  At(kR2).Follow(2);
  At(kR2).TruncateFrom(1);
  Append(kR2, 2, "b");
  Crash(kR2, true);
  At(kR2).TruncateFrom(1);
  At(kR2).Restart(0);
  Step(kR2, true);
  EXPECT_EQ(Fired(), "");
}

TEST_F(DurabilityCheckerTest, ALeaderByItsOwnUnsavedVote) {
  Vote(kR2, 1, kR1);
  At(kR1).Campaign(1, kR1);
  Step(kR1);
  At(kR1).Lead(1, kR1);
  Step(kR1);
  EXPECT_EQ(Fired(), kId);
}

TEST_F(DurabilityCheckerTest, ACommitThatIsNotOnAMajorityOfTheDisks) {
  Vote(kR2, 1, kR1);
  At(kR1).Campaign(1, kR1);
  Step(kR1);
  SaveVote(kR1, 1, 1);
  At(kR1).Lead(1, kR1);
  Append(kR1, 1, "a");
  Append(kR2, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  At(kR1).Commit(1);
  Step(kR1);
  EXPECT_EQ(Fired(), kId);
}

struct QuorumCase {
  Quorums quorums;
  uint32_t disks;     // that have the entry when r1 commits it
  const char* fired;  // empty: no checker
  uint64_t judged;    // cases of raft.electable
};

class CommitQuorumTest : public DurabilityCheckerTest, public testing::WithParamInterface<QuorumCase> {
 protected:
  CommitQuorumTest() : DurabilityCheckerTest(GetParam().quorums) {}
};

TEST_P(CommitQuorumTest, ACommitIsJudgedByThePlansSizes) {
  for (uint32_t id = 1; id <= 3; ++id) {
    Append(ReplicaId(id), 1, "a");
    Save(ReplicaId(id), 1, {MakeEntry(1, "a")});
    Vote(ReplicaId(id), 2, kR1);
    SaveVote(ReplicaId(id), 2, 1);
  }
  At(kR1).Lead(2, kR1);
  for (uint32_t id = 1; id <= GetParam().disks; ++id) {
    Append(ReplicaId(id), 2, "b");
    Save(ReplicaId(id), 2, {MakeEntry(2, "b")});
  }
  At(kR1).Commit(2);
  Step(kR1);
  EXPECT_EQ(Fired(), GetParam().fired);
  EXPECT_EQ(reporter_.cases().judged[CheckerIndex("raft.electable").value], GetParam().judged);
}

// In the last case r2 and r3 could elect a leader without the entry, as the sizes alone tell.
INSTANTIATE_TEST_SUITE_P(Sizes, CommitQuorumTest,
                         testing::Values(QuorumCase{{.election = 3, .commit = 1}, 1, "", 1}, QuorumCase{{.commit = 3}, 3, "", 1},
                                         QuorumCase{{.commit = 3}, 2, "raft.durable_before_ack", 1},
                                         QuorumCase{{.commit = 1}, 1, "", 0}));

TEST_F(DurabilityCheckerTest, ACommitOnAMajorityWithoutTheLeaderIsFine) {
  Vote(kR2, 1, kR1);
  At(kR1).Campaign(1, kR1);
  Step(kR1);
  SaveVote(kR1, 1, 1);
  At(kR1).Lead(1, kR1);
  Append(kR1, 1, "a");
  Save(kR2, 1, {MakeEntry(1, "a")});
  Save(ReplicaId(3), 1, {MakeEntry(1, "a")});
  At(kR1).Commit(1);
  Step(kR1);
  EXPECT_EQ(Fired(), "");
}

}  // namespace
}  // namespace bramah::sim
