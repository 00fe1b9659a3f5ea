#include "sim/check/causes/clients/client_call_checker.h"

#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The application has opened /f as the handle 1.
class ClientCallCheckerTest : public ScriptedSteps {
 protected:
  ClientCallCheckerTest() {
    Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile));
    client_.held = &held_;
    client_.watches = &watches_;
  }

  // Checks a step with the effects in out(), and then ends the calls that it answers. Returns what was reported.
  std::string Step(const Input& input, bool cached = false) {
    const ProcessStep step = OfClient(0, input);
    std::vector<Effects::ReplyOp> answers;
    for (const Effects::Ref ref : step.effects.ops()) {
      if (ref.op == Effects::Op::kReply) answers.push_back(step.effects.reply(ref));
    }
    client_.calls_pending = static_cast<uint32_t>(requests_.Of(1).calls.size() - answers.size()) + miscount_;
    checker_.AfterStep(step, requests_.Of(1), cached);
    for (const Effects::ReplyOp& answer : answers) requests_.Answered(1, answer.call, *answer.outcome);
    return Reported();
  }

  // The application calls `called`, and the library sends `sent`. The request has the id of the call, which is `last_call_`.
  std::string CallAndSend(const v1::Command& called, const v1::Command& sent) {
    last_call_ = Ask(called);
    v1::Request& request = out().Send<v1::Request>(ConnId(1));
    request.set_id(last_call_.value());
    *request.mutable_command() = sent;
    return Step(Call{last_call_, &called});
  }

  // The application calls, and the library answers in the same step.
  std::string CallAndAnswer(const v1::Command& called, const v1::Outcome& answer, bool from_cache = false) {
    last_call_ = Ask(called);
    if (from_cache) out().Event(CoreEvent::kCacheHit);
    out().Reply(last_call_) = answer;
    return Step(Call{last_call_, &called});
  }

  // The cell replies to the request of `call`, and the library answers the call. `cached` says that it also caches the reply.
  std::string ReplyAndAnswer(CallId call, const v1::Outcome& replied, const v1::Outcome& answered, bool cached = false) {
    v1::Reply reply;
    reply.set_id(call.value());
    reply.set_classes(cached ? v1::CACHE_DATA : v1::CACHE_NOTHING);
    *reply.mutable_outcome() = replied;
    out().Reply(call) = answered;
    return Step(Arrival(1, reply), cached);
  }

  v1::Outcome FileWith(const std::string& contents) {
    v1::Outcome outcome;
    outcome.set_instance(requests_.Of(1).handles.at(1).instance.value());
    outcome.set_contents(contents);
    return outcome;
  }

  const v1::Command read_ = cell::ReadOf(v1::GET_CONTENTS, session_, 1);
  const v1::Command write_ = cell::Set(session_, 0, 1, "a");
  std::vector<client::HeldLock> held_;
  std::vector<client::Watch> watches_;
  uint32_t miscount_ = 0;  // The library claims this many more open calls than it has.
  CallId last_call_;
  ClientCallChecker checker_;
};

TEST_F(ClientCallCheckerTest, AcceptsARequestWithTheLibrarysOwnFieldsAndAnAnswerThatEqualsTheReply) {
  EXPECT_EQ(CallAndSend(write_, cell::Set(session_, /*seq=*/7, 1, "a")), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith(""), FileWith("")), "");
}

TEST_F(ClientCallCheckerTest, ReportsARequestThatDiffersFromItsCall) {
  EXPECT_EQ(CallAndSend(write_, cell::Set(session_, 0, 1, "b")), "history.reply");
}

TEST_F(ClientCallCheckerTest, ReportsAnAnswerThatDiffersFromTheReply) {
  EXPECT_EQ(CallAndSend(read_, read_), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith("a"), FileWith("b")), "history.reply");
}

TEST_F(ClientCallCheckerTest, AWriteMayFailWithoutAReplyButNotSucceed) {
  v1::Outcome refusal;
  refusal.set_code(v1::LIMIT_REACHED);
  EXPECT_EQ(CallAndAnswer(write_, refusal), "");
  EXPECT_EQ(CallAndAnswer(write_, v1::Outcome()), "history.reply");
}

TEST_F(ClientCallCheckerTest, ReportsASecondAnswerToACall) {
  EXPECT_EQ(CallAndSend(read_, read_), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith("a"), FileWith("a")), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith("a"), FileWith("a")), "history.reply");
}

TEST_F(ClientCallCheckerTest, ACacheHitRepeatsACacheableReply) {
  EXPECT_EQ(CallAndSend(read_, read_), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith("a"), FileWith("a"), /*cached=*/true), "");
  EXPECT_EQ(CallAndAnswer(read_, FileWith("a"), /*from_cache=*/true), "");
  EXPECT_EQ(CallAndAnswer(read_, FileWith("b"), /*from_cache=*/true), "history.reply");
}

TEST_F(ClientCallCheckerTest, AnAcquireIsGrantedInTheModeThatItAsksFor) {
  v1::Outcome grant;
  grant.set_lock_mode(v1::SHARED);
  EXPECT_EQ(CallAndAnswer(cell::AcquireOf(session_, 0, 1, v1::SHARED), grant), "");
  EXPECT_EQ(CallAndAnswer(cell::AcquireOf(session_, 0, 1, v1::EXCLUSIVE), grant), "history.reply");
}

TEST_F(ClientCallCheckerTest, AcceptsACleanEndThatTheApplicationAsksFor) {
  EXPECT_EQ(CallAndSend(cell::End(session_, 0), cell::End(session_, 0, v1::END_CLOSED)), "");
}

TEST_F(ClientCallCheckerTest, ReportsAnEndWithTheWrongReason) {
  EXPECT_EQ(CallAndSend(cell::End(session_, 0), cell::End(session_, 0, v1::END_IDLE)), "history.reply");
}

TEST_F(ClientCallCheckerTest, ACallWaitsForAnEarlierOneOnItsHandle) {
  EXPECT_EQ(CallAndSend(write_, write_), "");
  EXPECT_EQ(CallAndSend(read_, read_), "library.order");
}

TEST_F(ClientCallCheckerTest, ACallMayOvertakeAnAcquire) {
  const v1::Command acquire = cell::AcquireOf(session_, 0, 1, v1::EXCLUSIVE);
  EXPECT_EQ(CallAndSend(acquire, acquire), "");
  EXPECT_EQ(CallAndSend(read_, read_), "");
}

TEST_F(ClientCallCheckerTest, AReadByPathWaitsOnlyForChangesOnItsBranch) {
  const v1::Command elsewhere = cell::ReadAt(v1::GET_CONTENTS_AT, session_, "/g");
  const v1::Command above = cell::ReadAt(v1::READ_DIR_AT, session_, "/");
  EXPECT_EQ(CallAndSend(write_, write_), "");
  EXPECT_EQ(CallAndSend(elsewhere, elsewhere), "");
  EXPECT_EQ(CallAndSend(above, above), "library.order");
}

TEST_F(ClientCallCheckerTest, ACallThatDoesNotWaitEndsAtOnceInJeopardy) {
  client_.state = client::SessionState::kJeopardy;
  EXPECT_EQ(Step(Call{Ask(read_), &read_, /*wait=*/true}), "");
  EXPECT_EQ(Step(Call{Ask(read_), &read_, /*wait=*/false}), "library.order");
}

TEST_F(ClientCallCheckerTest, ReportsAWrongCountOfOpenCalls) {
  miscount_ = 1;
  EXPECT_EQ(CallAndSend(read_, read_), "library.order");
}

TEST_F(ClientCallCheckerTest, AReplyThatOverlapsTheClientsOwnWriteIsNotCached) {
  const v1::Command read_by_path = cell::ReadAt(v1::GET_CONTENTS_AT, session_, "/f");
  EXPECT_EQ(CallAndSend(read_by_path, read_by_path), "");
  const CallId read = last_call_;
  EXPECT_EQ(CallAndSend(write_, write_), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith(""), FileWith("")), "");
  EXPECT_EQ(ReplyAndAnswer(read, FileWith(""), FileWith(""), /*cached=*/true), "cache.premise");

  EXPECT_EQ(CallAndSend(read_by_path, read_by_path), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith("a"), FileWith("a"), /*cached=*/true), "");
}

TEST_F(ClientCallCheckerTest, AClosedHandleHoldsNoLock) {
  held_.emplace_back().handle = HandleId(1);
  EXPECT_EQ(CallAndSend(read_, read_), "");
  EXPECT_EQ(ReplyAndAnswer(last_call_, FileWith(""), FileWith("")), "");
  EXPECT_EQ(CallAndAnswer(cell::CloseOf(session_, 0, 1), v1::Outcome()), "cause.lock");
}

}  // namespace
}  // namespace bramah::sim
