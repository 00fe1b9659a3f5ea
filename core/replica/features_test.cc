// Calls that earlier releases do not know are taken when every member has been seen to know them [D-66].
#include <gtest/gtest.h>

#include "core/replica/peers/greeting.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

v1::Command PutOf(uint64_t session, uint64_t seq) {
  v1::Command put;
  put.set_kind(v1::SET_CONTENTS_AT);
  put.set_session(session);
  put.set_seq(seq);
  put.set_path("/f");
  put.set_open_flags(v1::OPEN_MAY_CREATE);
  return put;
}

TEST(Features, AreProposedWhenAllMembersKnowThem) {
  LoneServer server(3);
  server.Follow();  // of members that say nothing of features
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  const ConnId conn = server.Connect();
  const uint64_t session = server.Create(conn, 1);
  EXPECT_EQ(server.Call(conn, PutOf(session, 1)).outcome().code(), v1::UNSUPPORTED);
  EXPECT_EQ(server.view().cell->features(), 0u);

  v1::Hello updated;
  updated.set_features(kFeatures);
  server.Follow(updated);
  server.RunUntil([&] { return server.view().cell->features() != 0; });
  EXPECT_EQ(server.Call(conn, PutOf(session, 2)).outcome().code(), v1::OK);
}

// Its client has opened the node instead, and would add twice.
TEST(Features, DoNotBringBackACallThatWasRefusedForTheirLack) {
  LoneServer server(3);
  server.Follow();
  server.RunUntil([&] { return server.view().phase == Phase::kServing; });
  const ConnId conn = server.Connect();
  const uint64_t session = server.Create(conn, 1);
  EXPECT_EQ(server.Call(conn, PutOf(session, 1)).outcome().code(), v1::UNSUPPORTED);
  v1::Hello updated;
  updated.set_features(kFeatures);
  server.Follow(updated);
  server.RunUntil([&] { return server.view().cell->features() != 0; });
  EXPECT_EQ(server.Call(conn, PutOf(session, 1)).outcome().code(), v1::UNSUPPORTED);
}

TEST(Features, AreThereAtOnceInACellOfOne) {
  LoneServer server;
  const ConnId conn = server.Connect();
  EXPECT_EQ(server.Call(conn, PutOf(server.Create(conn, 1), 1)).outcome().code(), v1::OK);
}

}  // namespace
}  // namespace bramah::replica
