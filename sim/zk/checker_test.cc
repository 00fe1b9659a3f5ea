// Each checker is silent about a correct history, and reports the same one with a mistake in it.
#include "sim/zk/checker.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

using zk::OpCode;

class ZkCheckerTest : public testing::Test {
 protected:
  ZkCheckerTest() {
    for (const uint32_t client : {1U, 2U}) {
      checker_.Connecting(client, SessionId());
      Apply({.kind = zk::Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = zk::kTimeoutMinMs}, 0, 0);
      checker_.Connected(client, SessionId(client));
    }
  }

  void Apply(zk::Transaction transaction, uint32_t session, int32_t xid) {
    if (transaction.date_ms == 0) transaction.date_ms = DateAt(0);
    v1::Command command;
    command.set_kind(v1::ZOOKEEPER);
    command.set_session(session);
    command.set_seq(static_cast<uint32_t>(xid));
    zk::Encode(transaction, *command.mutable_contents());
    zxid_ = zxid_.Next();
    checker_.Applied(zxid_, command);
  }
  // Client 1 makes the ephemeral znode /a.
  void Create() {
    const int32_t xid = checker_.Sending(1, {.op = OpCode::kCreate, .path = "/a", .ephemeral = true});
    Apply({.operations = {{.kind = zk::Operation::kCreate, .path = "/a"}}}, 1, xid);
    checker_.Answered(1, xid, zxid_, {zk::Error::kOk, std::string("\0\0\0\2/a", 6)});
  }
  // Of client 2.
  void Ask(const ZkRequest& request, zk::Error error = zk::Error::kOk) {
    checker_.Answered(2, checker_.Sending(2, request), zxid_,
                      {error, std::string(request.op == OpCode::kAddWatch ? 4 : 0, '\0')});
  }
  std::string Reported() const { return reporter_.failed() ? reporter_.first()->checker : ""; }
  std::string Witnessed(size_t number) const { return reporter_.first().value_or(Violation()).witnesses.at(number).Text(); }

  Reporter reporter_;
  ZkChecker checker_{{[] { return Time{0}; }, [](uint32_t) { return Time{0}; }}, &reporter_};
  Position zxid_;
};

TEST_F(ZkCheckerTest, ReportsResponsesOutOfOrder) {
  Ask({});
  EXPECT_EQ(Reported(), "");
  checker_.Sending(2, {});
  Ask({});
  EXPECT_EQ(Reported(), "zk.order");
}

TEST_F(ZkCheckerTest, AfterARestoreOnlyConnectionsToAForkKeepItsExcuse) {
  const auto respond_unasked = [this] { checker_.Answered(2, 99, zxid_, {}); };
  checker_.Restored(nullptr);
  respond_unasked();
  EXPECT_EQ(Reported(), "zk.order");
  reporter_ = Reporter();
  reporter_.Grant(Excuse::kUndetectableMistake, Subject::Cell(), 0);
  reporter_.Revoke(Excuse::kUndetectableMistake, Subject::Cell(), 0);
  respond_unasked();
  EXPECT_EQ(Reported(), "");
  checker_.Connecting(2, SessionId());
  respond_unasked();
  EXPECT_EQ(Reported(), "zk.order");
}

TEST_F(ZkCheckerTest, ReportsAResponseAfterAFailedAuthentication) {
  const int32_t xid = checker_.Sending(2, {.op = OpCode::kSasl, .fails = true});
  checker_.Answered(2, xid, Position(), {zk::Error::kAuthFailed, "\xff\xff\xff\xff"});
  EXPECT_EQ(Reported(), "");
  Ask({});
  EXPECT_EQ(Reported(), "zk.order");
}

TEST_F(ZkCheckerTest, ReportsAWriteAfterAFailedAuthentication) {
  checker_.Sending(1, {.op = OpCode::kSasl, .fails = true});
  const int32_t xid = checker_.Sending(1, {.op = OpCode::kCreate, .path = "/a"});
  EXPECT_EQ(Reported(), "");
  Apply({.operations = {{.kind = zk::Operation::kCreate, .path = "/a"}}}, 1, xid);
  EXPECT_EQ(Reported(), "zk.order");
}

TEST_F(ZkCheckerTest, ReportsAReadOfAnOlderState) {
  Ask({.op = OpCode::kExists, .path = "/a"}, zk::Error::kNoNode);
  Create();
  EXPECT_EQ(Reported(), "");
  checker_.Answered(2, checker_.Sending(2, {.op = OpCode::kExists, .path = "/a"}), zxid_.Prev(), {zk::Error::kNoNode});
  EXPECT_EQ(Reported(), "zk.linearizable");
  EXPECT_EQ(Witnessed(0), "c1 gets a response as of entry 3");
  EXPECT_EQ(Witnessed(1), "c2 sends its exists /a");
}

TEST_F(ZkCheckerTest, ReportsTrustInAFrameBeyondTheEndOfTheSession) {
  checker_.Trusts(1, kSecond);
  checker_.Trusts(1, INT64_MIN);
  Apply({.kind = zk::Transaction::kEnd}, 1, 0);
  EXPECT_EQ(Reported(), "");
  checker_.Trusts(2, kSecond);
  Apply({.kind = zk::Transaction::kEnd}, 2, 0);
  EXPECT_EQ(Reported(), "zk.session");
}

TEST_F(ZkCheckerTest, ALateFrameExcusesOnlyTheTrustInIt) {
  reporter_.Grant(Excuse::kLateFrame, Subject::Client(1), 0);
  checker_.Trusts(1, kSecond);
  Apply({.kind = zk::Transaction::kEnd}, 1, 0);
  EXPECT_EQ(Reported(), "");
  checker_.Believes(1, kSecond);
  EXPECT_EQ(Reported(), "zk.session");
}

TEST_F(ZkCheckerTest, ReportsADateInTheFuture) {
  Apply({.kind = zk::Transaction::kReap, .date_ms = INT64_MAX}, 0, 0);
  EXPECT_EQ(Reported(), "zk.linearizable");
}

TEST_F(ZkCheckerTest, ReportsAResponseBeforeItsEvent) {
  Ask({.op = OpCode::kAddWatch, .path = "/a"});
  Create();
  checker_.Received(2, {ZkEvent::kCreated, "/a"});
  Ask({});
  EXPECT_EQ(Reported(), "");
  Apply({.kind = zk::Transaction::kEnd}, 1, 0);
  Ask({});
  EXPECT_EQ(Reported(), "zk.watch_order");
}

TEST_F(ZkCheckerTest, ReportsAWatchThatIsLostOverAReconnection) {
  const ZkRequest restore{.op = OpCode::kSetWatches2, .watches = {{ZkWatch::kAbsence, "/a"}}, .seen = zxid_};
  Create();
  checker_.Received(2, {ZkEvent::kCreated, "/a"});
  Ask(restore);
  EXPECT_EQ(Reported(), "");
  Ask(restore);
  EXPECT_EQ(Reported(), "zk.watch_kept");
}

TEST_F(ZkCheckerTest, ReportsASessionThatEndsEarly) {
  Apply({.kind = zk::Transaction::kEnd}, 2, 0);
  checker_.Believes(1, kSecond);
  EXPECT_EQ(Reported(), "");
  Apply({.kind = zk::Transaction::kEnd}, 1, 0);
  EXPECT_EQ(Reported(), "zk.session");
}

TEST_F(ZkCheckerTest, ReportsAMissingEphemeral) {
  checker_.Look(zk::Store());
  EXPECT_EQ(Reported(), "");
  Create();
  checker_.Look(zk::Store());
  EXPECT_EQ(Reported(), "zk.ephemeral_lifetime");
}

TEST_F(ZkCheckerTest, ReportsASessionThatOutlivesARestore) {
  Create();
  checker_.Restored(nullptr);
  checker_.Look(zk::Store());
  checker_.Connecting(1, SessionId(1));
  checker_.Connected(1, SessionId());
  EXPECT_EQ(Reported(), "");
  checker_.Connecting(2, SessionId(2));
  checker_.Connected(2, SessionId(2));
  EXPECT_EQ(Reported(), "zk.session");
}

TEST_F(ZkCheckerTest, ReportsAZnodeThatARestoreLost) {
  zk::Store backup;
  backup.Import("/kept", {});
  checker_.Restored(&backup);
  Ask({.op = OpCode::kExists, .path = "/kept"}, zk::Error::kNoNode);  // answered by the former cell
  checker_.Connecting(2, SessionId());
  Apply({.kind = zk::Transaction::kOpen, .password = "0123456789abcdef", .timeout_ms = zk::kTimeoutMinMs}, 0, 0);
  checker_.Connected(2, SessionId(zxid_.value()));
  EXPECT_EQ(Reported(), "");
  Ask({.op = OpCode::kExists, .path = "/kept"}, zk::Error::kNoNode);
  EXPECT_EQ(Reported(), "zk.linearizable");
}

TEST_F(ZkCheckerTest, ReportsAnotherSessionsEphemeralInAListing) {
  Create();
  const ZkRequest request{.op = OpCode::kGetEphemerals, .path = "/"};
  const ZkAnswer listed{zk::Error::kOk, std::string("\0\0\0\1\0\0\0\2/a", 10)};
  checker_.Answered(1, checker_.Sending(1, request), zxid_, listed);
  EXPECT_EQ(Reported(), "");
  checker_.Answered(2, checker_.Sending(2, request), zxid_, listed);
  EXPECT_EQ(Reported(), "zk.linearizable");
}

TEST_F(ZkCheckerTest, ReportsAResponseToBytesThatAreNoRequest) {
  checker_.Visited(1, "ruok", "imok");
  EXPECT_EQ(Reported(), "");
  checker_.Visited(1, "GET / HTTP/1.1", "imok");
  EXPECT_EQ(Reported(), "zk.order");
}

TEST_F(ZkCheckerTest, ReportsTwoHoldersThatBothBelieveInTheirSessions) {
  checker_.Believes(1, kSecond);
  checker_.Holds(1, "/lock");
  checker_.Holds(2, "/lock");
  EXPECT_EQ(Reported(), "");
  checker_.Believes(2, kSecond);
  EXPECT_EQ(Reported(), "zk.lock_exclusion");
  EXPECT_EQ(Witnessed(0), "c1 gets the lock");
}

}  // namespace
}  // namespace bramah::sim
