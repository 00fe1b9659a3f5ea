// Which replicas a follower admits, by their handshakes [D-31, D-66].
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "core/cell/cell.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// A follower in a cell of r1 to r3, which r4 has left.
class PeerHandshake : public testing::Test {
 protected:
  static constexpr uint32_t kMember = 3;
  static constexpr uint32_t kFormerMember = 4;
  static constexpr uint32_t kFutureMember = 5;  // An entry that the follower lacks may have added this replica.

  PeerHandshake() {
    const ConnId conn = server_.Connect();
    v1::Request request = server_.RequestOf(server_.Create(conn, /*nonce=*/1), v1::CHANGE_MEMBERS);
    request.mutable_command()->mutable_change()->set_leaves(kFormerMember);
    EXPECT_EQ(server_.Ask(conn, request).outcome().code(), v1::OK);
    server_.Run(kSecond);
    EXPECT_EQ(server_.view().configuration->members_size(), 3);
    server_.Depose();
  }

  bool Admits(const v1::Hello& hello) { return !server_.HasClosed(server_.Connect(hello)); }

  SettledServer server_{4};
};

TEST_F(PeerHandshake, AdmitsPresentAndFutureMembersButNoFormerOne) {
  EXPECT_TRUE(Admits(server_.PeerHello(kMember)));
  EXPECT_FALSE(Admits(server_.PeerHello(kFormerMember)));
  EXPECT_TRUE(Admits(server_.PeerHello(kFutureMember)));
}

TEST_F(PeerHandshake, RefusesAnotherCellOrIncarnation) {
  for (const uint32_t id : {kMember, kFormerMember, kFutureMember}) {
    v1::Hello other_cell = server_.PeerHello(id);
    other_cell.set_cell_id(other_cell.cell_id() + 1);
    EXPECT_FALSE(Admits(other_cell)) << id;
    v1::Hello other_incarnation = server_.PeerHello(id);
    other_incarnation.set_incarnation(other_incarnation.incarnation() + 1);
    EXPECT_FALSE(Admits(other_incarnation)) << id;
  }
}

TEST_F(PeerHandshake, RefusesACopyOfItsCellAndAnotherRestoreOfItsBackup) {
  for (const uint32_t id : {kMember, kFutureMember}) {
    v1::Hello copy = server_.PeerHello(id);
    copy.set_site(5);
    EXPECT_FALSE(Admits(copy)) << id;
    v1::Hello restored = server_.PeerHello(id);
    restored.set_origin(5);
    EXPECT_FALSE(Admits(restored)) << id;
  }
}

TEST_F(PeerHandshake, AdmitsAReplicaThatKnowsNoCellOnlyIfItIsAMember) {
  for (const uint32_t id : {kMember, kFormerMember, kFutureMember}) {
    v1::Hello hello = server_.PeerHello(id);
    hello.clear_cell_id();
    EXPECT_EQ(Admits(hello), id == kMember) << id;
  }
}

TEST_F(PeerHandshake, RefusesAMemberWithAnotherDirectory) {
  v1::Hello hello = server_.PeerHello(kMember);
  hello.set_disk_low(hello.disk_low() + 1);
  EXPECT_FALSE(Admits(hello));
}

TEST_F(PeerHandshake, RefusesWhoeverLacksABitOfTheBaseline) {
  for (const uint32_t id : {kMember, kFutureMember}) {
    v1::Hello hello = server_.PeerHello(id);
    hello.set_features(kFeatures);
    EXPECT_TRUE(Admits(hello)) << id;
    for (uint64_t feature = 1; feature <= kBaseline; feature *= 2) {
      hello.set_features(kEveryFeature & ~feature);
      EXPECT_FALSE(Admits(hello)) << id << " " << feature;
    }
  }
}

TEST(PeerHandshakeWithoutDisks, AdmitsAMemberWithAnyDirectory) {
  SettledServer server(3, /*change=*/nullptr, /*disk=*/0);
  server.Depose();
  v1::Hello hello = server.PeerHello(3);
  hello.set_disk_low(1);
  EXPECT_FALSE(server.HasClosed(server.Connect(hello)));
}

// The backup was restored on r2 and on r3, and the handshakes of both have passed while this replica was empty.
TEST(EmptyReplica, HangsUpOnAnotherRestoreWhenItHasTheLogOfOne) {
  LoneServer server(3);
  server.Run(kMillisecond);
  const auto connect_restored = [&server](uint32_t id, uint64_t origin) {
    v1::Hello hello;
    hello.set_role(v1::Hello::PEER);
    hello.set_member(id);
    hello.set_origin(origin);
    return server.Connect(hello);
  };
  const ConnId followed = connect_restored(2, /*origin=*/100);
  const ConnId other = connect_restored(3, /*origin=*/200);
  ASSERT_FALSE(server.HasClosed(other));
  v1::Configuration restored = *server.view().configuration;
  restored.set_origin(100);
  const raft::Entry entry(Term(1), 0, raft::EntryKind::kConfiguration, restored.SerializeAsString());
  v1::AppendRequest append;
  append.set_term(1);
  append.add_entries(std::string(entry.bytes().view()));
  server.Send(followed, append);
  server.Run(kMillisecond);
  EXPECT_TRUE(server.HasClosed(other));
  EXPECT_FALSE(server.HasClosed(followed));
}

}  // namespace
}  // namespace bramah::replica
