// Which sessions GET_SESSIONS lists for whom, and what it says of their leases.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// A cell whose only operator is ann. The replica's superuser is root.
class SessionListing : public testing::Test {
 protected:
  using Ids = std::vector<uint64_t>;
  struct Client {
    ConnId conn;
    uint64_t session = 0;
  };

  static void NameOperators(ServerConfig& config) {
    config.operators = {"ann"};
    config.superuser = "root";
  }

  static Ids IdsIn(const v1::Outcome& listing) {
    Ids ids;
    for (const v1::SessionState& state : listing.sessions()) ids.push_back(state.session());
    return ids;
  }

  Client Join(const std::string& principal) {
    const ConnId conn = server_.Connect(principal);
    return {conn, server_.Create(conn, ++nonces_)};
  }

  v1::Outcome Call(const Client& client, v1::CommandKind kind, uint64_t other) {
    v1::Request request = server_.RequestOf(client.session, kind);
    request.mutable_command()->set_other(other);
    const v1::Outcome outcome = server_.Ask(client.conn, request).outcome();
    EXPECT_EQ(outcome.code(), v1::OK);
    return outcome;
  }

  v1::Outcome List(const Client& client, uint64_t after = 0) { return Call(client, v1::GET_SESSIONS, after); }

  SettledServer server_{1, NameOperators};
  uint64_t nonces_ = 0;
  Client ann_ = Join("ann");
  Client bob_ = Join("bob");
  Client root_ = Join("root");
  Client bob_again_ = Join("bob");
};

TEST_F(SessionListing, ShowsOperatorsAllSessions) {
  for (const Client& client : {ann_, root_}) {
    const v1::Outcome listing = List(client);
    EXPECT_EQ(IdsIn(listing), (Ids{ann_.session, bob_.session, root_.session, bob_again_.session}));
    EXPECT_FALSE(listing.own_only());
    EXPECT_FALSE(listing.more());
  }
}

TEST_F(SessionListing, ShowsOthersTheirOwnSessionsAndSaysSo) {
  const v1::Outcome listing = List(bob_);
  EXPECT_EQ(IdsIn(listing), (Ids{bob_.session, bob_again_.session}));
  EXPECT_TRUE(listing.own_only());
}

TEST_F(SessionListing, BeginsAfterTheGivenSession) {
  EXPECT_EQ(IdsIn(List(ann_, bob_.session)), (Ids{root_.session, bob_again_.session}));
  EXPECT_EQ(IdsIn(List(bob_, root_.session)), Ids{bob_again_.session});
}

TEST_F(SessionListing, HasTwoHundredSessionsOnAPage) {
  Ids own = {bob_.session, bob_again_.session};
  while (own.size() < 200) own.push_back(Join("bob").session);
  EXPECT_FALSE(List(bob_).more());
  Join("bob");
  const v1::Outcome listing = List(bob_);
  EXPECT_EQ(IdsIn(listing), own);
  EXPECT_TRUE(listing.more());
}

TEST_F(SessionListing, ShowsWhatIsLeftOfEachLeaseAndWhichSessionIsEnding) {
  server_.Run(kSecond);
  Call(ann_, v1::EVICT_SESSION, bob_.session);
  Join("carol");
  const v1::Outcome listing = List(ann_);
  ASSERT_EQ(listing.sessions_size(), 5);
  for (const v1::SessionState& state : listing.sessions()) {
    const std::optional<LeaseView> lease = server_.view().LeaseOf(SessionId(state.session()));
    EXPECT_EQ(state.lease_ns(), lease.value_or(LeaseView()).end - server_.now());
    EXPECT_EQ(state.ending(), state.session() == bob_.session);
  }
}

}  // namespace
}  // namespace bramah::replica
