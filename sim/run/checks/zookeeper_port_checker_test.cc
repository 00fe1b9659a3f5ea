#include "sim/run/checks/zookeeper_port_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/cell/cell.h"
#include "core/zk/jute.h"
#include "sim/zk/request.h"

namespace bramah::sim {
namespace {

// Shows the checker scripted steps of r1, to which one ZooKeeper client has connected.
class ZooKeeperPortCheckerTest : public testing::Test {
 protected:
  static constexpr ConnId kClient{2};
  static constexpr ConnId kLink{3};  // r1 has dialled the master.
  static constexpr ConnId kPeer{4};
  static constexpr size_t kWindow = 100;

  ZooKeeperPortCheckerTest() {
    configuration_.set_election_min_ns(150 * kMillisecond);
    view_.term = Term(1);
    view_.leader = ReplicaId(2);
    view_.cell = &cell_;
    view_.configuration = &configuration_;
    Take(ConnUp{.conn = kClient, .zookeeper = true});
  }

  static zk::Options SmallWindows() {
    zk::Options options;
    options.window_bytes = kWindow;
    options.link_window_bytes = kWindow;
    return options;
  }

  // Checks a step with the effects in `out_`. Returns what is reported, as "id" or "id/clause", or an empty string.
  std::string Take(const Input& input = TimerFired{}) {
    Reporter reporter;
    checker_.AfterStep({{{&reporter, {}, now_}, now_, /*doubted=*/false, ReplicaId(), input, out_}, now_, 1, &view_, nullptr});
    out_.Clear();
    const Violation violation = reporter.first().value_or(Violation());
    return violation.clause.empty() ? violation.checker : violation.checker + "/" + violation.clause;
  }
  std::string Receive(ConnId conn, const v1::ZkSegment& segment) {
    return Take(Deliver{conn, {MessageKind::kZkSegment, &segment}});
  }
  void ClientSends(const std::string& data) {
    v1::ZkSegment segment;
    segment.set_data(data);
    EXPECT_EQ(Receive(kClient, segment), "");
  }
  std::string Respond(const std::string& data) {
    out_.Send<v1::ZkSegment>(kClient).set_data(data);
    return Take();
  }
  // Adds a segment of the client's stream for the master to the next step.
  v1::ZkSegment& ToMaster() {
    v1::ZkSegment& segment = out_.Send<v1::ZkSegment>(kLink);
    segment.set_stream(kClient.value());
    return segment;
  }
  void BeginRelaying() {
    ToMaster().set_open(true);
    EXPECT_EQ(Take(), "");
  }
  void HearLeader() {
    v1::AppendRequest append;
    append.set_term(view_.term.value());
    out_.Send<v1::AppendReply>(kPeer);
    EXPECT_EQ(Take(Deliver{kPeer, {MessageKind::kAppendRequest, &append}}), "");
  }
  std::string CloseClient() {
    out_.Close(kClient, CloseReason::kShutdown);
    return Take();
  }
  std::string Grant(uint32_t asked_ms, int32_t granted_ms) {
    ClientSends(EncodeZkHandshake(Position(), asked_ms, SessionId(), ""));
    std::string response;
    zk::JuteWriter out(&response);
    const size_t frame = out.BeginFrame();
    out.Int(0);  // The version of the protocol.
    out.Int(granted_ms);
    out.Long(7);  // The session.
    out.EndFrame(frame);
    return Respond(response);
  }

  Time now_ = 10 * kSecond;
  cell::Limits limits_;
  cell::Cell cell_{&limits_, 1};
  v1::Configuration configuration_;
  replica::ServerView view_;
  Effects out_;
  ZooKeeperPortChecker checker_{SmallWindows()};
};

TEST_F(ZooKeeperPortCheckerTest, ARelayPassesOnTheBytesThatAClientHasConsumed) {
  BeginRelaying();
  v1::ZkSegment report;
  report.set_consumed(10);
  ToMaster().set_consumed(10);
  EXPECT_EQ(Receive(kClient, report), "");
  ToMaster().set_consumed(9);
  EXPECT_EQ(Receive(kClient, report), "cause.feature/zk_relayed");
}

TEST_F(ZooKeeperPortCheckerTest, AcceptsARelayThatTellsTheMasterOfAClientThatLeft) {
  BeginRelaying();
  ToMaster().set_close(true);
  EXPECT_EQ(Take(ConnDown{kClient}), "");
}

TEST_F(ZooKeeperPortCheckerTest, ReportsARelayThatDoesNotTellTheMasterOfAClientThatLeft) {
  BeginRelaying();
  ToMaster();
  EXPECT_EQ(Take(ConnDown{kClient}), "cause.feature/zk_relayed");
}

TEST_F(ZooKeeperPortCheckerTest, ARelayServesAStreamOnlyInItsFirstTerm) {
  BeginRelaying();
  EXPECT_EQ(Respond("bytes"), "");
  view_.term = Term(2);
  EXPECT_EQ(Respond("bytes"), "cause.feature/zk_relay_term");
}

TEST_F(ZooKeeperPortCheckerTest, ReportsARelayThatDropsAClientWhileItHearsTheLeader) {
  BeginRelaying();
  HearLeader();
  EXPECT_EQ(CloseClient(), "cause.refusal");
}

TEST_F(ZooKeeperPortCheckerTest, AcceptsARelayThatDropsAClientWhenTheLeaderIsSilent) {
  BeginRelaying();
  HearLeader();
  now_ += kSecond;
  EXPECT_EQ(CloseClient(), "");
}

TEST_F(ZooKeeperPortCheckerTest, OnlyTheLastSegmentMayExceedTheWindowOfAClient) {
  const std::string too_much(kWindow + 1, '\0');
  EXPECT_EQ(Respond(too_much), "");
  v1::ZkSegment report;
  report.set_consumed(too_much.size());
  EXPECT_EQ(Receive(kClient, report), "");
  EXPECT_EQ(Respond(too_much), "");
  EXPECT_EQ(Respond("x"), "cause.limit");
}

TEST_F(ZooKeeperPortCheckerTest, ReportsDataBeyondTwiceTheWindowOfALink) {
  out_.Send<v1::ZkSegment>(kLink);  // An empty segment of stream 0 announces the window.
  BeginRelaying();
  ToMaster().set_data(std::string(2 * kWindow, 'x'));
  EXPECT_EQ(Take(), "");
  ToMaster().set_data("x");
  EXPECT_EQ(Take(), "cause.limit");
}

TEST_F(ZooKeeperPortCheckerTest, AcceptsATimeoutThatIsRaisedToTheMinimum) { EXPECT_EQ(Grant(1'000, 4'000), ""); }

TEST_F(ZooKeeperPortCheckerTest, ReportsATimeoutThatTheClientDidNotAskFor) { EXPECT_EQ(Grant(10'000, 9'000), "zk.session"); }

TEST_F(ZooKeeperPortCheckerTest, AFourLetterWordShowsTheSettings) {
  ClientSends("conf");
  EXPECT_EQ(Respond("minSessionTimeout=4000\nmaxSessionTimeout=40000\nserverId=1\n"), "");
  EXPECT_EQ(Respond("minSessionTimeout=4000\nmaxSessionTimeout=40000\nserverId=2\n"), "zk.linearizable");
}

TEST_F(ZooKeeperPortCheckerTest, AReplicaWithoutALeaderDoesNotClaimToServe) {
  view_.leader = ReplicaId();
  ClientSends("isro");
  EXPECT_EQ(Respond("null"), "");
  EXPECT_EQ(Respond("rw"), "zk.linearizable");
}

}  // namespace
}  // namespace bramah::sim
