#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "sim/world/testing/two_replicas.h"

namespace bramah::sim {
namespace {

// At this rate a byte takes a microsecond.
constexpr uint64_t kMegabytePerSecond = 1'000'000;

class BandwidthTest : public WorldTest {
 protected:
  // r1 and r3 are connected to r2. At 100 ms each of `senders` sends a frame of just over 10 kB on each of its connections.
  // Returns the whole milliseconds after which those arrive.
  std::vector<Duration> Arrivals(const v1::Network& limits, const std::vector<ProcessId>& senders) {
    constexpr Time kSendAt = 100 * kMillisecond;
    v1::Plan plan = TwoReplicas();
    plan.set_replicas(3);
    plan.mutable_network()->MergeFrom(limits);
    std::map<ProcessId, std::vector<ConnId>> connections;
    std::vector<Duration> arrivals;
    Run(plan, [&](ProcessId process, Time now, const Input& input, Effects& out) {
      if (std::holds_alternative<Boot>(input)) {
        if (process == 2) out.Connect(kDialled, "r2").set_member(3);
        if (std::ranges::count(senders, process) > 0) out.Arm(TimerId::kHeartbeat, now + kSendAt);
      }
      if (const auto* const up = std::get_if<ConnUp>(&input)) connections[process].push_back(up->conn);
      if (std::holds_alternative<Deliver>(input)) arrivals.push_back((world_->now() - kSendAt) / kMillisecond);
      if (!std::holds_alternative<TimerFired>(input)) return;
      for (const ConnId conn : connections[process]) out.Send<v1::Hello>(conn).set_principal(std::string(10'000, 'x'));
    });
    return arrivals;
  }

  // r1 extends a file on each lane at once. Returns the whole milliseconds after which the log's and the other batch are done.
  std::vector<Duration> DiskTimes(uint64_t log_bytes, uint64_t bulk_bytes) {
    v1::Plan plan = TwoReplicas();
    plan.clear_disk();
    plan.mutable_disk()->set_bytes_per_second(kMegabytePerSecond);
    std::vector<Duration> done(2);
    Run(plan, [&](ProcessId process, Time, const Input& input, Effects& out) {
      if (const auto* const disk = std::get_if<DiskDone>(&input))
        done[static_cast<size_t>(disk->lane)] = world_->now() / kMillisecond;
      if (process != 0 || !std::holds_alternative<Boot>(input)) return;
      for (const Lane lane : {Lane::kBulk, Lane::kLog}) {
        const FileId file{FileKind::kSegment, lane == Lane::kLog ? 1U : 2U};
        const uint64_t length = lane == Lane::kLog ? log_bytes : bulk_bytes;
        out.Disk(lane, 1, {{.kind = FileOp::kCreate, .file = file}, {.kind = FileOp::kZeroFill, .file = file, .length = length}});
      }
    });
    return done;
  }
};

TEST_F(BandwidthTest, ConnectionsShareTheInterfaceInEachDirectionButNotTheirOwnLimit) {
  v1::Network interface;
  interface.set_interface_bytes_per_second(kMegabytePerSecond);
  v1::Network connection;
  connection.set_bytes_per_second(kMegabytePerSecond);
  EXPECT_EQ(Arrivals({}, {1}), (std::vector<Duration>{1, 1}));
  EXPECT_EQ(Arrivals(connection, {1}), (std::vector<Duration>{11, 11}));
  EXPECT_EQ(Arrivals(connection, {0, 2}), (std::vector<Duration>{11, 11}));
  EXPECT_EQ(Arrivals(interface, {0}), (std::vector<Duration>{11})) << "sending and receiving overlap";
  EXPECT_EQ(Arrivals(interface, {1}), (std::vector<Duration>{11, 21})) << "r2 sends both";
  EXPECT_EQ(Arrivals(interface, {0, 2}), (std::vector<Duration>{11, 21})) << "r2 receives both";
}

// r1 has two connections to r2. It sends `count` frames of 10 kB on the first, perhaps closes that, and pings on the second.
StepFunction BacklogAndPing(int count, bool closes) {
  return [=](ProcessId process, Time now, const Input& input, Effects& out) {
    constexpr ConnId kSecondConnection(3);
    if (process != 0) return;
    if (std::holds_alternative<Boot>(input)) {
      out.Connect(kSecondConnection, "r2");
      out.Arm(TimerId::kHeartbeat, now + 100 * kMillisecond);
    }
    if (!std::holds_alternative<TimerFired>(input)) return;
    for (int i = 0; i < count; ++i) out.Send<v1::Hello>(kDialled).set_principal(std::string(10'000, 'x'));
    if (closes) out.Close(kDialled, CloseReason::kStalled);
    Ping(kSecondConnection, 1, out);
  };
}

v1::Plan TwoReplicasWithInterfaces() {
  v1::Plan plan = TwoReplicas();
  plan.mutable_network()->set_interface_bytes_per_second(kMegabytePerSecond);
  return plan;
}

TEST_F(BandwidthTest, ConnectionsTakeTurnsAtAnInterface) {
  const v1::Plan plan = TwoReplicasWithInterfaces();
  Run(plan, BacklogAndPing(20, /*closes=*/false));
  EXPECT_EQ(diary_.When("p1 ping 1") / kMillisecond, 111);
  EXPECT_EQ(diary_.Count("p1 ping 0"), 20);
}

TEST_F(BandwidthTest, ACloseFollowsAShortBacklogAndDiscardsALongOne) {
  const v1::Plan plan = TwoReplicasWithInterfaces();
  Run(plan, BacklogAndPing(3, /*closes=*/true));
  EXPECT_EQ(diary_.Count("p1 ping 0"), 3);
  EXPECT_EQ(diary_.When("p1 down") / kMillisecond, 131);
  Run(plan, BacklogAndPing(20, /*closes=*/true), 115 * kMillisecond);
  EXPECT_EQ(diary_.When("p1 down"), 101 * kMillisecond);
  EXPECT_TRUE(world_->MessagesInFlight().empty());
}

TEST_F(BandwidthTest, AConnectionBreaksWhenTooMuchWaitsAtTheInterface) {
  const v1::Plan plan = TwoReplicasWithInterfaces();
  Run(plan, BacklogAndPing(800, /*closes=*/false));
  EXPECT_EQ(diary_.Count("p0 down"), 0);
  Run(plan, BacklogAndPing(900, /*closes=*/false));
  EXPECT_EQ(diary_.When("p0 down"), 100 * kMillisecond);
}

TEST_F(BandwidthTest, AProcessIsOverloadedOnlyWhileItsInterfaceHasABacklog) {
  v1::Plan plan = TwoReplicas();
  plan.mutable_network()->set_interface_bytes_per_second(1'000);
  Run(plan, Pings(20), 10 * kMillisecond);
  EXPECT_TRUE(world_->IsOverloaded(0));
  Run(plan, Pings(20));
  EXPECT_EQ(diary_.Count("p1 ping 20"), 1);
  EXPECT_FALSE(world_->IsOverloaded(0));
}

TEST_F(BandwidthTest, TheLanesOfADiskShareItEvenly) {
  EXPECT_EQ(DiskTimes(10'000, 0), (std::vector<Duration>{10, 0}));
  EXPECT_EQ(DiskTimes(10'000, 100'000), (std::vector<Duration>{20, 110}));
  EXPECT_EQ(DiskTimes(100'000, 10'000), (std::vector<Duration>{110, 20}));
}

}  // namespace
}  // namespace bramah::sim
