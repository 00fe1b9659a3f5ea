// For how long a client may answer from its cache, and for how long a write waits for it [L7].
#include <gtest/gtest.h>

#include <string>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr Duration kAuthorityMost = kSecond;  // the election timeout of a LoneServer

class CacheLease : public testing::Test {
 protected:
  // A file, a client that keeps its contents and another one that writes it.
  CacheLease() {
    Command(writer_session_, v1::OPEN).set_handle(1);
    command_.set_path("/f");
    command_.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    write_digits_ = Opened(writer_);
    KeepAlive();
    Command(session_, v1::OPEN).set_handle(1);
    command_.set_path("/f");
    command_.set_open_flags(v1::OPEN_READ);
    read_digits_ = Opened(reader_);
  }
  uint64_t Opened(ConnId conn) {
    const v1::Reply reply = server_.Call(conn, command_);
    EXPECT_EQ(reply.outcome().code(), v1::OK);
    return reply.outcome().check_digits();
  }
  v1::Command& Command(uint64_t session, v1::CommandKind kind) {
    command_.Clear();
    command_.set_kind(kind);
    command_.set_session(session);
    if (kind != v1::GET_CONTENTS) command_.set_seq(++seq_);
    return command_;
  }
  void KeepAlive(uint64_t acknowledged = 0) {
    v1::KeepAlive keep;
    keep.set_session(session_);
    keep.set_epoch(server_.view().epoch.value());
    keep.set_nonce(++nonce_);
    keep.set_acknowledged(acknowledged);
    keep.set_caches(true);
    server_.Send(reader_, keep);
  }
  // Hears what it is to drop, and says that it did.
  void Obey() {
    KeepAlive();
    KeepAlive(1);
  }
  // What the reader may depend on of an answer.
  uint32_t Read() {
    Command(session_, v1::GET_CONTENTS).set_handle(1);
    command_.set_check_digits(read_digits_);
    const v1::Reply reply = server_.Call(reader_, command_);
    EXPECT_EQ(reply.outcome().code(), v1::OK);
    return reply.classes();
  }
  Duration Ask(uint64_t session) {
    v1::Ping ping;
    ping.set_number(++pings_);
    ping.set_session(session);
    ping.set_epoch(server_.view().epoch.value());
    server_.Send(reader_, ping);
    const auto answers = server_.Take<v1::Ping>(reader_);
    EXPECT_EQ(answers.size(), 1u);
    return answers.empty() ? 0 : answers[0].cache_ns();
  }
  Duration Ask() { return Ask(session_); }
  void SendWrite() {
    Command(writer_session_, v1::SET_CONTENTS).set_handle(1);
    command_.set_check_digits(write_digits_);
    v1::Request request;
    request.set_epoch(server_.view().epoch.value());
    request.set_id(1'000 + seq_);
    *request.mutable_command() = command_;
    server_.Send(writer_, request);
  }
  // How long a write takes.
  Duration Write() {
    const Time asked = server_.now();
    SendWrite();
    bool answered = false;
    server_.RunUntil([&] { return answered = answered || !server_.Take<v1::Reply>(writer_).empty(); });
    return server_.now() - asked;
  }

  LoneServer server_;
  ConnId writer_ = server_.Connect();
  uint64_t writer_session_ = server_.Create(writer_, 1);
  ConnId reader_ = server_.Connect();
  uint64_t session_ = server_.Create(reader_, 2);
  v1::Command command_;
  uint64_t seq_ = 0;
  uint64_t nonce_ = 0;
  uint64_t pings_ = 0;
  uint64_t write_digits_ = 0;
  uint64_t read_digits_ = 0;
};

TEST_F(CacheLease, LastsForTheAuthorityOfTheMaster) {
  EXPECT_EQ(Read(), v1::CACHE_DATA | v1::CACHE_STAT);
  EXPECT_EQ(Ask(), server_.view().authority_until - server_.now());
  EXPECT_LE(Ask(), kAuthorityMost);
}

TEST_F(CacheLease, AWriteWaitsForNoLongerThanIt) {
  Read();
  const Duration granted = Ask();
  const Duration took = Write();
  EXPECT_GT(took, granted);
  EXPECT_LE(took, granted + kMillisecond);
}

TEST_F(CacheLease, WhoNeverAskedHoldsUpNothing) {
  Read();
  EXPECT_EQ(Write(), 0);
}

TEST_F(CacheLease, WhoseLeaseRanOutGetsNoneBeforeItHasAcknowledgedWhatItWasTold) {
  Read();
  Ask();
  server_.Run(2 * kAuthorityMost);
  EXPECT_EQ(Write(), 0);
  EXPECT_EQ(Ask(), 0) << "it would answer what was there before";
  Obey();
  EXPECT_GT(Ask(), 0);
}

TEST_F(CacheLease, IsNotRenewedWhileAWriteWaits) {
  Read();
  const Duration granted = Ask();
  server_.Run(granted / 2);
  SendWrite();
  EXPECT_EQ(Ask(), 0);
  EXPECT_TRUE(server_.Take<v1::Reply>(writer_).empty());
  Obey();
  EXPECT_EQ(server_.Take<v1::Reply>(writer_).size(), 1u) << "it waits for nothing but the acknowledgement";
}

TEST_F(CacheLease, IsGrantedToTheSessionOfTheStreamOnly) {
  EXPECT_EQ(Ask(writer_session_), 0);
  EXPECT_EQ(Ask(session_ + 1), 0);
  server_.TellOfClock(false);
  EXPECT_EQ(Ask(), 0) << "it leads no more";
}

TEST_F(CacheLease, ANewMasterServesAtOnce) {
  Read();
  Ask();
  server_.TellOfClock(false);
  server_.TellOfClock(true);
  server_.RunUntil([this] { return server_.view().phase != Phase::kNone; });
  EXPECT_EQ(server_.view().phase, Phase::kServing);
}

// A client of an earlier release, which caches by session, has missed the response to its CreateSession.
TEST_F(CacheLease, ANewMasterTellsAClientOfTheSessionThatItWaitsFor) {
  v1::CreateSession create = LoneServer::CreateOf(3);
  create.set_caches(true);
  const uint64_t session = server_.Create(server_.Connect(), create).session();
  server_.TellOfClock(false);
  server_.TellOfClock(true);
  server_.RunUntil([this] { return server_.view().phase != Phase::kNone; });
  ASSERT_EQ(server_.view().phase, Phase::kRecovering);
  const ConnId conn = server_.Connect();
  EXPECT_EQ(server_.Create(server_.Connect(), 4), 0U) << "a new session has to wait";
  ASSERT_EQ(server_.Create(conn, create).session(), session);
  server_.KeepAlive(conn, session, 1);
  EXPECT_EQ(server_.view().phase, Phase::kServing);
}

// A proxy that has lost its connection serves reads until its cache lease ends [L11].
class CacheLeaseOfProxy : public CacheLease {
 protected:
  CacheLeaseOfProxy() {
    v1::Hello hello;
    hello.set_proxy("p1");
    proxy_ = server_.Connect(hello);
    v1::Relay relay;
    relay.set_channel(1);
    v1::Hello& client = *relay.mutable_open();
    client.set_version(1);
    client.set_cell("local");
    client.set_role(v1::Hello::CLIENT);
    client.set_principal("me");
    client.set_connection_number(1);
    *relay.mutable_create_session() = LoneServer::CreateOf(3);
    relayed_session_ = Exchange(relay).create_session_reply().session();
  }
  v1::Relay Exchange(const v1::Relay& relay) {
    server_.Send(proxy_, relay);
    const auto answers = server_.Take<v1::Relay>(proxy_);
    return answers.empty() ? v1::Relay() : answers.back();
  }
  // For how long the proxy may serve the file.
  Duration RenewAndRead() {
    v1::Relay renewal;
    renewal.mutable_renewal()->set_caches(true);
    const Duration granted = Exchange(renewal).renewal().cache_ns();
    v1::Relay read;
    read.set_channel(1);
    v1::Request& request = *read.mutable_request();
    request.set_epoch(server_.view().epoch.value());
    request.set_id(++reads_);
    request.mutable_command()->set_kind(v1::GET_CONTENTS_AT);
    request.mutable_command()->set_session(relayed_session_);
    request.mutable_command()->set_path("/f");
    EXPECT_TRUE(Exchange(read).reply().has_question()) << "the proxy may cache the response";
    return granted;
  }

  ConnId proxy_;
  uint64_t relayed_session_ = 0;
  uint64_t reads_ = 0;
};

TEST_F(CacheLeaseOfProxy, AWriteWaitsForTheLatestOneAfterADisconnection) {
  const Duration earlier = RenewAndRead();
  SendWrite();
  v1::Relay obeyed;
  obeyed.set_acknowledged(1);
  server_.Send(proxy_, obeyed);
  server_.Run(earlier / 2);
  ASSERT_EQ(server_.Take<v1::Reply>(writer_).size(), 1u);
  const Duration latest = RenewAndRead();
  ASSERT_GT(latest, earlier / 2 + kMillisecond);
  server_.HangUp(proxy_);
  const Duration took = Write();
  EXPECT_GT(took, latest);
  EXPECT_LE(took, latest + kMillisecond);
}

}  // namespace
}  // namespace bramah::replica
