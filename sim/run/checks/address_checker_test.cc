#include "sim/run/checks/address_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// Shows the checker scripted steps and messages of a world that never advances. Each function that shows something returns what
// is reported, as "id: message", or an empty string.
class AddressCheckerTest : public testing::Test {
 protected:
  static constexpr ProcessId kR1 = 0;
  static constexpr ProcessId kC1 = 3;
  static constexpr ProcessId kC2 = 4;
  static constexpr ProcessId kS1 = 5;

  AddressCheckerTest() { client_.record = &record_; }

  std::string Reported() {
    const std::optional<Violation> first = std::exchange(reporter_, Reporter()).first();
    return first.has_value() ? first->checker + ": " + first->message : "";
  }
  // Checks a step with the effects in `out_`.
  std::string Take(ProcessId process, const Input& input = TimerFired{}) {
    ProcessStep step{{{&reporter_, {}, 0}, 0, /*doubted=*/false, ReplicaId(), input, out_}, 0, 1, nullptr, nullptr};
    if (world_.IsReplica(process)) {
      step.server = &server_;
    } else {
      step.client = &client_;
    }
    checker_.AfterStep(process, step);
    out_.Clear();
    return Reported();
  }
  template <class M>
  std::string Send(ProcessId from, ProcessId to, const M& message) {
    checker_.DeliveredToClient(0, from, to, {KindOf<M>::kKind, &message});
    return Reported();
  }
  // c1 takes a renewal that names only this member.
  std::string Renew(const std::string& member) {
    v1::KeepAliveReply reply;
    reply.mutable_located()->add_members(member);
    client_.lease_end += kSecond;
    return Take(kC1, Deliver{ConnId(1), {MessageKind::kKeepAliveReply, &reply}});
  }
  std::string ClientDials(const std::string& endpoint) {
    out_.Connect(ConnId(1), endpoint).set_connection_number(1);
    return Take(kC1);
  }
  std::string ProxyDials(const std::string& endpoint) {
    out_.Connect(ConnId(1), endpoint).set_proxy("c1");
    return Take(kC1);
  }

  const v1::Plan plan_ =
      ParsePlan(R"(version: 1 duration_ns: 1000 replicas: 3 clients: 2 fault { kind: STRANGER from: "c1" to: "r2" })").value();
  AddressSettings settings_{.seed_list = true, .strangers_come_later = true};
  World world_{plan_, nullptr, nullptr};
  Reporter reporter_;
  AddressChecker checker_{settings_, world_, &reporter_};
  v1::CellRecord record_;
  replica::ServerView server_;
  client::ClientView client_;
  Effects out_;
};

TEST_F(AddressCheckerTest, AForeignCellMayOnlyGreetAndRefuseAClient) {
  EXPECT_EQ(Send(kS1, kC1, v1::Hello()), "");
  EXPECT_EQ(Send(kS1, kC1, v1::Farewell()), "");
  EXPECT_EQ(Send(kS1, kC1, v1::KeepAliveReply()), "name.same_cell: c1 is served by s1 of another cell");
}

TEST_F(AddressCheckerTest, AProxyTellsItsClientsTheMembers) {
  v1::KeepAliveReply reply;
  reply.set_code(v1::OK);
  EXPECT_EQ(Send(kC1, kC2, reply), "name.latest_members: c1 does not tell c2 the members");
  reply.mutable_located()->add_members("r1");
  EXPECT_EQ(Send(kC1, kC2, reply), "");
}

TEST_F(AddressCheckerTest, AClientRecordsTheMembersOfARenewal) {
  record_.add_members("r1");
  EXPECT_EQ(Renew("r1"), "");
  EXPECT_EQ(Renew("r3"), "name.latest_members: c1 ignores the members that it is told");
}

TEST_F(AddressCheckerTest, AClientDialsAMemberAfterThreeDialsForEachReplica) {
  record_.add_members("r3");
  EXPECT_EQ(Renew("r3"), "");
  for (int dial = 0; dial < 9; ++dial) EXPECT_EQ(ClientDials("r1"), "");
  EXPECT_EQ(ClientDials("r3"), "");
  for (int dial = 0; dial < 9; ++dial) EXPECT_EQ(ClientDials("r1"), "");
  EXPECT_EQ(ClientDials("r1"), "name.latest_members: c1 has dialled 10 times, but no member of its cell");
}

TEST_F(AddressCheckerTest, AProxyGivesEachMemberItsTurn) {
  v1::Relay relay;
  relay.mutable_renewal()->set_epoch(1);
  relay.mutable_renewal()->mutable_located()->add_members("r1");
  relay.mutable_renewal()->mutable_located()->add_members("r2");
  EXPECT_EQ(Send(kR1, kC1, relay), "");
  for (int dial = 0; dial < 27; ++dial) EXPECT_EQ(ProxyDials("r1"), "");
  EXPECT_EQ(ProxyDials("r1"), "name.latest_members: c1 has dialled 28 times, but never its member r2");
}

TEST_F(AddressCheckerTest, OneOfThreeDialsFollowsANameThatHasMoved) {
  settings_ = {.resolver_fails = true};
  Resolver& resolver = const_cast<std::optional<Resolver>&>(world_.ResolverOf(kC1)).emplace();
  const auto dial = [&](std::vector<std::string> answer) {
    resolver.Dial(0, ConnId(1), "r1", std::move(answer), 0);
    return ClientDials("r1");
  };
  dial({"r1"});
  resolver.Greeted(0, ConnId(1), v1::Hello());
  for (int turn = 0; turn < 8; ++turn) EXPECT_EQ(dial({NewAddressOf("r1")}), "");
  // An answer that lists the former address again and again makes the book behave as if it preferred that.
  std::vector<std::string> biased(20, "r1");
  biased.push_back(NewAddressOf("r1"));
  std::string reports;
  for (int turn = 0; turn < 4; ++turn) reports += dial(biased);
  EXPECT_THAT(reports, testing::HasSubstr("three times in a row"));
}

TEST_F(AddressCheckerTest, EverySecondDialGoesToTheAddressThatWasReached) {
  settings_ = {.resolver_fails = true};
  // The test drives the resolver of c1 itself, because the world does not advance.
  Resolver& resolver = const_cast<std::optional<Resolver>&>(world_.ResolverOf(kC1)).emplace();
  const auto reach_at = [&resolver](const std::string& address) {
    v1::Hello hello;
    hello.set_cell_id(1);
    hello.set_member(1);
    const auto dial = [&] { return resolver.Dial(0, ConnId(1), "r1", {address}, 0).address == address; };
    EXPECT_TRUE(dial() || dial());
    resolver.Greeted(0, ConnId(1), hello);
  };
  reach_at("r1");
  EXPECT_EQ(ClientDials("r1"), "");
  // The server at the wrong address claims to be r1, so the next dial goes there too.
  reach_at("r2");
  EXPECT_EQ(ClientDials("r1"), "");
  reach_at("r2");
  EXPECT_THAT(ClientDials("r1"), testing::StartsWith("name.last_address: "));
}

}  // namespace
}  // namespace bramah::sim
