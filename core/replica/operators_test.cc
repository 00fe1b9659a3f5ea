// What a replica tells and does for those who look after the cell.
#include <algorithm>
#include <string>

#include "core/raft/members.h"
#include "core/replica/peers/greeting.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

v1::Command Question(v1::CommandKind kind, uint64_t session, uint64_t other = 0) {
  v1::Command question;
  question.set_kind(kind);
  question.set_session(session);
  question.set_other(other);
  return question;
}

v1::Command Opening(uint64_t session, uint64_t seq, const std::string& path) {
  v1::Command open;
  open.set_kind(v1::OPEN);
  open.set_session(session);
  open.set_seq(seq);
  open.set_handle(seq);
  open.set_path(path);
  open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
  return open;
}

TEST(Operators, SeeEverySessionWithWhatItHas) {
  LoneServer server;
  v1::Hello hello;
  hello.set_principal("me");
  hello.set_connection_number(1);
  hello.set_address("host:9");
  hello.set_process_id(77);
  const ConnId conn = server.Connect(hello);
  const uint64_t session = server.Create(conn, 1);
  const v1::Outcome opened = server.Call(conn, Opening(session, 1, "/a")).outcome();
  v1::Command acquire = Question(v1::ACQUIRE, session);
  acquire.set_seq(2);
  acquire.set_handle(1);
  acquire.set_check_digits(opened.check_digits());
  acquire.set_mode(v1::EXCLUSIVE);
  ASSERT_EQ(server.Call(conn, acquire).outcome().code(), v1::OK);
  const v1::Outcome listed = server.Call(conn, Question(v1::GET_SESSIONS, session)).outcome();
  ASSERT_EQ(listed.sessions_size(), 1);
  EXPECT_EQ(listed.sessions(0).session(), session);
  EXPECT_EQ(listed.sessions(0).principal(), "me");
  EXPECT_EQ(listed.sessions(0).address(), "host:9");
  EXPECT_EQ(listed.sessions(0).process_id(), 77u);
  EXPECT_EQ(listed.sessions(0).handles(), 1u);
  EXPECT_EQ(listed.sessions(0).locks(), 1u);
  EXPECT_GT(listed.sessions(0).lease_ns(), 0);
  EXPECT_EQ(server.Call(conn, Question(v1::GET_SESSIONS, session, session)).outcome().sessions_size(), 0) << "none is behind it";
}

TEST(Operators, ManySessionsComePageByPage) {
  LoneServer server;
  const ConnId conn = server.Connect();
  uint64_t session = 0;
  for (uint64_t nonce = 1; nonce <= 250; ++nonce) session = server.Create(conn, nonce);
  const v1::Outcome first = server.Call(conn, Question(v1::GET_SESSIONS, session)).outcome();
  EXPECT_TRUE(first.more());
  const uint64_t last = first.sessions(first.sessions_size() - 1).session();
  const v1::Outcome second = server.Call(conn, Question(v1::GET_SESSIONS, session, last)).outcome();
  EXPECT_FALSE(second.more());
  EXPECT_EQ(first.sessions_size() + second.sessions_size(), 250);
}

TEST(Operators, ASessionThatTheyEndLastsAsLongAsItsClientMayRelyOnIt) {
  LoneServer server;
  const ConnId own = server.Connect();
  const uint64_t session = server.Create(own, 1);
  const ConnId other = server.Connect();
  const uint64_t ended = server.Create(other, 2);
  EXPECT_EQ(server.Call(own, Question(v1::EVICT_SESSION, session, ended + 1)).outcome().code(), v1::NOT_FOUND);
  EXPECT_EQ(server.Call(own, Question(v1::EVICT_SESSION, session, ended)).outcome().code(), v1::OK);
  EXPECT_EQ(server.view().sessions, 2u);
  server.KeepAlive(other, ended, 1);
  const auto told = server.Take<v1::KeepAliveReply>(other);
  ASSERT_EQ(told.size(), 1u);
  EXPECT_EQ(told[0].code(), v1::SESSION_CLOSING);
  EXPECT_EQ(told[0].reason(), static_cast<uint32_t>(v1::END_BY_OPERATOR));
  server.KeepAlive(own, session, 1);
  server.Run(kTestLease / 2);
  server.KeepAlive(own, session, 2);
  server.Run(kTestLease / 2 + kSecond);
  EXPECT_EQ(server.view().sessions, 1u);
}

// [C-70]
TEST(SnapshotExport, GivesAStateThatIsNewEnoughInParts) {
  LoneServer server;
  const ConnId conn = server.Connect();
  const uint64_t session = server.Create(conn, 1);
  v1::Command open = Opening(session, 1, "/large");
  open.set_contents(std::string(200 << 10, 'x'));
  ASSERT_EQ(server.Call(conn, open).outcome().code(), v1::OK);
  open = Opening(session, 2, "/larger");
  open.set_contents(std::string(200 << 10, 'y'));
  ASSERT_EQ(server.Call(conn, open).outcome().code(), v1::OK);
  const uint64_t least = server.view().commit.value();
  v1::SnapshotRequest request;
  request.set_applied_at_least(least);
  const auto ask = [&] {
    server.Send(conn, request);
    return server.Take<v1::SnapshotChunk>(conn).at(0);
  };
  EXPECT_EQ(ask().total(), 0u) << "it has to be made";
  server.Run(kSecond);
  std::string state;
  for (v1::SnapshotChunk part = ask(); !part.data().empty(); part = ask()) {
    EXPECT_GE(part.last_index(), least);
    EXPECT_EQ(part.offset(), state.size());
    state += part.data();
    request.set_last_index(part.last_index());
    request.set_offset(state.size());
  }
  const cell::Limits limits;
  cell::Cell copy(&limits, 0);
  ASSERT_TRUE(copy.Load(state));
  EXPECT_TRUE(copy.Exists("/large") && copy.Exists("/larger"));
}

TEST(SnapshotExport, WaitsForAReplicaThatIsBehind) {
  LoneServer server;
  const ConnId conn = server.Connect();
  v1::SnapshotRequest request;
  request.set_applied_at_least(1'000'000);
  server.Send(conn, request);
  server.Run(kSecond);
  server.Send(conn, request);
  const auto parts = server.Take<v1::SnapshotChunk>(conn);
  ASSERT_EQ(parts.size(), 2u);
  for (const v1::SnapshotChunk& part : parts) EXPECT_EQ(part.total(), 0u);
}

//
TEST(RestoredCell, ServesNobodyWhileLeasesOfTheOldOneMayLast) {
  constexpr Duration kWait = 60 * kSecond;
  LoneServer server(3, true, [](ServerConfig& config) { config.bootstrap.set_opens_at_ns(kWait); });
  server.Follow();
  server.RunUntil([&] { return server.view().phase == Phase::kRecovering; });
  const Time elected = server.now();
  const ConnId conn = server.Connect();
  server.Run(kSecond);
  v1::StatusRequest question;
  server.Send(conn, question);
  EXPECT_GT(server.Take<v1::StatusReply>(conn).at(0).opens_ns(), kWait / 2);
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  EXPECT_GE(server.now() - elected, kWait - kSecond);
}

TEST(RestoredCell, ServesAsSoonAsLeasesOfTheOldOneHaveEnded) {
  constexpr Duration kWait = 60 * kSecond;
  LoneServer server(3, true, [](ServerConfig& config) { config.bootstrap.set_opens_at_ns(kWait); });
  server.Follow();
  server.RunUntil([&] { return server.view().phase == Phase::kRecovering; });
  const Time elected = server.now();
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  EXPECT_LE(server.now() - elected, kWait + 2 * kSecond);
}

TEST(RestoredCell, ReportsHowLongZooKeeperClientsStillWait) {
  LoneServer server(1, true, [](ServerConfig& config) {
    config.bootstrap.set_opens_at_ns(60 * kSecond);
    config.zookeeper.timeout_max = 90 * kSecond;
  });
  const auto wait = [&server] {
    const ConnId conn = server.Connect();
    server.Send(conn, v1::StatusRequest());
    return server.Take<v1::StatusReply>(conn).at(0).opens_ns();
  };
  EXPECT_GT(wait(), 29 * kSecond);
  server.Run(31 * kSecond);
  EXPECT_EQ(wait(), 0);
}

v1::Hello OfDisk(uint64_t boot, uint64_t last_index) {
  v1::Hello hello;
  hello.set_features(~uint64_t{0});
  hello.set_disk_high(5);
  hello.set_boot(boot);
  hello.set_last_term(1);
  hello.set_last_index(last_index);
  return hello;
}

// A typing error in an endpoint, for one.
TEST(SilentMember, IsToldOfOnce) {
  LoneServer server(3);
  server.Follow(OfDisk(1, 0));
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  server.Run(60 * kSecond);
  const auto missed = [&] {
    return std::count_if(server.events().begin(), server.events().end(), [](const CoreEvent& event) {
      return event.kind == CoreEvent::kPeerRefused && event.code == v1::UNAVAILABLE;
    });
  };
  EXPECT_EQ(missed(), 0);
  server.FallSilent(ReplicaId(3));
  server.Run(90 * kSecond);
  EXPECT_EQ(missed(), 1);
}

TEST(SilentMember, CountsFromItsAdditionIfItHasNeverAnswered) {
  LoneServer server;
  server.Run(60 * kSecond);
  const ConnId conn = server.Connect();
  v1::Command joins = Question(v1::CHANGE_MEMBERS, server.Create(conn, 1));
  joins.mutable_change()->mutable_joins()->set_id(2);
  joins.mutable_change()->mutable_joins()->set_endpoint("elsewhere");
  ASSERT_EQ(server.Call(conn, joins).outcome().code(), v1::OK);
  const auto is_missed = [&] {
    return std::ranges::any_of(server.events(), [](const CoreEvent& event) { return event.kind == CoreEvent::kPeerRefused; });
  };
  server.Run(29 * kSecond);
  EXPECT_FALSE(is_missed());
  server.Run(2 * kSecond);
  EXPECT_TRUE(is_missed());
}

// Its machine is down, which nobody has told the master. If one of the others left, nothing could be decided without it.
TEST(Members, AreNotGivenUpForOneThatHasFallenSilent) {
  LoneServer server(3);
  server.Follow(OfDisk(1, 0));
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  server.Run(kSecond);
  server.FallSilent(ReplicaId(3));
  server.Run(2 * server.view().configuration->election_min_ns());
  const ConnId conn = server.Connect();
  v1::Command leaves = Question(v1::CHANGE_MEMBERS, server.Create(conn, 1));
  leaves.mutable_change()->set_leaves(2);
  EXPECT_EQ(server.Call(conn, leaves).outcome().code(), v1::QUORUM_AT_RISK);
  leaves.mutable_change()->set_leaves(3);
  EXPECT_EQ(server.Call(conn, leaves).outcome().code(), v1::OK);
}

// [ST-12]
TEST(ForgetfulDisk, AReplicaWhoseDirectoryIsAnOlderCopyIsNoMemberAnyMore) {
  LoneServer server(3);
  server.Follow(OfDisk(1, 0));
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  server.Run(kSecond);
  const uint64_t acknowledged = server.view().commit.value();
  ASSERT_GT(acknowledged, 2u);
  const ReplicaId honest(2);
  server.HangUp(server.Dialled(honest));
  server.Run(kSecond);
  ConnId dialled = server.Dialled(honest);
  server.Follow(OfDisk(2, acknowledged));
  EXPECT_FALSE(server.HasClosed(dialled)) << "it started again with all that it had";
  server.HangUp(dialled);
  server.Run(kSecond);
  dialled = server.Dialled(honest);
  server.Follow(OfDisk(3, 1));
  EXPECT_TRUE(server.HasClosed(dialled));
  const auto disk = [&] { return raft::FindMember(*server.view().configuration, honest)->disk_high(); };
  EXPECT_NE(disk(), kNoDisk) << "an earlier life of it may have said that";
  server.Run(kSecond);
  server.Follow(OfDisk(3, 1));
  EXPECT_EQ(disk(), kNoDisk);
}

// Nobody leads who remembers. [ST-12]
TEST(ForgetfulDisk, AReplicaThatHadMoreIsRefusedByWhoeverItHasToldSo) {
  LoneServer server(3);
  const auto greet = [&](uint64_t boot, uint64_t last_index) {
    v1::Hello hello = OfDisk(boot, last_index);
    hello.set_role(v1::Hello::PEER);
    hello.set_member(2);
    return server.Connect(hello);
  };
  v1::StateDigest state;
  state.set_held(100);
  const ConnId told = greet(1, 3);
  server.Send(told, state);
  EXPECT_FALSE(server.HasClosed(greet(1, 3))) << "it had less when it started";
  EXPECT_FALSE(server.HasClosed(greet(2, 100)));
  EXPECT_TRUE(server.HasClosed(greet(3, 99)));
}

}  // namespace
}  // namespace bramah::replica
