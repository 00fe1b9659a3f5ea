#include "sim/check/causes/clients/client_session_checker.h"

#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// At time 0 the client has dialled the connection 1 and opened a session there, whose lease ends at 12 s.
class ClientSessionCheckerTest : public ScriptedSteps {
 protected:
  ClientSessionCheckerTest() {
    cell_record_.set_incarnation(cell::kTestIncarnation);
    client_.record = &cell_record_;
    client_.held = &held_;
    client_.lease_end = 12 * kSecond;
    Dial(1);
    out().Event(CoreEvent::kSessionOpened);
    out().Arm(TimerId::kLease, client_.lease_end);
    EXPECT_EQ(Step(0), "");
    const v1::Hello hello;
    EXPECT_EQ(Step(0, ConnUp{ConnId(1), &hello}), "");
  }

  std::string Step(Time at, const Input& input = TimerFired{}) {
    checker_.AfterStep(OfClient(at, input), requests_.Of(1));
    return Reported();
  }

  // Adds a correct dial to the next step, and returns its handshake.
  v1::Hello& Dial(uint64_t conn) {
    v1::Hello& hello = out().Connect(ConnId(conn), "r1");
    client_.stream = ConnId(conn);
    hello.set_connection_number(conn);
    hello.set_session(session_);
    return hello;
  }

  std::string SendKeepAlive(Time at, uint64_t nonce, bool holds = false) {
    v1::KeepAlive& keep_alive = out().Send<v1::KeepAlive>(ConnId(1));
    keep_alive.set_nonce(nonce);
    keep_alive.set_holds(holds);
    return Step(at);
  }

  // The lease has ended at 12 s, and the application has been told so.
  void EnterJeopardy() {
    client_.state = client::SessionState::kJeopardy;
    out().Event(CoreEvent::kSessionJeopardy);
    EXPECT_EQ(Step(12 * kSecond), "");
  }

  v1::CellRecord cell_record_;
  std::vector<client::HeldLock> held_;
  ClientSessionChecker checker_{&settings_};
};

TEST_F(ClientSessionCheckerTest, TheApplicationIsToldOfEachChangeOfState) {
  EnterJeopardy();
  client_.state = client::SessionState::kActive;
  EXPECT_EQ(Step(13 * kSecond), "event.delivery");
}

TEST_F(ClientSessionCheckerTest, TheApplicationIsToldOfEachFailover) {
  client_.epoch = Epoch(1);
  out().Event(CoreEvent::kMasterFailedOver);
  EXPECT_EQ(Step(kSecond), "");
  client_.epoch = Epoch(2);
  EXPECT_EQ(Step(kSecond), "event.delivery");
}

TEST_F(ClientSessionCheckerTest, ANewSessionRecordsItsCell) {
  client_.state = client::SessionState::kNone;
  out().Event(CoreEvent::kSessionEnded);
  EXPECT_EQ(Step(kSecond), "");
  cell_record_.Clear();
  client_.state = client::SessionState::kActive;
  out().Event(CoreEvent::kSessionOpened);
  EXPECT_EQ(Step(kSecond), "cause.feature/cell_recorded");
}

TEST_F(ClientSessionCheckerTest, ACreateSessionHasTheOptionsOfTheCall) {
  v1::Command open;
  open.set_kind(v1::OPEN_SESSION);
  open.set_lease_ns(4 * kSecond);
  Ask(open);
  out().Send<v1::CreateSession>(ConnId(1)).set_lease_ns(4 * kSecond);
  EXPECT_EQ(Step(kSecond), "");
  out().Send<v1::CreateSession>(ConnId(1));
  EXPECT_EQ(Step(kSecond), "cause.feature/session_options");
}

TEST_F(ClientSessionCheckerTest, AHolderAsksForEarlyRenewal) {
  EXPECT_EQ(SendKeepAlive(kSecond, 1), "");
  held_.emplace_back();
  EXPECT_EQ(SendKeepAlive(kSecond, 2, /*holds=*/true), "");
  EXPECT_EQ(SendKeepAlive(kSecond, 3), "cause.feature/early_renewal");
}

TEST_F(ClientSessionCheckerTest, AnAcquireAsksForEarlyRenewalUntilItsReply) {
  const v1::Command acquire = cell::AcquireOf(session_, 0, 1, v1::EXCLUSIVE);
  *out().Send<v1::Request>(ConnId(1)).mutable_command() = acquire;
  EXPECT_EQ(Step(kSecond, Call{Ask(acquire), &acquire}), "");
  EXPECT_EQ(SendKeepAlive(kSecond, 1), "cause.feature/early_renewal");
  EXPECT_EQ(Step(kSecond, Arrival(1, v1::Reply())), "");
  EXPECT_EQ(SendKeepAlive(kSecond, 2), "");
}

TEST_F(ClientSessionCheckerTest, AHandshakeNamesTheSessionAndTheCell) {
  client_.cell_id = 7;
  Dial(3).set_cell_id(7);
  EXPECT_EQ(Step(kSecond), "");
  Dial(5);
  EXPECT_EQ(Step(kSecond), "cause.feature/handshake_identity");
  v1::Hello& without_session = Dial(7);
  without_session.set_cell_id(7);
  without_session.clear_session();
  EXPECT_EQ(Step(kSecond), "cause.feature/handshake_identity");
}

TEST_F(ClientSessionCheckerTest, AStaleReadAsksForWhatTheSessionHasSeen) {
  v1::Reply reply;
  reply.set_session(session_);
  reply.set_applied_index(9);
  out().Reply(CallId(1));
  EXPECT_EQ(Step(kSecond, Arrival(1, reply)), "");
  const auto read_at_least = [this](uint64_t index) {
    v1::Request& request = out().Send<v1::Request>(ConnId(1));
    request.set_stale(true);
    request.set_applied_at_least(index);
    return Step(kSecond);
  };
  EXPECT_EQ(read_at_least(9), "");
  EXPECT_EQ(read_at_least(8), "read.stale");
}

TEST_F(ClientSessionCheckerTest, ATimerIsSetForTheEndOfTheLease) {
  EXPECT_EQ(Step(kSecond, Arrival(1, v1::Ping())), "");
  out().Cancel(TimerId::kLease);
  EXPECT_EQ(Step(kSecond, Arrival(1, v1::Ping())), "cause.timeout");
}

TEST_F(ClientSessionCheckerTest, TheFirstBackOffIsShort) {
  out().Arm(TimerId::kConnect, kSecond + 50 * kMillisecond);
  EXPECT_EQ(Step(kSecond, ConnDown{ConnId(1)}), "");
  out().Arm(TimerId::kConnect, 3 * kSecond);
  EXPECT_EQ(Step(2 * kSecond, TimerFired{TimerId::kConnect}), "cause.timeout");
}

TEST_F(ClientSessionCheckerTest, OnlyAClientWithALeaseDialsAgainAtOnce) {
  Dial(3);
  out().Arm(TimerId::kConnect, 2 * kSecond);
  EXPECT_EQ(Step(kSecond, ConnDown{ConnId(1)}), "");
  EnterJeopardy();
  Dial(5);
  EXPECT_EQ(Step(12 * kSecond, ConnDown{ConnId(3)}), "cause.timeout");
}

TEST_F(ClientSessionCheckerTest, AcceptsThatASilentConnectionIsClosedAsStalled) {
  out().Close(ConnId(1), CloseReason::kStalled);
  EXPECT_EQ(Step(2 * kSecond), "");
}

TEST_F(ClientSessionCheckerTest, ReportsThatALivelyConnectionIsClosedAsStalled) {
  EXPECT_EQ(Step(2 * kSecond, Arrival(1, v1::Ping())), "");
  out().Close(ConnId(1), CloseReason::kStalled);
  EXPECT_EQ(Step(2 * kSecond + kMillisecond), "cause.timeout");
}

}  // namespace
}  // namespace bramah::sim
