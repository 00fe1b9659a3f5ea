// A cell gets the baseline before it serves, and a later feature when every member has been seen to know it [D-66].
#include "core/api/features.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr uint64_t kNextRelease = kFeatures | uint64_t{1} << 62;
constexpr uint64_t kRelease04 = v1::FEATURE_ANY_REPLICA - 1;

v1::Command PutOf(uint64_t session, uint64_t seq) {
  v1::Command put;
  put.set_kind(v1::SET_CONTENTS_AT);
  put.set_session(session);
  put.set_seq(seq);
  put.set_path("/f");
  put.set_open_flags(v1::OPEN_MAY_CREATE);
  return put;
}

// The handshake of member `id` of a cell that is being founded.
v1::Hello HelloWith(uint64_t features, uint32_t id, v1::Hello::Role role) {
  v1::Hello hello;
  hello.set_version(1);
  hello.set_cell(ServerConfig().cell);
  hello.set_role(role);
  hello.set_member(id);
  hello.set_features(features);
  return hello;
}

// Lets only r2 answer, with these features, and runs until the server is the master.
void ServeWithSecondMember(LoneServer& server, uint64_t features) {
  server.Run(kMillisecond);
  server.Follow(HelloWith(features, 2, v1::Hello::SERVER), ReplicaId(2));
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
}

TEST(Features, AFounderThatWasNeverHeardHoldsNoneBack) {
  LoneServer server(3);
  ServeWithSecondMember(server, kFeatures);
  EXPECT_EQ(server.view().cell->features(), kFeatures);
  const ConnId conn = server.Connect();
  EXPECT_EQ(server.Call(conn, PutOf(server.Create(conn, 1), 1)).outcome().code(), v1::OK);
}

// A restarted replica takes any entry after the first NEW_EPOCH for a proof that this one is committed, and names its cell by it.
TEST(Features, NothingFollowsTheFirstNewEpochUntilThatIsCommitted) {
  LoneServer server(3);
  server.Run(kMillisecond);
  server.StoreUpTo(LogIndex(1));
  server.Follow({}, ReplicaId(2));
  server.RunUntil([&] { return server.view().applied == LogIndex(1); });
  server.Run(kSecond);
  EXPECT_EQ(server.view().log->last(), LogIndex(2));
}

// A master of release 0.6 that had never heard the third member left a session in a cell without features.
TEST(Features, AWriteOfAnInheritedSessionWaitsForTheBaseline) {
  LoneServer server(3);
  server.Run(kMillisecond);
  v1::Command epoch;
  epoch.set_kind(v1::NEW_EPOCH);
  epoch.set_nonce_low(7);
  epoch.set_path(ServerConfig().cell);
  v1::Command create;
  create.set_kind(v1::CREATE_SESSION);
  create.set_nonce_low(1);
  v1::AppendRequest log;
  log.set_term(1);
  log.set_commit(3);
  const auto append = [&log](raft::EntryKind kind, const google::protobuf::Message& payload) {
    log.add_entries(std::string(raft::Entry(Term(1), 0, kind, payload.SerializeAsString()).bytes().view()));
  };
  append(raft::EntryKind::kConfiguration, *server.view().configuration);
  append(raft::EntryKind::kCommand, epoch);
  append(raft::EntryKind::kCommand, create);
  server.Send(server.ConnectPeer(ReplicaId(2)), log);
  constexpr LogIndex kNewEpoch(4);
  server.StoreUpTo(kNewEpoch);
  server.Follow({}, ReplicaId(2));
  server.RunUntil([&] { return server.view().applied == kNewEpoch; });

  v1::Hello client;
  client.set_nonce_low(1);
  const ConnId conn = server.Connect(client);
  v1::Request request;
  request.set_epoch(server.view().epoch.value());
  request.set_id(1);
  *request.mutable_command() = PutOf(server.view().cell->Sessions().at(0).value(), 1);
  server.Send(conn, request);
  server.Run(kSecond);
  EXPECT_EQ(server.view().phase, Phase::kRecovering);
  EXPECT_TRUE(server.Take<v1::Reply>(conn).empty());

  server.StoreUpTo(LogIndex(UINT64_MAX));
  server.Run(kSecond);
  const std::vector<v1::Reply> replies = server.Take<v1::Reply>(conn);
  ASSERT_EQ(replies.size(), 1u);
  EXPECT_EQ(replies[0].outcome().code(), v1::OK);
}

TEST(Features, ALaterOneWaitsUntilEveryMemberKnowsItAndIsThenRequired) {
  LoneServer server(3, /*clock_trusted=*/true, [](ServerConfig& config) { config.features = kNextRelease; });
  server.Connect(HelloWith(kBaseline, 3, v1::Hello::PEER));
  ServeWithSecondMember(server, kNextRelease);
  const auto features_after_third_says = [&server](uint64_t features) {
    EXPECT_FALSE(server.HasClosed(server.Connect(HelloWith(features, 3, v1::Hello::PEER))));
    server.Run(kSecond);
    return server.view().cell->features();
  };
  EXPECT_EQ(features_after_third_says(kBaseline), kBaseline);
  EXPECT_EQ(features_after_third_says(kNextRelease), kNextRelease);
  EXPECT_TRUE(server.HasClosed(server.Connect(HelloWith(kBaseline, 3, v1::Hello::PEER))));
}

TEST(Features, AReplicaWithoutTheBaselineIsToldToUpgradeWhoeverDials) {
  LoneServer server(3);  // whose cell has no feature yet
  server.Run(kMillisecond);
  const ConnId dialled = server.Dialled(ReplicaId(2));
  server.AnswerDial(ReplicaId(2), HelloWith(kRelease04, 2, v1::Hello::SERVER), /*proven=*/nullptr);
  const ConnId accepted = server.Connect(HelloWith(kRelease04, 3, v1::Hello::PEER));
  for (const ConnId conn : {dialled, accepted}) {
    const std::vector<v1::Farewell> farewells = server.Take<v1::Farewell>(conn);
    ASSERT_EQ(farewells.size(), 1u);
    EXPECT_EQ(farewells[0].code(), v1::UNSUPPORTED);
    EXPECT_TRUE(server.HasClosed(conn));
  }
}

// Founders of release 0.6 and of this one must write the same first entry.
TEST(Features, TheFirstEntryOfACellWithOperatorsNamesThoseOfRelease06) {
  LoneServer server(3, /*clock_trusted=*/true, [](ServerConfig& config) { config.operators = {"ann"}; });
  ServeWithSecondMember(server, kFeatures);
  EXPECT_EQ(server.view().configuration->features(), 424u);
}

}  // namespace
}  // namespace bramah::replica
