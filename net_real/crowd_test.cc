// Replicas that have room for fewer clients than come, over loopback.
#include <algorithm>
#include <vector>

#include "asio/ip/tcp.hpp"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"
#include "net_real/client.h"
#include "net_real/query/status.h"
#include "net_real/testing/crowd.h"
#include "net_real/testing/real_cell.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

class CrowdTest : public RealCell {
 protected:
  void Start(uint32_t replicas, const Limits& limits) {
    RealCell::Start(replicas, [&limits](ServerOptions& options) { options.limits = limits; });
  }

  // Whether every replica has applied the creation of so many sessions.
  bool AllKnow(uint64_t sessions) const {
    const std::vector<ReplicaStatus> all = AskStatus(endpoints_, kSecond);
    return std::all_of(all.begin(), all.end(), [sessions](const ReplicaStatus& status) {
      return status.reachable && status.reply.sessions() == sessions;
    });
  }
};

Limits RoomFor(size_t clients) {
  Limits limits;
  limits.clients = clients;
  limits.door = 8;
  return limits;
}

TEST_F(CrowdTest, ThoseWithoutRoomHearWhyAndNoSessionIsLostInAFailOver) {
  ASSERT_NO_FATAL_FAILURE(Start(3, RoomFor(20)));
  Crowd crowd(io_, endpoints_);
  crowd.Come(30, "ann");
  crowd.Come(30, "bob");
  const Crowd::Tally& tally = crowd.tally();
  ASSERT_TRUE(Until([&] { return tally.served == 20 && !tally.reasons.empty(); }));
  const std::string reason = tally.reasons.begin()->first;
  EXPECT_NE(reason.find(" has no room for more than "), std::string::npos) << reason;
  ASSERT_TRUE(Until([&] { return AllKnow(20); }));
  uint32_t master = 0;  // whoever asks is one of the crowd, and may have to ask again
  ASSERT_TRUE(Until([&] { return (master = Master()) != 0; }));
  Stop(master);
  ASSERT_TRUE(Until([&] { return tally.moved >= 20; }));
  EXPECT_EQ(tally.served, 20u);
  EXPECT_EQ(tally.lost, 0u);
}

// [C-76]
TEST_F(CrowdTest, WhoAsksTooFastIsAnsweredLaterAndStatusTellsSo) {
  Limits limits;
  limits.rate = 10;
  ASSERT_NO_FATAL_FAILURE(Start(1, limits));
  ClientOptions options;
  options.principal = "ann";
  options.endpoints = endpoints_;
  RealClient client(options);
  v1::Command look;
  look.set_kind(v1::GET_STAT);
  look.set_path("/");
  look.set_stale(true);
  for (int i = 0; i < 20; ++i) ASSERT_EQ(client.Call(look, kDeadline).code(), v1::OK) << i;
  const std::vector<ReplicaStatus> status = AskStatus(endpoints_, kDeadline);
  std::map<std::string, uint64_t> counters;
  for (const v1::Counter& counter : status[0].reply.counters()) counters[counter.name()] = counter.value();
  EXPECT_GT(counters["requests_slowed"], 0u);
  EXPECT_GE(counters["clients"], 1u);  // whoever asks for the status is one
}

TEST_F(CrowdTest, ClientsShareALoopAndMayLeaveItAtAnyTime) {
  ASSERT_NO_FATAL_FAILURE(Start(1, Limits()));
  ClientOptions options;
  options.endpoints = endpoints_;
  RealClient stays(io_, options);
  auto leaves = std::make_unique<RealClient>(io_, options);
  v1::Command open;
  open.set_kind(v1::OPEN_SESSION);
  bool opened = false;
  leaves->Start(open, [&opened](const v1::Outcome& outcome) { opened = outcome.code() == v1::OK; });
  ASSERT_EQ(stays.Call(open, kDeadline).code(), v1::OK);
  ASSERT_TRUE(stays.RunUntil([&opened] { return opened; }, Now() + kDeadline)) << "who runs the loop runs all";
  leaves->Start(open, [](const v1::Outcome&) { ADD_FAILURE() << "nobody is there to be told"; });
  leaves.reset();
  v1::Command look;
  look.set_kind(v1::GET_STAT);
  look.set_path("/");
  look.set_stale(true);
  EXPECT_EQ(stays.Call(look, kDeadline).code(), v1::OK);
  stays.EndSession(kDeadline);
}

}  // namespace
}  // namespace bramah::net_real
