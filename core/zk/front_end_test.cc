// The front end as a client's socket sees it. What needs several replicas is left to the simulator.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/zk/store/acl.h"
#include "core/zk/testing/jute_fields.h"
#include "core/zk/testing/lone_front_end.h"

namespace bramah::zk {
namespace {

class FrontEndTest : public testing::Test {
 protected:
  struct Client {
    ConnId conn;
    int timeout_ms = 0;
    uint64_t session = 0;
    std::string password = {};
  };

  Client Open(const std::string& handshake = HandshakeFrame(), Origin origin = {"127.0.0.1:5000", "anonymous"}) {
    Client client{cell_.Connect(std::move(origin))};
    cell_.Send(client.conn, handshake);
    const std::string bytes = cell_.Read(client.conn);
    JuteReader in(JuteReader(bytes).Text());
    in.Int();
    client.timeout_ms = in.Int();
    client.session = static_cast<uint64_t>(in.Long());
    client.password = in.Text();
    return client;
  }

  // One word for each frame that has arrived: the code of a response, or an event's type and path.
  std::string Received(const Client& client) {
    std::string words;
    const std::string bytes = cell_.Read(client.conn);
    for (JuteReader frames(bytes); !frames.rest().empty() && frames.ok();) {
      JuteReader in(frames.Text());
      const bool event = in.Int() == kEventXid;
      in.Long();
      const int code = in.Int();
      const int type = in.Int();
      in.Int();
      absl::StrAppend(&words, words.empty() ? "" : " ", event ? absl::StrCat(type, std::string(in.Text())) : absl::StrCat(code));
    }
    return words;
  }

  std::string Ask(const Client& client, const Fields& request) {
    cell_.Send(client.conn, Framed(1, request));
    return Received(client);
  }

  static Fields Create(const std::string& path, int flags = 0, const Fields& acl = OpenAcl(), const std::string& data = "") {
    return Jute(OpCode::kCreate, path, data, acl, flags);
  }
  static std::string Code(Error error) { return absl::StrCat(static_cast<int>(error)); }
  bool Exists(const std::string& path) { return cell_.store()->tree().Find(path) != nullptr; }

  LoneFrontEnd cell_;
};

TEST_F(FrontEndTest, BringsTimeoutsIntoZooKeepersRange) {
  EXPECT_EQ(Open(HandshakeFrame(0, "", -5)).timeout_ms, 4'000);
  EXPECT_EQ(Open(HandshakeFrame(0, "", 9'000)).timeout_ms, 9'000);
  EXPECT_EQ(Open(HandshakeFrame(0, "", INT32_MAX)).timeout_ms, 40'000);
}

TEST_F(FrontEndTest, TakesRequestsInAnyPiecesAndAnswersInTheirOrder) {
  const Client client = Open();
  const std::string bytes = Framed(1, Create("/a")) + Framed(2, OpCode::kGetData, "/a", true) +
                            Framed(3, OpCode::kDelete, "/a", -1) + Framed(4, OpCode::kExists, "/a", false);
  for (const size_t piece : {size_t{1}, size_t{7}, bytes.size()}) {
    for (size_t at = 0; at < bytes.size(); at += piece) cell_.Send(client.conn, bytes.substr(at, piece));
    EXPECT_EQ(Received(client), "0 0 2/a 0 -101") << piece;
  }
}

TEST_F(FrontEndTest, BadFramesCloseOnlyTheirConnection) {
  const Client bystander = Open();
  const std::vector<std::string> frames = {Jute(-1).bytes,
                                           Jute(1 << 20).bytes,
                                           Framed(1),
                                           Framed(),
                                           Framed(1, 12'345),
                                           Framed(-4, OpCode::kAuth, 0, "kerberos", "x"),
                                           "GET / HTTP/1.1\r\n",
                                           "\x16\x03\x01\x02"};
  for (const std::string& frame : frames) {
    const Client client = Open();
    cell_.Send(client.conn, frame);
    EXPECT_FALSE(cell_.IsOpen(client.conn)) << absl::CEscape(frame);
    EXPECT_EQ(Open(HandshakeFrame(client.session, client.password)).session, client.session);
    EXPECT_EQ(Ask(bystander, Jute(OpCode::kPing)), "0");
  }
  EXPECT_EQ(cell_.service().dropped(), frames.size());
}

TEST_F(FrontEndTest, AClientThatIsDroppedAgainAndAgainNeitherFillsTheLogNorHidesAnotherCause) {
  for (int i = 0; i < 5; ++i) cell_.Send(Open().conn, Framed(1, 12'345));
  cell_.Send(Open().conn, Framed(-4, OpCode::kAuth, 0, "kerberos", "x"));
  ASSERT_EQ(cell_.log().size(), 2U);
  EXPECT_NE(cell_.log()[1].find("its authentication failed"), std::string::npos);
  cell_.Pass(10 * kSecond);
  cell_.Send(Open().conn, Framed(1, 12'345));
  EXPECT_TRUE(cell_.log().back().ends_with("(4 such lines were left out)")) << cell_.log().back();
}

TEST_F(FrontEndTest, AllWatchesOfALargeSetWatchesAreRestored) {
  cell_.options.request_bytes_max = 4 << 20;
  const Client watcher = Open();
  constexpr int kPaths = 1'100;
  const auto path_of = [](int number) { return absl::StrCat("/", number, std::string(1'000, 'n')); };
  Fields request = Jute(OpCode::kSetWatches, int64_t{0}, 0, kPaths);
  for (int i = 0; i < kPaths; ++i) request.bytes += Jute(path_of(i)).bytes;
  ASSERT_EQ(Ask(watcher, Jute(request, 0)), "0");
  ASSERT_EQ(Ask(Open(), Create(path_of(kPaths - 1))), "0");
  EXPECT_EQ(Received(watcher), "1" + path_of(kPaths - 1));
}

TEST_F(FrontEndTest, ARequestThatIsCutShortChangesNothing) {
  const Client client = Open();
  ASSERT_EQ(Ask(client, Create("/a")), "0");
  const uint64_t digest = cell_.store()->digest();
  for (const Fields& request :
       {Create("/b"), Jute(OpCode::kSetData, "/a", "x", -1), Jute(OpCode::kDelete, "/a", -1),
        Jute(OpCode::kSetAcl, "/a", OpenAcl(), -1), Jute(OpCode::kMulti, OpCode::kDelete, false, -1, "/a", -1, -1, true, -1),
        Jute(OpCode::kGetData, "/a", true), Jute(OpCode::kAddWatch, "/a", 0),
        Jute(OpCode::kSetWatches, int64_t{0}, 0, 1, "/b", 0)}) {
    for (size_t size = 4; size < request.bytes.size(); ++size) {
      EXPECT_EQ(Ask(client, Fields{request.bytes.substr(0, size)}), Code(Error::kMarshallingError))
          << absl::CEscape(request.bytes) << size;
    }
  }
  EXPECT_EQ(cell_.store()->digest(), digest);
}

TEST_F(FrontEndTest, AnUnfinishedHandshakeIsClosed) {
  const ConnId silent = cell_.Connect();
  const ConnId slow = cell_.Connect();
  cell_.Send(slow, HandshakeFrame().substr(0, 10));
  cell_.Pass(9 * kSecond);
  EXPECT_TRUE(cell_.IsOpen(silent) && cell_.IsOpen(slow));
  cell_.Pass(2 * kSecond);
  EXPECT_FALSE(cell_.IsOpen(silent) || cell_.IsOpen(slow));
}

TEST_F(FrontEndTest, AdmissionKnowsTheSessionOfAHandshakeAndSparesFourLetterWords) {
  const Client first = Open();
  cell_.admit = [](ConnId, SessionId session) { return session ? "" : "full; wait"; };
  EXPECT_FALSE(cell_.IsOpen(Open().conn));
  EXPECT_NE(cell_.log().at(0).find("full; wait"), std::string::npos);
  const ConnId resumed = cell_.Connect();
  for (const char byte : HandshakeFrame(first.session, first.password)) cell_.Send(resumed, std::string(1, byte));
  EXPECT_FALSE(cell_.Read(resumed).empty());
  const ConnId probe = cell_.Connect();
  cell_.Send(probe, "ruok");
  EXPECT_EQ(cell_.Read(probe), "imok");
}

TEST_F(FrontEndTest, SilentConnectionsDisplaceOnlyEachOther) {
  cell_.options.connections_max = 400;
  const Client client = Open();
  std::vector<ConnId> silent(300);
  for (ConnId& conn : silent) conn = cell_.Connect();
  EXPECT_FALSE(cell_.IsOpen(silent[199]));
  EXPECT_TRUE(cell_.IsOpen(silent[200]) && cell_.IsOpen(client.conn));
  EXPECT_EQ(Open(HandshakeFrame(client.session, client.password)).session, client.session);
}

TEST_F(FrontEndTest, ABurstOfEventsIsNotChargedToOtherSessions) {
  const Client bystander = Open();
  const Client owner = Open();
  const Client watcher = Open(HandshakeFrame(0, "", 40'000));
  for (const std::string path : {"/a", "/b", "/c"}) ASSERT_EQ(Ask(owner, Create(path, /*ephemeral*/ 1)), "0");
  ASSERT_EQ(Ask(watcher, Jute(OpCode::kAddWatch, "/", 1)), "0");
  cell_.options.turn_bytes = 300;
  cell_.fires_timer = false;
  cell_.FireTimer();
  cell_.Send(owner.conn, Framed(1, OpCode::kCloseSession));
  cell_.Disconnect(bystander.conn);
  cell_.Pass(10 * kSecond);
  cell_.fires_timer = true;
  cell_.Pass(kSecond);
  EXPECT_EQ(Open(HandshakeFrame(bystander.session, bystander.password)).session, bystander.session);
}

TEST_F(FrontEndTest, AHandshakeThatWaitsForTheWriteBudgetExtendsItsSession) {
  const Client client = Open();
  cell_.writes_max = 0;
  cell_.Pass(3 * kSecond);
  cell_.Disconnect(Open(HandshakeFrame(client.session, client.password)).conn);
  cell_.writes_max = 1;
  cell_.Pass(3 * kSecond);
  EXPECT_EQ(Open(HandshakeFrame(client.session, client.password)).session, client.session);
}

TEST_F(FrontEndTest, AWrongPasswordDoesNotDisturbTheSession) {
  const Client owner = Open();
  const Client thief = Open(HandshakeFrame(owner.session, std::string(16, 'x')));
  EXPECT_EQ(thief.timeout_ms, 0);
  EXPECT_FALSE(cell_.IsOpen(thief.conn));
  EXPECT_EQ(Ask(owner, Jute(OpCode::kPing)), "0");
}

TEST_F(FrontEndTest, OnlyItsCertificateResumesACertifiedSession) {
  const Client ann = Open(HandshakeFrame(), {"127.0.0.1:1", "ann", true});
  const std::string resume = HandshakeFrame(ann.session, ann.password);
  EXPECT_EQ(Open(resume, {"127.0.0.1:2", "bob", true}).session, 0U);
  EXPECT_EQ(Open(resume, {"127.0.0.1:2", "ann", false}).session, 0U);
  EXPECT_EQ(Open(resume, {"127.0.0.1:2", "ann", true}).session, ann.session);
  EXPECT_FALSE(cell_.IsOpen(ann.conn));
}

TEST_F(FrontEndTest, AClientThatHasSeenALaterZxidIsTurnedAway) {
  EXPECT_FALSE(cell_.IsOpen(Open(HandshakeFrame(0, "", 4'000, 99)).conn));
  EXPECT_EQ(cell_.store()->sessions().size(), 0U);
}

TEST_F(FrontEndTest, ASilentSessionExpiresAfterItsTimeoutAndWatchersAreTold) {
  const Client silent = Open();
  const Client watcher = Open(HandshakeFrame(0, "", 40'000));
  ASSERT_EQ(Ask(silent, Create("/e", 1)), "0");
  ASSERT_EQ(Ask(watcher, Jute(OpCode::kExists, "/e", true)), "0");
  ASSERT_EQ(Ask(watcher, Jute(OpCode::kGetChildren, "/", true)), "0");
  cell_.Pass(3'950 * kMillisecond);
  EXPECT_TRUE(Exists("/e"));
  cell_.Pass(kSecond);
  EXPECT_EQ(Received(watcher), "2/e 4/");
  EXPECT_EQ(Open(HandshakeFrame(silent.session, silent.password)).timeout_ms, 0);
}

TEST_F(FrontEndTest, AMasterThatWasStoppedExpiresNobodyForIt) {
  const Client client = Open();
  cell_.Freeze(60 * kSecond);
  cell_.Pass(3 * kSecond);
  EXPECT_EQ(Ask(client, Jute(OpCode::kPing)), "0");
}

TEST_F(FrontEndTest, AContainerGoesWhenItHasHadChildrenAndStaysEmpty) {
  cell_.options.reap_every = kSecond;
  const Client client = Open(HandshakeFrame(0, "", 40'000));
  for (const char* path : {"/unused", "/used", "/emptied"})
    ASSERT_EQ(Ask(client, Jute(OpCode::kCreateContainer, path, "", OpenAcl(), 4)), "0");
  for (const char* path : {"/used/a", "/emptied/a"}) ASSERT_EQ(Ask(client, Create(path)), "0");
  ASSERT_EQ(Ask(client, Jute(OpCode::kDelete, "/emptied/a", -1)), "0");
  cell_.Pass(3 * kSecond);
  EXPECT_TRUE(Exists("/unused") && Exists("/used"));
  EXPECT_FALSE(Exists("/emptied"));
}

TEST_F(FrontEndTest, AClientThatNeverReadsGetsOneWindowOfResponses) {
  const Client deaf = Open();
  ASSERT_EQ(Ask(deaf, Create("/big", 0, OpenAcl(), std::string(100'000, 'x'))), "0");
  for (int i = 0; i < 100; ++i) cell_.Send(deaf.conn, Framed(1, OpCode::kGetData, "/big", false));
  EXPECT_LE(cell_.unread(deaf.conn), kWindowBytes);
  EXPECT_EQ(Ask(Open(), Jute(OpCode::kExists, "/big", false)), "0");
  size_t bytes = 0;
  while (cell_.unread(deaf.conn) > 0) bytes += cell_.Read(deaf.conn).size();
  EXPECT_EQ(bytes / 100'000, 100U);
}

TEST_F(FrontEndTest, ABurstOfLargeReadsIsAnsweredOverSeveralTurns) {
  const std::vector<Client> clients = {Open(), Open(), Open()};
  ASSERT_EQ(Ask(clients[0], Create("/big", 0, OpenAcl(), std::string(2'000, 'x'))), "0");
  cell_.options.turn_bytes = 1'000;
  cell_.fires_timer = false;
  cell_.FireTimer();
  for (const Client& client : clients) cell_.Send(client.conn, Framed(1, Jute(OpCode::kGetData, "/big", false)));
  for (size_t turn = 0; turn < clients.size(); ++turn, cell_.FireTimer()) {
    for (size_t i = 0; i < clients.size(); ++i) EXPECT_EQ(cell_.unread(clients[i].conn) > 0, i <= turn) << turn << " " << i;
  }
}

TEST_F(FrontEndTest, EventsThatTakeSeveralTurnsStillPrecedeLaterResponses) {
  const Client owner = Open();
  const Client watcher = Open();
  for (const std::string path : {"/a", "/b", "/c"}) ASSERT_EQ(Ask(owner, Create(path, /*ephemeral*/ 1)), "0");
  ASSERT_EQ(Ask(watcher, Jute(OpCode::kAddWatch, "/", 1)), "0");
  cell_.options.turn_bytes = 300;
  cell_.fires_timer = false;
  cell_.FireTimer();
  cell_.Send(owner.conn, Framed(1, OpCode::kCloseSession));
  EXPECT_EQ(Ask(watcher, Jute(OpCode::kExists, "/c", false)), "2/a");
  cell_.fires_timer = true;
  cell_.FireTimer();
  EXPECT_EQ(Received(watcher), "2/b 2/c -101");
  EXPECT_EQ(Received(owner), "0");
}

TEST_F(FrontEndTest, AFloodOfWatchesClosesItsConnectionAndFreesThem) {
  for (uint64_t* const limit : {&cell_.options.connection_bytes_max, &cell_.options.all_bytes_max}) {
    const uint64_t before = std::exchange(*limit, 100'000);
    const Client modest = Open();
    const Client greedy = Open();
    Ask(modest, Jute(OpCode::kExists, "/m", true));
    for (int i = 0; i < 10'000; ++i) Ask(greedy, Jute(OpCode::kExists, absl::StrCat("/", i), true));
    EXPECT_FALSE(cell_.IsOpen(greedy.conn));
    EXPECT_TRUE(cell_.IsOpen(modest.conn));
    EXPECT_EQ(cell_.service().watches().size(), 1U);
    cell_.Disconnect(modest.conn);
    *limit = before;
  }
}

TEST_F(FrontEndTest, UnreadEventsCloseTheirConnection) {
  cell_.options.connection_bytes_max = 100'000;
  const Client deaf = Open();
  const Client writer = Open();
  const std::string path = "/" + std::string(10'000, 'n');
  ASSERT_EQ(Ask(deaf, Jute(OpCode::kAddWatch, "/", 1)), "0");
  ASSERT_EQ(Ask(writer, Create(path)), "0");
  for (int i = 0; i < 50; ++i) ASSERT_EQ(Ask(writer, Jute(OpCode::kSetData, path, "", -1)), "0");
  EXPECT_FALSE(cell_.IsOpen(deaf.conn));
}

TEST_F(FrontEndTest, TheRateOfAPrincipalDelaysItsRequestsForASecondAtMostAndNoPing) {
  cell_.LimitRate(10);
  const Client eager = Open(HandshakeFrame(), {"127.0.0.1:1", "eager"});
  const Client idle = Open(HandshakeFrame(), {"127.0.0.1:2", "eager"});
  for (int i = 0; i < 30; ++i) cell_.Send(eager.conn, Framed(1, OpCode::kExists, "/x", false));
  const size_t each = cell_.unread(eager.conn) / 10;
  ASSERT_EQ(each, 20U) << "ten responses without a body";
  EXPECT_EQ(Ask(idle, Jute(OpCode::kPing)), "0");
  EXPECT_EQ(Ask(Open(), Jute(OpCode::kExists, "/", false)), "0");
  cell_.Pass(500 * kMillisecond);
  EXPECT_NEAR(cell_.unread(eager.conn), 15 * each, 2 * each);
  cell_.Pass(550 * kMillisecond);
  EXPECT_EQ(cell_.unread(eager.conn), 30 * each);
}

// [ST-20]
TEST_F(FrontEndTest, ASessionExpiresWhileWritesWaitForTheDisk) {
  const Client dead = Open();
  const Client writer = Open(HandshakeFrame(0, "", 40'000));
  ASSERT_EQ(Ask(dead, Create("/lock", /*ephemeral*/ 1)), "0");
  cell_.disk_lags = true;
  EXPECT_EQ(Ask(writer, Create("/a")), "");
  cell_.Pass(10 * kSecond);
  EXPECT_FALSE(Exists("/lock"));
  EXPECT_FALSE(Exists("/a"));
}

TEST_F(FrontEndTest, WritesBeyondTheBudgetWaitInTheirOrder) {
  const Client first = Open();
  const Client second = Open();
  cell_.writes_max = 0;
  EXPECT_EQ(Ask(first, Create("/a")), "");
  EXPECT_EQ(Ask(second, Create("/a/b")), "");
  cell_.writes_max = 1;
  cell_.Pass(100 * kMillisecond);
  EXPECT_EQ(Received(first) + Received(second), "00");
}

// [L9]
TEST_F(FrontEndTest, AClientThatOnlyReadsItsBacklogKeepsItsSession) {
  const Client slow = Open();
  ASSERT_EQ(Ask(slow, Create("/lock", 1, OpenAcl(), std::string(100'000, 'x'))), "0");
  for (int i = 0; i < 100; ++i) cell_.Send(slow.conn, Framed(1, OpCode::kGetData, "/lock", false));
  for (int second = 0; second < 20; ++second) {
    cell_.Pass(kSecond);
    cell_.Send(slow.conn, "", /*consumed=*/1'000);
  }
  EXPECT_TRUE(Exists("/lock"));
  cell_.Pass(4'100 * kMillisecond);
  EXPECT_FALSE(Exists("/lock"));
}

// [L9]
TEST_F(FrontEndTest, EventsPromiseTheSessionButKeepNoSilentClientAlive) {
  const Client silent = Open();
  const Client writer = Open(HandshakeFrame(0, "", 40'000));
  ASSERT_EQ(Ask(silent, Create("/lock", 1)), "0");
  ASSERT_EQ(Ask(silent, Jute(OpCode::kAddWatch, "/lock", 0)), "0");
  int heard_ms = 0;
  int now_ms = 0;
  for (; Exists("/lock") && now_ms < 60'000; now_ms += 100) {
    Ask(writer, Jute(OpCode::kSetData, "/lock", "", -1));
    if (!cell_.Read(silent.conn).empty()) heard_ms = now_ms;
    cell_.Pass(100 * kMillisecond);
  }
  EXPECT_EQ(heard_ms, 2'000);
  EXPECT_EQ(now_ms, 5'400) << "five sixths of the timeout later";
  EXPECT_EQ(cell_.unread(silent.conn), 0U) << "withheld events do not come with the close";
}

TEST_F(FrontEndTest, WithheldEventsFollowTheNextPing) {
  const Client late = Open();
  ASSERT_EQ(Ask(late, Jute(OpCode::kExists, "/a", true)), "-101");
  cell_.Pass(3 * kSecond);
  ASSERT_EQ(Ask(Open(), Create("/a")), "0");
  EXPECT_EQ(Received(late), "");
  EXPECT_EQ(Ask(late, Jute(OpCode::kPing)), "1/a 0");
}

TEST_F(FrontEndTest, AMasterWithoutARecentMajoritySendsNothing) {
  const Client client = Open();
  cell_.confirmed = false;
  EXPECT_EQ(Ask(client, Jute(OpCode::kPing)), "");
  cell_.confirmed = true;
  cell_.Pass(50 * kMillisecond);
  EXPECT_EQ(Received(client), "0");
}

TEST_F(FrontEndTest, RepeatedPausesCountAsOne) {
  ASSERT_EQ(Ask(Open(), Create("/lock", 1)), "0");
  for (int pause = 0; pause < 3; ++pause) {
    EXPECT_EQ(Exists("/lock"), pause < 2) << pause;
    cell_.Freeze(5 * kSecond);
    cell_.Pass(kSecond);
  }
}

TEST_F(FrontEndTest, AWaitIsNotChargedToASessionUnlessItIsEvicted) {
  const Client evicted = Open();
  ASSERT_EQ(Ask(evicted, Create("/evicted", 1)), "0");
  ASSERT_EQ(Ask(Open(), Create("/lock", 1)), "0");
  cell_.Pass(3 * kSecond);
  cell_.master_overload.Report(admission::Scope::kAll, cell_.now(), 2 * kSecond);
  cell_.Pass(2 * kSecond);
  cell_.Evict(SessionId(static_cast<uint64_t>(evicted.session)));
  cell_.Pass(900 * kMillisecond);
  EXPECT_FALSE(Exists("/evicted"));
  EXPECT_TRUE(Exists("/lock"));
  cell_.Pass(200 * kMillisecond);
  EXPECT_FALSE(Exists("/lock"));
}

TEST(WatchesTest, AreRemovedAPartAtATime) {
  Watches watches;
  for (const uint64_t connection : {1, 2}) {
    for (const char* const path : {"/a", "/b", "/c"}) watches.Add(ConnectionId(connection), path, kDataWatch);
  }
  watches.RemoveSome(4);
  EXPECT_EQ(watches.size(), 2u);
  watches.RemoveSome(4);
  EXPECT_EQ(watches.size() + watches.paths() + watches.connections(), 0u);
}

TEST_F(FrontEndTest, AMasterThatStepsDownFreesManyWatchesInLaterSteps) {
  const Client client = Open();
  for (int i = 0; i < 3'000; ++i) Ask(client, Jute(OpCode::kExists, absl::StrCat("/", i), true));
  cell_.FailOver(0);
  EXPECT_EQ(cell_.service().watches().size(), 0u);
  Service later = cell_.service();
  EXPECT_TRUE(later.FreeRetiredWatches());
  EXPECT_FALSE(later.FreeRetiredWatches());
}

TEST_F(FrontEndTest, ANewMasterGivesTheOwnersOfTtlZnodesAMinute) {
  cell_.options.allows_ttl = true;
  ASSERT_EQ(Ask(Open(), Jute(OpCode::kCreateTtl, "/inherited", "", OpenAcl(), 5, int64_t{1'000})), "0");
  cell_.FailOver(5 * kSecond);
  const Client client = Open(HandshakeFrame(0, "", 40'000));
  ASSERT_EQ(Ask(client, Jute(OpCode::kCreateTtl, "/new", "", OpenAcl(), 5, int64_t{1'000})), "0");
  for (int seconds = 10; seconds <= 60; seconds += 10) {
    cell_.Pass(10 * kSecond);
    Ask(client, Jute(OpCode::kPing));
    EXPECT_FALSE(Exists("/new"));
    EXPECT_EQ(Exists("/inherited"), seconds < 60) << seconds;
  }
}

TEST_F(FrontEndTest, APauseIsNotChargedToATtl) {
  cell_.options.allows_ttl = true;
  const Client client = Open(HandshakeFrame(0, "", 40'000));
  ASSERT_EQ(Ask(client, Jute(OpCode::kCreateTtl, "/t", "", OpenAcl(), 5, int64_t{1'000})), "0");
  cell_.Freeze(5 * kSecond);
  for (const bool exists : {true, false}) {
    cell_.Pass(600 * kMillisecond);
    Ask(client, Jute(OpCode::kPing));
    EXPECT_EQ(Exists("/t"), exists);
  }
}

TEST_F(FrontEndTest, TheRangeOfTimeoutsIsASetting) {
  cell_.options.timeout_min = kSecond;
  cell_.options.timeout_max = 90 * kSecond;
  EXPECT_EQ(Open(HandshakeFrame(0, "", 1)).timeout_ms, 1'000);
  EXPECT_EQ(Open(HandshakeFrame(0, "", 999'000)).timeout_ms, 90'000);
  EXPECT_TRUE(cell_.store()->has_extras());
}

TEST_F(FrontEndTest, TheRequestSizeIsASetting) {
  cell_.options.request_bytes_max = kRequestBytesMax;
  const size_t most = kRequestBytesMax - Jute(1, Create("/big")).bytes.size();
  const Client client = Open();
  EXPECT_EQ(Ask(client, Create("/big", 0, OpenAcl(), std::string(most + 1, 'x'))), "");
  EXPECT_FALSE(cell_.IsOpen(client.conn));
  EXPECT_EQ(Ask(Open(), Create("/big", 0, OpenAcl(), std::string(most, 'x'))), "0");
  EXPECT_EQ(cell_.store()->tree().Find("/big")->data.size(), most);
}

TEST_F(FrontEndTest, AZnodeWithATtlGoesWhenItIsUnchangedAndChildless) {
  cell_.options.allows_ttl = true;
  const Client client = Open(HandshakeFrame(0, "", 40'000));
  for (const char* path : {"/idle", "/written", "/parent"})
    ASSERT_EQ(Ask(client, Jute(OpCode::kCreateTtl, path, "", OpenAcl(), 5, int64_t{1'000})), "0");
  ASSERT_EQ(Ask(client, Create("/parent/child")), "0");
  cell_.Pass(kSecond);
  ASSERT_EQ(Ask(client, Jute(OpCode::kSetData, "/written", "", -1)), "0");
  EXPECT_TRUE(Exists("/idle"));
  cell_.Pass(50 * kMillisecond);
  Ask(client, Jute(OpCode::kPing));
  EXPECT_FALSE(Exists("/idle"));
  EXPECT_TRUE(Exists("/written") && Exists("/parent"));
  ASSERT_EQ(Ask(client, Jute(OpCode::kDelete, "/parent/child", -1)), "0");
  EXPECT_FALSE(Exists("/parent"));
}

TEST_F(FrontEndTest, ATtlNeedsItsModeAndItsRange) {
  cell_.options.allows_ttl = true;
  const Client client = Open();
  for (const auto& [mode, ttl] : {std::pair(5, int64_t{0}), {6, -1}, {5, int64_t{1} << 40}, {0, 1'000}, {1, 1'000}, {7, 1'000}})
    EXPECT_EQ(Ask(client, Jute(OpCode::kCreateTtl, "/t", "", OpenAcl(), mode, ttl)), Code(Error::kBadArguments)) << mode << ttl;
  EXPECT_EQ(Ask(client, Create("/t", 5)), Code(Error::kBadArguments));
  cell_.options.allows_ttl = false;
  EXPECT_EQ(Ask(client, Jute(OpCode::kCreateTtl, "/t", "", OpenAcl(), 5, int64_t{1})), Code(Error::kUnimplemented));
}

TEST_F(FrontEndTest, OnlyTheDriverGivesASaslIdentity) {
  const Client ann = Open();
  const Client impostor = Open();
  v1::SaslStep step;
  step.set_identity("ann");
  cell_.Send(ann.conn, Framed(1, OpCode::kSasl), 0, &step);
  ASSERT_EQ(Received(ann), "0");
  cell_.Send(impostor.conn, Framed(1, OpCode::kSasl, step.SerializeAsString()));
  EXPECT_EQ(cell_.Read(impostor.conn), Framed(1, int64_t{0}, 0, -1)) << "a null token, as from ZooKeeper without SASL";
  EXPECT_NE(cell_.log().at(0).find("SASL"), std::string::npos);
  for (const auto& [path, acl] : {std::pair("/named", AclOf("sasl", "ann")), {"/own", AclOf("auth", "")}}) {
    ASSERT_EQ(Ask(ann, Create(path, 0, acl)), "0");
    EXPECT_EQ(Ask(ann, Jute(OpCode::kGetData, path, false)), "0");
    EXPECT_EQ(Ask(impostor, Jute(OpCode::kGetData, path, false)), Code(Error::kNoAuth));
  }
}

TEST_F(FrontEndTest, ADigestIdentityBeyondTheLimitFailsAndDisconnects) {
  const Client client = Open(HandshakeFrame(), {"127.0.0.1:5000", "ann", true});
  for (int i = 0; i < 30; ++i) ASSERT_EQ(Ask(client, Jute(OpCode::kAuth, 0, "digest", absl::StrCat(i, ":secret"))), "0") << i;
  EXPECT_EQ(Ask(client, Jute(OpCode::kAuth, 0, "digest", "last:secret")), Code(Error::kAuthFailed));
  EXPECT_FALSE(cell_.IsOpen(client.conn));
}

TEST_F(FrontEndTest, AFailedSaslExchangeClosesOnlyItsConnection) {
  const Client client = Open();
  v1::SaslStep step;
  step.set_failed(true);
  cell_.Send(client.conn, Framed(1, OpCode::kSasl), 0, &step);
  EXPECT_EQ(Received(client), Code(Error::kAuthFailed));
  EXPECT_FALSE(cell_.IsOpen(client.conn));
  EXPECT_EQ(Open(HandshakeFrame(client.session, client.password)).session, client.session);
}

TEST_F(FrontEndTest, ANameThatIsNoUtf8IsRefusedAfterItsParentIsChecked) {
  const Client client = Open();
  for (const std::string name : {"caf\xe9", "\xa3", "cut\xe4\xb8", "\xc0\xaf"}) {
    EXPECT_EQ(Ask(client, Create("/" + name)), Code(Error::kBadArguments));
    EXPECT_EQ(Ask(client, Create("/missing/" + name)), Code(Error::kNoNode));
  }
  EXPECT_EQ(Ask(client, Create("/caf\xc3\xa9")), "0");
}

TEST_F(FrontEndTest, EachRequestNeedsItsOwnPermission) {
  const Client client = Open();
  int number = 0;
  for (const int lacking : {kMayRead, kMayWrite, kMayCreate, kMayDelete, kMayAdminister}) {
    const std::string path = absl::StrCat("/", ++number);
    for (const std::string& made : {path, path + "/child"}) ASSERT_EQ(Ask(client, Create(made)), "0");
    const Fields acl = AclOf("world", "anyone", kMayDoAll - lacking);
    ASSERT_EQ(Ask(client, Jute(OpCode::kSetAcl, path, acl, -1)), "0");
    const std::vector<std::pair<int, Fields>> requests = {{0, Jute(OpCode::kExists, path, false)},
                                                          {0, Jute(OpCode::kGetAcl, path)},
                                                          {kMayRead, Jute(OpCode::kGetData, path, false)},
                                                          {kMayRead, Jute(OpCode::kGetChildren, path, false)},
                                                          {kMayRead, Jute(OpCode::kGetChildren2, path, false)},
                                                          {kMayRead, Jute(OpCode::kGetAllChildrenNumber, path)},
                                                          {kMayWrite, Jute(OpCode::kSetData, path, "", -1)},
                                                          {kMayCreate, Create(path + "/other")},
                                                          {kMayDelete, Jute(OpCode::kDelete, path + "/child", -1)},
                                                          {kMayAdminister, Jute(OpCode::kSetAcl, path, acl, -1)}};
    for (const auto& [needed, request] : requests) {
      EXPECT_EQ(Ask(client, request), Code(needed == lacking ? Error::kNoAuth : Error::kOk))
          << lacking << absl::CEscape(request.bytes);
    }
  }
}

TEST_F(FrontEndTest, EachSchemeAdmitsItsOwnClientsAndTheSuperuser) {
  cell_.options.superuser = "root";
  const Client ann = Open(HandshakeFrame(), {"10.1.2.3:1", "ann", true});
  const Client impostor = Open(HandshakeFrame(), {"10.2.2.3:1", "ann", false});
  const Client root = Open(HandshakeFrame(), {"10.3.2.3:1", "root", true});
  ASSERT_EQ(
      Ask(ann, Jute(OpCode::kAuth, 0, "digest", "ann:right")) + Ask(impostor, Jute(OpCode::kAuth, 0, "digest", "ann:wrong")),
      "00");
  int number = 0;
  for (const Fields& acl : {AclOf("ip", "10.1.0.0/16"), AclOf("ip", "10.1.2.3"), AclOf("x509", "ann"), AclOf("x509", "CN=ann"),
                            AclOf("auth", ""), AclOf("digest", "ann:" + absl::Base64Escape("ann:right"))}) {
    const std::string path = absl::StrCat("/", ++number);
    ASSERT_EQ(Ask(ann, Create(path, 0, acl)), "0") << path;
    for (const Fields& request : {Jute(OpCode::kGetData, path, false), Jute(OpCode::kSetData, path, "", -1)}) {
      EXPECT_EQ(Ask(ann, request) + Ask(root, request) + Ask(impostor, request), "00-102") << path;
    }
  }
}

TEST_F(FrontEndTest, OnlyTheConfiguredLoginMakesASuperuser) {
  const std::string digest = "digest:root:" + absl::Base64Escape("root:right");
  ASSERT_EQ(Ask(Open(), Create("/closed", 0, AclOf("ip", "10.9.9.9"))), "0");
  for (const std::string& configured : {digest, std::string("sasl:root"), std::string()}) {
    cell_.options.super_login = configured;
    for (const std::string login : {"root:right", "root:wrong", "root", "rooted"}) {
      const Client client = Open();
      const bool by_sasl = login.find(':') == std::string::npos;
      v1::SaslStep step;
      step.set_identity(login);
      if (by_sasl) cell_.Send(client.conn, Framed(1, OpCode::kSasl), 0, &step);
      ASSERT_EQ(by_sasl ? Received(client) : Ask(client, Jute(OpCode::kAuth, 0, "digest", login)), "0");
      const bool is_super = configured == digest ? login == "root:right" : configured == "sasl:" + login;
      EXPECT_EQ(Ask(client, Jute(OpCode::kSetData, "/closed", "", -1)), is_super ? "0" : "-102") << configured << " " << login;
    }
  }
}

TEST_F(FrontEndTest, AWatchTellsNothingOfWhatItsClientMayNotRead) {
  const Client spy = Open();
  const Client writer = Open();
  ASSERT_EQ(Ask(spy, Jute(OpCode::kAddWatch, "/", 1)), "0");
  ASSERT_EQ(Ask(spy, Jute(OpCode::kExists, "/secret", true)), "-101");
  ASSERT_EQ(Ask(writer, Create("/secret", 0, AclOf("ip", "10.0.0.1"))), "0");
  ASSERT_EQ(Ask(writer, Create("/public")), "0");
  EXPECT_EQ(Received(spy), "1/public");
}

TEST_F(FrontEndTest, WhatIsLeftOutAnswersUnimplemented) {
  for (const Fields& request :
       {Jute(OpCode::kCreateTtl, "/t", "", OpenAcl(), 5, int64_t{1'000}), Jute(OpCode::kReconfig, "", "", "", int64_t{-1})}) {
    const Client client = Open();
    EXPECT_EQ(Ask(client, request), Code(Error::kUnimplemented));
    EXPECT_TRUE(cell_.IsOpen(client.conn));
  }
}

TEST_F(FrontEndTest, AnswersAFourLetterWordAndCloses) {
  Open();
  for (const auto& [word, part] :
       {std::pair("ruok", "imok"), {"isro", "rw"}, {"srvr", "Mode: leader"}, {"mntr", "zk_znode_count\t4"}}) {
    const ConnId conn = cell_.Connect();
    cell_.Send(conn, std::string(word) + "\n");
    EXPECT_NE(cell_.Read(conn).find(part), std::string::npos) << word;
    EXPECT_FALSE(cell_.IsOpen(conn));
  }
}

}  // namespace
}  // namespace bramah::zk
