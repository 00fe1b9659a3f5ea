#include "sim/check/operator/mistake_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/check/testing/fake_replica.h"

namespace bramah::sim {
namespace {

using Mistake = MistakeChecker::Mistake;

class MistakeCheckerTest : public testing::Test {
 protected:
  void Step(Time at, const Effects& effects = Effects()) { checker_.AfterStep(at, kR1, replica_.Step(), effects); }
  // r2 was told that r1 holds entry 5; r1 starts with one entry.
  void StartOnOlderCopy(uint64_t cell_of_witness = 7) {
    FakeReplica witness;
    witness.view().cell_id = cell_of_witness;
    checker_.AfterStep(0, kR2, witness.Step(), Effects());
    v1::StateDigest state;
    state.set_held(5);
    checker_.Delivered(kR1, kR2, {MessageKind::kStateDigest, &state});
    checker_.Made(kR1, Mistake::kOlderCopy);
    replica_.view().cell_id = 7;
    replica_.Append(1, "a");
    Step(0);
  }
  void Reject(v1::Code code = v1::OLDER_DIRECTORY) {
    hello_.set_member(1);
    checker_.Delivered(kR1, kR2, {MessageKind::kHello, &hello_});
    v1::Farewell farewell;
    farewell.set_code(code);
    checker_.Delivered(kR2, kR1, {MessageKind::kFarewell, &farewell});
  }
  void Vote() { checker_.MessageLeft(1, kR1, {Claim::kVote, Term(2), LogIndex()}); }
  void Lead(Time at) {
    Effects effects;
    effects.Event(CoreEvent::kBecameLeader);
    Step(at, effects);
  }
  void StopAsStale() {
    Effects effects;
    effects.Halt(HaltReason::kStaleDirectory, "");
    replica_.view().halted = true;
    Step(1, effects);
  }
  std::string Fired() const { return reporter_.first().value_or(Violation()).checker; }

  v1::Hello hello_;
  Reporter reporter_;
  MistakeChecker checker_{2, kSecond, &reporter_};
  FakeReplica replica_;
};

TEST_F(MistakeCheckerTest, AVoteBeforeAnyEvidenceIsAnExcusedFork) {
  StartOnOlderCopy();
  Vote();
  EXPECT_EQ(Fired(), "");
  EXPECT_EQ(checker_.fork(), "r1 votes: case 3, an older copy before the evidence arrives");
}

TEST_F(MistakeCheckerTest, AVoteAfterEvidenceIsAViolation) {
  StartOnOlderCopy();
  Reject();
  Vote();
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, ARefusedCertificateIsNoEvidenceAndHidesNone) {
  StartOnOlderCopy();
  Reject(v1::CERTIFICATE_REFUSED);
  Vote();
  EXPECT_EQ(Fired(), "");
  Reject();
  Reject(v1::CERTIFICATE_REFUSED);
  Vote();
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, ARejectionByAReplicaThatKnowsNoCellIsNoEvidence) {
  StartOnOlderCopy(0);
  Reject();
  Vote();
  EXPECT_EQ(Fired(), "");
}

TEST_F(MistakeCheckerTest, ARejectionByAWitnessThatHasRestartedIsNoEvidence) {
  StartOnOlderCopy();
  hello_.set_member(1);
  checker_.Delivered(kR1, kR2, {MessageKind::kHello, &hello_});
  checker_.Crashed(kR2);
  Reject();
  Vote();
  EXPECT_EQ(Fired(), "");
  EXPECT_EQ(checker_.fork(), "r1 votes: case 2, an older copy that no running replica can expose");
}

TEST_F(MistakeCheckerTest, EvidenceThatHasArrivedOutlastsItsWitness) {
  StartOnOlderCopy();
  Reject();
  checker_.Crashed(kR2);
  Vote();
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, AWitnessMustRejectTheGreetingOfACopy) {
  StartOnOlderCopy();
  FakeReplica witness;
  witness.view().cell_id = 7;
  v1::Hello hello;
  hello.set_member(1);
  for (const bool rejects : {true, false}) {
    Effects effects;
    if (rejects) {
      effects.Send<v1::Farewell>(ConnId(2)).set_code(v1::OLDER_DIRECTORY);
      effects.Close(ConnId(2), CloseReason::kForeign);
    }
    checker_.Delivered(kR1, kR2, {MessageKind::kHello, &hello});
    checker_.AfterStep(1, kR2, witness.Step(), effects);
    EXPECT_EQ(Fired(), rejects ? "" : "operator.stale_stops");
  }
}

TEST_F(MistakeCheckerTest, ACopyMustNotOutliveItsWitness) {
  StartOnOlderCopy();
  checker_.CheckStopped(1, [](ReplicaId /*witness*/, ReplicaId /*replica*/) { return true; });
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, AStoppedCopyMustNotStartAgain) {
  StartOnOlderCopy();
  StopAsStale();
  EXPECT_EQ(Fired(), "");
  checker_.Crashed(kR1);
  replica_.view().halted = false;
  Step(2);
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, ACorrectReplicaMustNotStop) {
  StopAsStale();
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, FoundingHasToWait) {
  Lead(kSecond);
  EXPECT_EQ(Fired(), "");
  checker_.Crashed(kR1);
  checker_.Booted(2 * kSecond, kR1);
  Lead(3 * kSecond - 1);
  EXPECT_EQ(Fired(), "operator.founding");
}

TEST_F(MistakeCheckerTest, ACrashClearsAMeetingOnlyIfTheDiskWasBusyOrFailed) {
  hello_.set_member(2);
  hello_.set_cell_id(7);
  for (const bool failed : {true, false}) {
    checker_.Made(kR1, Mistake::kEmptied);
    replica_.view().standing = v1::STANDING_CLAIMED;
    Step(0);
    checker_.Delivered(kR2, kR1, {MessageKind::kHello, &hello_});
    Effects effects;
    effects.Disk({}, {}, {});
    Step(0, effects);
    checker_.DiskAnswered(kR1, failed);
    Step(1);
    checker_.Crashed(kR1);
    replica_.view().standing = v1::STANDING_LISTENING;
    Step(2);
    EXPECT_EQ(Fired(), failed ? "" : "operator.founding");
  }
}

TEST_F(MistakeCheckerTest, RecordedEvidenceOutlastsACrash) {
  StartOnOlderCopy();
  Reject();
  FakeReplica witness;
  Effects rejection;
  rejection.Close(ConnId(2), CloseReason::kForeign);
  checker_.AfterStep(1, kR2, witness.Step(), rejection);
  Step(1);
  checker_.Crashed(kR1);
  Vote();
  EXPECT_EQ(Fired(), "operator.stale_stops");
}

TEST_F(MistakeCheckerTest, FoundingAfterMeetingACellIsAViolation) {
  checker_.Made(kR1, Mistake::kEmptied);
  v1::Hello hello;
  hello.set_member(2);
  hello.set_cell_id(7);
  checker_.Delivered(kR2, kR1, {MessageKind::kHello, &hello});
  Lead(kSecond);
  EXPECT_EQ(Fired(), "operator.founding");
}

TEST_F(MistakeCheckerTest, FoundingThatIsForbiddenIsNeverExcused) {
  checker_.Made(kR1, Mistake::kEmptied);
  checker_.Booted(0, kR1, /*may_found=*/false);
  Lead(kSecond);
  EXPECT_EQ(Fired(), "operator.founding");
}

TEST_F(MistakeCheckerTest, AWitnessMustSayWhyItRejectsACopy) {
  StartOnOlderCopy();
  FakeReplica witness;
  witness.view().cell_id = 7;
  v1::Hello hello;
  hello.set_member(1);
  for (const bool says : {true, false}) {
    Effects effects;
    if (says) effects.Send<v1::Farewell>(ConnId(2));
    effects.Close(ConnId(2), CloseReason::kForeign);
    checker_.Delivered(kR1, kR2, {MessageKind::kHello, &hello});
    checker_.AfterStep(1, kR2, witness.Step(), effects);
    EXPECT_EQ(Fired(), says ? "" : "operator.stale_stops");
  }
}

TEST_F(MistakeCheckerTest, FoundingWithAllMembersIsNeverExcusedWhileOneHasTheCell) {
  FakeReplica survivor;
  survivor.view().cell_id = 7;
  checker_.AfterStep(0, kR2, survivor.Step(), Effects());
  checker_.Made(kR1, Mistake::kEmptied);
  checker_.Booted(0, kR1, /*may_found=*/true, /*awaited=*/2);
  Step(0);
  Lead(2 * kSecond);
  EXPECT_EQ(Fired(), "operator.founding");
}

TEST_F(MistakeCheckerTest, AFounderThatIsElectedLateMustEndUpInTheFirstCell) {
  FakeReplica survivor;
  survivor.view().cell_id = 7;
  checker_.AfterStep(0, kR2, survivor.Step(), Effects());
  checker_.Booted(0, kR1, /*may_found=*/true, /*awaited=*/2);
  replica_.view().cell_id = 9;  // A restored cell has a new id, but no founding.
  Step(0);
  for (const uint64_t cell_id : {7, 8}) {
    replica_.view().cell_id = 0;
    Lead(2 * kSecond);
    EXPECT_EQ(Fired(), "");
    replica_.view().cell_id = cell_id;
    Step(2 * kSecond);
    EXPECT_EQ(Fired(), cell_id == 7 ? "" : "operator.founding");
  }
}

}  // namespace
}  // namespace bramah::sim
