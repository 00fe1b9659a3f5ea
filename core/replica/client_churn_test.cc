// Clients and proxies come and go at a master in a random order. None of them may disturb another, or leave its place taken.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <string_view>

#include "core/base/keyed.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// Two proxies with up to three clients each, and two direct clients.
class ChurningClients {
 public:
  explicit ChurningClients(uint64_t seed) : seed_(seed), other_clients_(Counter("clients")) {}

  // Connects or disconnects one client or proxy.
  void ComeOrGo() {
    Link& link = links_.at(Below(Roll(), links_.size()));
    if (!link.conn) {
      v1::Hello hello;
      if (link.is_proxy) hello.set_proxy("p");
      link.conn = server_.Connect(hello);
    } else if (link.is_proxy && Chance(Roll(), 800'000)) {
      OpenOrClose(link, 1 + Below(Roll(), kChannels));
    } else {
      server_.HangUp(link.conn);
      link.conn = ConnId();
      link.channels.clear();
    }
  }

  void ExpectExactlyThePresentOnesServed() {
    for (const Link& link : links_) {
      if (!link.conn) continue;
      server_.Send(link.conn, v1::Ping());
      EXPECT_EQ(server_.Take<v1::Ping>(link.conn).size(), 1u);
      if (!link.is_proxy) continue;
      for (uint64_t channel = 1; channel <= kChannels; ++channel) {
        EXPECT_EQ(AnswersPing(link, channel), link.channels.contains(channel)) << "channel " << channel;
      }
    }
  }

  void ExpectExactlyThePresentOnesCounted() {
    uint64_t direct = other_clients_;
    uint64_t proxied = 0;
    for (const Link& link : links_) {
      if (link.conn) ++direct;
      proxied += link.channels.size();
    }
    EXPECT_EQ(Counter("clients"), direct);
    EXPECT_EQ(Counter("proxied_clients"), proxied);
  }

 private:
  static constexpr uint64_t kChannels = 3;

  // The connection of a direct client or of a proxy.
  struct Link {
    bool is_proxy = false;
    ConnId conn = {};                  // None while the link is down.
    std::set<uint64_t> channels = {};  // The proxy's open channels, one for each of its clients.
  };

  uint64_t Roll() { return Draw(seed_, /*stream=*/0, /*entity=*/0, draws_++); }

  // Returns 0 for a counter that the status leaves out.
  uint64_t Counter(std::string_view name) {
    const v1::StatusReply status = server_.Status();
    const auto counter = std::ranges::find(status.counters(), name, &v1::Counter::name);
    return counter == status.counters().end() ? 0 : counter->value();
  }

  void OpenOrClose(Link& proxy, uint64_t channel) {
    v1::Relay relay;
    relay.set_channel(channel);
    if (proxy.channels.contains(channel)) {
      proxy.channels.erase(channel);
      relay.set_close(true);
    } else {
      proxy.channels.insert(channel);
      relay.mutable_open()->set_version(1);
      relay.mutable_open()->set_role(v1::Hello::CLIENT);
      relay.mutable_open()->set_cell("local");
    }
    server_.Send(proxy.conn, relay);
  }

  bool AnswersPing(const Link& proxy, uint64_t channel) {
    v1::Relay relay;
    relay.set_channel(channel);
    relay.mutable_ping();
    server_.Send(proxy.conn, relay);
    const auto is_answer = [channel](const v1::Relay& sent) { return sent.channel() == channel && sent.has_ping(); };
    return std::ranges::any_of(server_.Take<v1::Relay>(proxy.conn), is_answer);
  }

  SettledServer server_{1};
  uint64_t seed_;
  uint64_t draws_ = 0;
  uint64_t other_clients_;  // The connections that the server had at the start.
  std::array<Link, 4> links_ = {{{.is_proxy = true}, {.is_proxy = true}, {}, {}}};
};

constexpr uint64_t kChurnSeeds = 10;
constexpr int kChurnTurns = 60;

TEST(ClientChurn, AMasterServesExactlyTheClientsThatHaveNotLeft) {
  for (uint64_t seed = 0; seed < kChurnSeeds; ++seed) {
    ChurningClients clients(seed);
    for (int turn = 0; turn < kChurnTurns; ++turn) {
      clients.ComeOrGo();
      clients.ExpectExactlyThePresentOnesServed();
      ASSERT_FALSE(HasFailure()) << "seed " << seed << ", turn " << turn;
    }
  }
}

TEST(ClientChurn, AMasterCountsExactlyTheClientsThatHaveNotLeft) {
  for (uint64_t seed = 0; seed < kChurnSeeds; ++seed) {
    ChurningClients clients(seed);
    for (int turn = 0; turn < kChurnTurns; ++turn) {
      clients.ComeOrGo();
      clients.ExpectExactlyThePresentOnesCounted();
      ASSERT_FALSE(HasFailure()) << "seed " << seed << ", turn " << turn;
    }
  }
}

}  // namespace
}  // namespace bramah::replica
