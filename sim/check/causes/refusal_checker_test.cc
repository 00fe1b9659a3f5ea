#include "sim/check/causes/refusal_checker.h"

#include <string>
#include <string_view>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class RefusalCheckerTest : public ScriptedSteps {
 protected:
  RefusalCheckerTest() {
    cell_.Apply(cell::SetFeatures(v1::FEATURE_READS | v1::FEATURE_PATHS));
    Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile, "text"));
  }

  // The names of all refusals of the call that pass.
  std::string Accepted(CallId call) {
    std::string names;
    for (int code = 1; code <= v1::Code_MAX; ++code) {
      if (!v1::Code_IsValid(code)) continue;
      v1::Outcome outcome;
      outcome.set_code(static_cast<v1::Code>(code));
      checker_.Answered(0, 1, call, outcome, &cell_.cell());
      if (Reported().empty()) names += (names.empty() ? "" : " ") + v1::Code_Name(outcome.code());
    }
    return names;
  }

  CallId Read(std::string_view path) { return Ask(cell::ReadAt(v1::GET_CONTENTS_AT, session_, path)); }

  RefusalChecker checker_{settings_, &requests_, &reporter_};
};

TEST_F(RefusalCheckerTest, NoCodeHasACauseInACallThatCanSucceed) {
  EXPECT_EQ(Accepted(Read("/f")), "");
  EXPECT_EQ(Accepted(Ask(cell::Set(session_, 2, 1, "x"))), "");
  EXPECT_EQ(Accepted(Ask(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE, true))), "");
}

TEST_F(RefusalCheckerTest, AcceptsOnlyTheCodeThatTheStateExplains) {
  EXPECT_EQ(Accepted(Read("/g")), "NOT_FOUND");
  EXPECT_EQ(Accepted(Read("/")), "IS_A_DIRECTORY");
  EXPECT_EQ(Accepted(Ask(cell::AddOf(session_, 2, 1, 1))), "NOT_A_NUMBER");
  EXPECT_EQ(Accepted(Ask(cell::CompareAndSet(session_, 2, 1, "x", 7))), "GENERATION_MISMATCH");
  const v1::Command set = cell::Set(session_, 0, 1, "x");
  EXPECT_EQ(Accepted(Ask(cell::BatchOf(session_, 2, {cell::AbsenceOf(session_, "/f")}, {set}))), "GUARD_FAILED");
  EXPECT_EQ(Accepted(Ask(cell::BatchOf(session_, 2, {}, {set, set}))), "PARTS_OVERLAP");
}

class FullVolumeTest : public RefusalCheckerTest {
 protected:
  // Returns whether CELL_FULL is accepted for a small write, after so many `copies` of a large one have arrived in `epoch`, and
  // the last of them was refused with `code`. The present epoch is 2.
  bool IsFullAfter(int copies, uint64_t epoch, v1::Code code) {
    server_.configuration = &configuration_;
    server_.role = replica::Role::kLeader;
    server_.epoch = Epoch(2);
    settings_.volume_bytes = 8'192;
    checker_ = RefusalChecker(settings_, &requests_, &reporter_);
    v1::Request large;
    large.set_epoch(epoch);
    *large.mutable_command() = cell::Set(session_, 2, 1, std::string(2'000, 'x'));
    for (int copy = 0; copy < copies; ++copy) checker_.AfterReplicaStep(OfReplica(0, Arrival(2, large)));
    Refuse(2, code);
    const CallId call = Ask(cell::Set(session_, 3, 1, "a longer text"));
    Refuse(3, v1::CELL_FULL);
    return Accepted(call) == "CELL_FULL";
  }

 private:
  void Refuse(uint64_t seq, v1::Code code) {
    v1::Reply& reply = out().Send<v1::Reply>(ConnId(2));
    reply.set_session(session_);
    reply.mutable_outcome()->set_seq(seq);
    reply.mutable_outcome()->set_code(code);
    checker_.AfterReplicaStep(OfReplica(0));
  }

  const v1::Configuration configuration_;
};

TEST_F(FullVolumeTest, OnlyAWriteOfThePresentEpochFillsIt) {
  EXPECT_FALSE(IsFullAfter(/*copies=*/1, /*epoch=*/1, v1::WRONG_EPOCH));
  EXPECT_TRUE(IsFullAfter(/*copies=*/1, /*epoch=*/2, v1::WRONG_EPOCH));
}

TEST_F(FullVolumeTest, AWriteOfAClosingSessionFillsItOnlyIfAnEarlierCopyHasArrived) {
  EXPECT_TRUE(IsFullAfter(/*copies=*/2, /*epoch=*/2, v1::SESSION_CLOSING));
  EXPECT_FALSE(IsFullAfter(/*copies=*/1, /*epoch=*/2, v1::SESSION_CLOSING));
  EXPECT_FALSE(IsFullAfter(/*copies=*/2, /*epoch=*/2, v1::UNSUPPORTED));
}

// The volume's quarter is 64,000 bytes, and locks may take 2,000 more.
TEST_F(RefusalCheckerTest, AVolumeIsFullOnlyAtAQuarterAndLaterForALock) {
  const v1::Configuration configuration;
  server_.configuration = &configuration;
  server_.role = replica::Role::kLeader;
  settings_.volume_bytes = 256'000;
  checker_ = RefusalChecker(settings_, &requests_, &reporter_);
  uint64_t seq = 0;
  const auto is_refusal_accepted = [&](const std::string& contents) {
    const CallId call = Ask(cell::OpenPath(session_, 100, 100, "/new", cell::kFile, contents));
    v1::Reply& reply = out().Send<v1::Reply>(ConnId(2));
    reply.set_session(session_);
    reply.mutable_outcome()->set_code(v1::CELL_FULL);
    checker_.AfterReplicaStep(OfReplica(0));
    return Accepted(call).find("CELL_FULL") != std::string::npos;
  };
  for (const auto& [bytes, of_file, of_lock] : {std::tuple(60'000, false, false), {4'000, true, false}, {2'000, true, true}}) {
    seq += 10;
    ASSERT_EQ(cell_.Do(cell::OpenPath(session_, seq, seq, "/f" + std::to_string(seq), cell::kFile, std::string(bytes, 'x'))),
              v1::OK);
    EXPECT_EQ(is_refusal_accepted("contents"), of_file) << bytes;
    EXPECT_EQ(is_refusal_accepted(""), of_lock) << bytes;
  }
}

TEST_F(RefusalCheckerTest, TheSessionOfAReplacedForkIsExcusedOnlyForABadSignature) {
  for (const uint32_t forked : {1, 2}) {
    for (const v1::Code code : {v1::BAD_SEQUENCER, v1::BAD_HANDLE, v1::NOT_FOUND}) {
      reporter_.Grant(Excuse::kUndetectableMistake, Subject::ForkedSession(forked), 0);
      v1::Outcome outcome;
      outcome.set_code(code);
      checker_.Answered(0, 1, Read("/f"), outcome, &cell_.cell());
      EXPECT_EQ(Reported(), forked == 1 && code != v1::NOT_FOUND ? "" : "cause.refusal");
    }
  }
}

TEST_F(RefusalCheckerTest, OnlyTheCacheOfAReplacedForkMayKeepAnAbsence) {
  settings_.client_cache = true;
  RefusalChecker checker(settings_, &requests_, &reporter_);
  v1::Outcome absent;
  absent.set_code(v1::NOT_FOUND);
  for (const uint32_t forked : {2, 1}) {
    reporter_.Grant(Excuse::kUndetectableMistake, Subject::ForkedSession(forked), 0);
    checker.Answered(0, 1, Read("/f"), absent, &cell_.cell());
    EXPECT_EQ(Reported(), forked == 1 ? "" : "cause.refusal");
  }
}

TEST_F(RefusalCheckerTest, OnlyContradictoryOptionsAreMalformed) {
  EXPECT_EQ(Accepted(Ask(cell::OpenPath(session_, 2, 0, "/g", cell::kFile | v1::OPEN_DIRECTORY))), "");
  EXPECT_EQ(Accepted(Ask(cell::OpenPath(session_, 2, 0, "/g", cell::kFile | v1::OPEN_DIRECTORY, "text"))), "MALFORMED");
}

TEST_F(RefusalCheckerTest, ADenialNeedsAnAclThatOmitsThePrincipal) {
  Do(cell::OpenPath(session_, 2, 2, "/acl", cell::kFile | v1::OPEN_DIRECTORY));
  Do(cell::OpenPath(session_, 3, 3, "/acl/few", cell::kFile, "you me"));
  Do(cell::WithAcl(cell::OpenPath(session_, 4, 4, "/g", cell::kFile), {"few", "", ""}));
  EXPECT_EQ(Accepted(Read("/g")), "");
  Do(cell::Set(session_, 5, 3, "you"));
  EXPECT_EQ(Accepted(Read("/g")), "PERMISSION_DENIED");
}

TEST_F(RefusalCheckerTest, ACauseCountsOnlyForCallsThatWereOpenThen) {
  const CallId early = Read("/g");
  checker_.CollectCauses(cell_.cell(), SessionId(session_));
  Do(cell::OpenPath(session_, 2, 2, "/g", cell::kFile));
  EXPECT_EQ(Accepted(early), "NOT_FOUND");
  EXPECT_EQ(Accepted(Read("/g")), "");
}

TEST_F(RefusalCheckerTest, ASequencerMayBeRefusedOnlyIfItWasAskedForBeforeTheGrant) {
  v1::Command ask;
  ask.set_kind(v1::GET_SEQUENCER);
  ask.set_handle(1);
  const CallId early = Ask(ask);
  checker_.CollectCauses(cell_.cell(), SessionId(session_));
  Do(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE, true));
  EXPECT_EQ(Accepted(early), "LOCK_NOT_HELD");
  EXPECT_EQ(Accepted(Ask(ask)), "");
}

TEST_F(RefusalCheckerTest, ACloseCancelsTheCallsOfItsHandle) {
  const CallId write = Ask(cell::Set(session_, 2, 1, "x"));
  const CallId read = Read("/f");
  Ask(cell::CloseOf(session_, 3, 1));
  EXPECT_EQ(Accepted(write), "CANCELLED");
  EXPECT_EQ(Accepted(read), "");
}

}  // namespace
}  // namespace bramah::sim
