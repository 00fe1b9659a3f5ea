// Nodes with scripted cores over loopback: what the event loop promises to a core [E1-E5].
#include "net_real/node.h"

#include <time.h>

#include <functional>
#include <optional>
#include <vector>

#include "asio/buffer.hpp"
#include "asio/read.hpp"
#include "asio/write.hpp"
#include "core/wire/frame.h"
#include "gtest/gtest.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

v1::Hello HelloOf(const std::string& cell, uint32_t member = 0) {
  v1::Hello hello;
  hello.set_member(member);
  hello.set_version(1);
  hello.set_cell(cell);
  hello.set_role(v1::Hello::SERVER);
  return hello;
}

std::string FrameOf(MessageKind kind, const google::protobuf::Message& body) {
  std::string frame;
  EncodeFrame(kind, body, &frame);
  return frame;
}

std::string PingFrame(uint64_t number) {
  v1::Ping ping;
  ping.set_number(number);
  return FrameOf(MessageKind::kPing, ping);
}

// A node whose core is a function and whose inputs are recorded.
class ScriptedNode : public Node {
 public:
  explicit ScriptedNode(asio::io_context& io) : Node(io) {}
  using Node::Accept;
  using Node::Complete;
  using Node::connection_count;
  using Node::Feed;
  using Node::followed;
  using Node::SetCutOff;

  // Runs one step that only does what `act` puts into the effects.
  void Do(std::function<void(Effects&)> act) {
    act_ = std::move(act);
    Feed(TimerFired{TimerId::kCount});
  }

  std::function<void(const Input&, Effects&)> react;
  std::vector<ConnId> up;
  std::vector<v1::Hello> peers;
  std::vector<uint64_t> pings;  // numbers, in order of arrival
  std::vector<CloseReason> down;
  std::vector<TimerId> fired;
  std::vector<bool> trusted;  // as the core was told
  Duration slept = 0;         // of the machine
  std::optional<v1::Farewell> refusal;  // of whoever connects
  std::vector<ConnId> guests;

 private:
  void Step(Time, const Input& input, Effects& out) override {
    if (act_ != nullptr) std::exchange(act_, nullptr)(out);
    if (const auto* in = std::get_if<ConnUp>(&input)) {
      up.push_back(in->conn);
      peers.push_back(*in->peer);
    } else if (const auto* in = std::get_if<ConnDown>(&input)) {
      down.push_back(in->why);
    } else if (const auto* in = std::get_if<Deliver>(&input)) {
      if (const auto* ping = in->message.As<v1::Ping>()) pings.push_back(ping->number());
    } else if (const auto* in = std::get_if<TimerFired>(&input)) {
      if (in->timer != TimerId::kCount) fired.push_back(in->timer);
    } else if (const auto* in = std::get_if<ClockRate>(&input)) {
      trusted.push_back(in->trusted);
    }
    if (react != nullptr) react(input, out);
  }

  ClockReading LookAtClocks() override {
    ClockReading reading = ReadClocks();
    reading.suspended = slept;
    return reading;
  }
  std::optional<v1::Farewell> OnGuest(ConnId conn, const v1::Hello&) override {
    if (!refusal.has_value()) guests.push_back(conn);
    return refusal;
  }
  void OnLeft(ConnId conn) override { std::erase(guests, conn); }

  std::function<void(Effects&)> act_;
};

class NodeTest : public testing::Test {
 protected:
  NodeTest() : server_(io_), client_(io_), acceptor_(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0)) { AcceptNext(); }

  void AcceptNext() {
    acceptor_.async_accept([this](std::error_code error, tcp::socket socket) {
      if (error) return;
      server_.Accept(std::move(socket), HelloOf("demo"));
      AcceptNext();
    });
  }

  std::string Endpoint() const { return "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()); }

  void Dial(uint64_t id = 1) {
    client_.Do([&](Effects& out) { out.Connect(ConnId(id), Endpoint()) = HelloOf("demo"); });
  }

  // A peer without a node: plain bytes.
  tcp::socket RawPeer() {
    tcp::socket socket(io_);
    socket.connect(acceptor_.local_endpoint());
    return socket;
  }

  struct Heard {
    std::vector<MessageKind> kinds;
    std::string reason;  // of the Farewell
    std::error_code end;
  };
  // What a peer reads that says `first` and does not stop talking before it has read to the end.
  Heard TalkAndRead(const std::string& first) {
    tcp::socket peer = RawPeer();
    asio::write(peer, asio::buffer(first + PingFrame(1)));
    for (uint64_t i = 2; i < 100; ++i) {
      std::error_code ignored;
      asio::write(peer, asio::buffer(PingFrame(i)), ignored);
      io_.poll();
    }
    Heard heard;
    std::string bytes;
    bool ended = false;
    asio::async_read(peer, asio::dynamic_buffer(bytes), [&](std::error_code error, size_t) {
      heard.end = error;
      ended = true;
    });
    EXPECT_TRUE(Until([&] { return ended; }));
    MessageSlots slots;
    FrameReader reader(&slots);
    reader.Read(bytes, [&](const Message& message) {
      reader.Trust(Sender::kReplica);
      heard.kinds.push_back(message.kind);
      if (const auto* why = message.As<v1::Farewell>()) heard.reason = why->reason();
      return true;
    });
    return heard;
  }

  [[nodiscard]] bool Until(const std::function<bool()>& done) {
    const Time deadline = Now() + kDeadline;
    while (!done() && Now() < deadline) io_.run_one_for(std::chrono::milliseconds(100));
    return done();
  }

  void SendPing(ScriptedNode& node, ConnId to, uint64_t number, After after = {}) {
    node.Do([&](Effects& out) { out.Send<v1::Ping>(to, after).set_number(number); });
  }

  asio::io_context io_{1};
  ScriptedNode server_;
  ScriptedNode client_;
  tcp::acceptor acceptor_;
};

TEST_F(NodeTest, BothSidesHearTheOthersHelloBeforeAnythingElse) {
  Dial();
  ASSERT_TRUE(Until([&] { return server_.up.size() == 1 && client_.up.size() == 1; }));
  EXPECT_EQ(client_.up[0], ConnId(1));
  EXPECT_EQ(server_.up[0].value() % 2, 0u);
  EXPECT_EQ(client_.peers[0].cell(), "demo");
  EXPECT_EQ(server_.peers[0].process_id(), static_cast<uint64_t>(getpid()));
}

TEST_F(NodeTest, MessagesArriveInOrder) {
  Dial();
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1 && server_.up.size() == 1; }));
  client_.Do([&](Effects& out) {
    for (uint64_t i = 1; i <= 1000; ++i) out.Send<v1::Ping>(ConnId(1)).set_number(i);
  });
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 1000; }));
  for (uint64_t i = 0; i < 1000; ++i) ASSERT_EQ(server_.pings[i], i + 1);
}

TEST_F(NodeTest, ACoreThatWaitsForMoreOfAReadInVainIsToldToContinue) {
  server_.react = [this](const Input& input, Effects& out) {
    const auto* const deliver = std::get_if<Deliver>(&input);
    if (deliver != nullptr && server_.followed()) out.Close(deliver->conn, CloseReason::kShutdown);
  };
  tcp::socket peer = RawPeer();
  asio::write(peer, asio::buffer(FrameOf(MessageKind::kHello, HelloOf("demo")) + PingFrame(1) + PingFrame(2)));
  ASSERT_TRUE(Until([&] { return !server_.fired.empty(); }));
  EXPECT_EQ(server_.fired, std::vector<TimerId>{TimerId::kContinue});
  EXPECT_EQ(server_.pings, std::vector<uint64_t>{1});
}

TEST_F(NodeTest, FramesMayArriveByteByByte) {
  tcp::socket peer = RawPeer();
  peer.set_option(tcp::no_delay(true));
  const std::string bytes = FrameOf(MessageKind::kHello, HelloOf("demo")) + PingFrame(4) + PingFrame(5);
  for (const char byte : bytes) {
    asio::write(peer, asio::buffer(&byte, 1));
    io_.poll();
  }
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 2; }));
  EXPECT_EQ(server_.pings, (std::vector<uint64_t>{4, 5}));
}

TEST_F(NodeTest, MalformedBytesCloseTheConnectionAndAreCounted) {
  tcp::socket peer = RawPeer();
  std::string bad = PingFrame(1);
  bad.back() ^= 1;
  asio::write(peer, asio::buffer(FrameOf(MessageKind::kHello, HelloOf("demo")) + PingFrame(8) + bad + PingFrame(9)));
  ASSERT_TRUE(Until([&] { return server_.down.size() == 1; }));
  EXPECT_EQ(server_.down[0], CloseReason::kMalformed);
  EXPECT_EQ(server_.pings, std::vector<uint64_t>{8});
  EXPECT_EQ(server_.counters().malformed, 1u);
  EXPECT_EQ(server_.connection_count(), 0u);
}

TEST_F(NodeTest, CoreNeverHearsOfAPeerThatDoesNotSayHello) {
  tcp::socket peer = RawPeer();
  asio::write(peer, asio::buffer(PingFrame(1)));
  ASSERT_TRUE(Until([&] { return server_.counters().malformed == 1; }));
  tcp::socket other = RawPeer();
  asio::write(other, asio::buffer(std::string("GET / HTTP/1.1\r\n\r\n")));
  ASSERT_TRUE(Until([&] { return server_.counters().malformed == 2; }));
  EXPECT_TRUE(server_.up.empty());
  EXPECT_TRUE(server_.down.empty());
}

TEST_F(NodeTest, PeerThatGoesIsReportedOnce) {
  {
    tcp::socket peer = RawPeer();
    asio::write(peer, asio::buffer(FrameOf(MessageKind::kHello, HelloOf("demo"))));
    ASSERT_TRUE(Until([&] { return server_.up.size() == 1; }));
  }
  ASSERT_TRUE(Until([&] { return server_.down.size() == 1; }));
  EXPECT_EQ(server_.down[0], CloseReason::kPeerClosed);
}

TEST_F(NodeTest, WhoMayNotStayReadsWhyThoughItGoesOnTalking) {
  server_.refusal = Refusal(v1::LIMIT_REACHED, "full; come back later");
  const Heard heard = TalkAndRead(FrameOf(MessageKind::kHello, HelloOf("demo")));
  EXPECT_EQ(heard.kinds, (std::vector<MessageKind>{MessageKind::kHello, MessageKind::kFarewell}));
  EXPECT_EQ(heard.reason, "full; come back later");
  EXPECT_EQ(heard.end, asio::error::eof);
  EXPECT_TRUE(server_.up.empty());
  EXPECT_TRUE(server_.down.empty());
  EXPECT_EQ(server_.connection_count(), 0u);
}

TEST_F(NodeTest, GuestsAreCountedUntilTheyLeaveWhoeverEndsIt) {
  {
    tcp::socket peer = RawPeer();
    tcp::socket other = RawPeer();
    for (tcp::socket* one : {&peer, &other}) asio::write(*one, asio::buffer(FrameOf(MessageKind::kHello, HelloOf("demo"))));
    ASSERT_TRUE(Until([&] { return server_.guests.size() == 2; }));
    server_.Do([&](Effects& out) { out.Close(server_.up[0], CloseReason::kForeign); });
    EXPECT_EQ(server_.guests, std::vector<ConnId>{server_.up[1]});
  }
  EXPECT_TRUE(Until([&] { return server_.guests.empty(); }));
}

TEST_F(NodeTest, FailedDialIsAnswered) {
  const std::string endpoint = Endpoint();
  acceptor_.close();
  client_.Do([&](Effects& out) { out.Connect(ConnId(1), endpoint); });
  client_.Do([&](Effects& out) { out.Connect(ConnId(3), "no endpoint"); });
  ASSERT_TRUE(Until([&] { return client_.down.size() == 2; }));
  EXPECT_EQ(client_.down[0], CloseReason::kUnreachable);
  EXPECT_EQ(client_.down[1], CloseReason::kUnreachable);
}

TEST_F(NodeTest, ClosedByTheCoreMeansNoReport) {
  Dial();
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1 && server_.up.size() == 1; }));
  client_.Do([&](Effects& out) {
    out.Send<v1::Ping>(ConnId(1)).set_number(77);
    out.Close(ConnId(1), CloseReason::kStalled);
  });
  ASSERT_TRUE(Until([&] { return server_.down.size() == 1; }));
  EXPECT_EQ(server_.pings, std::vector<uint64_t>{77});  // what was sent before the close is not lost by it
  EXPECT_TRUE(client_.down.empty());
}

TEST_F(NodeTest, HeldMessageLeavesWhenBothLanesAreThereAndMayBeOvertaken) {
  Dial();
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1 && server_.up.size() == 1; }));
  SendPing(client_, ConnId(1), 1, After{2, 1});
  SendPing(client_, ConnId(1), 2);
  client_.Complete(Lane::kLog, 1);
  client_.Complete(Lane::kBulk, 1);
  SendPing(client_, ConnId(1), 3);
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 2; }));
  client_.Complete(Lane::kLog, 2);
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 3; }));
  EXPECT_EQ(server_.pings, (std::vector<uint64_t>{2, 3, 1}));
}

TEST_F(NodeTest, HeldMessageKeepsItsContent) {
  Dial();
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1; }));
  SendPing(client_, ConnId(1), 10, After{1, 0});
  for (uint64_t i = 0; i < 5; ++i) SendPing(client_, ConnId(1), 20 + i, After{2, 0});  // reuses the same message objects
  client_.Complete(Lane::kLog, 1);
  ASSERT_TRUE(Until([&] { return !server_.pings.empty(); }));
  EXPECT_EQ(server_.pings, std::vector<uint64_t>{10});
}

TEST_F(NodeTest, HeldMessageDiesWithItsConnection) {
  Dial();
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1; }));
  SendPing(client_, ConnId(1), 1, After{1, 0});
  client_.Do([](Effects& out) { out.Close(ConnId(1), CloseReason::kStalled); });
  Dial(3);
  ASSERT_TRUE(Until([&] { return client_.up.size() == 2; }));
  client_.Complete(Lane::kLog, 1);
  SendPing(client_, ConnId(3), 2);
  ASSERT_TRUE(Until([&] { return !server_.pings.empty(); }));
  EXPECT_EQ(server_.pings, std::vector<uint64_t>{2});
}

TEST_F(NodeTest, PeerThatDoesNotReadIsCutOff) {
  tcp::socket peer = RawPeer();
  v1::Hello client = HelloOf("demo");
  client.set_role(v1::Hello::CLIENT);
  asio::write(peer, asio::buffer(FrameOf(MessageKind::kHello, client)));
  ASSERT_TRUE(Until([&] { return server_.up.size() == 1; }));
  const std::string bulk(1 << 20, 'x');
  for (int i = 0; i < 64 && server_.down.empty(); ++i) {
    server_.Do([&](Effects& out) { out.Send<v1::SnapshotChunk>(server_.up[0]).set_data(bulk); });
    io_.poll();
  }
  ASSERT_TRUE(Until([&] { return server_.down.size() == 1; }));
  EXPECT_EQ(server_.down[0], CloseReason::kStalled);
  EXPECT_EQ(server_.counters().overflowed, 1u);
}

TEST_F(NodeTest, AnotherReplicaMayLeaveALargeFrameMoreUnread) {
  tcp::socket peer = RawPeer();
  asio::write(peer, asio::buffer(FrameOf(MessageKind::kHello, HelloOf("demo"))));
  ASSERT_TRUE(Until([&] { return server_.up.size() == 1; }));
  const std::string bulk(1 << 20, 'x');
  for (int i = 0; i < 64; ++i) server_.Do([&](Effects& out) { out.Send<v1::ZkSegment>(server_.up[0]).set_data(bulk); });
  io_.poll();
  EXPECT_TRUE(server_.down.empty());
}

TEST_F(NodeTest, APartitionIsSilenceBothWaysAndLeavesTheConnectionAlone) {
  bool cut = false;
  int lost = 0;
  server_.SetCutOff([&](uint32_t member) {
    lost += cut && member == 2 ? 1 : 0;
    return cut && member == 2;
  });
  client_.Do([&](Effects& out) { out.Connect(ConnId(1), Endpoint()) = HelloOf("demo", 2); });
  ASSERT_TRUE(Until([&] { return client_.up.size() == 1 && server_.up.size() == 1; }));
  const ConnId member = server_.up[0];
  Dial(3);  // no member: a client
  ASSERT_TRUE(Until([&] { return client_.up.size() == 2 && server_.up.size() == 2; }));
  cut = true;
  SendPing(client_, ConnId(1), 1);
  ASSERT_TRUE(Until([&] { return lost == 1; }));
  SendPing(server_, member, 2);
  SendPing(client_, ConnId(3), 3);
  SendPing(server_, server_.up[1], 4);
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 1 && client_.pings.size() == 1; }));
  cut = false;
  SendPing(client_, ConnId(1), 5);
  SendPing(server_, member, 6);
  ASSERT_TRUE(Until([&] { return server_.pings.size() == 2 && client_.pings.size() == 2; }));
  EXPECT_EQ(server_.pings, (std::vector<uint64_t>{3, 5}));
  EXPECT_EQ(client_.pings, (std::vector<uint64_t>{4, 6}));
  EXPECT_TRUE(server_.down.empty() && client_.down.empty());
}

// It stands, and neither core hears of it before the dialler gives up.
TEST_F(NodeTest, AConnectionThatIsMadeDuringAPartitionCarriesNothing) {
  for (ScriptedNode* node : {&server_, &client_}) node->SetCutOff([](uint32_t member) { return member == 1 || member == 2; });
  tcp::acceptor other(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  other.async_accept([&](std::error_code error, tcp::socket socket) {
    ASSERT_FALSE(error);
    server_.Accept(std::move(socket), HelloOf("demo", 1));
  });
  const std::string endpoint = "127.0.0.1:" + std::to_string(other.local_endpoint().port());
  client_.Do([&](Effects& out) { out.Connect(ConnId(1), endpoint) = HelloOf("demo", 2); });
  ASSERT_TRUE(Until([&] { return client_.down.size() == 1; }));
  EXPECT_EQ(client_.down[0], CloseReason::kUnreachable);
  EXPECT_TRUE(server_.up.empty() && client_.up.empty());
}

TEST_F(NodeTest, ArmingReplacesAndThePastFiresNext) {
  client_.Do([](Effects& out) {
    out.Arm(TimerId::kElection, Now() + 3600 * kSecond);
    out.Arm(TimerId::kElection, 0);
    out.Arm(TimerId::kRetry, Now() + 20 * kMillisecond);
    out.Arm(TimerId::kLease, Now() + 10 * kMillisecond);
    out.Cancel(TimerId::kLease);
    out.Arm(TimerId::kProbe, kNever);
  });
  ASSERT_TRUE(Until([&] { return client_.fired.size() == 2; }));
  EXPECT_EQ(client_.fired, (std::vector<TimerId>{TimerId::kElection, TimerId::kRetry}));
}

TEST_F(NodeTest, TimerNeverFiresEarly) {
  const Time due = Now() + 5 * kMillisecond;
  Time fired_at = 0;
  client_.react = [&](const Input& input, Effects&) {
    if (std::holds_alternative<TimerFired>(input) && std::get<TimerFired>(input).timer == TimerId::kHeartbeat) fired_at = Now();
  };
  client_.Do([&](Effects& out) { out.Arm(TimerId::kHeartbeat, due); });
  ASSERT_TRUE(Until([&] { return fired_at != 0; }));
  EXPECT_GE(fired_at, due);
}

// How long it slept a machine may know to the second only: what was measured before is over, and the clock is good from
// then on.
TEST_F(NodeTest, ASleepIsToldBeforeAnythingThatWaitedMeanwhile) {
  client_.slept = 5 * kSecond;
  client_.Do([](Effects&) {});
  client_.slept += kMillisecond;  // no more than the error of the reading
  client_.Do([](Effects&) {});
  EXPECT_TRUE(client_.trusted.empty());
  client_.slept += 3'600 * kSecond;
  std::vector<bool> doubts;
  client_.react = [&](const Input& input, Effects&) { doubts.push_back(std::holds_alternative<ClockRate>(input)); };
  client_.Do([](Effects&) {});
  EXPECT_EQ(client_.trusted, (std::vector<bool>{false, true}));
  EXPECT_EQ(doubts, (std::vector<bool>{true, true, false}));
}

Time Raw() {
  timespec reading;
  clock_gettime(CLOCK_MONOTONIC_RAW, &reading);
  return reading.tv_sec * kSecond + reading.tv_nsec;
}

// Whatever a time daemon does to the other clocks of the machine.
TEST(ClockTest, KeepsThePaceOfTheClockThatNobodyAdjusts) {
  Time last = 0;
  for (int i = 0; i < 10'000; ++i) {
    const Time before = Raw();
    const Duration slept = SleptSoFar();
    const Time now = Now();
    ASSERT_GE(now, last);
    ASSERT_GE(now, before + slept);
    ASSERT_LE(now, Raw() + SleptSoFar());
    last = now;
  }
}

}  // namespace
}  // namespace bramah::net_real
